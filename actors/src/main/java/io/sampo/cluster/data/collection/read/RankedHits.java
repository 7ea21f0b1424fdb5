package io.sampo.cluster.data.collection.read;

import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.shard.HeapSizes;
import java.util.List;

/** Hits in their final order, some of which may still lack their payload and vectors. */
record RankedHits(List<ScoredPoint> hits, Source source) {
  /** The shards and the selector with which the hits' missing payloads and vectors are loaded. */
  record Source(QueriedShards shards, PayloadAndVectorSelector selection) {}

  static RankedHits ofRecords(List<PointRecord> points, Source source) {
    return new RankedHits(points.stream().map(ScoredPoint::unscored).toList(), source);
  }

  long heapBytes() {
    long bytes = 0;
    for (var hit : hits) {
      bytes += HeapSizes.of(hit);
    }
    return bytes;
  }
}
