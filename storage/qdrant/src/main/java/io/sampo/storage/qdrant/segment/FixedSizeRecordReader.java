package io.sampo.storage.qdrant.segment;

import io.sampo.storage.qdrant.source.ImportMemoryTracker;
import io.sampo.storage.qdrant.source.ParsedJsonValue;
import io.sampo.storage.qdrant.source.SourceFile;
import io.sampo.storage.qdrant.source.SourceFolder;
import io.sampo.storage.qdrant.source.UnreadableQdrantDataException;
import java.util.Optional;
import java.util.function.LongFunction;

/** An array of records of one size, in any of Qdrant's three layouts. Thread-safe. */
@FunctionalInterface
interface FixedSizeRecordReader {
  /**
   * Returns the record at this index, or empty if the row was written before the named vector was
   * added to the segment.
   */
  Optional<SourceFile> get(long index);

  /**
   * Opens records that are stored consecutively in one file. The file holds either all rows of the
   * segment or none.
   */
  static FixedSizeRecordReader flat(SourceFile file, int recordBytes) {
    return index ->
        file.size() == 0
            ? Optional.empty()
            : Optional.of(file.slice(index * recordBytes, recordBytes));
  }

  /**
   * Opens records that are stored in chunk files. The status file gives the number of flushed
   * records, and any beyond that are ignored.
   */
  static FixedSizeRecordReader chunked(
      SourceFolder folder, int recordBytes, ImportMemoryTracker heap) {
    var slots = slots(folder, recordBytes, heap);
    long count = folder.file("status.dat").count(0);
    return index -> index < count ? Optional.of(slots.apply(index)) : Optional.empty();
  }

  /**
   * Returns a lookup from a record's index to its bytes in the preallocated chunk files. The lookup
   * does not check the index against the flushed record count.
   */
  static LongFunction<SourceFile> slots(
      SourceFolder folder, int recordBytes, ImportMemoryTracker heap) {
    var file = folder.file("config.json");
    var config = ParsedJsonValue.json(file, heap);
    long perChunk = config.get("chunk_size_vectors").integer(1, Integer.MAX_VALUE);
    file.require(
        config.get("chunk_size_bytes").unsigned() == perChunk * recordBytes,
        "its sizes differ from the settings of the vector");
    var chunks = folder.numbered("chunk_", ".mmap");
    return index ->
        chunks.apply(index / perChunk).slice(index % perChunk * recordBytes, recordBytes);
  }

  /**
   * Opens vector records that are stored inline in an HNSW graph file. Each record precedes its
   * row's links on the lowest level.
   *
   * <p>The file holds a header, 8 bytes per level, 4 bytes per row, the aligned links, and the
   * links' offsets. The offsets are bit-packed in groups, each with a base offset followed by
   * deltas from that base.
   */
  static FixedSizeRecordReader inGraph(SourceFile graph, int recordBytes) {
    if (graph.i64(8) != 0xFFFF_FFFF_FFFF_FF02L) {
      throw UnreadableQdrantDataException.unsupported(
          graph.path(), "a newer format of inline storage");
    }
    int headerBytes = 80;
    long rows = graph.count(0);
    long levels = graph.count(16);
    long linkBytes = graph.i64(24);
    int offsetBits = graph.u8(40);
    int distanceBits = graph.u8(41);
    int groupShift = graph.u8(42);
    long vectorBytes = graph.i64(59);
    int alignment = Math.max(graph.u8(67), graph.u8(76));
    graph.require(
        vectorBytes == recordBytes
            && alignment > 0
            && Math.max(offsetBits, distanceBits) <= Long.SIZE
            && groupShift < Byte.SIZE,
        "its header is invalid");
    long tables = headerBytes + levels * Long.BYTES + rows * Integer.BYTES;
    long start = Math.ceilDiv(tables, alignment) * alignment;
    var links = graph.slice(start, linkBytes);
    var offsets = graph.from(start + linkBytes);
    int perGroup = 1 << groupShift;
    int groupBytes = Math.ceilDiv(offsetBits + (perGroup - 1) * distanceBits, Byte.SIZE);
    return index -> {
      graph.require(index < rows, "it lacks a row");
      var group = offsets.slice(index / perGroup * groupBytes, groupBytes);
      long member = index % perGroup;
      long distance =
          member == 0 ? 0 : group.bits(offsetBits + (member - 1) * distanceBits, distanceBits);
      return Optional.of(links.slice(group.bits(0, offsetBits) + distance, recordBytes));
    };
  }
}
