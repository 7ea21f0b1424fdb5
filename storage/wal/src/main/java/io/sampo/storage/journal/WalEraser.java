package io.sampo.storage.journal;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes the events of deleted replicas, and expired history, from the segments that are still
 * needed. An event is <em>evicted</em> once it is neither live nor retained as history. Commit loop
 * only.
 *
 * <ol>
 *   <li>The deletion of a replica makes the segments with its events <em>due</em>. A start makes
 *       all segments due, so nothing has to be stored to survive a crash.
 *   <li>{@link #DELAY} later, a round reads the due segments in small steps. All deletions until
 *       then share that round.
 *   <li>A segment with evicted events is copied to a draft, in which those are {@linkplain
 *       RecordWriter#erase erased}.
 *   <li>The commit loop syncs the log and the index, and the draft replaces the segment atomically.
 * </ol>
 *
 * <p>Every record and every hole keeps its position, and the file keeps its time. So the index, the
 * order of eviction and the evidence of damage do not change, and readers may use either file.
 */
final class WalEraser {
  private static final Logger LOG = LoggerFactory.getLogger(WalEraser.class);

  static final Duration DELAY = Duration.ofSeconds(20);

  private final WalSegmentStore files;
  private final JournalSettings settings;
  private final WalWriter log;
  private final LongSupplier nanoTime;
  private final Consumer<WalHole> damage;

  /** The replicas that have events in each segment. It may be incomplete for a due segment. */
  private final Map<Integer, Set<String>> authors = new HashMap<>();

  private final Set<Integer> due = new HashSet<>();
  private final NavigableSet<Integer> round = new TreeSet<>();
  private long nextRoundNanos;
  private @Nullable Pass pass;

  /** The progress through one segment. It has no draft until it has met an evicted event. */
  private static final class Pass {
    final int segment;
    final LogIndex index;
    int offset;
    @Nullable WalSegmentFile draft;

    Pass(int segment, LogIndex index) {
      this.segment = segment;
      this.index = index;
    }
  }

  WalEraser(
      WalSegmentStore files,
      JournalSettings settings,
      WalWriter log,
      LongSupplier nanoTime,
      Consumer<WalHole> damage) {
    this.files = files;
    this.settings = settings;
    this.log = log;
    this.nanoTime = nanoTime;
    this.damage = damage;
    log.committedEnds().stream()
        .filter(end -> end.offset() > SegmentHeader.BYTES)
        .forEach(end -> markDue(end.segment()));
  }

  /** Notes where a commit has put events. */
  void track(List<WalIndexUpdate> changes) {
    for (var change : changes) {
      switch (change) {
        case WalIndexUpdate.Put(var pid, _, var at) -> authorsOf(at.segment()).add(pid);
        case WalIndexUpdate.Move(var pid, _, _, var to) -> authorsOf(to.segment()).add(pid);
        case WalIndexUpdate.Delete _ -> {}
      }
    }
  }

  /** Schedules the erasure of a replica's evicted events. */
  void schedule(String persistenceId) {
    authors.forEach((segment, pids) -> {
      if (pids.contains(persistenceId)) {
        markDue(segment);
      }
    });
  }

  /** Erases a segment's evicted events without the delay. */
  void hurry(int segment) {
    due.remove(segment);
    round.add(segment);
  }

  /** Returns the time until the next step, or {@link Long#MAX_VALUE} if nothing is due. */
  long nanosUntilWork() {
    if (pass != null || !round.isEmpty()) {
      return 0;
    }
    return due.isEmpty() ? Long.MAX_VALUE : nextRoundNanos - nanoTime.getAsLong();
  }

  /**
   * Does one bounded step of a round. A failure only postpones the segment to the next round.
   *
   * @return true if a draft is complete. The caller must then make the evictions durable, and call
   *     {@link #replace} or {@link #postpone} before the next commit.
   */
  boolean step(LogIndex index) {
    var current = pass == null ? begin(index) : pass;
    if (!exists(current.segment)) {
      end();
    } else if (!current.index.equals(index)) {
      postponeSegment(); // a rebuilt index may retain events that the draft has erased
    } else {
      try {
        return advance(current);
      } catch (IOException e) {
        LOG.warn(
            "cannot erase deleted data from {} yet: {}", files.path(current.segment), e.toString());
        postponeSegment();
      }
    }
    return false;
  }

  /** Puts the complete draft in the place of its segment. */
  void replace() throws IOException {
    if (pass != null) {
      log.replaceWithDraft(pass.segment);
      end();
    }
  }

  /** Leaves the rest of the round to the next one. */
  void postpone() {
    due.addAll(round);
    round.clear();
    postponeSegment();
    nextRoundNanos = nanoTime.getAsLong() + DELAY.toNanos();
  }

  private void postponeSegment() {
    if (pass != null) {
      markDue(pass.segment);
      end();
    }
  }

  private Pass begin(LogIndex index) {
    if (round.isEmpty()) {
      round.addAll(due);
      due.clear();
    }
    int segment = round.removeFirst();
    authors.remove(segment); // the pass adds those that remain
    pass = new Pass(segment, index);
    return pass;
  }

  private boolean advance(Pass current) throws IOException {
    int segment = current.segment;
    int end = segment == log.activeSegment() ? log.end().offset() : (int) files.size(segment);
    var reader =
        new WalSegmentReader(
            files::read, WalSegmentReader.WINDOW_BYTES, new LogPosition(segment, end));
    int from = current.offset;
    reader.seek(Math.max(from, SegmentHeader.BYTES));
    var evicted = new ArrayList<RecordLocation>();
    while (current.offset < end && current.offset - from < settings.bufferBytes()) {
      switch (reader.next()) {
        case LogRecord record -> {
          classify(record, current, evicted);
          current.offset = record.location().offset() + record.length();
        }
        case WalHole hole -> {
          damage.accept(hole);
          if (reader.isUnreadable(hole)) {
            end(); // the error may pass, but a copy would make the loss permanent
            return false;
          }
          current.offset = hole.to();
        }
        case null -> current.offset = end;
      }
    }
    if (current.draft != null) {
      copy(segment, from, current.offset, evicted, current.draft);
      return current.offset >= end;
    }
    if (evicted.isEmpty()) {
      if (current.offset >= end) {
        end();
      }
    } else if (files.usableBytes() - settings.reserveBytes() < end) {
      postponeSegment();
    } else {
      current.draft = files.createDraft();
      current.offset = 0;
    }
    return false;
  }

  private void classify(LogRecord record, Pass current, List<RecordLocation> evicted) {
    if (record.isEvent()) {
      String pid = record.persistenceId();
      var state = current.index.state(pid);
      if (state != null && record.sequenceNumber() < state.keptFrom) {
        evicted.add(record.location());
      } else {
        authorsOf(current.segment).add(pid);
      }
    }
  }

  /** Syncs each part, because one large fsync would stall the commits. */
  private void copy(int segment, int from, int to, List<RecordLocation> evicted, WalSegmentFile out)
      throws IOException {
    var bytes = files.read(segment, from, to - from);
    evicted.forEach(at -> RecordWriter.erase(bytes, at.offset() - from, at.length()));
    for (int at = 0; at < bytes.limit(); at += WalSegmentReader.WINDOW_BYTES) {
      int length = Math.min(WalSegmentReader.WINDOW_BYTES, bytes.limit() - at);
      out.write(bytes.slice(at, length), (long) from + at);
    }
    out.force();
  }

  private void end() {
    var draft = pass == null ? null : pass.draft;
    pass = null;
    if (draft != null) {
      try {
        draft.close();
        files.deleteDraft();
      } catch (IOException e) {
        LOG.warn("failed to delete the draft of a WAL segment", e);
      }
    }
  }

  private void markDue(int segment) {
    if (!round.contains(segment)) {
      if (due.isEmpty()) {
        nextRoundNanos = nanoTime.getAsLong() + DELAY.toNanos();
      }
      due.add(segment);
    }
  }

  private Set<String> authorsOf(int segment) {
    if (!authors.containsKey(segment)) {
      authors.keySet().removeIf(old -> !exists(old));
    }
    return authors.computeIfAbsent(segment, _ -> new HashSet<>());
  }

  private boolean exists(int segment) {
    return segment == log.activeSegment() || log.closedSegments().containsKey(segment);
  }
}
