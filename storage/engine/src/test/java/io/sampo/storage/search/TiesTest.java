package io.sampo.storage.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.engine.EngineHarness;
import io.sampo.storage.memory.CacheLevel;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.model.SearchParams;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.search.StrategySearch.Result;
import io.sampo.storage.search.StrategyShard.Probe;
import io.sampo.storage.search.StrategyShard.Selection;
import io.sampo.storage.search.StrategyShard.Trait;
import io.sampo.storage.segment.ShardIoUsageMeter;
import io.sampo.storage.shard.RecommendQueryVectors;
import io.sampo.storage.shard.ShardReadRequest;
import io.sampo.storage.shard.ShardRecommendRequest;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Forces every strategy on points with equal scores, and checks that a longer page continues each
 * tie of a shorter one. Shards are described as in {@link SearchStrategiesTest}, and {@code
 * -Dseed=N} replaces their points and the pages.
 */
class TiesTest {
  private static final int LONGEST = 70;

  @TempDir(factory = TempDirFactory.Standard.class)
  Path folder;

  private final Random random = new Random(Long.getLong("seed", 7));
  private final Set<String> failures = new TreeSet<>();

  /** The ties that the end of a page has cut. */
  private int ties;

  /** An approximate search may miss one of many different vectors, but never a copy. */
  private int maxMisses;

  private void assertTiesContinue() {
    assertThat(failures.stream().limit(5)).isEmpty();
    assertThat(ties).isPositive();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "REPEATED COSINE 1500",
        "ORDINARY DOT 600 SIGNS",
        "REPEATED EUCLID 1500 SCALAR BY_SHARD UPDATED",
        "REPEATED DOT 300 SPARSE"
      })
  void pagesContinueEachTieInASampleOfShards(String shard) {
    check(shard, 2);
  }

  @Tag("long")
  @ParameterizedTest
  @ValueSource(
      strings = {
        "REPEATED COSINE 3000 WIDE",
        "REPEATED EUCLID 2400 PAYLOAD_M UPDATED",
        "REPEATED MANHATTAN 1200",
        "REPEATED DOT 1500 FLOAT16 INLINE_STORAGE",
        "DUPLICATES EUCLID 1200 UINT8",
        "DUPLICATES COSINE 1200 SCALAR",
        "REPEATED DOT 1200 BINARY",
        "REPEATED EUCLID 600 TURBO",
        "DUPLICATES EUCLID 900 PRODUCT BY_SEGMENT UPDATED",
        "REPEATED COSINE 500 MULTIVECTOR",
        "REPEATED DOT 500 MULTIVECTOR SCALAR",
        "ORDINARY EUCLID 1500 SIGNS INLINE_STORAGE",
        "ORDINARY DOT 1500 SIGNS SCALAR UPDATED",
        "ORDINARY DOT 900 SIGNS SPARSE UPDATED"
      })
  void pagesContinueEachTie(String shard) {
    check(shard, Integer.getInteger("queries", 4));
  }

  private StrategyShard open(String description) {
    var words = description.split(" ", -1);
    return new StrategyShard(
        folder,
        VectorDistribution.valueOf(words[0]),
        Distance.valueOf(words[1]),
        Integer.parseInt(words[2]),
        Stream.of(words).skip(3).map(Trait::valueOf).collect(Collectors.toSet()));
  }

  private void check(String description, int queries) {
    boolean hasSigns = description.contains("SIGNS");
    maxMisses = hasSigns ? 1 : 0;
    try (var shard = open(description)) {
      var probes = shard.probes(queries);
      var vectors =
          probes.stream()
              .map(probe -> hasSigns ? shortened(probe.vector()) : probe.vector())
              .toList();
      // Beyond memory, only the ties of equal vectors are complete.
      for (var level :
          List.of(
              CacheLevel.ALL, hasSigns ? CacheLevel.ALL : CacheLevel.LINKS, CacheLevel.INLINE)) {
        var _ = shard.cache(level);
        var checked = new HashSet<List<Object>>();
        for (var plan : ForcedPlan.values()) {
          // Different vectors have different estimates, so they tie only if they are rescored.
          for (var quantization :
              hasSigns ? quantizations(shard).subList(0, 1) : quantizations(shard)) {
            var params = plan.params(quantization);
            for (var selection :
                List.of(Selection.ALL, Selection.INDEXED_FIFTH, Selection.UNINDEXED_HALF)) {
              var search = new StrategySearch(shard, selection, params, plan.policy());
              if (plan.isIn(search.plan(probes.getFirst()))
                  && checked.add(List.of(plan.options, params, selection))) {
                var cell = "%s, %s, %s, %s".formatted(level, plan, selection, quantization);
                vectors.forEach(vector ->
                    checkPages(
                        cell, limit -> search.run(new Probe(vector, limit, new double[0]), null)));
              }
            }
          }
        }
      }
    }
    assertTiesContinue();
  }

  /** Every row of such a tie is a last hit, of which the usual margin misses one in 160. */
  @ParameterizedTest
  @CsvSource({
    "ORDINARY EUCLID 1500 SIGNS, BINARY_SCAN, ALL",
    "ORDINARY DOT 1500 SIGNS, PACKED_SCAN, INDEXED_HALF",
    "ORDINARY DOT 1500 SIGNS, BEST_FIRST_SCAN, UNINDEXED_HALF",
    "ORDINARY DOT 900 SIGNS MULTIVECTOR, MULTIVECTOR_SCAN, ALL"
  })
  void aScanOfCodesMissesNoneOfManyDifferentVectorsThatTie(
      String description, ForcedPlan plan, Selection selection) {
    try (var shard = open(description)) {
      var scan = new StrategySearch(shard, selection, plan.params(null), plan.policy());
      var exactPlan = ForcedPlan.EXACT_SCAN;
      var exact = new StrategySearch(shard, selection, exactPlan.params(null), exactPlan.policy());
      for (int axis = 0; axis < 64; axis++) {
        // Hundreds of points have the best score.
        var values = new float[64];
        values[axis] = 1;
        VectorValue query =
            plan == ForcedPlan.MULTIVECTOR_SCAN
                ? new VectorValue.Multi(values, values.length)
                : new VectorValue.Dense(values);
        var probe = new Probe(query, LONGEST, new double[0]);
        // Packed codes and those of multivectors are made only once searches have asked for them.
        assertThat(IntStream.range(0, 1000).anyMatch(_ -> plan.isIn(scan.plan(probe)))).isTrue();

        assertThat(scan.run(probe, null).ids())
            .as("axis %d", axis)
            .isEqualTo(exact.run(probe, null).ids());
      }
    }
  }

  /** Otherwise copies in different segments tie on one page, but not on one with another plan. */
  @ParameterizedTest
  @ValueSource(strings = {"REPEATED DOT 600 WIDE", "REPEATED COSINE 900 BINARY"})
  void everyStrategyGivesAPointTheSameScoreWithoutParameters(String description) {
    try (var shard = open(description)) {
      var scores = new HashMap<Integer, Float>();
      var probe = shard.probes(1).getFirst();
      for (var plan : ForcedPlan.values()) {
        var search = new StrategySearch(shard, Selection.ALL, plan.params(null), plan.policy());
        checkPages(
            plan.name(),
            limit -> {
              var page = search.run(new Probe(probe.vector(), limit, new double[0]), null);
              for (int i = 0; i < page.ids().size(); i++) {
                scores.putIfAbsent(page.ids().get(i), page.scores().get(i));
                assertThat(page.scores().get(i))
                    .as("%s at limit %d", plan, limit)
                    .isEqualTo(scores.get(page.ids().get(i)));
              }
              return page;
            });
      }
    }
    assertTiesContinue();
  }

  /**
   * If one page has estimates and the next has exact scores, then copies in other segments or
   * shards change places between them.
   */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "REPEATED COSINE 450 SCALAR",
        "DUPLICATES DOT 500 SCALAR",
        "NEAR_DUPLICATES EUCLID 600 PRODUCT",
        "REPEATED COSINE 450 PRODUCT",
        "REPEATED COSINE 450 TURBO",
        "REPEATED DOT 450 BINARY"
      })
  void aQuantizedPointHasOneScoreAtEveryLimit(String description) {
    try (var shard = open(description)) {
      for (var probe : shard.probes(Integer.getInteger("queries", 4))) {
        for (var selection : List.of(Selection.ALL, Selection.UNINDEXED_HALF)) {
          var scores = new HashMap<Integer, Float>();
          for (var plan : List.of(ForcedPlan.QUANTIZED_SCAN, ForcedPlan.GRAPH)) {
            var search = new StrategySearch(shard, selection, plan.params(null), plan.policy());
            for (int limit : List.of(3, 10, 20, LONGEST, 400)) {
              var page = search.run(new Probe(probe.vector(), limit, new double[0]), null);
              for (int i = 0; i < page.ids().size(); i++) {
                var first = scores.putIfAbsent(page.ids().get(i), page.scores().get(i));
                if (first != null && !first.equals(page.scores().get(i))) {
                  failures.add("%s, %s at limit %d".formatted(plan, selection, limit));
                }
              }
            }
          }
        }
      }
    }
    assertThat(failures).isEmpty();
  }

  /** A graph, which another page may use, judges the segment as a whole. */
  @Test
  void aQuantizedScanGivesTheSameHitsInAnyNumberOfTasks() {
    try (var shard = open("REPEATED COSINE 450 SCALAR")) {
      var plan = ForcedPlan.QUANTIZED_SCAN;
      var search = new StrategySearch(shard, Selection.ALL, plan.params(null), plan.policy());
      for (var probe : shard.probes(4)) {
        var scan = search.plan(probe);
        var hits =
            new TopHits(
                shard.view().seen(), probe.limit(), Distance.COSINE, Float.NEGATIVE_INFINITY);
        try (var tally = new ShardIoUsageMeter().tally()) {
          for (int from = 0; from < scan.size(); from += 150) {
            scan.search(from, Math.min(scan.size(), from + 150), hits, tally);
          }
          scan.finish(hits, tally);
        }
        hits.sort();

        assertThat(IntStream.range(0, hits.size()).mapToObj(hits::score))
            .isEqualTo(search.run(probe, null).scores());
      }
    }
  }

  private static List<SearchParams.@Nullable Quantization> quantizations(StrategyShard shard) {
    return shard.view().seen().getFirst().segment().vectors(0).quantized() == null
        ? Arrays.asList((SearchParams.Quantization) null)
        : List.of(
            Objects.requireNonNullElse(
                shard.rescoring(), new SearchParams.Quantization(false, true, null)),
            new SearchParams.Quantization(false, false, null));
  }

  /** Returns a query of two dimensions, for which a quarter of all signs have the best score. */
  private static VectorValue shortened(VectorValue query) {
    if (query instanceof VectorValue.Sparse(var indices, var weights)) {
      return new VectorValue.Sparse(Arrays.copyOf(indices, 2), Arrays.copyOf(weights, 2));
    }
    var values = ((VectorValue.Dense) query).values().clone();
    Arrays.fill(values, 2, values.length, 0);
    return new VectorValue.Dense(values);
  }

  private void checkPages(String cell, IntFunction<Result> search) {
    var longest = search.apply(LONGEST);

    for (int limit : List.of(1 + random.nextInt(9), 10, 11 + random.nextInt(30))) {
      var page = search.apply(limit);
      for (float score : Set.copyOf(page.scores())) {
        var shown = idsWith(score, page);
        var all = idsWith(score, longest);
        int common = Math.min(shown.size(), all.size());
        ties += common > 1 && shown.size() < all.size() ? 1 : 0;
        if (shown.subList(0, common).stream()
                .filter(id -> !all.subList(0, common).contains(id))
                .count()
            > maxMisses) {
          failures.add(
              "%s: %s at limit %d, but %s".formatted(cell, shown, limit, all.subList(0, common)));
        }
      }
    }
  }

  private static List<Integer> idsWith(float score, Result hits) {
    return IntStream.range(0, hits.ids().size())
        .filter(i -> hits.scores().get(i) == score)
        .mapToObj(hits.ids()::get)
        .toList();
  }

  @ParameterizedTest
  @ValueSource(strings = {"DUPLICATES COSINE 6000", "ZEROS EUCLID 6000"})
  void queriesByExamplesContinueEachTie(String description) {
    try (var shard = open(description)) {
      var vectors = shard.probes(12).stream().map(Probe::vector).toList();
      var params = new SearchParams(16L, false, false, null, null, null);
      for (int i = 0; i < vectors.size(); i += 3) {
        var pair = new RecommendQueryVectors.Pair(vectors.get(i + 2), vectors.get(i));
        for (var examples :
            List.of(
                new RecommendQueryVectors.BestScore(List.of(pair.positive()), List.of()),
                new RecommendQueryVectors.SumScores(
                    List.of(pair.positive()), List.of(pair.negative())),
                new RecommendQueryVectors.Discover(vectors.get(i + 1), List.of(pair)),
                new RecommendQueryVectors.Context(List.of(pair)))) {
          checkPages(
              examples.getClass().getSimpleName(),
              limit -> {
                var request =
                    new ShardRecommendRequest(
                        "", examples, Selection.ALL.filter(), params, null, limit);
                var hits =
                    shard
                        .view()
                        .read(new ShardReadRequest.ByExamples(request), EngineHarness.LATE)
                        .toCompletableFuture()
                        .join();
                return new Result(
                    hits.stream().map(hit -> RecallHarness.number(hit.id())).toList(),
                    hits.stream().map(ScoredPoint::score).toList(),
                    "");
              });
        }
      }
    }
    assertTiesContinue();
  }

  @Test
  void distancesThatAreShownAsEqualTie() {
    try (var shard = open("ORDINARY EUCLID 10")) {
      var hits = new TopHits(shard.view().seen(), 1, Distance.EUCLID, Float.NEGATIVE_INFINITY);
      float farther = Math.nextUp(1f);
      assertThat((float) Math.sqrt(farther)).isEqualTo(1f);

      hits.offer(-1, 0, 5);
      hits.offer(-farther, 0, 2);

      assertThat(hits.row(0)).isEqualTo(2);
    }
  }

  @Test
  void onlyDifferentVectorsWithTheLastScoreMakeALargeTie() {
    try (var shard = open("ORDINARY DOT 50")) {
      var hits = new TopHits(shard.view().seen(), 1, Distance.DOT, Float.NEGATIVE_INFINITY);

      IntStream.range(0, 20).forEach(row -> hits.offer(5, 0, row, 6));
      assertThat(hits.endsInLargeTie()).as("copies, which have one bound").isFalse();

      IntStream.range(20, 40).forEach(row -> hits.offer(5, 0, row, row));
      assertThat(hits.endsInLargeTie()).as("different vectors").isTrue();

      hits.offer(7, 0, 40, 8);
      assertThat(hits.endsInLargeTie()).as("after a better hit").isFalse();
    }
  }

  @Test
  void aScanScoresTheCopiesOfAHitThatHasExceededItsBound() {
    try (var shard = open("ORDINARY DOT 10")) {
      var hits = new TopHits(shard.view().seen(), 1, Distance.DOT, Float.NEGATIVE_INFINITY);

      hits.offer(5, 0, 0, 4);
      assertThat(hits.boundFloor()).isBetween(3.99f, Math.nextDown(4f));

      hits.offer(7, 0, 1, 8);
      assertThat(hits.boundFloor()).isBetween(6.99f, Math.nextDown(7f));
    }
  }
}
