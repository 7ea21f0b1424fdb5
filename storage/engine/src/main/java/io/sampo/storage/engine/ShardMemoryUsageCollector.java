package io.sampo.storage.engine;

import io.sampo.storage.io.AppendFile;
import io.sampo.storage.memory.CacheLevel;
import io.sampo.storage.memory.MappedPart;
import io.sampo.storage.memory.MappedPart.Mode;
import io.sampo.storage.memory.PageCacheResidency;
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
import java.util.Optional;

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
    for (var vectors : segment.vectors()) {
      vectors(vectors, view.indexing(), segment.cache().level());
      others.removeAll(vectors.rowFiles().values());
      others.removeAll(vectors.indexFiles().values());
    }
    var payloads = new ArrayList<>(segment.updates().files().values());
    payloads.add(segment.payloads().file());
    others.removeAll(payloads);
    var params = view.indexing().config().params();
    var level = segment.cache().level();
    var payloadMode = SegmentPageCachePolicy.mode(params.payloadMemory(), params.onDiskPayload());
    add(Kind.PAYLOAD, "", measure(payloads), payloadMode, level.includes(CacheLevel.ALL));
    boolean indexesFit = level.includes(CacheLevel.INDEXES);
    view.indexes()
        .schemas()
        .forEach((field, schema) -> {
          var files = Optional.ofNullable(segment.indexFiles().file(field)).stream().toList();
          others.removeAll(files);
          var mode =
              SegmentPageCachePolicy.mode(schema.params().memory(), schema.params().onDisk());
          add(Kind.PAYLOAD_INDEX, field.toString(), measure(files), mode, indexesFit);
          addRam(Kind.PAYLOAD_INDEX, field.toString(), view.indexes().heapBytes(field));
        });
    var ids = measure(others);
    long rowBytes = level.includes(CacheLevel.ROWS) ? 0 : segment.rows().file().lengthBytes();
    var idMode = SegmentPageCachePolicy.mode(params.idTracker(), null);
    add(Kind.ID_TRACKER, "", ids, idMode, indexesFit ? rowBytes : ids.bytes());
    addRam(Kind.ID_TRACKER, "", segment.ids().anonymousBytes());
  }

  private void vectors(VectorFieldStorage vectors, VectorIndexPolicy policy, CacheLevel level) {
    var field = vectors.field();
    boolean sparse = vectors instanceof SparseFieldStorage;
    add(
        sparse ? Kind.SPARSE_VECTORS : Kind.VECTORS,
        field.name(),
        measure(vectors.rowFiles().values()),
        SegmentPageCachePolicy.ofVectors(policy, field),
        droppedBytes(SegmentPageCachePolicy.vectorParts(vectors, policy), level));
    var index = measure(vectors.indexFiles().values());
    var parts = new ArrayList<>(SegmentPageCachePolicy.indexParts(vectors, policy));
    var rows = vectors.quantized();
    if (rows != null) {
      var quantized = Size.of(rows.memory());
      var mode = SegmentPageCachePolicy.ofCompact(policy, field);
      add(
          Kind.QUANTIZED_VECTORS,
          field.name(),
          quantized,
          mode,
          level.includes(CacheLevel.RANKING));
      index = index.minus(quantized);
      parts.removeIf(part -> part.memory().equals(rows.memory()));
    }
    add(
        sparse ? Kind.SPARSE_INDEX : Kind.VECTOR_INDEX,
        field.name(),
        index,
        SegmentPageCachePolicy.ofIndex(policy, field),
        droppedBytes(parts, level));
  }

  private static long droppedBytes(List<MappedPart> parts, CacheLevel level) {
    return parts.stream()
        .filter(part -> part.isDroppedAt(level))
        .mapToLong(part -> part.memory().byteSize())
        .sum();
  }

  private void add(Kind kind, String name, Size size, Mode mode, boolean fits) {
    add(kind, name, size, mode, fits ? 0 : size.bytes());
  }

  /** Adds a component, of which the page cache has no room for {@code droppedBytes}. */
  private void add(Kind kind, String name, Size size, Mode mode, long droppedBytes) {
    long expected =
        mode == Mode.COLD ? 0 : Math.max(0, size.bytes() - (mode == Mode.AUTO ? droppedBytes : 0));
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
