package io.sampo.storage.qdrant.segment;

import io.sampo.storage.qdrant.source.ImportMemoryTracker;
import io.sampo.storage.qdrant.source.ParsedJsonValue;
import io.sampo.storage.qdrant.source.SourceFile;
import io.sampo.storage.qdrant.source.SourceFolder;
import io.sampo.storage.qdrant.source.UnreadableQdrantDataException;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.zip.CRC32C;
import org.apache.lucene.store.ByteArrayDataInput;
import org.apache.lucene.util.compress.LZ4;

/**
 * Qdrant's store for payloads and sparse vectors. Its index file, the tracker, holds a 32-bit count
 * followed by one pointer per row. A pointer has four 32-bit fields: a presence flag, a page, a
 * block and a length. A value may continue on the following pages. Thread-safe.
 */
final class Gridstore {
  private static final int POINTER_BYTES = 16;
  private static final int JOURNAL_RECORD_BYTES = Integer.BYTES + POINTER_BYTES;
  private static final int HEAP_BYTES_PER_JOURNAL_RECORD = 112;

  /**
   * Heap bytes needed per byte of a value. The stored, decompressed and decoded forms are in memory
   * at the same time.
   */
  private static final int HEAP_BYTES_PER_BYTE = 4;

  private static final int MAX_LZ4_RATIO = 255;

  private final ImportMemoryTracker heap;
  private final SourceFile tracker;
  private final LongFunction<SourceFile> pages;
  private final long pageBytes;
  private final long blockBytes;
  private final boolean compressed;

  /**
   * The value pointers read from the journal, by row. After a crash they may be missing from the
   * main pointer file (the tracker).
   */
  private final Map<Long, SourceFile> journaled = new HashMap<>();

  Gridstore(SourceFolder folder, ImportMemoryTracker heap) {
    var config = ParsedJsonValue.json(folder.file("config.json"), heap);
    var mode = config.get("mode").textOr("mutable");
    if (!mode.equals("mutable")) {
      throw UnreadableQdrantDataException.unsupported(
          folder.path(), "the storage mode `" + mode + "`");
    }
    var compression = config.get("compression").textOr("LZ4");
    this.compressed = compression.equals("LZ4");
    if (!compressed && !compression.equals("None")) {
      throw UnreadableQdrantDataException.unsupported(
          folder.path(), "the compression `" + compression + "`");
    }
    this.heap = heap;
    this.pageBytes = config.get("page_size_bytes").integer(1, Integer.MAX_VALUE);
    this.blockBytes = config.get("block_size_bytes").integer(1, pageBytes);
    this.pages = folder.numbered("page_", ".dat");
    this.tracker = folder.file("tracker.dat");
    tracker.require(tracker.has(Integer.BYTES, tracker.u32(0) * POINTER_BYTES), "it is cut short");
    folder.find("tracker_journal.dat").ifPresent(this::readJournal);
  }

  /**
   * Loads the journal of pointer updates, stopping at the first torn entry. Each entry holds a
   * length, a CRC-32C and a list of (row, pointer) pairs.
   */
  private void readJournal(SourceFile journal) {
    long end = journal.storedBytes();
    for (long at = Long.BYTES; at < end; ) {
      long length = journal.u32(at - Long.BYTES);
      if (length == 0 || length > end - at) {
        return;
      }
      var records = journal.slice(at, length);
      var checksum = new CRC32C();
      records.addTo(checksum);
      if (checksum.getValue() != journal.u32(at - Integer.BYTES)) {
        return;
      }
      for (long record = 0; record < length; record += JOURNAL_RECORD_BYTES) {
        heap.retain(HEAP_BYTES_PER_JOURNAL_RECORD);
        journaled.put(records.u32(record), records.slice(record + Integer.BYTES, POINTER_BYTES));
      }
      at += length + Long.BYTES;
    }
  }

  /** Returns the decompressed value of a row. */
  Optional<SourceFile> get(long row) {
    var pointer = journaled.get(row);
    long at = Integer.BYTES + row * POINTER_BYTES;
    if (pointer == null && tracker.has(at, POINTER_BYTES)) {
      pointer = tracker.slice(at, POINTER_BYTES);
    }
    if (pointer == null || pointer.u32(0) == 0) {
      return Optional.empty();
    }
    long page = pointer.u32(4);
    long offset = pointer.u32(8) * blockBytes;
    pointer.require(pointer.u32(0) == 1 && offset < pageBytes, "a pointer is invalid");
    var path = pages.apply(page).path();
    var stored = allocate(pointer.path(), pointer.u32(12));
    for (int done = 0; done < stored.length; page++, offset = 0) {
      int length = (int) Math.min(stored.length - done, pageBytes - offset);
      pages.apply(page).read(offset, stored, done, length);
      done += length;
    }
    return Optional.of(SourceFile.of(path, compressed ? decompress(path, stored) : stored));
  }

  /** Decompresses an LZ4 block that is prefixed with its decompressed length. */
  private byte[] decompress(String path, byte[] stored) {
    var invalid = "a compressed value is invalid";
    var block = SourceFile.of(path, stored);
    block.require(block.u32(0) <= MAX_LZ4_RATIO * block.size(), invalid);
    var value = allocate(path, block.u32(0));
    var in = new ByteArrayDataInput(stored, Integer.BYTES, stored.length - Integer.BYTES);
    try {
      block.require(
          LZ4.decompress(in, value.length, value, 0) == value.length && in.eof(), invalid);
      return value;
    } catch (IOException | IndexOutOfBoundsException _) {
      throw block.damaged(invalid);
    }
  }

  private byte[] allocate(String path, long length) {
    heap.borrow(path, HEAP_BYTES_PER_BYTE * length);
    return new byte[(int) length];
  }
}
