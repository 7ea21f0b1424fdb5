package io.sampo.storage.journal;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Scans the WAL from a position to its end and updates the index. It tells the leftovers of a crash
 * from damage:
 *
 * <ul>
 *   <li>A hole is damage if it is unreadable, or if the index, a later record or a later segment
 *       shows that it had been written. The scan continues at the next intact record.
 *   <li>Any other hole starts a torn tail, even if intact records follow: a disk may write a
 *       group's pages in any order.
 * </ul>
 */
final class LogRecoveryScanner {
  private static final int BATCH = 1024;

  private final WalSegmentStore files;
  private final LogIndex index;
  private final WalIndexCheckpoint before;
  private final WalLosses losses;
  private final List<WalIndexUpdate> changes = new ArrayList<>();
  private final List<WalIndexUpdate> atomic = new ArrayList<>();
  private LogPosition written;
  private LogPosition boundary = new LogPosition(0, 0);
  private int lastOffset;
  private int lastCrc;
  private @Nullable TornTail tail;

  /**
   * Creates a scanner.
   *
   * @param before the index's checkpoint
   * @param written the position below which no write can be torn
   */
  LogRecoveryScanner(
      WalSegmentStore files,
      LogIndex index,
      WalIndexCheckpoint before,
      LogPosition written,
      WalLosses losses) {
    this.files = files;
    this.index = index;
    this.before = before;
    this.written = written;
    this.losses = losses;
  }

  /** A torn tail: bytes at the end of the log that are not a complete atomic write. */
  record TornTail(LogPosition from, int bytes, int badOffset, String problem) {}

  /**
   * Adds the intact records from {@code start} to the end of the log to the index.
   *
   * @return the position before the torn tail; marked as durable, so the caller must fsync
   */
  WalIndexCheckpoint follow(List<Integer> segments, LogPosition start) throws IOException {
    for (int segment : segments) {
      if (segment >= start.segment()) {
        moveTo(segment == start.segment() ? start : LogPosition.startOf(segment));
        follow(
            new WalSegmentReader(files, segment).seek(boundary.offset()),
            segment == segments.getLast());
        atomic.clear();
      }
    }
    applyChanges();
    return new WalIndexCheckpoint(boundary, lastOffset, lastCrc, boundary);
  }

  /** Returns the torn tail to truncate, or {@code null}. */
  @Nullable TornTail tail() {
    return tail;
  }

  /**
   * Returns the checkpoint for writes to the index during recovery. It proves no more and no less
   * than the one before, so a recovery that is interrupted finds the same losses again.
   */
  WalIndexCheckpoint progress() {
    return boundary.compareTo(before.indexed()) <= 0
        ? before
        : new WalIndexCheckpoint(boundary, lastOffset, lastCrc, before.forced());
  }

  private void follow(WalSegmentReader reader, boolean isLast) throws IOException {
    int end = reader.end();
    for (var item = reader.next(); item != null; item = reader.next()) {
      switch (item) {
        case LogRecord record -> take(record);
        case WalHole hole when isLast && !reader.isUnreadable(hole) && !wasWritten(hole) -> {
          tail = new TornTail(boundary, end - boundary.offset(), hole.from(), hole.problem());
          return;
        }
        case WalHole hole -> skip(hole, reader);
      }
    }
    int expected = reader.segment() == written.segment() ? written.offset() : SegmentHeader.BYTES;
    if (end < expected || (!isLast && !atomic.isEmpty())) {
      skip(
          new WalHole(reader.segment(), end, WalHole.UNKNOWN_END, WalSegmentStore.ENDS_EARLY),
          reader);
    } else if (!atomic.isEmpty()) {
      tail = new TornTail(boundary, end - boundary.offset(), end, "an atomic write is incomplete");
    }
  }

  private boolean wasWritten(WalHole hole) throws IOException {
    var later = new WalSegmentReader(files, hole.segment()).seek(hole.to());
    while (hole.start().compareTo(written) >= 0) {
      var item = later.next();
      if (item == null) {
        return false;
      }
      if (item instanceof LogRecord record && record.forcedOffset() > hole.from()) {
        written = new LogPosition(hole.segment(), record.forcedOffset());
      }
    }
    return true;
  }

  private void take(LogRecord record) {
    var location = record.location();
    String pid = record.persistenceId();
    if (record.isEvent()) {
      atomic.add(new WalIndexUpdate.Put(pid, record.sequenceNumber(), location));
      if (record.hasMore()) {
        return;
      }
    } else {
      atomic.add(
          new WalIndexUpdate.Delete(
              pid,
              record.sequenceNumber(),
              record.highest(),
              record.retainedFrom(),
              location.segment()));
    }
    if (!record.isCopy()) {
      losses.witness(pid);
    }
    moveTo(new LogPosition(location.segment(), location.offset() + location.length()));
    lastOffset = location.offset();
    lastCrc = record.crc();
    if (changes.size() >= BATCH) {
      applyChanges();
    }
  }

  /** Steps over damage. The intact part of an atomic write before it is kept, for a salvage. */
  private void skip(WalHole hole, WalSegmentReader reader) throws IOException {
    int next = Math.min(losses.resumeOffset(hole), reader.end());
    moveTo(new LogPosition(hole.segment(), next));
    applyChanges();
    losses.add(hole, reader).ifPresent(changes::add);
    reader.seek(next);
  }

  /** Accepts all records before a position. */
  private void moveTo(LogPosition position) {
    changes.addAll(atomic);
    atomic.clear();
    boundary = position;
    lastOffset = 0;
    lastCrc = 0;
  }

  private void applyChanges() {
    index.apply(changes, progress(), false);
    changes.clear();
  }
}
