package io.sampo.storage.filter;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.OrderBy.Direction;
import io.sampo.storage.model.PointId;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.schema.FieldSchema.FieldType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests payload indexes that distinguish array elements, for nested filters. */
final class NestedIndexTest {
  private static final String[] ROWS = {
    "{'o':[{'k':'a','n':1},{'k':'b','n':2}]}",
    "{'o':[{'k':'a','n':2},{}]}",
    "{'o':[{'k':null,'n':1},{'k':['a','c'],'n':2}]}",
    "{'o':[]}",
    "{}",
    "{'o':['a',{'n':1}]}"
  };

  private static TestRows rows() {
    return TestRows.of(ROWS)
        .index("o[].k", nested(FieldType.KEYWORD))
        .index("o[].n", nested(FieldType.INTEGER));
  }

  private static FieldSchema nested(FieldType type) {
    return FieldSchema.of(type, "o[]");
  }

  @Test
  void aFilterOnElementsReadsNoPayload() {
    var rows = rows();
    found(rows, inElement("'must':[" + k("a") + "," + n(2) + "]"), 2, 3);
    found(rows, inElement("'must':[" + k("a") + "," + n(1) + "]"), 1);
    found(rows, inElement("'must':[" + n(2) + "],'must_not':[" + k("a") + "]"), 1);
    found(rows, inElement("'should':[" + k("b") + "," + k("c") + "]"), 1, 3);
    found(rows, inElement("'should':[]"));
    found(rows, inElement("'must':[{'is_empty':{'key':'k'}}," + n(1) + "]"), 3, 6);
    found(rows, inElement("'must':[{'key':'k','is_empty':false}," + n(1) + "]"), 1);
    assertThat(rows.fetches).isZero();
  }

  @Test
  void whatNoIndexKnowsIsLookedUpInTheRowsThatAreLeft() {
    var rows = rows();
    found(rows, inElement("'must':[" + k("a") + ",{'is_null':{'key':'m'}}]"));
    assertThat(rows.fetches).isEqualTo(3);
  }

  @Test
  void anIndexOfWholeRowsNarrowsAFilterOnElementsDown() {
    var rows = TestRows.of(ROWS).index("o[].k", "keyword");
    found(rows, inElement("'must':[" + k("b") + "," + n(1) + "]"));
    assertThat(rows.fetches).isOne();
  }

  @Test
  void emptinessIsThatOfSomeElement() {
    var rows = rows();
    found(rows, "{'must':{'is_empty':{'key':'o[].k'}}}", 2, 3, 6);
    found(rows, "{'must':{'key':'o[].k','is_empty':false}}", 1, 2, 3);
    found(rows, "{'must_not':{'is_empty':{'key':'o[].k'}}}", 1, 4, 5);
    found(rows, "{'must':{'key':'o[].k','is_null':false}}", 1, 2, 3, 6);
    found(rows, "{'must':{'is_null':{'key':'o[].k'}}}", 3);
  }

  @Test
  void valuesAreCountedAsWithoutTheIndex() {
    var rows = rows();
    found(rows, "{'must':{'key':'o[].k','values_count':{'gte':2}}}", 3);
    found(rows, "{'must':{'key':'o[].k','values_count':{'lt':1}}}", 3, 4, 5, 6);
    assertThat(rows.fetches).isZero();
  }

  @Test
  void oneElementMustHaveAllWordsOfAText() {
    String[] texts = {"{'o':[{'t':'blue shoe'},{'t':'red hat'}]}", "{'o':[{'t':'red blue'}]}"};
    var all = "{'must':{'key':'o[].t','match':{'text':'blue red'}}}";
    found(TestRows.of(texts).index("o[].t", "text"), all, 1, 2);
    found(TestRows.of(texts).index("o[].t", nested(FieldType.TEXT)), all, 2);
  }

  @Test
  void filtersOrderAndCountsAreThoseOfPayloads() {
    long seed = Long.getLong("seed", 20_261L);
    var random = new Random(seed);
    for (int round = 0; round < 40; round++) {
      var payloads = IntStream.range(0, 100).mapToObj(_ -> payload(random)).toArray(String[]::new);
      var plain = TestRows.of(payloads);
      var within = TestRows.of(payloads).index("o[].k", nested(FieldType.KEYWORD));
      within.add(PointId.num(101), FilterJson.payload("{\"o\":[{\"k\":\"a\",\"n\":3}]}"));
      if (round % 2 == 0) {
        within.index("o[].n", nested(FieldType.INTEGER)).mapped();
      }
      plain.add(PointId.num(101), FilterJson.payload("{\"o\":[{\"k\":\"a\",\"n\":3}]}"));
      for (int i = 0; i < 50; i++) {
        var filter = inElement(clauses(random, 2)).replace('\'', '"');
        assertThat(within.matching(filter))
            .as("seed %d: %s", seed, filter)
            .isEqualTo(plain.matching(filter));
      }
      plain.index("o[].k", "keyword").index("o[].n", "integer");
      within.index("o[].n", nested(FieldType.INTEGER));
      assertThat(counts(within, "o[].k")).as("seed %d", seed).isEqualTo(counts(plain, "o[].k"));
      assertThat(counts(within, "o[].n")).as("seed %d", seed).isEqualTo(counts(plain, "o[].n"));
      for (var direction : Direction.values()) {
        assertThat(order(within, direction))
            .as("seed %d", seed)
            .containsExactlyInAnyOrderElementsOf(order(plain, direction));
      }
    }
  }

  private static String payload(Random random) {
    var elements = new ArrayList<String>();
    for (int i = random.nextInt(4); i > 0; i--) {
      var k = List.of("'a'", "'b'", "['a','c']", "null", "[]", "5").get(random.nextInt(6));
      elements.add(
          switch (random.nextInt(4)) {
            case 0 -> "{'k':" + k + "}";
            case 1 -> "7";
            default -> "{'k':" + k + ",'n':" + random.nextInt(4) + "}";
          });
    }
    return "{'o':" + elements + "}";
  }

  private static String clauses(Random random, int depth) {
    var clauses = new ArrayList<String>();
    for (var clause : List.of("must", "should", "must_not")) {
      if (random.nextInt(3) > 0) {
        var conditions = IntStream.range(0, random.nextInt(3)).mapToObj(_ -> one(random, depth));
        clauses.add("'" + clause + "':" + conditions.toList());
      }
    }
    return String.join(",", clauses);
  }

  private static String one(Random random, int depth) {
    return switch (random.nextInt(depth > 0 ? 8 : 7)) {
      case 0 -> k("a");
      case 1 -> k("b");
      case 2 -> n(random.nextInt(4));
      case 3 -> "{'key':'n','range':{'gte':" + random.nextInt(4) + "}}";
      case 4 -> "{'is_empty':{'key':'k'}}";
      case 5 -> "{'key':'k','match':{'except':['a']}}";
      case 6 -> "{'key':'k','is_null':" + random.nextBoolean() + "}";
      default -> "{" + clauses(random, depth - 1) + "}";
    };
  }

  private static Map<String, Long> counts(TestRows rows, String field) {
    var counts = new TreeMap<String, Long>();
    Objects.requireNonNull(rows.indexes().facets(JsonPath.of(field), null, null))
        .forEach(hit -> counts.put(hit.value().toString(), hit.count()));
    return counts;
  }

  private static List<String> order(TestRows rows, Direction direction) {
    var order = new ArrayList<String>();
    var ordered = rows.indexes().ordered(JsonPath.of("o[].n"), direction, null, 90);
    while (ordered != null && ordered.next()) {
      order.add(ordered.value() + "@" + ordered.row());
    }
    return order;
  }

  private static String k(String value) {
    return "{'key':'k','match':{'value':'" + value + "'}}";
  }

  private static String n(int value) {
    return "{'key':'n','match':{'value':" + value + "}}";
  }

  private static String inElement(String clauses) {
    return "{'must':{'nested':{'key':'o','filter':{" + clauses + "}}}}";
  }

  private static void found(TestRows rows, String filter, Integer... ids) {
    assertThat(rows.unloaded().numbers(filter.replace('\'', '"')))
        .as("unloaded")
        .containsExactly(ids);
    assertThat(rows.numbers(filter.replace('\'', '"'))).as(filter).containsExactly(ids);
  }
}
