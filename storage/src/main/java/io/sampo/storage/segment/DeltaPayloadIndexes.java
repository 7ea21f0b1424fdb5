package io.sampo.storage.segment;

import io.sampo.storage.index.field.SegmentPayloadIndexes;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.Payload;
import io.sampo.storage.schema.FieldSchema;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * On-heap payload indexes over a segment's payload updates. Their entries are positions in the
 * update log rather than rows. They use the schemas of the segment's own indexes, and exist only
 * for fields that an update has changed. Thread-safe.
 */
final class DeltaPayloadIndexes {
  private final Segment segment;
  private volatile @Nullable SegmentPayloadIndexes indexes;
  private volatile int indexed;
  private boolean released;

  DeltaPayloadIndexes(Segment segment) {
    this.segment = segment;
  }

  /**
   * Returns the indexes of the updated payloads, first indexing any updates in {@code versions}
   * that they lack. An index that does not fit in memory is left unloaded.
   */
  SegmentPayloadIndexes covering(PointInTimePayloadReader versions) {
    var known = indexes;
    return known != null && indexed >= versions.count() && known.schemas().equals(wanted(versions))
        ? known
        : catchUp();
  }

  private Map<JsonPath, FieldSchema> wanted(PointInTimePayloadReader versions) {
    var schemas = new LinkedHashMap<>(segment.indexes().schemas());
    schemas.keySet().removeIf(field -> !versions.mayHaveChanged(field));
    return schemas;
  }

  private synchronized SegmentPayloadIndexes catchUp() {
    var versions = segment.updates().current();
    var wanted = wanted(versions);
    if (released) {
      return unloaded(wanted);
    }
    var known =
        Objects.requireNonNullElseGet(indexes, () -> SegmentPayloadIndexes.empty(segment.memory()));
    indexes = known;
    var present = known.schemas();
    present.keySet().stream().filter(field -> !wanted.containsKey(field)).forEach(known::drop);
    try (var tally = segment.place().usage().tally()) {
      IntFunction<Payload> payloads = update -> versions.ofUpdate(update).read(tally).payload();
      for (int update = indexed; update < versions.count() && !present.isEmpty(); update++) {
        known.add(update, payloads.apply(update));
        indexed = update + 1;
      }
      indexed = versions.count();
      wanted.forEach(
          (field, schema) -> {
            if (!schema.equals(present.get(field))) {
              known.create(field, schema, versions.count(), payloads);
            }
          });
    }
    return known;
  }

  private static SegmentPayloadIndexes unloaded(Map<JsonPath, FieldSchema> schemas) {
    var why =
        new SegmentPayloadIndexes.Failure(new IllegalStateException("the segment is closed"), 0);
    var unloaded = SegmentPayloadIndexes.empty();
    schemas.forEach((field, schema) -> unloaded.unload(field, schema, why));
    return unloaded;
  }

  /** Releases the memory reserved for these indexes. Running reads are unaffected. */
  synchronized void release() {
    released = true;
    var known = indexes;
    if (known != null) {
      known.release();
    }
  }
}
