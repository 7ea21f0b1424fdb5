package io.sampo.storage.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.memory.CacheLevel;
import io.sampo.storage.model.SearchParams;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.search.StrategyShard.Probe;
import io.sampo.storage.search.StrategyShard.Selection;
import io.sampo.storage.search.StrategyShard.Trait;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Forces every strategy of {@link SearchPlan} at every cache level, and compares its hits with
 * brute force. A shard is described by its distribution, distance, number of points and traits.
 * {@code -Dshards=A,B} replaces the shards of the long test, and {@code -Dseed=N} their points.
 * {@code -Dqueries=N} sets its most queries per cell, and {@code -Dcells=REGEX} selects cells by
 * name.
 */
class SearchStrategiesTest {
  /** How far a strategy's recall may be below that of the ordinary search in memory. */
  private static final double MAX_RECALL_LOSS = 0.03;

  /** A cell that has lost no more than this after a sixth of its queries needs no further ones. */
  private static final double CLEAR_RECALL_LOSS = 0.005;

  private static final int QUERIES = 120;
  private static final int SAMPLE_QUERIES = 30;

  private static final double MIN_ORDINARY_RECALL = 0.9;

  /** The number of searches after which the codes of a recurring filter are packed. */
  private static final int PACKING_SEARCHES = 60;

  private static final Pattern CELLS = Pattern.compile(System.getProperty("cells", ""));

  @TempDir(factory = TempDirFactory.Standard.class)
  Path folder;

  private final List<String> failures = new ArrayList<>();
  private final Set<ForcedPlan> reached = EnumSet.noneOf(ForcedPlan.class);

  @Test
  void everyStrategyAndOptionHasARow() throws Exception {
    var strategies = new HashSet<Class<?>>();
    var prefix = SearchPlan.class.getPackageName() + ".";
    try (var files = Files.list(Path.of("src/main/java", prefix.replace('.', '/')))) {
      for (var file : files.filter(one -> !one.endsWith("package-info.java")).toList()) {
        var type = Class.forName(prefix + file.getFileName().toString().replace(".java", ""));
        strategies.addAll(List.of(type.getNestMembers()));
      }
    }
    strategies.removeIf(
        type -> type.isInterface() || !SegmentSearchStrategy.class.isAssignableFrom(type));
    Stream.of(ForcedPlan.values()).forEach(plan -> strategies.remove(plan.strategy));

    assertThat(strategies)
        .as("strategies without a row, which only queries by examples may use")
        .containsOnly(
            BestScoreRecommendSearch.class, ContextGraphSearch.class, RecommendQueryFullScan.class);
    assertThat(Stream.of(ForcedPlan.values()).flatMap(plan -> plan.options.stream()))
        .contains(PlanOption.values());
  }

  @Test
  @Tag("extended")
  void everyStrategyFindsTheNearestInASampleOfShards() {
    check("FEW_CLUSTERS COSINE 2000 PAYLOAD_M", SAMPLE_QUERIES);
    check("REPEATED COSINE 3000 WIDE", SAMPLE_QUERIES);
    check("SHIFTED EUCLID 900 PRODUCT BY_SHARD UPDATED", SAMPLE_QUERIES);
    check("UNEQUAL_LENGTHS DOT 500 BINARY FLOAT16", SAMPLE_QUERIES);
    check("DUPLICATES COSINE 400 MULTIVECTOR", SAMPLE_QUERIES);
    check("ORDINARY DOT 400 SPARSE", SAMPLE_QUERIES);

    assertThat(failures).isEmpty();
    assertThat(reached).containsExactly(ForcedPlan.values());
  }

  static List<String> shards() {
    var given = System.getProperty("shards");
    if (given != null) {
      return List.of(given.split(",", -1));
    }
    return List.of(
        "FEW_CLUSTERS COSINE 9000",
        "FEW_CLUSTERS EUCLID 9000 UPDATED",
        "FEW_CLUSTERS DOT 4000 SCALAR",
        "FEW_CLUSTERS EUCLID 4000 UINT8",
        "FEW_CLUSTERS COSINE 4000 BINARY",
        "CLUSTERED EUCLID 6000 PAYLOAD_M",
        "CLUSTERED MANHATTAN 3000",
        "CLUSTERED COSINE 1500 MULTIVECTOR",
        "REPEATED COSINE 9000",
        "REPEATED EUCLID 6000 TURBO BY_SEGMENT UPDATED",
        "NEAR_DUPLICATES COSINE 1500",
        "NEAR_DUPLICATES COSINE 7000",
        "DUPLICATES DOT 4000 FLOAT16",
        "DUPLICATES EUCLID 4000 INLINE_STORAGE",
        "UNEQUAL_LENGTHS DOT 4000 WIDE",
        "UNEQUAL_LENGTHS EUCLID 4000",
        "UNEQUAL_LENGTHS DOT 1500 MULTIVECTOR SCALAR",
        "UNEQUAL_LENGTHS DOT 3000 SPARSE UPDATED",
        "DOMINATED EUCLID 6000",
        "DOMINATED COSINE 4500 PRODUCT BY_SHARD UPDATED",
        "SKEWED DOT 4000",
        "SHIFTED EUCLID 4000 BINARY",
        "SHIFTED DOT 4000",
        "SHIFTED EUCLID 1500 MULTIVECTOR",
        "ORDINARY COSINE 6000 TURBO8");
  }

  @ParameterizedTest
  @Tag("long")
  @MethodSource("shards")
  void everyStrategyFindsTheNearest(String shard) {
    check(shard, Integer.getInteger("queries", QUERIES));

    assertThat(failures).isEmpty();
  }

  private void check(String description, int queries) {
    var words = description.split("\\W", -1);
    var traits = Stream.of(words).skip(3).map(Trait::valueOf).collect(Collectors.toSet());
    var distance = Distance.valueOf(words[1]);
    try (var shard =
        new StrategyShard(
            folder.resolve(description),
            VectorDistribution.valueOf(words[0]),
            distance,
            Integer.parseInt(words[2]),
            traits)) {
      var matrix = new Matrix(description, shard, distance, shard.probes(queries));
      for (var level : CacheLevel.values()) {
        matrix.check(level);
      }
    }
  }

  /** The cells of one shard: a cache level, a plan and a filter each. */
  private final class Matrix {
    private final String name;
    private final StrategyShard shard;
    private final Distance distance;
    private final List<Probe> probes;
    private final Map<Selection, double[]> ordinaryRecalls = new EnumMap<>(Selection.class);

    /** What determined the cells so far. Levels that lead to the same search share one run. */
    private final Set<List<Object>> checked = new HashSet<>();

    Matrix(String name, StrategyShard shard, Distance distance, List<Probe> probes) {
      this.name = name;
      this.shard = shard;
      this.distance = distance;
      this.probes = probes;
      var _ = shard.cache(CacheLevel.ALL);
      var params = new SearchParams(null, false, false, shard.rescoring(), null, null);
      for (var selection : Selection.values()) {
        var search = new StrategySearch(shard, selection, params, PlanOption.Policy.CHEAPEST);
        var cell = name + ", ordinary, " + selection;
        var recalls =
            IntStream.range(0, probes.size()).mapToDouble(i -> run(cell, search, i)).toArray();
        ordinaryRecalls.put(selection, recalls);
        require(cell, DoubleStream.of(recalls).average().orElseThrow(), MIN_ORDINARY_RECALL);
      }
    }

    void check(CacheLevel level) {
      var cached = shard.cache(level);

      for (var plan : ForcedPlan.values()) {
        ordinaryRecalls.forEach((selection, ordinary) -> {
          var search =
              new StrategySearch(shard, selection, plan.params(shard.rescoring()), plan.policy());
          List<Object> key =
              List.of(plan, selection, cached.stream().map(plan::codesUsed).toList());
          var cell = "%s, %s, %s, %s".formatted(name, level, plan, selection);
          if (CELLS.matcher(cell).find() && !checked.contains(key) && applies(plan, search)) {
            checked.add(key);
            reached.add(plan);
            compare(cell, search, ordinary);
          }
        });
      }
    }

    private boolean applies(ForcedPlan plan, StrategySearch search) {
      var probe = probes.getFirst();
      if (plan == ForcedPlan.COLD_DEFERRING_SCAN && !search.selection().readsPayloads()) {
        return false;
      }
      if (plan == ForcedPlan.PACKED_SCAN
          && search.selection().isIndexed
          && search.plan(probe) instanceof ExactDenseScan) {
        for (int i = 0; i < PACKING_SEARCHES; i++) {
          var _ = search.plan(probe);
        }
      }
      return plan.isIn(search.plan(probe)) && search.run(probe, null).method().equals(plan.method);
    }

    /** Compares a cell's recall with that of the ordinary search for the same queries. */
    private void compare(String cell, StrategySearch search, double[] ordinary) {
      double found = 0;
      double expected = 0;
      int count = 0;
      do {
        found += run(cell, search, count);
        expected += ordinary[count++];
      } while (count < probes.size()
          && (count != probes.size() / 6 || expected - found > CLEAR_RECALL_LOSS * count));
      require(cell, found / count, expected / count - MAX_RECALL_LOSS);
    }

    private void require(String cell, double recall, double minRecall) {
      if (recall < minRecall - 1e-9) {
        failures.add("%s: recall %.3f, below %.3f".formatted(cell, recall, minRecall));
      }
    }

    /** Runs a query with and without a threshold, and returns its recall. */
    private double run(String cell, StrategySearch search, int query) {
      var probe = probes.get(query);
      var hits = search.run(probe, null);
      assertThat(hits.ids())
          .as(cell)
          .hasSize(probe.limit())
          .doesNotHaveDuplicates()
          .allMatch(id -> probe.allows(id, search.selection()));

      int passing = query % 2 == 0 ? 1 : probe.limit() / 2;
      float score = hits.scores().get(passing - 1);
      float margin = 1e-6f * Math.max(1, Math.abs(score));
      float threshold = distance.largerIsBetter() ? score - margin : score + margin;
      if (search.run(probe, threshold).ids().size() < passing) {
        failures.add("%s: a threshold removed a hit of query %d".formatted(cell, query));
      }
      return probe.recall(hits.ids(), search.selection());
    }
  }
}
