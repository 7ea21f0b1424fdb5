package io.sampo.storage.journal;

import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.StorageFailure;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Scans the WAL from a position to its end and updates the index. It distinguishes crash leftovers
 * from corruption:
 *
 * <ul>
 *   <li>A bad record with no intact record after it is a torn tail.
 *   <li>So is one followed by intact records, unless its bytes are known to have been durable: a
 *       disk may write a group's pages in any order.
 *   <li>Anything else is corruption, and the journal does not start.
 * </ul>
 */
final class LogRecoveryScanner {
  private static final int BATCH = 1024;

  private final WalSegmentStore files;
  private final LogIndex index;
  private final LogPosition proven;
  private final List<WalIndexUpdate> changes = new ArrayList<>();
  private final List<WalIndexUpdate> atomic = new ArrayList<>();
  private LogPosition boundary = new LogPosition(0, 0);
  private int lastOffset;
  private int lastCrc;
  private @Nullable TornTail tail;

  /** Creates a scanner for a WAL that is known to have been fsynced up to {@code proven}. */
  LogRecoveryScanner(WalSegmentStore files, LogIndex index, LogPosition proven) {
    this.files = files;
    this.index = index;
    this.proven = proven;
  }

  /** A torn tail: bytes at the end of the log that are not a complete atomic write. */
  record TornTail(LogPosition from, int bytes, int badOffset, String problem) {}

  /**
   * Adds the WAL records from {@code start} to the end of the log to the index.
   *
   * @return the position after the last complete atomic write; marked as durable, so the caller
   *     must fsync
   * @throws StorageException if the log is corrupt
   */
  WalIndexCheckpoint follow(List<Integer> segments, LogPosition start) throws IOException {
    boundary = start;
    for (int segment : segments) {
      if (segment < start.segment()) {
        continue;
      }
      int from = segment == start.segment() ? start.offset() : SegmentHeader.BYTES;
      try (var arena = Arena.ofConfined()) {
        follow(files.map(segment, arena), segment, from, segment == segments.getLast());
      }
    }
    index.apply(changes, new WalIndexCheckpoint(boundary, lastOffset, lastCrc, proven), false);
    return new WalIndexCheckpoint(boundary, lastOffset, lastCrc, boundary);
  }

  /** Returns the torn tail to truncate, or {@code null}. */
  @Nullable TornTail tail() {
    return tail;
  }

  private void follow(ByteBuffer file, int segment, int from, boolean last) {
    boundary = new LogPosition(segment, from);
    lastOffset = 0;
    lastCrc = 0;
    int at = from;
    while (at < file.limit()) {
      String problem = LogRecord.problem(file, segment, at);
      if (problem == null && !atomic.isEmpty() && !LogRecord.at(file, at).isEvent()) {
        problem = "an atomic write is incomplete";
      }
      if (problem != null) {
        bad(file, segment, at, problem, last);
        return;
      }
      var record = LogRecord.at(file, at);
      at += record.length();
      take(segment, record);
    }
    if (!atomic.isEmpty()) {
      bad(file, segment, at, "an atomic write is incomplete", last);
    }
  }

  private void take(int segment, LogRecord record) {
    String pid = record.persistenceId();
    if (record.isEvent()) {
      var location = new RecordLocation(segment, record.offset(), record.length());
      atomic.add(new WalIndexUpdate.Put(pid, record.sequenceNumber(), location));
      if (record.hasMore()) {
        return;
      }
      changes.addAll(atomic);
      atomic.clear();
    } else {
      changes.add(
          new WalIndexUpdate.Delete(
              pid, record.sequenceNumber(), record.highest(), record.retainedFrom(), segment));
    }
    boundary = new LogPosition(segment, record.offset() + record.length());
    lastOffset = record.offset();
    lastCrc = record.crc();
    if (changes.size() >= BATCH) {
      index.apply(changes, new WalIndexCheckpoint(boundary, lastOffset, lastCrc, proven), false);
      changes.clear();
    }
  }

  private void bad(ByteBuffer file, int segment, int at, String problem, boolean last) {
    atomic.clear();
    int durable =
        switch (Integer.signum(Integer.compare(proven.segment(), segment))) {
          case -1 -> 0;
          case 0 -> proven.offset();
          default -> Integer.MAX_VALUE;
        };
    boolean intactBehind = false;
    for (int next = at + 1; next <= file.limit() - LogRecord.HEADER_BYTES; next++) {
      if (file.getInt(next + LogRecord.AT_MAGIC) == LogRecord.MAGIC
          && LogRecord.problem(file, segment, next) == null) {
        var record = LogRecord.at(file, next);
        intactBehind = true;
        durable = Math.max(durable, record.forcedOffset());
        next += record.length() - 1;
      }
    }
    if (!last || (intactBehind && at < durable)) {
      throw new StorageException(new StorageFailure.Corrupt(files.path(segment), at, problem));
    }
    tail = new TornTail(boundary, file.limit() - boundary.offset(), at, problem);
  }
}
