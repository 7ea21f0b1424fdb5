package io.sampo.storage.engine;

import io.sampo.storage.memory.CacheLevel;
import io.sampo.storage.memory.MappedPart;
import io.sampo.storage.memory.MappedPart.Mode;
import io.sampo.storage.memory.PageCache;
import io.sampo.storage.memory.PageCacheControl;
import io.sampo.storage.schema.Memory;
import io.sampo.storage.segment.GraphIndexedFieldStorage;
import io.sampo.storage.segment.Segment;
import io.sampo.storage.segment.SparseFieldStorage;
import io.sampo.storage.segment.VectorFieldStorage;
import io.sampo.storage.segment.VectorIndexPolicy;
import io.sampo.storage.segment.field.VectorField;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Divides the mapped files of a sealed segment into the parts that the {@link PageCache} places,
 * according to the {@code memory} and {@code on_disk} settings.
 */
final class SegmentPageCachePolicy {
  private SegmentPageCachePolicy() {}

  /** Returns a mode. {@code memory} comes first, and {@code on_disk: false} is the default. */
  static Mode mode(@Nullable Memory memory, @Nullable Boolean onDisk) {
    return switch (memory) {
      case COLD -> Mode.COLD;
      case CACHED -> Mode.CACHED;
      case PINNED -> Mode.PINNED;
      case null -> Boolean.TRUE.equals(onDisk) ? Mode.COLD : Mode.AUTO;
    };
  }

  static Mode ofVectors(VectorIndexPolicy indexing, VectorField field) {
    var params = indexing.config().params().vectors().byName().get(field.name());
    return params == null ? Mode.AUTO : mode(params.memory(), params.onDisk());
  }

  /** Returns the mode of a field's graph or sparse index. */
  static Mode ofIndex(VectorIndexPolicy indexing, VectorField field) {
    var sparse = indexing.config().params().sparseVectors().get(field.name());
    if (sparse != null) {
      var index = sparse.index();
      return index == null ? Mode.AUTO : mode(index.memory(), index.onDisk());
    }
    var hnsw = indexing.hnsw(field);
    return mode(hnsw.memory(), hnsw.onDisk());
  }

  /** Returns the mode of quantized vectors, which defaults to that of the originals. */
  static Mode ofCompact(VectorIndexPolicy indexing, VectorField field) {
    var quantization = indexing.quantization(field);
    if (quantization == null) {
      return Mode.AUTO;
    }
    if (quantization.memory() != null) {
      return mode(quantization.memory(), null);
    }
    return Boolean.TRUE.equals(quantization.alwaysRam()) ? Mode.PINNED : ofVectors(indexing, field);
  }

  static Mode ofPayloads(VectorIndexPolicy indexing) {
    var params = indexing.config().params();
    return params.payloadMemory() == null && params.onDiskPayload()
        ? Mode.READ_AHEAD
        : mode(params.payloadMemory(), null);
  }

  /** Returns true if the payloads, the ids or a part of a vector field are locked in memory. */
  static boolean pins(VectorIndexPolicy indexing, List<VectorField> fields) {
    return ofPayloads(indexing) == Mode.PINNED
        || indexing.config().params().idTracker() == Memory.PINNED
        || fields.stream()
            .flatMap(field ->
                Stream.of(
                    ofVectors(indexing, field),
                    ofIndex(indexing, field),
                    ofCompact(indexing, field)))
            .anyMatch(Mode.PINNED::equals);
  }

  /** Returns all parts of a sealed segment that are not empty. */
  static List<MappedPart> parts(Segment segment, VectorIndexPolicy indexing) {
    var parts = new ArrayList<MappedPart>();
    var rows = Mode.READ_AHEAD;
    for (var vectors : segment.vectors()) {
      parts.addAll(vectorParts(vectors, indexing));
      parts.addAll(indexParts(vectors, indexing));
      for (var graph : vectors.graphs()) {
        parts.add(new MappedPart(graph.inlineCopy().memory(), CacheLevel.INLINE, Mode.AUTO));
      }
      if (loadsOnDemand(vectors, indexing)) {
        rows = indexing.config().params().idTracker() == Memory.COLD ? Mode.COLD : Mode.ON_DEMAND;
      }
    }
    parts.add(new MappedPart(segment.rows().file().whole(), CacheLevel.ROWS, rows));
    parts.add(
        new MappedPart(segment.payloads().file().whole(), CacheLevel.ALL, ofPayloads(indexing)));
    for (var file : segment.indexFiles().cached(indexing.config().params().idTracker())) {
      parts.add(new MappedPart(file.whole(), CacheLevel.INDEXES, Mode.COUNTED));
    }
    parts.removeIf(part -> part.memory().byteSize() == 0);
    return parts;
  }

  static List<MappedPart> vectorParts(VectorFieldStorage vectors, VectorIndexPolicy indexing) {
    boolean areScanned = vectors instanceof GraphIndexedFieldStorage && vectors.graph() == null;
    var level = areScanned ? CacheLevel.RANKING : CacheLevel.VECTORS;
    var mode = ofVectors(indexing, vectors.field());
    return vectors.rowFiles().values().stream()
        .map(file -> new MappedPart(file.whole(), level, mode))
        .toList();
  }

  /** Returns the parts of a field's graphs, quantized vectors and sparse index. */
  static List<MappedPart> indexParts(VectorFieldStorage vectors, VectorIndexPolicy indexing) {
    boolean isOnDemand = loadsOnDemand(vectors, indexing);
    var mode = isOnDemand ? Mode.ON_DEMAND : ofIndex(indexing, vectors.field());
    var compact = ofCompact(indexing, vectors.field());
    var sections = new ArrayList<MappedPart>();
    for (var graph : vectors.graphs()) {
      var file = graph.file().whole();
      boolean isMain = graph == vectors.graph();
      sections.add(
          new MappedPart(
              file,
              graph.table().memory(),
              isMain ? CacheLevel.CODES : CacheLevel.RANKING,
              isMain && isOnDemand ? Mode.AUTO : mode));
      var codes = graph.fourBitCodes();
      if (codes != null) {
        sections.add(new MappedPart(file, codes.memory(), CacheLevel.RANKING, mode));
      }
    }
    var quantized = vectors.quantized();
    var rest = vectors instanceof SparseFieldStorage ? CacheLevel.INDEXES : CacheLevel.LINKS;
    var parts = new ArrayList<MappedPart>();
    for (var file : vectors.indexFiles().values()) {
      var whole = file.whole();
      if (quantized != null && whole.asOverlappingSlice(quantized.memory()).isPresent()) {
        var own = isOnDemand && compact == Mode.COLD ? Mode.ON_DEMAND : compact;
        sections.add(new MappedPart(whole, quantized.memory(), CacheLevel.RANKING, own));
      }
      parts.addAll(divide(new MappedPart(whole, rest, mode), sections));
    }
    return parts;
  }

  /** Returns true for a cold graph that searches can do without, and that is faster if cached. */
  private static boolean loadsOnDemand(VectorFieldStorage vectors, VectorIndexPolicy indexing) {
    var graph = vectors.graph();
    return graph != null
        && VectorIndexPolicy.hasColdSearch(vectors.field(), graph.settings())
        && ofIndex(indexing, vectors.field()) == Mode.COLD;
  }

  /** Returns the sections that belong to a file, and the gaps between them like the file. */
  private static List<MappedPart> divide(MappedPart whole, List<MappedPart> sections) {
    var file = whole.file();
    var parts = new ArrayList<MappedPart>();
    long end = 0;
    for (var section :
        sections.stream()
            .filter(one -> one.file().equals(file))
            .sorted(Comparator.comparingLong(one -> one.memory().address()))
            .toList()) {
      long start = section.memory().address() - file.address();
      parts.add(new MappedPart(file, file.asSlice(end, start - end), whole.level(), whole.mode()));
      parts.add(section);
      end = start + section.memory().byteSize();
    }
    parts.add(new MappedPart(file, file.asSlice(end), whole.level(), whole.mode()));
    return parts;
  }

  /** Disables read-ahead for the cold parts of a segment that has just been opened. */
  static void disableReadAhead(Segment segment, VectorIndexPolicy indexing) {
    for (var part : parts(segment, indexing)) {
      if (part.mode() == Mode.COLD || part.mode() == Mode.ON_DEMAND) {
        PageCacheControl.cool(part.pages());
      }
    }
  }

  /**
   * Unpins the index files of replaced segments from RAM, because the OS limits how much memory a
   * process may lock.
   */
  static void release(List<Segment> segments, VectorIndexPolicy indexing) {
    for (var segment : segments) {
      for (var vectors : segment.vectors()) {
        var field = vectors.field();
        if (ofIndex(indexing, field) == Mode.PINNED || ofCompact(indexing, field) == Mode.PINNED) {
          for (var file : vectors.indexFiles().values()) {
            PageCacheControl.reset(file.whole());
          }
        }
      }
    }
  }
}
