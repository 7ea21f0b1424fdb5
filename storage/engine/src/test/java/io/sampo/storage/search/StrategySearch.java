package io.sampo.storage.search;

import io.sampo.storage.engine.EngineHarness;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ProfileDetail;
import io.sampo.storage.model.ProfileStep;
import io.sampo.storage.model.SearchParams;
import io.sampo.storage.search.StrategyShard.Probe;
import io.sampo.storage.search.StrategyShard.Selection;
import io.sampo.storage.segment.ShardIoUsageMeter;
import io.sampo.storage.shard.ProfileRecorder;
import io.sampo.storage.shard.ShardVectorSearchRequest;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Searches a {@link StrategyShard} on the calling thread, with the planner under a policy. */
record StrategySearch(
    StrategyShard shard, Selection selection, SearchParams params, PlanOption.Policy policy) {
  /** The hits, best first, and the method that the profile names for the first strategy. */
  record Result(List<Integer> ids, List<Float> scores, String method) {}

  private NearestQuery query(Probe probe, @Nullable Float threshold) {
    var request =
        new ShardVectorSearchRequest(
            shard.vectorName(),
            probe.vector(),
            selection.filter(),
            params,
            threshold,
            probe.limit());
    return NearestQuery.of(
        shard.view().schema().require(shard.vectorName()), request, EngineHarness.LATE);
  }

  SegmentSearchStrategy plan(Probe probe) {
    return SearchPlan.of(shard.view().seen(), query(probe, null), policy).getFirst();
  }

  Result run(Probe probe, @Nullable Float threshold) {
    var views = shard.view().seen();
    var query = query(probe, threshold);
    var strategies = SearchPlan.of(views, query, policy);
    var hits = new TopHits(views, probe.limit(), query.scale(), query.minScore());
    try (var tally = new ShardIoUsageMeter().tally()) {
      SegmentSearchTask.of(strategies)
          .forEach(task -> task.searcher().search(task.from(), task.to(), hits, tally));
      strategies.forEach(strategy -> strategy.finish(hits, tally));
    }
    var ids = new ArrayList<Integer>();
    var scores = new ArrayList<Float>();
    for (var hit : hits.toPoints(threshold)) {
      ids.add(RecallHarness.number(hit.id()));
      scores.add(hit.score());
    }
    var recorder = new ProfileRecorder("test", new PeerId(1), ProfileStep.Level.DETAILED);
    strategies
        .getFirst()
        .describe(new SegmentReport(views, EngineHarness.LATE.within(recorder.root())));
    var segment = recorder.snapshot().root().steps().getFirst();
    return new Result(ids, scores, String.valueOf(segment.details().get(ProfileDetail.METHOD)));
  }
}
