package io.sampo.storage.qdrant.segment;

import io.sampo.storage.model.VectorValue;
import io.sampo.storage.qdrant.source.ImportMemoryTracker;
import io.sampo.storage.qdrant.source.ParsedJsonValue;
import io.sampo.storage.qdrant.source.SourceFile;
import io.sampo.storage.qdrant.source.SourceFolder;
import io.sampo.storage.qdrant.source.UnreadableQdrantDataException;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

/**
 * The values of one named vector in a segment. Thread-safe.
 *
 * @param deleted true for rows without this vector, which may hold a placeholder
 */
record VectorStorage(
    VectorStorageFormat format, LongFunction<Optional<SourceFile>> stored, LongPredicate deleted) {
  /**
   * Size of the entry that locates a multivector. It has three 32-bit fields: the index of the
   * first record, the record count and the capacity.
   */
  private static final int RANGE_BYTES = 12;

  Optional<VectorValue> get(int row) {
    return deleted.test(row) ? Optional.empty() : stored.apply(row).map(format::decode);
  }

  static VectorStorage dense(
      SourceFolder segment, String name, ParsedJsonValue params, ImportMemoryTracker heap) {
    var format = DenseVectorStorageFormat.of(params);
    var folder = folder(segment, "vector_storage", name);
    var type = params.get("storage_type").textOr("Memory");
    var prefix = format.isTurbo() ? "tq_" : "";
    int bytes = format.recordBytes();
    var chunks = folder.folder(prefix + "vectors");
    Supplier<FixedSizeRecordReader> layout =
        switch (type) {
          case "ChunkedMmap", "InRamChunkedMmap", "Empty" ->
              () -> FixedSizeRecordReader.chunked(chunks, bytes, heap);
          case "Mmap", "InRamMmap" ->
              () -> FixedSizeRecordReader.flat(matrix(folder, format), bytes);
          case "GraphInline" ->
              () ->
                  FixedSizeRecordReader.inGraph(
                      folder(segment, "vector_index", name).file("links_comp_vec.bin"), bytes);
          case "Memory" -> throw UnreadableQdrantDataException.rocksDb(segment.path());
          default -> throw unknownType(segment, type);
        };
    if (folder.names().isEmpty() && params.get("index").get("type").text().equals("plain")) {
      return empty(format);
    }
    if (!format.multivector()) {
      return new VectorStorage(format, layout.get()::get, deletedRows(folder));
    }
    var ranges =
        FixedSizeRecordReader.chunked(folder.folder(prefix + "offsets"), RANGE_BYTES, heap);
    // Ignore the flushed record count. Qdrant updates a multivector's record range in place, so
    // after a crash the range can point beyond that count.
    var records = FixedSizeRecordReader.slots(chunks, bytes, heap);
    return new VectorStorage(
        format,
        row -> ranges.get(row).flatMap(range -> joined(records, range, format, heap)),
        deletedRows(folder));
  }

  /** Returns true if the segment has files of this vector. */
  static boolean exists(SourceFolder segment, String name) {
    return !folder(segment, "vector_storage", name).names().isEmpty();
  }

  static VectorStorage sparse(
      SourceFolder segment, String name, ParsedJsonValue params, ImportMemoryTracker heap) {
    var folder = folder(segment, "vector_storage", name);
    var type = params.get("storage_type").textOr("on_disk");
    return switch (type) {
      case "mmap", "empty" ->
          folder.names().isEmpty()
              ? empty(new SparseVectorStorageFormat())
              : new VectorStorage(
                  new SparseVectorStorageFormat(),
                  new Gridstore(folder.folder("store"), heap)::get,
                  deletedRows(folder));
      case "on_disk" -> throw UnreadableQdrantDataException.rocksDb(segment.path());
      default -> throw unknownType(segment, type);
    };
  }

  /**
   * Returns a storage without values. It represents a named vector that was added after the segment
   * was sealed and so has no files.
   */
  private static VectorStorage empty(VectorStorageFormat format) {
    return new VectorStorage(format, _ -> Optional.empty(), _ -> true);
  }

  private static UnreadableQdrantDataException unknownType(SourceFolder segment, String type) {
    return UnreadableQdrantDataException.unsupported(
        segment.path(), "the vector storage `" + type + "`");
  }

  private static SourceFolder folder(SourceFolder segment, String kind, String vector) {
    return segment.folder(vector.isEmpty() ? kind : kind + "-" + vector);
  }

  private static SourceFile matrix(SourceFolder folder, DenseVectorStorageFormat format) {
    if (format.isTurbo()) {
      return folder.file("tq_vectors.dat");
    }
    var matrix = folder.file("matrix.dat");
    matrix.requireMagic("data");
    return matrix.from(Integer.BYTES);
  }

  private static Optional<SourceFile> joined(
      LongFunction<SourceFile> records,
      SourceFile range,
      DenseVectorStorageFormat format,
      ImportMemoryTracker heap) {
    long first = range.u32(0);
    long count = range.u32(4);
    range.require(count <= range.u32(8), "a multivector exceeds its capacity");
    int bytes = format.recordBytes();
    heap.borrow(range.path(), count * (2L * bytes + (long) Float.BYTES * format.size()));
    var joined = new byte[(int) count * bytes];
    for (int i = 0; i < count; i++) {
      records.apply(first + i).read(0, joined, i * bytes, bytes);
    }
    return count == 0 ? Optional.empty() : Optional.of(SourceFile.of(range.path(), joined));
  }

  /**
   * Reads the bitmap of deleted rows, which is either fixed-size or growable. A growable bitmap has
   * a status file that gives its length and says which of two data files is current.
   */
  private static LongPredicate deletedRows(SourceFolder storage) {
    if (storage.has("matrix.dat") && !storage.has("deleted")) {
      var fixed = storage.file("deleted.dat");
      fixed.requireMagic("drop");
      boolean hasRows = storage.file("matrix.dat").size() > Integer.BYTES;
      return row -> hasRows && fixed.bits(Long.SIZE + row, 1) == 1;
    }
    var folder = storage.folder("deleted");
    FormatVersion.rejectServerless(folder, "compact_flags.dat");
    var status = folder.file("status.dat");
    long count = status.count(0);
    var flags = folder.file(status.u8(Long.BYTES) == 0 ? "flags_a.dat" : "flags_b.dat");
    return row -> row < count && flags.bits(row, 1) == 1;
  }
}
