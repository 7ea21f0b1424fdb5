package io.sampo.cluster.data.read;

import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.shard.ResultHeapSizeEstimator;
import java.util.List;

/** Hits in their final order, some of which may still lack their payload and vectors. */
record RankedHits(List<ScoredPoint> hits, Source source) {
  /**
   * Specifies how to load the payloads and vectors of hits: which shards to read, and which fields
   * and vectors to return.
   */
  record Source(PerQueryShardReaders shards, PayloadAndVectorSelector selection) {}

  static RankedHits ofRecords(List<PointRecord> points, Source source) {
    return new RankedHits(points.stream().map(ScoredPoint::unscored).toList(), source);
  }

  long heapBytes() {
    long bytes = 0;
    for (var hit : hits) {
      bytes += ResultHeapSizeEstimator.of(hit);
    }
    return bytes;
  }
}
