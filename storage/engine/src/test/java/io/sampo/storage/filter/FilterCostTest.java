package io.sampo.storage.filter;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.index.field.IndexSample;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.payload.PayloadProjection;
import io.sampo.storage.schema.FieldSchema;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the cost of a filter is linear in its size, and that its shortcuts lose no row. */
class FilterCostTest {
  private static final long SEED = Long.getLong("seed", 1);
  private static final int SMALL = 100;
  private static final int GROWTH = 8;

  /** Allows for one more level of a {@link ClauseTree}, but not for a quadratic cost. */
  private static final int MAX_GROWTH = 2 * GROWTH;

  /** Repetition may cost this many times the CPU time of as long an input without it. */
  private static final int MAX_REPETITION_COST = 10;

  private static final List<String> LISTS =
      List.of(
          "{'should':%s}",
          "{'must_not':%s}",
          "{'min_should':{'conditions':%s,'min_count':2}}",
          "{'must':{'has_vector':'v'},'must_not':{'should':%s}}",
          "{'should':[{'is_null':{'key':'unindexed'}},{'should':%s}]}");

  private static TestRows documents(int count) {
    var random = new Random(SEED);
    var rows =
        TestRows.of(
            IntStream.range(0, count)
                .mapToObj(row ->
                    "{'document':%d,'part':%d,%s"
                        .formatted(row, row % 5, RandomFilters.payload(random).substring(1)))
                .map(json -> json.replace(",}", "}"))
                .toArray(String[]::new));
    return rows.index("document", "integer")
        .index("part", "integer")
        .index("k", "keyword")
        .index("n", "integer");
  }

  private static FilterPlan plan(TestRows rows, String json, FilterAccess access) {
    return FilterPlan.of(
        FilterJson.filter(json.replace('\'', '"')), rows, access, TestRows.NO_TIMEOUT);
  }

  /** Returns a list with a clause for each document, and two for every third. */
  private static String clauses(int documents, String other) {
    return IntStream.concat(
            IntStream.range(0, documents), IntStream.range(0, documents / 3).map(i -> 3 * i))
        .mapToObj(i -> "{'must':[{'key':'document','match':{'value':%d}},%s]}".formatted(i, other))
        .toList()
        .toString();
  }

  private static long countTests(TestRows rows, String list, String other) {
    var plan = plan(rows, list.formatted(clauses(rows.rows(), other)), FilterAccess.BEST_ROWS);
    var cursor = new FilterRowCursor(rows, rows::payload, TestRows.NO_TIMEOUT);
    var test = plan.newTest(cursor);
    var alone =
        plan(rows, "{'must':" + other + "}", FilterAccess.INDEX_ONLY).newTest(rows::payload);
    for (int row = 0; row < rows.rows(); row++) {
      boolean isListed =
          alone.test(row)
              && (!list.contains("min_should") || (row % 3 == 0 && row / 3 < rows.rows() / 3));
      assertThat(test.test(row))
          .as("row %d in %s of %s", row, list, other)
          .isEqualTo(isListed != list.contains("must_not"));
    }
    return cursor.tests();
  }

  @Test
  void aListOfNarrowClausesTestsEachOnlyOnItsOwnRows() {
    var small = documents(SMALL);
    var large = documents(GROWTH * SMALL);
    var random = new Random(SEED);
    var others =
        Stream.concat(
            Stream.of(
                "{'key':'part','range':{'lt':4}}",
                "{'must_not':{'key':'b','match':{'value':true}}}"),
            Stream.generate(() -> RandomFilters.filter(random, 1)).limit(12));
    others.forEach(other -> {
      for (var list : LISTS) {
        // A small segment may look up what a large one tests, and so have no tests to compare.
        long tests = Math.max(countTests(small, list, other), 20L * SMALL);
        assertThat(countTests(large, list, other))
            .as("tests for %s of %s", list, other)
            .isLessThan(MAX_GROWTH * tests);
      }
    });
  }

  /** A lookup of the broad half for each pair would make a list of pairs quadratic. */
  @ParameterizedTest
  @ValueSource(strings = {"", "o[]"})
  void aNestedPairLooksUpOnlyItsNarrowHalf(String indexedArray) {
    var schema = FieldSchema.of(FieldSchema.FieldType.INTEGER, indexedArray);
    var rows =
        TestRows.of(
                IntStream.range(0, 10_000)
                    .mapToObj(row ->
                        "{'o':[{'document':%d,'part':%d},{'document':-1,'part':2}]}"
                            .formatted(row, row % 2))
                    .toArray(String[]::new))
            .index("o[].document", schema)
            .index("o[].part", schema);
    var pair =
        """
        {'nested':{'key':'o','filter':{'must':[
          {'key':'part','match':{'value':%d}},{'key':'document','match':{'value':%d}}]}}}
        """;
    var filter =
        "{'should':%s}"
            .formatted(List.of(pair.formatted(1, 7), pair.formatted(1, 8), pair.formatted(2, 9)));

    assertThat(plan(rows, filter, FilterAccess.ALL_ROWS).candidates()).containsExactly(7, 8, 9);
    assertThat(rows.matching(filter.replace('\'', '"'))).containsExactly(rows.id(7));

    // Only an index of each candidate can decide this, and it has as costly a lookup.
    var costly =
        """
        {'must':{'nested':{'key':'o','filter':{
          'must':[{'key':'document','match':{'value':7}},{'key':'part','match':{'any':%s}}],
          'must_not':{'is_null':{'key':'part'}}}}}}
        """
            .formatted(IntStream.range(0, 5_000).boxed().toList());
    assertThat(rows.matching(costly.replace('\'', '"'))).containsExactly(rows.id(7));
  }

  @Test
  void minShouldCountsAnyNumberOfBitmaps() {
    var rows = documents(SMALL);
    for (int wanted = 1; wanted <= 20; wanted++) {
      var below =
          IntStream.range(0, 19)
              .mapToObj("{'key':'document','range':{'lte':%d}}"::formatted)
              .toList();
      var filter = "{'min_should':{'conditions':%s,'min_count':%d}}".formatted(below, wanted);
      assertThat(plan(rows, filter, FilterAccess.ALL_ROWS).candidates())
          .containsExactlyElementsOf(IntStream.range(0, 20 - wanted).boxed().toList());
    }
  }

  private static TestRows texts(String index, String... texts) {
    var rows = TestRows.of(Stream.of(texts).map("{'t':'%s'}"::formatted).toArray(String[]::new));
    if (index.contains("text")) {
      rows.index("t", Objects.requireNonNull(IndexSample.schemas().get(JsonPath.of("TEXT"))));
    } else if (index.contains("keyword")) {
      rows.index("t", "keyword");
    }
    return index.contains("mapped") ? rows.mapped() : rows;
  }

  private static List<Integer> find(TestRows rows, String search, String part) {
    var kind = search.split(" ", -1)[0];
    return rows.numbers(
        "{\"must\":{\"key\":\"t\",\"match\":{\"%s\":\"%s\"}}}".formatted(kind, part));
  }

  private static String words(int count, IntFunction<String> word) {
    return IntStream.range(0, count).mapToObj(word).collect(Collectors.joining(" "));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "phrase",
        "phrase text",
        "phrase mapped text",
        "substring",
        "substring keyword",
        "substring mapped keyword"
      })
  void aSequenceIsFoundInOnePassHoweverItRepeats(String search) {
    var random = new Random(SEED);
    IntFunction<String> word = _ -> random.nextInt(8) == 0 ? "yy" : "xx";
    var texts = Stream.generate(() -> words(300, word)).limit(10).toArray(String[]::new);
    var rows = texts(search, texts);
    for (int length = 1; length < 50; length++) {
      var part = words(length, word);
      assertThat(find(rows, search, part))
          .as(part)
          .isEqualTo(
              IntStream.rangeClosed(1, texts.length)
                  .filter(id -> texts[id - 1].contains(part))
                  .boxed()
                  .toList());
    }

    var repeated = texts(search, "yy " + words(80_000, _ -> "xx"));
    var common = words(40_000, _ -> "xx");
    long control = cpuNanos(() -> assertThat(find(repeated, search, "xx yy " + common)).isEmpty());
    assertThat(cpuNanos(() -> assertThat(find(repeated, search, common + " yy xx")).isEmpty()))
        .isLessThan(MAX_REPETITION_COST * control);
  }

  @Test
  void selectsManyKeysThatHaveOneHash() {
    long control = selectionNanos("Aa", "Bb");
    assertThat(Math.max(selectionNanos("Aa", "BB"), selectionNanos("aA", "BB")))
        .isLessThan(MAX_REPETITION_COST * control);
  }

  /** Selects all keys that consist of these two parts from a payload that has them. */
  private static long selectionNanos(String one, String other) {
    var keys =
        IntStream.range(0, 1 << 14)
            .mapToObj(key -> words(14, bit -> (key >> bit & 1) == 0 ? one : other).replace(" ", ""))
            .toList();
    var payload =
        FilterJson.payload(keys.stream().collect(Collectors.joining("\":1,\"", "{\"", "\":1}")));
    var selector = new PayloadSelector.Include(keys.stream().map(JsonPath::of).toList());
    return cpuNanos(() ->
        assertThat(Objects.requireNonNull(PayloadProjection.of(selector).apply(payload)).cbor())
            .isEqualTo(payload.cbor()));
  }

  private static long cpuNanos(Runnable work) {
    var threads = ManagementFactory.getThreadMXBean();
    long startNanos = threads.getCurrentThreadCpuTime();
    work.run();
    return threads.getCurrentThreadCpuTime() - startNanos;
  }
}
