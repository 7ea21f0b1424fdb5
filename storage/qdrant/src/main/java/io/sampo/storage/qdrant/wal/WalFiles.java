package io.sampo.storage.qdrant.wal;

import io.sampo.storage.qdrant.source.ImportMemoryTracker;
import io.sampo.storage.qdrant.source.ParsedJsonValue;
import io.sampo.storage.qdrant.source.SourceFile;
import io.sampo.storage.qdrant.source.SourceFolder;
import io.sampo.storage.qdrant.source.UnreadableQdrantDataException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/**
 * Finds the entries of a WAL that the segments may lack. The WAL consists of files {@code
 * closed-FIRST_INDEX}, followed by files {@code open-N}. Each has a header with a seed, then
 * records: a 64-bit length, CBOR, padding, and a CRC-32C that is chained to the previous one.
 */
public final class WalFiles {
  private static final int HEADER_BYTES = 8;

  /** Estimated heap size of a WAL entry and of the operation decoded from it. */
  private static final int HEAP_BYTES_PER_ENTRY = 400;

  private final SourceFolder folder;
  private final ImportMemoryTracker heap;
  private final long acknowledged;
  private final List<WalEntry> entries = new ArrayList<>();
  private long nextIndex;

  private WalFiles(SourceFolder folder, ImportMemoryTracker heap) {
    this.folder = folder;
    this.heap = heap;
    this.acknowledged =
        folder
            .find("first-index")
            .map(file ->
                ParsedJsonValue.json(file, heap).get("ack_index").integer(0, Long.MAX_VALUE))
            .orElse(0L);
  }

  /** Returns a shard's entries from the last acknowledged one on, as Qdrant replays them. */
  public static List<WalEntry> pending(SourceFolder shard, ImportMemoryTracker heap) {
    return new WalFiles(shard.folder("wal"), heap).read();
  }

  private List<WalEntry> read() {
    var closed = numbers("closed-");
    nextIndex = closed.isEmpty() ? 0 : closed.getFirst();
    for (long first : closed) {
      requireEntries(first == nextIndex);
      read(folder.file("closed-" + first));
    }
    numbers("open-").forEach(number -> read(folder.file("open-" + number)));
    requireEntries(nextIndex >= acknowledged);
    return entries;
  }

  private void requireEntries(boolean complete) {
    if (!complete) {
      throw UnreadableQdrantDataException.damaged(
          folder.path(), "entry " + nextIndex + " is missing");
    }
  }

  private List<Long> numbers(String prefix) {
    return folder.names().stream()
        .filter(name -> name.matches(prefix + "(0|[1-9]\\d{0,17})"))
        .map(name -> Long.parseLong(name.substring(prefix.length())))
        .sorted()
        .toList();
  }

  private void read(SourceFile file) {
    file.requireMagic("wal");
    if (file.u8(3) != 0) {
      throw UnreadableQdrantDataException.unsupported(
          file.path(), "the newer WAL format " + file.u8(3));
    }
    long previous = file.u32(4);
    for (long at = HEADER_BYTES; file.has(at, Long.BYTES + Integer.BYTES); nextIndex++) {
      long length = file.i64(at);
      long end = at + Long.BYTES + Math.ceilDiv(length + Integer.BYTES, Long.BYTES) * Long.BYTES;
      if (length <= 0 || length > Integer.MAX_VALUE || end > file.storedBytes()) {
        // Zeros or leftovers of overwritten records mark the normal end of the log. The start of an
        // operation here means that an entry was truncated.
        file.require(!startsOperation(file, at + Long.BYTES), "an entry is cut short");
        return;
      }
      long stored = file.u32(end - Integer.BYTES);
      if (stored != checksum(file.slice(at, end - Integer.BYTES - at), previous)) {
        boolean isLast = !file.has(end, Long.BYTES) || file.i64(end) == 0;
        boolean isTorn = isLast && (stored == 0 || !folder.isArchived());
        file.require(isTorn, "the checksum of entry " + nextIndex + " differs");
        return;
      }
      if (nextIndex >= acknowledged) {
        add(file.slice(at + Long.BYTES, length));
      }
      previous = stored;
      at = end;
    }
  }

  /**
   * Returns true if the bytes at offset {@code at} look like the start of an operation: a CBOR map
   * whose first key is a lower-case word.
   */
  private static boolean startsOperation(SourceFile file, long at) {
    var start = StandardCharsets.ISO_8859_1.decode(file.read(at, Integer.BYTES));
    return Pattern.matches("[\\xA1\\xBF][\\x6B-\\x78][\\x18a-z][a-z]", start);
  }

  /**
   * Computes a record's chained CRC-32C, whose initial value is the previous checksum with its bits
   * reversed. The JDK's initial value is fixed at all ones. XORing the difference into the first
   * four input bytes gives the same result.
   */
  private static long checksum(SourceFile record, long previous) {
    var first = record.read(0, Integer.BYTES);
    var crc = new CRC32C();
    crc.update(first.putInt(0, first.getInt(0) ^ ~Integer.reverse((int) previous)));
    record.from(Integer.BYTES).addTo(crc);
    return crc.getValue();
  }

  private void add(SourceFile record) {
    var operation = new CborItem(record, heap).firstMember();
    heap.retain(HEAP_BYTES_PER_ENTRY + 2L * operation.getKey().length());
    entries.add(new WalEntry(nextIndex, operation.getKey(), operation.getValue()));
  }
}
