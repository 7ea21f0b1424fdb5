package io.sampo.storage.search;

import io.sampo.storage.index.field.SegmentPayloadIndexes;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.segment.BaseOrDeltaPayloadIndex;
import io.sampo.storage.segment.ShardIoUsageMeter.UsageCounter;
import io.sampo.storage.shard.Deadline;
import org.roaringbitmap.RoaringBitmap;

/**
 * A temporary payload index of a few entries of a large one. Under a narrow filter, building it
 * from payloads is cheaper than searching the large index for the matching rows.
 *
 * @param entries the entry of the large index that each row of this one stands for, ascending
 */
record SubsetIndex(SegmentPayloadIndexes indexes, int[] entries) {
  /** Indexing one payload costs as much as visiting this many entries of an index. */
  static final long VISITS_PER_ROW = 20;

  /** Indexes a field of these rows. The result has no index if the field's was just dropped. */
  static SubsetIndex of(
      BaseOrDeltaPayloadIndex part,
      JsonPath field,
      RoaringBitmap rows,
      Deadline deadline,
      UsageCounter tally) {
    var indexes = SegmentPayloadIndexes.empty(deadline.memory());
    deadline.memory().grow(rows.getLongCardinality() * Integer.BYTES);
    int[] entries = part.entriesOf(rows).toArray();
    var schema = part.indexes().schemas().get(field);
    if (schema != null) {
      indexes.createOrThrow(
          field,
          schema,
          entries.length,
          i -> {
            deadline.check();
            return part.view().payload(part.row(entries[i]), tally);
          });
    }
    return new SubsetIndex(indexes, entries);
  }
}
