package io.sampo.cluster.data.recall;

import io.sampo.storage.memory.ChildMemoryReservation;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.model.SearchParams;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.RecallProbe;
import io.sampo.storage.shard.ShardVectorSearchRequest;
import java.util.List;

/**
 * One search of a client, to be repeated.
 *
 * @param search as it was run, with the tuned beam if there is one
 * @param shards the number of shards over which the searched points are hashed
 * @param tunes whether the search counts towards the beam for a target
 */
record RecallSample(
    RecallSeries series, ShardVectorSearchRequest search, int shards, boolean tunes) {
  private static final SearchParams EXACT = new SearchParams(null, true, false, null, null, null);

  /** Repeats the search on one view, exactly and as the client did, and records the result. */
  void measure(RecallProbe probe, Deadline deadline) {
    if (!probe.isApproximate()) {
      series.observe(1);
      return;
    }
    if (probe.isCold()) {
      return;
    }
    var hits = run(probe, EXACT, deadline);
    if (hits.isEmpty()) {
      return;
    }
    var exact = new ExactHits(hits, search.limit(), search.mergedLimit(), shards);
    double recall = exact.recallOf(run(probe, search.params(), deadline));
    series.observe(recall);
    if (tunes) {
      series.learn(
          search.mergedLimit(),
          BeamCurve.measure(
              search.limit(),
              beam -> exact.recallOf(run(probe, search.params().withHnswEf(beam), deadline))));
    }
  }

  private List<ScoredPoint> run(RecallProbe probe, SearchParams params, Deadline deadline) {
    var scratch = ChildMemoryReservation.within(deadline.memory());
    try {
      return probe.search(search.withParams(params), deadline.reserving(scratch));
    } finally {
      scratch.close();
    }
  }
}
