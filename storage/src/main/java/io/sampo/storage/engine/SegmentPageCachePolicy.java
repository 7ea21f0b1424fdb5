package io.sampo.storage.engine;

import io.sampo.storage.index.graph.GraphIndex;
import io.sampo.storage.memory.MappedFilePrefetcher;
import io.sampo.storage.memory.PageCacheControl;
import io.sampo.storage.schema.Memory;
import io.sampo.storage.schema.QuantizationConfig;
import io.sampo.storage.segment.Segment;
import io.sampo.storage.segment.VectorField;
import io.sampo.storage.segment.VectorIndexPolicy;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Applies the {@code memory} and {@code on_disk} settings to the mapped files of sealed segments:
 * cold, cached or pinned.
 */
final class SegmentPageCachePolicy {
  private SegmentPageCachePolicy() {}

  /** Returns a file's memory mode. {@code memory} takes precedence over {@code on_disk}. */
  private static Memory wanted(@Nullable Memory memory, @Nullable Boolean onDisk) {
    if (memory != null) {
      return memory;
    }
    return Boolean.TRUE.equals(onDisk) ? Memory.COLD : Memory.CACHED;
  }

  static Memory ofVectors(VectorIndexPolicy indexing, VectorField field) {
    var params = indexing.config().params().vectors().byName().get(field.name());
    return params == null ? Memory.CACHED : wanted(params.memory(), params.onDisk());
  }

  /** Returns the memory mode (cold, cached, pinned) of a field's graph or sparse index. */
  static Memory ofIndex(VectorIndexPolicy indexing, VectorField field) {
    var sparse = indexing.config().params().sparseVectors().get(field.name());
    if (sparse != null) {
      var index = sparse.index();
      return index == null ? Memory.CACHED : wanted(index.memory(), index.onDisk());
    }
    var hnsw = indexing.hnsw(field);
    return wanted(hnsw.memory(), hnsw.onDisk());
  }

  /** Returns the memory mode of quantized vectors, which defaults to that of the originals. */
  static Memory ofCompact(VectorIndexPolicy indexing, VectorField field) {
    return switch (indexing.quantization(field)) {
      case QuantizationConfig.Scalar(_, var ram, var memory) ->
          ofCompact(indexing, field, ram, memory);
      case QuantizationConfig.Product(_, var ram, var memory) ->
          ofCompact(indexing, field, ram, memory);
      case QuantizationConfig.Binary(var ram, var memory, _, _) ->
          ofCompact(indexing, field, ram, memory);
      case QuantizationConfig.Turbo(_, var ram, var memory) ->
          ofCompact(indexing, field, ram, memory);
      case null -> Memory.CACHED;
    };
  }

  private static Memory ofCompact(
      VectorIndexPolicy indexing,
      VectorField field,
      @Nullable Boolean alwaysRam,
      @Nullable Memory memory) {
    if (memory != null) {
      return memory;
    }
    return Boolean.TRUE.equals(alwaysRam) ? Memory.PINNED : ofVectors(indexing, field);
  }

  /**
   * Returns whether payloads are cold, cached or pinned in RAM; {@code null} leaves it to the OS.
   */
  private static @Nullable Memory ofPayloads(VectorIndexPolicy indexing) {
    var params = indexing.config().params();
    if (params.payloadMemory() != null) {
      return params.payloadMemory();
    }
    return params.onDiskPayload() ? null : Memory.CACHED;
  }

  /**
   * Lists the cold, cached or pinned setting of the payloads, the ids and each vector field, for
   * detecting configuration changes.
   */
  static List<@Nullable Memory> of(VectorIndexPolicy indexing, List<VectorField> fields) {
    var all = new ArrayList<@Nullable Memory>();
    all.add(ofPayloads(indexing));
    all.add(indexing.config().params().idTracker());
    for (var field : fields) {
      all.add(ofVectors(indexing, field));
      all.add(ofIndex(indexing, field));
      all.add(ofCompact(indexing, field));
    }
    return all;
  }

  /**
   * Applies only the cold mode to the files of a segment that has just been opened. Reads nothing.
   */
  static void disableReadAhead(Segment segment, VectorIndexPolicy indexing) {
    place(segment, indexing, true, () -> true);
  }

  /**
   * Evicts, preloads or pins a segment's files as configured. May read whole files, so run it in
   * the background.
   *
   * @param isNew true if no earlier memory mode has to be undone
   */
  static void place(
      Segment segment, VectorIndexPolicy indexing, boolean isNew, BooleanSupplier cancelled) {
    if (segment.isSealed()) {
      place(segment.payloads().file().whole(), ofPayloads(indexing), isNew, cancelled);
      place(segment.rows().file().whole(), null, isNew, cancelled);
    }
    for (int slot = 0; slot < segment.layout().slots().size() && segment.isSealed(); slot++) {
      var field = segment.layout().slots().get(slot);
      var vectors = segment.vectors(slot);
      for (var file : vectors.rowFiles().values()) {
        place(file.whole(), ofVectors(indexing, field), isNew, cancelled);
      }
      for (var file : vectors.indexFiles().values()) {
        place(file.whole(), ofIndex(indexing, field), isNew, cancelled);
      }
      var graph = vectors.graph();
      if (graph != null && indexing.scansWhileCold(field, graph.settings())) {
        placeForColdScans(segment, graph, indexing, cancelled);
      }
      var quantized = vectors.quantized();
      if (quantized != null) {
        place(quantized.memory(), ofCompact(indexing, field), isNew, cancelled);
      }
    }
  }

  /**
   * Preloads the binary-quantized vectors and point ids of a segment whose graph is on disk.
   * Searches scan them while the graph is not in the page cache.
   */
  private static void placeForColdScans(
      Segment segment, GraphIndex graph, VectorIndexPolicy indexing, BooleanSupplier cancelled) {
    var codes = MappedFilePrefetcher.aligned(graph.file().whole(), graph.table().memory());
    place(codes, Memory.CACHED, false, cancelled);
    var rows = segment.rows().file().whole();
    if (indexing.config().params().idTracker() != Memory.COLD) {
      place(rows, Memory.CACHED, false, cancelled);
    }
    // Disable read-ahead. Search hits are scattered, so it would mostly load unneeded ids.
    PageCacheControl.cool(rows);
  }

  private static void place(
      MemorySegment file, @Nullable Memory memory, boolean isNew, BooleanSupplier cancelled) {
    if (!isNew && memory != Memory.COLD) {
      PageCacheControl.reset(file);
    }
    switch (memory) {
      case COLD -> PageCacheControl.cool(file);
      case CACHED -> PageCacheControl.warm(file, cancelled);
      case PINNED -> PageCacheControl.pin(file, cancelled);
      case null -> {}
    }
  }

  /**
   * Unpins the index files of replaced segments from RAM, because the OS limits how much memory a
   * process may lock.
   */
  static void release(List<Segment> segments, VectorIndexPolicy indexing) {
    for (var segment : segments) {
      for (int slot = 0; slot < segment.layout().slots().size(); slot++) {
        var field = segment.layout().slots().get(slot);
        if (ofIndex(indexing, field) == Memory.PINNED
            || ofCompact(indexing, field) == Memory.PINNED) {
          for (var file : segment.vectors(slot).indexFiles().values()) {
            PageCacheControl.reset(file.whole());
          }
        }
      }
    }
  }
}
