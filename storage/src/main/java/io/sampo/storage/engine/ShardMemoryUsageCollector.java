package io.sampo.storage.engine;

import io.sampo.storage.io.AppendFile;
import io.sampo.storage.memory.PageCacheResidency;
import io.sampo.storage.schema.Memory;
import io.sampo.storage.search.ShardSearcher;
import io.sampo.storage.segment.SegmentView;
import io.sampo.storage.segment.SparseFieldStorage;
import io.sampo.storage.segment.VectorFieldStorage;
import io.sampo.storage.segment.VectorIndexPolicy;
import io.sampo.storage.shard.ShardComponentMemoryUsage;
import io.sampo.storage.shard.ShardComponentMemoryUsage.Kind;
import io.sampo.storage.shard.ShardComponentMemoryUsage.Usage;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Collects a shard's disk and memory usage per component for the memory report. Every file is
 * counted once. Files that belong to no vector, payload or payload index count towards the id
 * tracker.
 */
public final class ShardMemoryUsageCollector {
  private final List<ShardComponentMemoryUsage> components = new ArrayList<>();

  private ShardMemoryUsageCollector() {}

  /** Returns the memory usage of the shard's segments. Takes no lock and reads no data. */
  public static List<ShardComponentMemoryUsage> read(ShardSearcher shard) {
    var reader = new ShardMemoryUsageCollector();
    shard.segments().forEach(reader::segment);
    shard.tombstones().forEach(reader::segment);
    return ShardComponentMemoryUsage.sum(reader.components.stream());
  }

  private record Size(long bytes, long cachedBytes) {
    static Size of(MemorySegment mapped) {
      return new Size(mapped.byteSize(), PageCacheResidency.residentBytes(mapped));
    }

    Size plus(Size other) {
      return new Size(bytes + other.bytes, cachedBytes + other.cachedBytes);
    }

    /**
     * Subtracts a size, stopping at zero. The difference could otherwise be negative, because the
     * page cache changes between measurements.
     */
    Size minus(Size part) {
      long rest = Math.max(0, bytes - part.bytes);
      return new Size(rest, Math.clamp(cachedBytes - part.cachedBytes, 0, rest));
    }
  }

  private void segment(SegmentView view) {
    var segment = view.segment();
    var others = new HashSet<>(segment.files().values());
    for (int slot = 0; slot < segment.layout().slots().size(); slot++) {
      var vectors = segment.vectors(slot);
      vectors(vectors, view.indexing());
      others.removeAll(vectors.rowFiles().values());
      others.removeAll(vectors.indexFiles().values());
    }
    var payloads = new ArrayList<>(segment.updates().files().values());
    payloads.add(segment.payloads().file());
    others.removeAll(payloads);
    var params = view.indexing().config().params();
    add(Kind.PAYLOAD, "", measure(payloads), mode(params.payloadMemory(), params.onDiskPayload()));
    view.indexes()
        .schemas()
        .forEach(
            (field, schema) -> {
              var files = Optional.ofNullable(segment.indexFiles().file(field)).stream().toList();
              others.removeAll(files);
              add(
                  Kind.PAYLOAD_INDEX,
                  field.toString(),
                  measure(files),
                  mode(schema.params().memory(), schema.params().onDisk()));
              addRam(Kind.PAYLOAD_INDEX, field.toString(), view.indexes().heapBytes(field));
            });
    add(
        Kind.ID_TRACKER,
        "",
        measure(others),
        Objects.requireNonNullElse(params.idTracker(), Memory.CACHED));
    addRam(Kind.ID_TRACKER, "", segment.ids().anonymousBytes());
  }

  private static Memory mode(@Nullable Memory memory, @Nullable Boolean onDisk) {
    return Objects.requireNonNullElse(
        memory, Boolean.TRUE.equals(onDisk) ? Memory.COLD : Memory.CACHED);
  }

  private void vectors(VectorFieldStorage vectors, VectorIndexPolicy policy) {
    var field = vectors.field();
    boolean sparse = vectors instanceof SparseFieldStorage;
    add(
        sparse ? Kind.SPARSE_VECTORS : Kind.VECTORS,
        field.name(),
        measure(vectors.rowFiles().values()),
        SegmentPageCachePolicy.ofVectors(policy, field));
    var index = measure(vectors.indexFiles().values());
    var rows = vectors.quantized();
    if (rows != null) {
      var quantized = Size.of(rows.memory());
      add(
          Kind.QUANTIZED_VECTORS,
          field.name(),
          quantized,
          SegmentPageCachePolicy.ofCompact(policy, field));
      index = index.minus(quantized);
    }
    add(
        sparse ? Kind.SPARSE_INDEX : Kind.VECTOR_INDEX,
        field.name(),
        index,
        SegmentPageCachePolicy.ofIndex(policy, field));
  }

  private void add(Kind kind, String name, Size size, Memory mode) {
    long expected = mode == Memory.COLD ? 0 : size.bytes();
    components.add(
        new ShardComponentMemoryUsage(
            kind, name, new Usage(size.bytes(), 0, size.cachedBytes(), expected)));
  }

  private void addRam(Kind kind, String name, long bytes) {
    components.add(new ShardComponentMemoryUsage(kind, name, new Usage(0, bytes, 0, 0)));
  }

  private static Size measure(Collection<AppendFile> files) {
    return files.stream()
        .flatMap(file -> file.mappings().stream())
        .map(Size::of)
        .reduce(new Size(0, 0), Size::plus);
  }
}
