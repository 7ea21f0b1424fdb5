package io.sampo.storage.journal;

import java.io.IOException;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Removes history by its age, because it holds points that clients have deleted since. An event is
 * as old as the last write to its segment, so each request also closes the active segment. Events
 * that readers of changes need stay. Commit loop only, except for {@link #request}.
 */
final class HistoryExpiry {
  private static final long NONE = Long.MIN_VALUE;

  private final WalSegmentStore files;
  private final WalWriter log;
  private final HistoryHolds holds;
  private final WalEraser eraser;
  private final AtomicLong requestedMillis = new AtomicLong(NONE);
  private final NavigableSet<Integer> expired = new TreeSet<>();

  HistoryExpiry(WalSegmentStore files, WalWriter log, HistoryHolds holds, WalEraser eraser) {
    this.files = files;
    this.log = log;
    this.holds = holds;
    this.eraser = eraser;
  }

  void request(long beforeMillis) {
    requestedMillis.set(beforeMillis);
  }

  boolean hasWork() {
    return requestedMillis.get() != NONE || !expired.isEmpty();
  }

  /** Leaves the remaining work to the next request. */
  void cancel() {
    requestedMillis.set(NONE);
    expired.clear();
  }

  /** Begins a request, or evicts up to about {@code maxEvents} of the oldest expired segment. */
  void step(LogIndex index, int maxEvents) throws IOException {
    long beforeMillis = requestedMillis.getAndSet(NONE);
    if (beforeMillis != NONE) {
      begin(beforeMillis);
      return;
    }
    int segment = expired.removeFirst();
    if (log.closedSegments().containsKey(segment)) {
      long writtenMillis = files.modifiedMillis(segment);
      if (index.evictHistory(segment, maxEvents, pid -> !holds.covers(pid, writtenMillis)) > 0) {
        expired.add(segment);
      } else {
        eraser.hurry(segment); // live or held events may keep the file
      }
    }
  }

  private void begin(long beforeMillis) throws IOException {
    if (log.hasAppendedEvents() && log.end().offset() > SegmentHeader.BYTES) {
      log.roll();
    }
    for (int segment : log.closedSegments().keySet()) {
      if (files.modifiedMillis(segment) < beforeMillis) {
        expired.add(segment);
      }
    }
  }
}
