package io.sampo.storage.segment;

import io.sampo.storage.index.column.IndexFileSectionWriter;
import io.sampo.storage.index.field.FieldIndexWriter;
import io.sampo.storage.io.AppendFile;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.scheduling.WritePool;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.segment.ShardIoUsageMeter.UsageCounter;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Builds payload index files from the payloads of a sealed segment, in a fixed amount of heap.
 * Deleted rows are included, because older views still see them. Not thread-safe.
 */
final class PayloadIndexFileBuilder {
  /** Maximum heap of a payload index build. More would only reduce the number of spill files. */
  private static final long MAX_HEAP_BYTES = 64L << 20;

  /**
   * Minimum heap per index being built. If the heap does not suffice for all indexes at once, the
   * remaining ones are built in another pass over the payloads.
   */
  private static final long MIN_INDEX_BYTES = 4L << 20;

  /** A payload index build may use at most 1/8 of the node's memory budget. */
  private static final int BUDGET_DIVISOR = 8;

  private static final int CHECK_EVERY = 256;

  private final Segment segment;
  private final IndexFileWriter files;
  private final UsageCounter tally;

  /**
   * Receives each index as a function that writes the index file. If the build of that index
   * failed, the function throws the failure instead.
   */
  interface Output {
    void accept(JsonPath field, FieldSchema schema, Consumer<IndexFileSectionWriter> content);
  }

  PayloadIndexFileBuilder(Segment segment, IndexFileWriter files, UsageCounter tally) {
    this.segment = segment;
    this.files = files;
    this.tally = tally;
  }

  /** Builds the indexes and passes them to {@code output} in the order of {@code schemas}. */
  void run(Map<JsonPath, FieldSchema> schemas, MemoryBudget budget, Output output) {
    segment.rows().file().verify();
    try (var memory = budget.open(MemoryBudget.Use.BUILD)) {
      long heapBytes = reserve(memory, maxHeapBytes(budget));
      int perPass = Math.clamp(heapBytes / MIN_INDEX_BYTES, 1, schemas.size());
      var all = List.copyOf(schemas.entrySet());
      for (int from = 0; from < all.size(); from += perPass) {
        var builds =
            all.stream()
                .skip(from)
                .limit(perPass)
                .map(index ->
                    new Build(index.getKey(), index.getValue(), heapBytes / perPass, memory))
                .toList();
        try {
          addRows(builds);
          builds.forEach(build -> output.accept(build.field, build.schema, build::finish));
        } finally {
          builds.forEach(
              build -> build.parts.forEach(part -> segment.place().retire(part.whole())));
        }
      }
    }
  }

  /**
   * Paused builds keep their memory, so once builds hold three shares, a further one gets little.
   */
  private static long maxHeapBytes(MemoryBudget budget) {
    long shareBytes = budget.limitBytes() / BUDGET_DIVISOR;
    long leftBytes = 3 * shareBytes - budget.usedBytes(MemoryBudget.Use.BUILD);
    return Math.min(shareBytes, Math.max(MIN_INDEX_BYTES, leftBytes));
  }

  /**
   * Reserves heap for an index build and returns the reserved bytes. A minimum amount is reserved
   * even if the memory budget is exhausted, because moving indexes to files frees heap.
   */
  private static long reserve(Reservation memory, long maxBytes) {
    for (long bytes = Math.min(MAX_HEAP_BYTES, maxBytes); bytes > MIN_INDEX_BYTES; bytes /= 2) {
      if (memory.tryGrow(bytes)) {
        return bytes;
      }
    }
    long bytes = Math.min(MIN_INDEX_BYTES, maxBytes);
    memory.force(bytes);
    return bytes;
  }

  private void addRows(List<Build> builds) {
    for (int row = 0; row < segment.rowCount(); row++) {
      if (row % CHECK_EVERY == 0) {
        files.checkCancelled();
      }
      WritePool.offerTurn();
      var payload = segment.payload(row, tally);
      for (var build : builds) {
        build.add(row, payload);
      }
    }
  }

  /** The build of one payload index. Its failure does not stop the others in the same pass. */
  private final class Build {
    private final JsonPath field;
    private final FieldSchema schema;
    private final List<AppendFile> parts = new ArrayList<>();
    private @Nullable FieldIndexWriter writer;
    private @Nullable RuntimeException failure;

    Build(JsonPath field, FieldSchema schema, long heapBytes, Reservation memory) {
      this.field = field;
      this.schema = schema;
      try {
        writer = new FieldIndexWriter(field, schema, heapBytes, memory, this::spill);
      } catch (RuntimeException e) {
        failure = e;
      }
    }

    private MemorySegment spill(Consumer<IndexFileSectionWriter> content) {
      parts.add(files.spill(content));
      return parts.getLast().whole();
    }

    void add(int row, Payload payload) {
      if (writer == null) {
        return;
      }
      try {
        writer.add(row, payload);
      } catch (StorageException | CancellationException e) {
        throw e;
      } catch (RuntimeException e) {
        writer.close();
        writer = null;
        failure = e;
      }
    }

    void finish(IndexFileSectionWriter out) {
      if (failure != null) {
        throw failure;
      }
      try (var open = Objects.requireNonNull(writer)) {
        open.finish(out);
      }
      try {
        parts.forEach(AppendFile::verify);
      } catch (StorageException damage) {
        // Only this build fails, because the segment's own files are intact.
        throw new IllegalStateException(damage.getMessage(), damage);
      }
    }
  }
}
