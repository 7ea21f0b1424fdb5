package io.sampo.storage.segment;

import io.sampo.storage.index.field.SegmentPayloadIndexes;
import io.sampo.storage.io.AppendFile;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.Payload;
import io.sampo.storage.schema.FieldSchema;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * On-heap payload indexes over a segment's payload updates. Their entries are positions in the
 * update log rather than rows. They use the schemas of the segment's own indexes, and exist only
 * for fields that an update has changed. Thread-safe.
 *
 * <p>When memory is scarce they move to temporary files, which serve until the next update. After
 * that, a read that needs the indexes rebuilds them, and the segment is due for compaction.
 */
final class DeltaPayloadIndexes {
  private final Segment segment;
  private volatile @Nullable SegmentPayloadIndexes indexes;
  private volatile int indexed;
  private boolean released;

  /** The temporary file of each spilled index. */
  private final Map<JsonPath, AppendFile> files = new HashMap<>();

  /** True while some of the indexes are files, which cannot grow. */
  private boolean isMapped;

  /** The number of updates that the first spill covered. */
  private volatile int spilledCount = Integer.MAX_VALUE;

  DeltaPayloadIndexes(Segment segment) {
    this.segment = segment;
  }

  /**
   * Returns the indexes of the updated payloads, first indexing any updates in {@code versions}
   * that they lack. An index that does not fit in memory is left unloaded.
   */
  SegmentPayloadIndexes covering(PointInTimePayloadReader versions) {
    int count = indexed; // Read first: a newer count may belong to newer indexes.
    var known = indexes;
    return known != null
            && count >= versions.count()
            && known.schemas().equals(wanted(versions))
            && !mayFitAgain(known)
        ? known
        : catchUp();
  }

  /** Returns true if an index was denied memory, and twice as much is free now. */
  private boolean mayFitAgain(SegmentPayloadIndexes known) {
    long bytes = known.isDeniedMemory() ? 2 * known.neededHeapBytes() : 0;
    if (bytes == 0 || !segment.memory().tryGrow(bytes)) {
      return false;
    }
    segment.memory().shrink(bytes);
    return true;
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
    var old = indexes;
    if (old != null && ((isMapped && indexed < versions.count()) || mayFitAgain(old))) {
      old.release();
      indexes = null;
      isMapped = false;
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
      wanted.forEach((field, schema) -> {
        if (!schema.equals(present.get(field))) {
          known.create(field, schema, versions.count(), payloads);
        }
      });
    }
    for (var field : List.copyOf(files.keySet())) {
      if (!wanted.containsKey(field) || !wanted.get(field).equals(present.get(field))) {
        retire(files.remove(field));
      }
    }
    return known;
  }

  long heapBytes() {
    var known = indexes;
    return known == null ? 0 : known.heapBytes();
  }

  /** Returns true if the indexes need memory that they were denied or had to give up. */
  boolean lacksMemory(PointInTimePayloadReader versions) {
    var known = indexes;
    return versions.count() > spilledCount || (known != null && known.isDeniedMemory());
  }

  /** Moves the indexes to temporary files. */
  synchronized void spill(IndexFileWriter writer) {
    var known = indexes;
    if (known == null || released) {
      return;
    }
    for (var index : known.schemas().entrySet()) {
      var content = known.fileContent(index.getKey(), index.getValue());
      if (content != null) {
        var file = writer.spill(content);
        int count = indexed;
        Runnable verify = () -> rebuildIfDamaged(file, known, index, count);
        known.map(
            index.getKey(),
            index.getValue(),
            file.whole(),
            verify,
            error -> {
              verify.run();
              return error;
            });
        retire(files.put(index.getKey(), file));
        isMapped = true;
        spilledCount = Math.min(spilledCount, indexed);
      }
    }
  }

  private void retire(@Nullable AppendFile file) {
    if (file != null) {
      segment.place().retire(file.whole());
    }
  }

  private synchronized void rebuildIfDamaged(
      AppendFile file,
      SegmentPayloadIndexes known,
      Map.Entry<JsonPath, FieldSchema> index,
      int count) {
    try {
      file.verify();
    } catch (StorageException damage) {
      SegmentIndexFiles.logRebuild(damage.failure());
      var versions = segment.updates().current();
      try (var tally = segment.place().usage().tally()) {
        known.rebuild(
            index.getKey(),
            index.getValue(),
            count,
            update -> versions.ofUpdate(update).read(tally).payload());
      }
      if (released || !known.equals(indexes)) {
        known.release();
      }
    }
  }

  private static SegmentPayloadIndexes unloaded(Map<JsonPath, FieldSchema> schemas) {
    var failure =
        new SegmentPayloadIndexes.Failure(new IllegalStateException("the segment is closed"), 0);
    var unloaded = SegmentPayloadIndexes.empty();
    schemas.forEach((field, schema) -> unloaded.unload(field, schema, failure));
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
