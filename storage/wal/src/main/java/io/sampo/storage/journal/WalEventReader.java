package io.sampo.storage.journal;

import io.sampo.storage.io.StorageException;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads and verifies one replica's events where the index locates them, and reports those that are
 * damaged. It holds no file open, so a slow caller blocks neither writes nor eviction. It reads on
 * the calling thread. Not thread-safe.
 */
final class WalEventReader {
  /** Index entries fetched per lookup, so that the index is not locked for long. */
  private static final int CHUNK = 256;

  /** Other replicas' bytes between two events, above which a second read is cheaper. */
  private static final int MAX_SKIPPED_BYTES = 32 << 10;

  private final WalIndexHolder indexes;
  private final WalSegmentStore files;
  private final Consumer<WalHole> damage;
  private final String persistenceId;
  private Window window = new Window(0, 0, ByteBuffer.allocate(0));
  private int mappedSegment;
  private @Nullable ByteBuffer mapped;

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

  /** Receives retained events in sequence number order. */
  interface HistorySink {
    /**
     * Receives one event.
     *
     * @param body little-endian; valid for as long as it is referenced
     * @return false to stop reading
     */
    boolean event(long sequenceNumber, EventSerializationMetadata meta, ByteBuffer body);
  }

  /** Passes up to {@code max} undeleted events of an inclusive sequence range to the sink. */
  void replay(long from, long to, long max, ReplayEventSink sink) {
    long next = from;
    long left = max;
    while (left > 0 && next <= to) {
      long first = next;
      int count = (int) Math.min(CHUNK, left);
      var chunk = indexes.read(index -> index.entries(persistenceId, first, to, count));
      if (chunk.isEmpty()) {
        return;
      }
      for (int i = 0; i < chunk.size(); i++) {
        long number = chunk.get(i).sequenceNumber();
        switch (read(chunk, i)) {
          case LogRecord record -> sink.event(number, record.meta(), mappedBody(record));
          case WalHole hole -> sink.lost(number, hole.failure(files));
          case null -> {} // deleted meanwhile
        }
      }
      left -= chunk.size();
      next = chunk.getLast().sequenceNumber() + 1;
    }
  }

  /** Returns a verified record's body outside the heap, since it may wait in a mailbox. */
  private ByteBuffer mappedBody(LogRecord record) {
    var body = record.body();
    var at = record.location();
    try {
      return mapped(at)
          .slice(at.offset() + at.length() - body.limit(), body.limit())
          .order(body.order());
    } catch (IOException _) {
      return body; // compaction has just deleted the segment, or the process lacks mappings
    }
  }

  private ByteBuffer mapped(RecordLocation location) throws IOException {
    var file = mapped;
    if (file == null
        || mappedSegment != location.segment()
        || file.limit() < location.offset() + location.length()) {
      file = files.map(location.segment(), Arena.ofAuto());
      mapped = file;
      mappedSegment = location.segment();
    }
    return file;
  }

  /**
   * Passes the WAL events with sequence numbers {@code from..to}, inclusive, to the sink, including
   * truncated ones that are still on disk. It never skips an event. One that is damaged counts as
   * evicted, with all before it, so the caller turns to another replica or to a copy of the points.
   *
   * @throws StorageException if the log is closed
   */
  WalHistoryReadResult history(long from, long to, HistorySink sink) {
    long next = Math.max(1, from);
    while (next <= to) {
      long first = next;
      var chunk = indexes.read(index -> index.kept(persistenceId, first, to, CHUNK));
      if (next < indexes.current().firstRetained(persistenceId)) {
        return notRetained();
      }
      if (chunk.isEmpty()) {
        break;
      }
      for (int i = 0; i < chunk.size(); i++, next++) {
        if (chunk.get(i).sequenceNumber() > next) {
          indexes.current().markLost(persistenceId, chunk.get(i).sequenceNumber() - 1);
          return notRetained();
        }
        if (!(read(chunk, i) instanceof LogRecord record)) {
          return notRetained();
        }
        if (!sink.event(next, record.meta(), record.body())) {
          return new WalHistoryReadResult.Stopped(next);
        }
      }
    }
    return new WalHistoryReadResult.Complete(next - 1);
  }

  private WalHistoryReadResult notRetained() {
    return new WalHistoryReadResult.NotRetained(indexes.current().firstRetained(persistenceId));
  }

  /**
   * Reads the event that {@code chunk} lists at index {@code at}.
   *
   * @return its record, the hole in its place, or {@code null} if it has been evicted meanwhile
   */
  private WalSegmentReader.@Nullable Item read(List<LogIndex.Entry> chunk, int at) {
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
