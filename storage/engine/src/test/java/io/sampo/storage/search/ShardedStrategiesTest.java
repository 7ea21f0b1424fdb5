package io.sampo.storage.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.runtime.Futures;
import io.sampo.storage.engine.EngineHarness;
import io.sampo.storage.filter.PointIdShardingHash;
import io.sampo.storage.memory.CacheLevel;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.model.SearchParams;
import io.sampo.storage.scheduling.ReadTask;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.search.StrategyShard.Probe;
import io.sampo.storage.search.StrategyShard.Selection;
import io.sampo.storage.search.StrategyShard.Trait;
import io.sampo.storage.segment.SegmentView;
import io.sampo.storage.segment.ShardIoUsageMeter;
import io.sampo.storage.segment.field.VectorField;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ReadRound;
import io.sampo.storage.shard.ShardShare;
import io.sampo.storage.shard.ShardVectorSearchRequest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The sharded rows of {@link SearchStrategiesTest}. It divides that test's points among shards,
 * forces each strategy in all of them, and searches them as a coordinator does: with smaller
 * limits, narrower beams and the floors of a {@link JointSearch}. A collection is described by its
 * number of shards, and then like a shard of that test.
 */
class ShardedStrategiesTest {
  /** How far the recall may be below that of the ordinary search of one shard with all points. */
  private static final double MAX_RECALL_LOSS = 0.03;

  @TempDir(factory = TempDirFactory.Standard.class)
  Path folder;

  private final List<StrategyShard> shards = new ArrayList<>();

  /** A search under a policy of the planner. */
  private record ForcedQuery(NearestQuery query, PlanOption.Policy policy) implements TopKQuery {
    @Override
    public List<SegmentSearchStrategy> searchers(List<SegmentView> views) {
      return SearchPlan.of(views, query, policy);
    }

    @Override
    public VectorField field() {
      return query.field();
    }

    @Override
    public int limit() {
      return query.limit();
    }

    @Override
    public Deadline deadline() {
      return query.deadline();
    }

    @Override
    public float minScore() {
      return query.minScore();
    }

    @Override
    public Distance scale() {
      return query.scale();
    }

    @Override
    public @Nullable Float scoreThreshold() {
      return query.scoreThreshold();
    }
  }

  @AfterEach
  void close() {
    shards.forEach(StrategyShard::close);
  }

  @ParameterizedTest
  @ValueSource(strings = {"4 ORDINARY COSINE 2000 WIDE", "3 ORDINARY DOT 400 SPARSE"})
  void everyStrategyFindsTheNearestInASampleOfCollections(String collection) {
    check(collection, 12, List.of(CacheLevel.ALL));
  }

  @Test
  void laterShardsReturnFewerHitsWhateverTheThreads() {
    var probes = open("8 ORDINARY COSINE 2400", 10);
    try (var threads = Executors.newFixedThreadPool(4)) {
      for (var probe : probes) {
        var search =
            new Search(probe, Selection.ALL, SearchParams.DEFAULT, PlanOption.Policy.CHEAPEST);
        var share = new ShardShare(1, probe.limit(), 1);

        var responses = search.askAll(share, Runnable::run);

        assertThat(responses.getFirst()).hasSize(probe.limit());
        assertThat(responses.stream().mapToInt(List::size).sum()).isLessThan(6 * probe.limit());
        assertThat(search.askAll(share, threads)).isEqualTo(responses);
      }
    }
  }

  @Test
  void aRejectedSequenceFailsEachOfItsShards() {
    var probe = open("2 ORDINARY COSINE 100", 1).getFirst();
    var search = new Search(probe, Selection.ALL, SearchParams.DEFAULT, PlanOption.Policy.CHEAPEST);
    Executor full = task -> ((ReadTask) task).onRejected().accept(ReadTask.Refusal.FULL);

    assertThat(search.startAll(new ShardShare(0.5, 10, 1), full))
        .hasSize(2)
        .allMatch(response -> response.toCompletableFuture().isCompletedExceptionally());
  }

  /** Opens the shards, after one that has all points. Returns the queries. */
  private List<Probe> open(String description, int queries) {
    var words = description.split(" ", -1);
    int count = Integer.parseInt(words[0]);
    for (int number = -1; number < count; number++) {
      int own = number;
      shards.add(
          new StrategyShard(
              folder.resolve("shard" + number),
              VectorDistribution.valueOf(words[1]),
              Distance.valueOf(words[2]),
              Integer.parseInt(words[3]),
              Stream.of(words).skip(4).map(Trait::valueOf).collect(Collectors.toSet()),
              id -> own < 0 || Math.floorMod(PointIdShardingHash.of(id), count) == own));
    }
    return shards.getFirst().probes(queries);
  }

  private void check(String description, int queries, List<CacheLevel> levels) {
    var probes = open(description, queries);
    var whole = shards.getFirst();
    var _ = whole.cache(CacheLevel.ALL);
    var params = new SearchParams(null, false, false, whole.rescoring(), null, null);
    var failures = new ArrayList<String>();
    for (var selection : Selection.values()) {
      var ordinary = new StrategySearch(whole, selection, params, PlanOption.Policy.CHEAPEST);
      double expected =
          probes.stream()
                  .mapToDouble(probe -> probe.recall(ordinary.run(probe, null).ids(), selection))
                  .sum()
              / queries;
      for (var level : levels) {
        shards.stream().skip(1).forEach(shard -> shard.cache(level));
        var checked = new HashSet<List<Object>>();
        for (var plan : ForcedPlan.values()) {
          var forced = plan.params(whole.rescoring());
          if (checked.add(List.of(plan.options, forced))) {
            double recall =
                probes.stream()
                        .mapToDouble(
                            probe -> new Search(probe, selection, forced, plan.policy()).recall())
                        .sum()
                    / queries;
            if (recall < (forced.exact() ? 1 : expected - MAX_RECALL_LOSS) - 1e-9) {
              failures.add(
                  "%s, %s, %s: %.3f for %.3f".formatted(level, plan, selection, recall, expected));
            }
          }
        }
      }
    }
    assertThat(failures).as(description).isEmpty();
  }

  /** One query of all shards. */
  private final class Search {
    private final List<StrategyShard> parts = shards.subList(1, shards.size());
    private final Probe probe;
    private final Selection selection;
    private final SearchParams params;
    private final PlanOption.Policy policy;

    Search(Probe probe, Selection selection, SearchParams params, PlanOption.Policy policy) {
      this.probe = probe;
      this.selection = selection;
      this.params = params;
      this.policy = policy;
    }

    private CompletionStage<List<ScoredPoint>> start(
        StrategyShard shard, ShardShare share, Executor executor) {
      var request =
          new ShardVectorSearchRequest(
              shard.vectorName(),
              probe.vector(),
              selection.filter(),
              params,
              null,
              share.shardLimit(),
              share);
      var view = shard.view();
      var nearest =
          NearestQuery.of(view.schema().require(shard.vectorName()), request, EngineHarness.LATE);
      var query = new ForcedQuery(nearest, policy);
      return JointSearch.submit(
          new ParallelTopKSearch(view::seen, query, new ShardIoUsageMeter()), share, executor, 1);
    }

    List<CompletionStage<List<ScoredPoint>>> startAll(ShardShare share, Executor executor) {
      return ReadRound.collect(
          () -> parts.stream().map(shard -> start(shard, share, executor)).toList());
    }

    List<List<ScoredPoint>> askAll(ShardShare share, Executor executor) {
      return Futures.results(startAll(share, executor)).join();
    }

    private List<Integer> merge(List<List<ScoredPoint>> responses) {
      var shard = parts.getFirst();
      int sign =
          shard.view().schema().require(shard.vectorName()).distance().largerIsBetter() ? -1 : 1;
      return responses.stream()
          .flatMap(List::stream)
          .sorted(
              Comparator.comparingDouble((ScoredPoint hit) -> sign * hit.score())
                  .thenComparingInt(hit -> sign * RecallHarness.number(hit.id())))
          .limit(probe.limit())
          .map(hit -> RecallHarness.number(hit.id()))
          .toList();
    }

    double recall() {
      var share = new ShardShare(1.0 / parts.size(), probe.limit(), 1);
      var responses = new ArrayList<>(askAll(share, Runnable::run));
      var first = merge(responses);
      for (int i = 0; i < parts.size(); i++) {
        var hits = responses.get(i);
        if (hits.size() == share.shardLimit()
            && first.contains(RecallHarness.number(hits.getLast().id()))) {
          var full = new ShardShare(1, probe.limit(), ShardShare.ALONE);
          responses.set(i, Futures.join(start(parts.get(i), full, Runnable::run)));
        }
      }
      var ids = merge(responses);
      assertThat(ids)
          .hasSize(probe.limit())
          .doesNotHaveDuplicates()
          .allMatch(id -> probe.allows(id, selection));
      return probe.recall(ids, selection);
    }
  }
}
