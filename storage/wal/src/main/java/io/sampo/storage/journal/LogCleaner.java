package io.sampo.storage.journal;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reclaims WAL disk space in small steps in the commit loop. A closed segment is deleted once none
 * of its events are needed. Its current deletion records are first copied to the end of the log, so
 * that the index can still be rebuilt. An old segment with few live events is compacted by copying
 * those events too, so that one idle persistence id cannot keep it on disk. Deleted events that are
 * retained for replica catch-up are never copied, and are evicted oldest first.
 *
 * <p>A damaged event is not copied, so it keeps its segment until its replica has deleted it.
 */
final class LogCleaner {
  private static final Logger LOG = LoggerFactory.getLogger(LogCleaner.class);

  /** Live fraction of a segment above which compaction is not worthwhile. */
  private static final double MAX_LIVE_FRACTION = 0.5;

  /**
   * The active WAL segment is closed early, to free its space, once it reaches 1/64 of the segment
   * size (1 MiB by default) and none of its events are still needed.
   */
  private static final int EARLY_ROLL_DIVISOR = 64;

  private final WalSegmentStore files;
  private final JournalSettings settings;
  private final WalWriter log;
  private final HistoryHolds holds;
  private final Consumer<WalHole> damage;

  /** The compacted segments. One that still has live events has lost them to damage. */
  private final Set<Integer> compacted = new HashSet<>();

  /**
   * Cap on the disk space of WAL segments kept only for replica catch-up, as a multiple of the
   * configured retention size. It may be exceeded by one segment.
   */
  private static final int MAX_HISTORY_SPACE_FACTOR = 2;

  private boolean awake = true;
  private @Nullable WalSegmentReader copying;
  private int dropping;

  LogCleaner(
      WalSegmentStore files,
      JournalSettings settings,
      WalWriter log,
      HistoryHolds holds,
      Consumer<WalHole> damage) {
    this.damage = damage;
    this.holds = holds;
    this.files = files;
    this.settings = settings;
    this.log = log;
  }

  /** Resumes WAL cleanup, as a write or deletion may have made space reclaimable. */
  void wake() {
    awake = true;
  }

  /** Suspends WAL compaction and segment deletion until the next {@link #wake}. */
  void pause() {
    awake = false;
    endDrop();
    copying = null;
    compacted.clear(); // the last copies may be rolled back
  }

  /** Cancels the pending segment deletion. */
  void endDrop() {
    dropping = 0;
  }

  boolean hasWork() {
    return awake;
  }

  /**
   * Returns true if a WAL segment is about to be deleted. The log and its index must be fsynced
   * first.
   */
  boolean isDropping() {
    return dropping != 0;
  }

  /** Does one bounded step of WAL compaction, and adds its index updates to {@code changes}. */
  void step(LogIndex index, List<WalIndexUpdate> changes) throws IOException {
    if (copying == null) {
      if (drop(index, changes)) {
        return;
      }
      if (isEarlyRollDue(index)) {
        log.roll();
        return;
      }
      int old = mostlyDeadSegment(index);
      if (old == 0) {
        awake = false;
        return;
      }
      copying = new WalSegmentReader(files, old);
    }
    copy(index, copying, changes);
  }

  /**
   * Returns true if rolling the active WAL segment frees its space: it has no needed events, or the
   * disk is short of space and compaction would drop most of it. An idle replica's last change of
   * state would otherwise keep the segment.
   */
  private boolean isEarlyRollDue(LogIndex index) throws IOException {
    // Do not roll a segment that has only deletion records. They would just be copied to the next
    // segment.
    return log.hasAppendedEvents()
        && log.end().offset() >= settings.segmentBytes() / EARLY_ROLL_DIVISOR
        && (isDead(log.activeSegment(), index)
            || (index.space().live(log.activeSegment()) <= MAX_LIVE_FRACTION * log.end().offset()
                && files.isShortOfSpace()))
        && files.usableBytes() >= settings.reserveBytes();
  }

  /** Prepares to delete a WAL segment without needed events. Returns false if there is none. */
  boolean drop(LogIndex index, List<WalIndexUpdate> changes) throws IOException {
    dropping = deadSegment(index);
    if (dropping == 0) {
      return false;
    }
    if (copying != null && copying.segment() == dropping) {
      copying = null;
    }
    carryDeletions(index, changes);
    return true;
  }

  /**
   * Returns the oldest WAL segment that is kept for replica catch-up if it may be evicted,
   * otherwise 0. It may be evicted once the newer segments alone meet the retention size or reach
   * the disk space cap, unless it is held.
   */
  int segmentToEvict(LogIndex index) throws IOException {
    var space = index.space();
    int oldest = space.oldestHistory();
    if (oldest == 0) {
      return 0;
    }
    long rest = space.historyBytes() - space.history(oldest);
    long held = -held(oldest, space);
    for (int segment : space.historySegments()) {
      held += held(segment, space);
    }
    boolean enough =
        rest >= settings.historyBytes()
            || held >= MAX_HISTORY_SPACE_FACTOR * settings.historyBytes();
    return enough && !isNeeded(oldest, held + held(oldest, space), index) ? oldest : 0;
  }

  /**
   * Returns true if readers of changes need a segment and there is room for it. Their history never
   * takes more space than remains free, so that it cannot keep merges or writes from running.
   */
  private boolean isNeeded(int segment, long historyBytes, LogIndex index) throws IOException {
    if (historyBytes >= holds.maxBytes()) {
      return false;
    }
    long writtenMillis = files.modifiedMillis(segment);
    for (var state : index.states().entrySet()) {
      if (index.space().lastOf(segment, state.getValue().number) > 0
          && holds.covers(state.getKey(), writtenMillis)) {
        return historyBytes < files.usableBytes();
      }
    }
    return false;
  }

  /**
   * Returns the size of a closed WAL segment minus the size of its live events. Returns 0 for the
   * active segment.
   */
  private long held(int segment, WalSpaceUsage space) {
    var size = log.closedSegments().get(segment);
    return size == null ? 0 : size - space.live(segment);
  }

  /**
   * Returns the oldest WAL segment that holds deleted events retained for replica catch-up. Returns
   * 0 if there is none or if that segment is still being written.
   */
  int oldestEvictableSegment(LogIndex index) {
    int oldest = index.space().oldestHistory();
    return log.closedSegments().containsKey(oldest) ? oldest : 0;
  }

  /**
   * Deletes the WAL segment file that is pending deletion, if any. Call after updating the index.
   */
  void settled(LogIndex index) {
    if (dropping == 0) {
      return;
    }
    try {
      if (isDead(dropping, index)) {
        LOG.debug("deleting WAL segment {}, which holds no retained events", files.path(dropping));
        compacted.remove(dropping);
        log.drop(dropping);
      }
    } catch (IOException e) {
      LOG.warn("failed to delete WAL segment {}", files.path(dropping), e);
    }
    dropping = 0;
  }

  private int deadSegment(LogIndex index) {
    for (int segment : log.closedSegments().keySet()) {
      if (isDead(segment, index)) {
        return segment;
      }
    }
    return 0;
  }

  private static boolean isDead(int segment, LogIndex index) {
    return index.space().live(segment) == 0 && index.space().history(segment) == 0;
  }

  private void carryDeletions(LogIndex index, List<WalIndexUpdate> changes) throws IOException {
    for (Map.Entry<String, PersistenceIdSequenceNumbers> entry : index.states().entrySet()) {
      var state = entry.getValue();
      if (state.deletionSegment == dropping) {
        changes.add(
            log.appendDeletion(entry.getKey(), state.deletedTo, state.highest, state.keptFrom));
      }
    }
  }

  private int mostlyDeadSegment(LogIndex index) throws IOException {
    long roomBytes = files.usableBytes() - settings.reserveBytes();
    if (roomBytes < 0) {
      return 0;
    }
    int youngest = log.activeSegment() - (files.isShortOfSpace() ? 1 : settings.reclaimLag());
    for (Map.Entry<Integer, Long> closed :
        log.closedSegments().headMap(youngest, true).entrySet()) {
      int segment = closed.getKey();
      long live = index.space().live(segment);
      double maxLiveBytes = Math.min(MAX_LIVE_FRACTION * closed.getValue(), roomBytes / 2.0);
      if (!compacted.contains(segment) && live > 0 && live <= maxLiveBytes) {
        return segment;
      }
    }
    return 0;
  }

  private void copy(LogIndex index, WalSegmentReader from, List<WalIndexUpdate> changes)
      throws IOException {
    while (copying != null && log.pendingBytes() < settings.groupBytes()) {
      switch (from.next()) {
        case LogRecord record -> copyWhenLive(index, record, changes);
        case WalHole hole -> damage.accept(hole);
        case null -> {
          compacted.add(from.segment());
          copying = null;
        }
      }
    }
  }

  private void copyWhenLive(LogIndex index, LogRecord record, List<WalIndexUpdate> changes)
      throws IOException {
    var here = record.location();
    String pid = record.persistenceId();
    long sequenceNumber = record.sequenceNumber();
    if (!record.isEvent() || index.find(pid, sequenceNumber).filter(here::equals).isEmpty()) {
      return;
    }
    var there = log.appendCopy(record);
    changes.add(new WalIndexUpdate.Move(pid, sequenceNumber, here, there));
  }
}
