package io.sampo.storage.filter;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Condition.Range;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.GeoPoint;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.OrderBy.Direction;
import io.sampo.storage.model.OrderValue;
import io.sampo.storage.model.PointId;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.schema.FieldSchema.FieldType;
import io.sampo.storage.schema.FieldSchema.Params;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests where payload indexes change filter results and where they must not. */
final class IndexedFilterTest {

  @Test
  void aKeywordIndexKnowsOnlyStringsToBeExcepted() {
    var rows =
        TestRows.of(
                "{'v':'a'}",
                "{'v':5}",
                "{'v':['a','b']}",
                "{'v':['a','a']}",
                "{'v':['c',null]}",
                "{'v':{}}",
                "{}")
            .index("v", "keyword");
    exactly(rows, match("'except':['a']"), 3, 5);
    exactly(rows, match("'except':[]"), 1, 3, 4, 5);
    exactly(rows, match("'any':['b','c','x']"), 3, 5);
    exactly(rows, match("'any':[]"));
    exactly(rows, match("'value':'a'"), 1, 3, 4);
    exactly(rows, match("'value':'nope'"));
    exactly(rows, match("'prefix':''"), 1, 3, 4, 5);
    exactly(rows, match("'prefix':'b'"), 3);
    exactly(rows, match("'substring':'b'"), 3);
  }

  @Test
  void aKeywordIndexDoesNotHideOtherTypesFromOtherConditions() {
    var rows = TestRows.of("{'v':'abc'}", "{'v':5}", "{'v':true}").index("v", "keyword");
    scanned(rows, match("'value':5"), 2);
    scanned(rows, match("'value':true"), 3);
    scanned(rows, match("'text':'ABC'"), 1);
    scanned(rows, "{'must':{'key':'v','range':{'gt':1}}}", 2);
  }

  @Test
  void anyIndexCountsValues() {
    var rows =
        TestRows.of("{'v':'a'}", "{'v':['a',5,null]}", "{'v':[]}", "{'v':null}", "{}", "{'v':[{}]}")
            .index("v", "keyword")
            .mapped();
    exactly(rows, count("'gte':1"), 1, 2, 6);
    exactly(rows, count("'gt':1"), 2);
    exactly(rows, count("'lt':1"), 3, 4, 5);
    exactly(rows, count("'gte':1,'lte':1"), 1, 6);
    exactly(rows, count("'gt':3"));
    exactly(rows, count("'gt':" + Long.MAX_VALUE));
  }

  private static String count(String bounds) {
    return "{'must':{'key':'v','values_count':{" + bounds + "}}}";
  }

  @Test
  void anIntegerIndexTakesFloatsWithoutFraction() {
    var rows =
        TestRows.of("{'v':5}", "{'v':5.0}", "{'v':5.5}", "{'v':'5'}", "{'v':[6,5.0]}")
            .index("v", "integer");
    exactly(rows, match("'value':5"), 1, 2, 5);
    exactly(rows, match("'any':[6,7]"), 5);
    exactly(rows, match("'except':[5]"), 5);
    exactly(rows, match("'except':[]"), 1, 2, 5);
    exactly(rows, "{'must':{'key':'v','range':{}}}", 1, 2, 5);
  }

  @Test
  void anIntegerIndexRoundsBounds() {
    var rows =
        TestRows.of("{'v':1}", "{'v':2}", "{'v':3}", "{'v':-9223372036854775808}")
            .index("v", "integer");
    exactly(rows, "{'must':{'key':'v','range':{'gt':1.5,'lt':2.5}}}", 2);
    exactly(rows, "{'must':{'key':'v','range':{'gte':1.5,'lte':2.5}}}", 2);
    exactly(rows, "{'must':{'key':'v','range':{'gt':1,'lt':3}}}", 2);
    exactly(rows, "{'must':{'key':'v','range':{'gte':1,'lte':3}}}", 1, 2, 3);
    exactly(rows, "{'must':{'key':'v','range':{'lt':1}}}", 4);
    exactly(rows, "{'must':{'key':'v','range':{'gt':3,'lt':1}}}");
    exactly(rows, "{'must':{'key':'v','range':{'gte':1e300}}}");
  }

  @ParameterizedTest
  @ValueSource(strings = {"none", "integer", "float"})
  void rangesCompareLargeNumbersExactly(String index) {
    long seed = Long.getLong("seed", 20_261L);
    var random = new Random(seed);
    for (int round = 0; round < 10; round++) {
      var values =
          Stream.generate(() -> largeNumber(random))
              // An integer index omits the others.
              .filter(value -> !index.equals("integer") || value.abs().bitLength() < Long.SIZE - 1)
              .limit(40)
              .collect(Collectors.toCollection(ArrayList::new));
      for (long end : List.of(Long.MIN_VALUE, Long.MAX_VALUE)) {
        values.add(BigInteger.valueOf(end));
        values.add(BigInteger.valueOf(end - Long.signum(end) * random.nextLong(600)));
      }
      var rows =
          TestRows.of(values.stream().map("{'o':[{'v':%s}]}"::formatted).toArray(String[]::new));
      if (!index.equals("none")) {
        var type = FieldType.valueOf(index.toUpperCase(Locale.ROOT));
        rows.index("o[].v", round % 2 == 0 ? FieldSchema.of(type) : FieldSchema.of(type, "o[]"));
      }
      for (int i = 0; i < 50; i++) {
        var members = new StringJoiner(",", "'range':{", "}");
        var expected = IntStream.rangeClosed(1, values.size());
        for (var name : List.of("lt", "lte", "gt", "gte")) {
          if (random.nextInt(3) == 0) {
            var integer =
                random.nextBoolean()
                    ? largeNumber(random)
                    : values.get(random.nextInt(values.size()));
            Number bound = random.nextInt(3) == 0 ? (Number) integer.doubleValue() : integer;
            var exact =
                bound instanceof Double real ? new BigDecimal(real).toBigInteger() : integer;
            members.add("'%s':%s".formatted(name, bound));
            expected = expected.filter(id -> holds(name, values.get(id - 1).compareTo(exact)));
          }
        }
        var ids = expected.boxed().toList();
        for (var condition :
            List.of(
                "{'key':'o[].v',%s}", "{'nested':{'key':'o','filter':{'must':{'key':'v',%s}}}}")) {
          var filter = ("{'must':" + condition.formatted(members) + "}").replace('\'', '"');
          assertThat(rows.numbers(filter)).as("seed %d: %s", seed, filter).isEqualTo(ids);
          assertThat(rows.unloaded().numbers(filter)).as("unloaded: %s", filter).isEqualTo(ids);
        }
      }
    }
  }

  /** Returns an integer that a payload can hold, near a place where doubles become coarser. */
  private static BigInteger largeNumber(Random random) {
    var center = BigInteger.TWO.pow(List.of(0, 53, 54, 60, 63, 64).get(random.nextInt(6)));
    int reach = random.nextBoolean() ? 3 : 1100;
    return (random.nextBoolean() ? center : center.negate())
        .add(BigInteger.valueOf(random.nextInt(-reach, reach + 1)))
        .max(BigInteger.valueOf(Long.MIN_VALUE))
        .min(new BigInteger(Long.toUnsignedString(-1)));
  }

  private static boolean holds(String bound, int comparison) {
    return comparison == 0 ? bound.endsWith("e") : bound.startsWith("l") == (comparison < 0);
  }

  /** gRPC carries infinities, and a peer of 0.6.0 also passes on NaN. */
  @ParameterizedTest
  @ValueSource(strings = {"keyword", "integer", "float"})
  void anInfiniteBoundAcceptsAllOrNoneAndNanAcceptsNone(String index) {
    var rows =
        TestRows.of("{'v':-9223372036854775808}", "{'v':0}", "{'v':9223372036854775807}")
            .index("v", index);
    for (double bound : List.of(Double.NaN, Double.NEGATIVE_INFINITY, Double.POSITIVE_INFINITY)) {
      Map.of(
              new Range(bound, null, null, null),
              bound > 0,
              new Range(null, bound, null, null),
              bound < 0,
              new Range(null, null, bound, null),
              bound < 0,
              new Range(null, null, null, bound),
              bound > 0)
          .forEach((range, acceptsAll) ->
              assertThat(countMatches(rows, Condition.Field.range("v", range)))
                  .as("%s", range)
                  .isEqualTo(acceptsAll ? 3 : 0));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"keyword", "geo"})
  void anInfiniteRadiusAcceptsAllOrNone(String index) {
    var rows =
        TestRows.of("{'v':{'lon':-170,'lat':-20}}", "{'v':{'lon':0,'lat':90}}").index("v", index);
    for (double metres : List.of(Double.NEGATIVE_INFINITY, Double.POSITIVE_INFINITY)) {
      var circle = new Condition.GeoRadius(new GeoPoint(10, 20), metres);
      var field =
          new Condition.Field(
              JsonPath.of("v"), null, null, null, null, circle, null, null, null, null);

      assertThat(countMatches(rows, field)).isEqualTo(metres > 0 ? 2 : 0);
    }
  }

  private static long countMatches(TestRows rows, Condition condition) {
    var plan = FilterPlan.of(Filter.must(condition), rows, TestRows.NO_TIMEOUT);
    return IntStream.range(0, rows.rows()).filter(plan.newTest(rows::payload)).count();
  }

  @Test
  void anOrderFromBeyondAllIntegersIsEmpty() {
    var rows =
        TestRows.of("{'v':-9223372036854775808}", "{'v':9223372036854775807}")
            .index("v", "integer");
    for (var direction : Direction.values()) {
      double end = direction == Direction.ASC ? Double.POSITIVE_INFINITY : Double.NEGATIVE_INFINITY;
      for (double from : List.of(end, -end)) {
        var cursor =
            rows.indexes().ordered(JsonPath.of("v"), direction, new OrderValue.Real(from), 2);
        assertThat(Objects.requireNonNull(cursor).next()).isEqualTo(from != end);
      }
    }
  }

  @Test
  void anIntegerIndexAnswersOnlyWhatItWasMadeFor() {
    var rows = TestRows.of("{'v':1}", "{'v':2}");
    rows.index("v", integer(true, false));
    exactly(rows, match("'value':1"), 1);
    scanned(rows, "{'must':{'key':'v','range':{'gte':2}}}", 2);
    rows.index("v", integer(false, true));
    scanned(rows, match("'value':1"), 1);
    exactly(rows, "{'must':{'key':'v','range':{'gte':2}}}", 2);
  }

  @Test
  void aFloatIndexOrdersAllNumbers() {
    var rows =
        TestRows.of(
                "{'v':-1.5}", "{'v':-0.0}", "{'v':0}", "{'v':1e-300}", "{'v':[7,-2]}", "{'v':'1'}")
            .index("v", "float");
    exactly(rows, "{'must':{'key':'v','range':{'gte':0}}}", 2, 3, 4, 5);
    exactly(rows, "{'must':{'key':'v','range':{'gt':0}}}", 4, 5);
    exactly(rows, "{'must':{'key':'v','range':{'lt':0}}}", 1, 5);
    exactly(rows, "{'must':{'key':'v','range':{'gt':-2,'lt':7}}}", 1, 2, 3, 4);
    scanned(rows, match("'value':0"), 3);
  }

  @Test
  void aUuidIndexComparesUuids() {
    String id = "550e8400-e29b-41d4-a716-446655440000";
    var rows =
        TestRows.of(
                "{'v':'" + id + "'}", "{'v':'550E8400E29B41D4A716446655440000'}",
                "{'v':'0" + id.substring(1) + "'}", "{'v':'x'}")
            .index("v", "uuid");
    exactly(rows, match("'value':'{" + id + "}'"), 1, 2);
    exactly(rows, match("'any':['" + id + "']"), 1, 2);
    exactly(rows, match("'except':['" + id + "']"), 3);
    scanned(rows, match("'value':'x'"), 4);
  }

  @Test
  void aBoolIndexKnowsBothValuesOfAnArray() {
    var rows = TestRows.of("{'v':true}", "{'v':[true,false]}", "{'v':'true'}").index("v", "bool");
    exactly(rows, match("'value':true"), 1, 2);
    exactly(rows, match("'value':false"), 2);
  }

  @Test
  void aDatetimeIndexHoldsOnlyDatetimes() {
    var rows =
        TestRows.of(
                "{'v':'2024-01-01T10:00:00Z'}", "{'v':'2024-01-01 12:00:00+02:00'}", "{'v':'soon'}")
            .index("v", "datetime");
    exactly(rows, "{'must':{'key':'v','range':{'gte':'2024-01-01T10:00:00Z'}}}", 1, 2);
    exactly(rows, "{'must':{'key':'v','range':{'gt':'2024-01-01T10:00:00Z'}}}");
    scanned(rows, "{'must':{'key':'v','range':{'gt':5}}}");
  }

  @Test
  void anyIndexAnswersEmptinessAndFindsNullsInArrays() {
    for (var type : FieldType.values()) {
      if (type == FieldType.TEXT) {
        continue;
      }
      var rows =
          TestRows.of("{}", "{'v':null}", "{'v':[]}", "{'v':[null]}", "{'v':'x'}", "{'v':[5,null]}")
              .index("v", FieldSchema.of(type));
      exactly(rows, "{'must':{'is_empty':{'key':'v'}}}", 1, 2, 3);
      exactly(rows, "{'must':{'is_null':{'key':'v'}}}", 2, 4, 6);
      exactly(rows, "{'must':{'key':'v','is_empty':true}}", 1, 2, 3);
      exactly(rows, "{'must':{'key':'v','is_empty':false}}", 4, 5, 6);
      exactly(rows, "{'must':{'key':'v','is_null':true}}", 2, 4, 6);
      exactly(rows, "{'must':{'key':'v','is_null':false}}", 1, 3, 5);
    }
  }

  @Test
  void ofSeveralClausesTheFirstThatIsIndexedDecides() {
    var rows = TestRows.of("{'v':1}", "{'v':[1,20]}", "{'v':20}").index("v", "integer");
    exactly(rows, "{'must':{'key':'v','match':{'value':1},'range':{'gte':20}}}", 1, 2);
  }

  @Test
  void bitmapsOfAllClausesAreCombined() {
    var rows =
        TestRows.of("{'v':'a','n':1}", "{'v':'b','n':2}", "{'v':'a','n':3}", "{'n':4}")
            .index("v", "keyword")
            .index("n", "integer");
    String a = "{'key':'v','match':{'value':'a'}}";
    String small = "{'key':'n','range':{'lte':2}}";
    exactly(rows, "{'must':[" + a + "," + small + "]}", 1);
    exactly(rows, "{'should':[" + a + "," + small + "]}", 1, 2, 3);
    exactly(rows, "{'must_not':[" + a + "]}", 2, 4);
    exactly(rows, "{'must':" + small + ",'must_not':" + a + "}", 2);
    exactly(
        rows,
        "{'min_should':{'conditions':["
            + a
            + ","
            + small
            + ",{'is_empty':{'key':'v'}}],'min_count':2}}",
        1);
  }

  @Test
  void whatIsNotIndexedLeavesCandidatesOfTheRest() {
    var rows =
        TestRows.of("{'v':'a','n':1}", "{'v':'b','n':1}", "{'v':'a','n':3}").index("v", "keyword");
    var plan =
        plan(rows, "{'must':[{'key':'v','match':{'value':'a'}},{'key':'n','match':{'value':1}}]}");
    assertThat(plan.exact()).isFalse();
    assertThat(plan.candidates()).isNotNull();
    assertThat(plan.candidates()).containsExactly(0, 2);
    assertThat(plan.newTest(rows::payload).test(1)).isFalse();
    assertThat(rows.fetches).isZero();
  }

  @Test
  void indexedPlansAgreeWithScans() {
    long seed = Long.getLong("seed", 20_261L);
    var random = new Random(seed);
    for (int round = 0; round < 20; round++) {
      var scanned = new TestRows();
      var indexed = new TestRows();
      var fields =
          List.of(
              "k keyword",
              "n integer",
              "x float",
              "b bool",
              "u uuid",
              "d datetime",
              "g geo",
              "o[].k keyword");
      for (int i = 0; i < fields.size(); i += 2) {
        index(indexed, fields.get(i));
      }
      int rows = random.nextInt(300);
      for (int row = 0; row < rows; row++) {
        var payload = FilterJson.payload(RandomFilters.payload(random));
        scanned.add(PointId.num(row), payload);
        indexed.add(PointId.num(row), payload);
      }
      for (int i = 1; i < fields.size(); i += 2) {
        index(indexed, fields.get(i));
      }
      if (round % 2 == 1) {
        indexed.mapped();
      }
      for (int i = 0; i < 100; i++) {
        var filter = RandomFilters.filter(random, 3);
        assertThat(indexed.matching(filter))
            .as("seed %d: %s", seed, filter)
            .isEqualTo(scanned.matching(filter));
      }
    }
  }

  private static void index(TestRows rows, String field) {
    rows.index(field.substring(0, field.indexOf(' ')), field.substring(field.indexOf(' ') + 1));
  }

  private static FieldSchema integer(boolean lookup, boolean range) {
    return new FieldSchema(
        FieldType.INTEGER,
        true,
        new Params(null, null, null, null, null, lookup, range, null, null, null));
  }

  private static void exactly(TestRows rows, String filter, Integer... ids) {
    assertThat(rows.unloaded().numbers(filter.replace('\'', '"')))
        .as("unloaded")
        .containsExactly(ids);
    assertThat(plan(rows, filter).exact()).as(filter).isTrue();
    assertThat(rows.numbers(filter.replace('\'', '"'))).as(filter).containsExactly(ids);
  }

  private static void scanned(TestRows rows, String filter, Integer... ids) {
    assertThat(rows.unloaded().numbers(filter.replace('\'', '"')))
        .as("unloaded")
        .containsExactly(ids);
    assertThat(plan(rows, filter).candidates()).as(filter).isNull();
    assertThat(rows.numbers(filter.replace('\'', '"'))).as(filter).containsExactly(ids);
  }

  private static FilterPlan plan(TestRows rows, String filter) {
    return FilterPlan.of(FilterJson.filter(filter.replace('\'', '"')), rows, TestRows.NO_TIMEOUT);
  }

  private static String match(String match) {
    return "{'must':{'key':'v','match':{" + match + "}}}";
  }
}
