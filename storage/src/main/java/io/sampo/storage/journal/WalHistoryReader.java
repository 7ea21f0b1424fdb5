package io.sampo.storage.journal;

import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.StorageFailure;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads one replica's WAL events on the calling thread, including truncated events that are still
 * on disk. No file is held open while the consumer runs, so a slow consumer cannot block eviction.
 * A concurrent eviction is detected before a wrong event can be delivered.
 */
final class WalHistoryReader {
  /** Index entries fetched per lookup, so that the index is not locked for long. */
  private static final int CHUNK = 256;

  /** Maximum size of one read of adjacent events. G1 treats twice this as a humongous object. */
  private static final int WINDOW_BYTES = 256 << 10;

  private final WalIndexHolder indexes;
  private final WalSegmentStore files;
  private final String persistenceId;
  private @Nullable Window window;

  WalHistoryReader(WalIndexHolder indexes, WalSegmentStore files, String persistenceId) {
    this.indexes = indexes;
    this.files = files;
    this.persistenceId = persistenceId;
  }

  /** Receives retained events in sequence number order. */
  interface Sink {
    /**
     * Receives one event.
     *
     * @param body little-endian; valid for as long as it is referenced
     * @return false to stop reading
     */
    boolean event(long sequenceNumber, EventSerializationMetadata meta, ByteBuffer body)
        throws Exception;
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
   * Passes the WAL events with sequence numbers {@code from..to}, inclusive, to the sink.
   *
   * @throws StorageException if an event is corrupt or the log is closed
   */
  WalHistoryReadResult run(long from, long to, Sink sink) throws Exception {
    long next = Math.max(1, from);
    while (next <= to) {
      var index = indexes.current();
      var chunk = index.kept(persistenceId, next, to, CHUNK);
      long firstKept = index.firstRetained(persistenceId);
      if (next < firstKept) {
        return new WalHistoryReadResult.NotRetained(firstKept);
      }
      if (chunk.isEmpty()) {
        break;
      }
      for (int i = 0; i < chunk.size(); i++) {
        long number = chunk.get(i).sequenceNumber();
        var record = read(chunk, i);
        if (record == null) {
          return new WalHistoryReadResult.NotRetained(
              indexes.current().firstRetained(persistenceId));
        }
        if (!sink.event(number, record.meta(), record.body())) {
          return new WalHistoryReadResult.Stopped(number);
        }
        next = number + 1;
      }
    }
    return new WalHistoryReadResult.Complete(next - 1);
  }

  /**
   * Reads the WAL event that {@code chunk} lists at index {@code at}; {@code null} if it was
   * evicted.
   */
  private @Nullable LogRecord read(List<LogIndex.Entry> chunk, int at) throws IOException {
    var entry = chunk.get(at);
    var location = entry.location();
    int length = readAheadBytes(chunk, at);
    while (true) {
      try {
        return read(entry.sequenceNumber(), location, length);
      } catch (NoSuchFileException gone) {
        var index = indexes.current();
        var now = index.kept(persistenceId, entry.sequenceNumber(), entry.sequenceNumber(), 1);
        if (entry.sequenceNumber() < index.firstRetained(persistenceId)) {
          return null;
        }
        if (now.isEmpty() || now.getFirst().location().equals(location)) {
          throw new StorageException(
              new StorageFailure.Lost(files.path(location.segment()), "the WAL segment is missing"),
              gone);
        }
        location = now.getFirst().location();
        length = location.length();
      }
    }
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
          || nextEnd - first.offset() > WINDOW_BYTES) {
        break;
      }
      end = nextEnd;
    }
    return end - first.offset();
  }

  private LogRecord read(long sequenceNumber, RecordLocation location, int length)
      throws IOException {
    var from = window;
    String problem;
    try {
      if (from == null || !from.holds(location)) {
        from =
            new Window(
                location.segment(),
                location.offset(),
                files.read(location.segment(), location.offset(), length));
        window = from;
      }
      int start = location.offset() - from.offset();
      problem = LogRecord.problem(from.bytes(), location.segment(), start, location.offset());
      if (problem == null) {
        var record = LogRecord.at(from.bytes(), start);
        if (record.isEvent(persistenceId, sequenceNumber)) {
          return record;
        }
        problem = "this is not event %d of %s".formatted(sequenceNumber, persistenceId);
      }
    } catch (EOFException e) {
      problem = String.valueOf(e.getMessage());
    }
    throw new StorageException(
        new StorageFailure.Corrupt(files.path(location.segment()), location.offset(), problem));
  }
}
