package io.sampo.storage.shard;

import io.sampo.storage.model.ScoredPoint;
import java.util.List;

/** Repeats searches on one view of a shard, on the calling thread, to measure their recall. */
public interface RecallProbe {
  /** Returns false if no segment has a graph, so that all searches are exact. */
  boolean isApproximate();

  /** Returns true if an exact search would have to read many vectors from disk. */
  boolean isCold();

  List<ScoredPoint> search(ShardVectorSearchRequest search, Deadline deadline);
}
