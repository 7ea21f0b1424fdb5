package io.sampo.storage.journal;

import io.sampo.storage.io.StorageException;
import java.nio.ByteBuffer;

/**
 * Reads one replica's WAL events on the calling thread, including truncated events that are still
 * on disk. It never skips an event. One that is damaged counts as evicted, with all before it, so
 * the caller turns to another replica or to a copy of the points.
 */
record WalHistoryReader(WalIndexHolder indexes, WalEventReader events, String persistenceId) {
  /** Index entries fetched per lookup, so that the index is not locked for long. */
  private static final int CHUNK = 256;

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

  /**
   * Passes the WAL events with sequence numbers {@code from..to}, inclusive, to the sink.
   *
   * @throws StorageException if the log is closed
   */
  WalHistoryReadResult run(long from, long to, Sink sink) throws Exception {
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
        if (!(events.read(chunk, i) instanceof LogRecord record)) {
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
}
