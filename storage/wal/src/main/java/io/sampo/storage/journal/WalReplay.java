package io.sampo.storage.journal;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Replays one replica's undeleted events from the WAL, on the calling thread. Does not block WAL
 * writes.
 */
final class WalReplay {
  /** Index entries fetched per lookup, so that the index is not locked for long. */
  private static final int CHUNK = 256;

  private final WalIndexHolder indexes;
  private final WalSegmentStore files;
  private final WalEventReader events;
  private final String persistenceId;
  private int mappedSegment;
  private @Nullable ByteBuffer mapped;

  WalReplay(
      WalIndexHolder indexes, WalSegmentStore files, WalEventReader events, String persistenceId) {
    this.events = events;
    this.indexes = indexes;
    this.files = files;
    this.persistenceId = persistenceId;
  }

  /** Passes up to {@code max} undeleted events of an inclusive sequence range to the sink. */
  void run(long from, long to, long max, ReplayEventSink sink) throws Exception {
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
        switch (events.read(chunk, i)) {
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
}
