package io.sampo.storage.filter;

import static io.sampo.storage.schema.FieldSchema.FieldType.BOOL;
import static io.sampo.storage.schema.FieldSchema.FieldType.INTEGER;
import static io.sampo.storage.schema.FieldSchema.FieldType.KEYWORD;
import static io.sampo.storage.schema.FieldSchema.FieldType.UUID;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.index.field.IndexSample;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.schema.FieldSchema;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.roaringbitmap.RoaringBitmap;

/** Tests conjunctions of a narrow condition and a broad one, which is not looked up in full. */
class NarrowFilterTest {
  private static final int ROWS = 6_000;
  private static final int OWNERS = 600;
  private static final String UUID_TEXT = "550E8400E29B41D4A716446655440001";

  /** Values on which an index and a payload scan disagree. */
  private static final List<String> ODD_PAYLOADS =
      List.of(
          "{'k':5,'n':5.0,'x':'1','u':'550E8400E29B41D4A716446655440001','d':7,'g':1}",
          "{'k':[null,{}],'n':[2.5,'3'],'x':-0.0,'u':['x',1],'o':[{'k':['k1',2]},3]}");

  private static final List<TestRows> SEGMENTS = List.of(createRows(), createRows().mapped());

  private static TestRows createRows() {
    var random = new Random(5);
    var payloads = new String[ROWS];
    for (int row = 0; row < ROWS; row++) {
      var fields =
          random.nextInt(8) == 0
              ? ODD_PAYLOADS.get(random.nextInt(2))
              : RandomFilters.payload(random);
      payloads[row] =
          "{'owner':%d,'t':'w%d w%d','e':[{'n':%d.0}]%s"
              .formatted(
                  row % OWNERS,
                  random.nextInt(3),
                  random.nextInt(3),
                  random.nextInt(3),
                  fields.equals("{}") ? "}" : "," + fields.substring(1));
    }
    var rows = TestRows.of(payloads);
    for (var field :
        List.of(
            "owner integer",
            "k keyword",
            "n integer",
            "x float",
            "b bool",
            "u uuid",
            "d datetime",
            "g geo",
            "o[].k keyword")) {
      rows.index(field.split(" ")[0], field.split(" ")[1]);
    }
    return rows.index("t", Objects.requireNonNull(IndexSample.schemas().get(JsonPath.of("TEXT"))))
        .index("e[].n", FieldSchema.of(INTEGER, "e[]"));
  }

  private static FilterPlan plan(TestRows rows, int owner, String broad, FilterAccess access) {
    var filter = "{'must':[%s,{'key':'owner','match':{'value':%d}}]}".formatted(broad, owner);
    return FilterPlan.of(
        FilterJson.filter(filter.replace('\'', '"')), rows, access, TestRows.NO_TIMEOUT);
  }

  private static void assertMatchesFullLookup(TestRows rows, String broad) {
    var alone =
        FilterPlan.of(
                FilterJson.filter(("{'must':[" + broad + "]}").replace('\'', '"')),
                rows,
                FilterAccess.INDEX_ONLY,
                TestRows.NO_TIMEOUT)
            .newTest(rows::payload);
    for (int owner : List.of(0, 7, OWNERS - 1)) {
      var both = plan(rows, owner, broad, FilterAccess.BEST_ROWS).newTest(rows::payload);
      assertThat(IntStream.range(0, ROWS).filter(both).toArray())
          .as(broad)
          .isEqualTo(
              IntStream.range(0, ROWS)
                  .filter(row -> row % OWNERS == owner && alone.test(row))
                  .toArray());
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'key':'n','range':{'gte':-9}}",
        "{'key':'n','match':{'except':[1,2,9223372036854775807]}}",
        "{'key':'x','range':{'gte':0}}",
        "{'key':'d','range':{'gte':'2024-01-02'}}",
        "{'key':'k','match':{'except':['k1']}}",
        "{'key':'k','match':{'any':['k1','k2','k3','k4','k5','k6']}}",
        "{'key':'k','match':{'prefix':'k'}}",
        "{'key':'k','match':{'substring':'1'}}",
        "{'key':'u','match':{'except':['550e8400-e29b-41d4-a716-446655440001']}}",
        "{'key':'k','values_count':{'lte':1}}",
        "{'must_not':{'key':'n','range':{'gte':-9}}}",
        "{'should':[{'key':'n','range':{'gte':0}},{'key':'x','range':{'gte':0}}]}",
        "{'nested':{'key':'o','filter':{'must':{'key':'k','match':{'prefix':'k'}}}}}",
        "{'nested':{'key':'e','filter':{'must':{'key':'n','match':{'any':[1,2]}}}}}"
      })
  void testsBroadConditionPerRow(String broad) {
    for (var rows : SEGMENTS) {
      var plan = plan(rows, 7, broad, FilterAccess.BEST_ROWS);
      assertThat(plan.exact()).isFalse();
      assertThat(plan.candidates()).hasSize(ROWS / OWNERS);
      assertMatchesFullLookup(rows, broad);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'key':'g','geo_radius':{'center':{'lon':0,'lat':0},'radius':9000000}}",
        "{'key':'t','match':{'phrase':'w0 w1'}}",
        "{'key':'t','match':{'text':'w0 w1'}}",
        "{'key':'t','match':{'text_any':'w0 w1'}}"
      })
  void looksUpOnlyRowsInScope(String broad) {
    var condition =
        FilterJson.filter(("{'must':" + broad + "}").replace('\'', '"'))
            .conditions()
            .findFirst()
            .orElseThrow();
    var scope = RoaringBitmap.bitmapOfRange(100, 200);
    for (var rows : SEGMENTS) {
      assertThat(rows.indexes().rows(condition, ROWS, scope)).isNotEmpty().isSubsetOf(scope);
      assertThat(plan(rows, 7, broad, FilterAccess.BEST_ROWS).exact()).isTrue();
      assertMatchesFullLookup(rows, broad);
      assertMatchesFullLookup(rows, "{'must_not':" + broad + "}");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'key':'n','range':{'gte':-9}}",
        "{'key':'k','match':{'prefix':'k'}}",
        "{'key':'k','match':{'substring':'1'}}",
        "{'key':'k','match':{'except':['k1']}}",
        "{'key':'k','values_count':{'lte':1}}"
      })
  void countsByLookupIfCandidatesAreMany(String broad) {
    var filter = "{'must':[%s,{'key':'owner','match':{'any':[1,2,3]}}]}".formatted(broad);
    for (var rows : SEGMENTS) {
      var plan =
          FilterPlan.of(FilterJson.filter(filter.replace('\'', '"')), rows, TestRows.NO_TIMEOUT);
      var alone = FilterJson.filter(("{'must':" + broad + "}").replace('\'', '"'));
      var test = FilterPlan.of(alone, rows, TestRows.NO_TIMEOUT).newTest(rows::payload);
      assertThat(plan.exact()).isTrue();
      assertThat(plan.candidates())
          .containsExactlyElementsOf(
              IntStream.range(0, ROWS)
                  .filter(row -> row % OWNERS >= 1 && row % OWNERS <= 3 && test.test(row))
                  .boxed()
                  .toList());
    }
  }

  @Test
  void testsNestedIndexesPerRowWithTheSameResult() {
    var random = new Random(7);
    var values = List.of("'a'", "['b','a']", "'" + UUID_TEXT + "'", "true", "null", "2.0", "2.5");
    var payloads = new String[ROWS];
    for (int row = 0; row < ROWS; row++) {
      var elements = new ArrayList<String>();
      for (int i = 0; i < 3; i++) {
        var one = values.get(random.nextInt(values.size()));
        var other = values.get(random.nextInt(values.size()));
        elements.add("{'k':%s,'n':%s,'u':%s,'b':%s}".formatted(one, other, one, other));
      }
      elements.add("{'m':1}");
      elements.add("7");
      payloads[row] = "{'owner':%d,'e':%s}".formatted(row % (OWNERS / 10), elements);
    }
    var rows = TestRows.of(payloads).index("owner", "integer");
    Map.of("k", KEYWORD, "n", INTEGER, "m", INTEGER, "u", UUID, "b", BOOL)
        .forEach((key, type) -> rows.index("e[]." + key, FieldSchema.of(type, "e[]")));
    var conditions =
        List.of(
            "{'key':'k','match':{'value':'a'}}",
            "{'key':'k','match':{'prefix':'b'}}",
            "{'key':'u','match':{'value':'550e8400-e29b-41d4-a716-446655440001'}}",
            "{'key':'b','match':{'value':true}}",
            "{'key':'n','match':{'value':2}}",
            "{'must_not':{'key':'n','range':{'gt':2}}}");
    for (var one : conditions) {
      for (var other : conditions) {
        var nested =
            "{'nested':{'key':'e','filter':{'must':%s,'should':[%s,{'key':'m','range':{'gt':0}}]}}}"
                .formatted(one, other);
        var plan = plan(rows, 7, nested, FilterAccess.BEST_ROWS);
        var lookup = plan(rows, 7, nested, FilterAccess.INDEX_ONLY);
        assertThat(plan.exact()).as(nested).isFalse();
        assertThat(lookup.exact()).as(nested).isTrue();
        assertThat(IntStream.range(0, ROWS).filter(plan.newTest(rows::payload)).toArray())
            .as(nested)
            .isEqualTo(Objects.requireNonNull(lookup.candidates()).toArray());
      }
    }
  }

  @Test
  void matchesTheSameRowsAsFullLookups() {
    var random = new Random(6);
    for (int i = 0; i < 400; i++) {
      assertMatchesFullLookup(SEGMENTS.get(i % 2), RandomFilters.filter(random, 2));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 4, 8, 16, 1_000})
  void estimatesUnindexedConditionFromSample(int period) {
    var rows =
        TestRows.of(
            IntStream.range(0, 16_384)
                .mapToObj(row -> "{'n':" + row % period + "}")
                .toArray(String[]::new));
    var filter = Filter.must(Condition.Field.match("n", new Condition.Match.Int(0)));
    long expected =
        FilterPlan.of(filter, rows, TestRows.NO_TIMEOUT)
            .sample(rows::payload)
            .estimate()
            .expected();
    assertThat(expected).isBetween(10_000L / period - 50, 25_000L / period + 50);
    assertThat(rows.fetches).isLessThanOrEqualTo(512);
  }

  @Test
  void aTestOfRowsWithSeveralValuesReadsNoPayloadIfThereAreNone() {
    var rows = SEGMENTS.getLast();
    var owner = JsonPath.of("owner");
    var filter =
        Filter.must(
            Condition.Field.match("owner", new Condition.Match.AnyInt(Set.of(7L))),
            Condition.Field.valuesCount(owner, new Condition.ValuesCount(null, null, 2L, null)),
            Condition.Field.unindexed(owner, new Condition.Match.ExceptInt(Set.of(7L))));

    var plan = FilterPlan.of(filter, rows, FilterAccess.BEST_ROWS, TestRows.NO_TIMEOUT);

    assertThat(plan.exact()).isTrue();
    assertThat(plan.estimate().max()).isZero();
  }
}
