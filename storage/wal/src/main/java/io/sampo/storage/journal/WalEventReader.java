package io.sampo.storage.journal;

import io.sampo.storage.io.StorageException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads and verifies one replica's events where the index locates them, and reports those that are
 * damaged. It holds no file open, so a slow caller cannot block eviction. Not thread-safe.
 */
final class WalEventReader {
  /** Other replicas' bytes between two events, above which a second read is cheaper. */
  private static final int MAX_SKIPPED_BYTES = 32 << 10;

  private final WalIndexHolder indexes;
  private final WalSegmentStore files;
  private final Consumer<WalHole> damage;
  private final String persistenceId;
  private Window window = new Window(0, 0, ByteBuffer.allocate(0));

  WalEventReader(
      WalIndexHolder indexes,
      WalSegmentStore files,
      Consumer<WalHole> damage,
      String persistenceId) {
    this.indexes = indexes;
    this.files = files;
    this.damage = damage;
    this.persistenceId = persistenceId;
  }

  /** Bytes read ahead from a WAL segment file, starting at {@code offset}. */
  private record Window(int segment, int offset, ByteBuffer bytes) {
    boolean holds(RecordLocation location) {
      return location.segment() == segment
          && location.offset() >= offset
          && location.offset() + location.length() <= offset + bytes.limit();
    }
  }

  /**
   * Reads the event that {@code chunk} lists at index {@code at}.
   *
   * @return its record, the hole in its place, or {@code null} if it has been evicted meanwhile
   */
  WalSegmentReader.@Nullable Item read(List<LogIndex.Entry> chunk, int at) {
    long number = chunk.get(at).sequenceNumber();
    var location = chunk.get(at).location();
    var item = read(number, location, window.holds(location) ? 0 : readAheadBytes(chunk, at));
    // The error may have been a neighbor's, or compaction may have moved the event.
    RecordLocation tried = null;
    while (item instanceof WalHole hole) {
      var now = indexes.read(index -> index.kept(persistenceId, number, number, 1));
      if (now.isEmpty()) {
        return null;
      }
      if (now.getFirst().location().equals(tried)) {
        indexes.current().markLost(persistenceId, number);
        damage.accept(hole);
        break;
      }
      tried = now.getFirst().location();
      item = read(number, tried, tried.length());
    }
    return item;
  }

  /**
   * Returns how many bytes to read in order to fetch the WAL event at index {@code at} together
   * with the following events. The range ends with an indexed record, because later bytes may still
   * be rolled back.
   */
  private static int readAheadBytes(List<LogIndex.Entry> chunk, int at) {
    var first = chunk.get(at).location();
    int end = first.offset() + first.length();
    for (var entry : chunk.subList(at + 1, chunk.size())) {
      var next = entry.location();
      int nextEnd = next.offset() + next.length();
      if (next.segment() != first.segment()
          || next.offset() < end
          || next.offset() - end > MAX_SKIPPED_BYTES
          || nextEnd - first.offset() > WalSegmentReader.WINDOW_BYTES) {
        break;
      }
      end = nextEnd;
    }
    return end - first.offset();
  }

  /**
   * Verifies an event in a new window of {@code windowBytes}, or in the current one if that is 0.
   */
  private WalSegmentReader.Item read(long number, RecordLocation at, int windowBytes) {
    String problem;
    try {
      if (windowBytes > 0) {
        window =
            new Window(
                at.segment(), at.offset(), files.read(at.segment(), at.offset(), windowBytes));
      }
      int start = at.offset() - window.offset();
      problem = LogRecord.problem(window.bytes(), at.segment(), start, at.offset());
      if (problem == null) {
        var record = LogRecord.at(window.bytes(), start);
        if (record.isEvent(persistenceId, number)) {
          return record;
        }
        problem = "this is not event %d of %s".formatted(number, persistenceId);
      }
    } catch (IOException e) {
      problem =
          WalSegmentStore.damageOf(e)
              .orElseThrow(() -> StorageException.of(files.path(at.segment()), e));
    }
    return new WalHole(at.segment(), at.offset(), at.offset() + at.length(), problem);
  }
}
