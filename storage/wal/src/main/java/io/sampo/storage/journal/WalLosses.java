package io.sampo.storage.journal;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;

/**
 * Works out whose events were in the holes that a recovery finds. A lost event is indexed at its
 * hole, so each replay meets it and names the file, and the file stays until the event is deleted.
 *
 * <ol>
 *   <li>The index is written before an event is acknowledged, so it usually has the events already.
 *   <li>It may lack them after a power cut or a rebuild. A hole that is a single record then
 *       belongs to the replica that it names, if that is the replica's next event.
 *   <li>Any other hole is <em>anonymous</em>. A later record of a replica is a <em>witness</em>,
 *       unless compaction has copied it: it shows the replica's losses as gaps in its numbers.
 *   <li>A replica without a witness is taken to have lost as many events as fit into the holes.
 * </ol>
 */
final class WalLosses {
  private final LogIndex index;
  private final LogPosition indexed;
  private final boolean isIndexComplete;
  private final long segmentBytes;
  private final Set<WalHole> holes = new LinkedHashSet<>();
  private final SequencedSet<WalHole> anonymous = new LinkedHashSet<>();
  private final Set<String> witnessed = new HashSet<>();
  private long anonymousBytes;

  WalLosses(LogIndex index, WalIndexCheckpoint checkpoint, long segmentBytes) {
    this.index = index;
    this.isIndexComplete = index.isComplete();
    this.indexed = isIndexComplete ? checkpoint.indexed() : checkpoint.forced();
    this.segmentBytes = segmentBytes;
  }

  /** Returns the position below which all records were indexed, and none can be torn. */
  LogPosition indexed() {
    return indexed;
  }

  List<WalHole> holes() {
    return List.copyOf(holes);
  }

  boolean hasAnonymousHoles() {
    return !anonymous.isEmpty();
  }

  /**
   * Returns where a scan continues after a hole. It skips what a complete index has, so that it
   * need not trust a search for the next record.
   */
  int resumeOffset(WalHole hole) {
    if (!isInCompleteIndex(hole)) {
      return hole.to();
    }
    return hole.segment() == indexed.segment() ? indexed.offset() : WalHole.UNKNOWN_END;
  }

  private boolean isInCompleteIndex(WalHole hole) {
    return isIndexComplete && hole.start().compareTo(indexed) < 0;
  }

  /**
   * Adds a hole, and returns the entry for its event if it names one. All earlier records must be
   * in the index.
   */
  Optional<WalIndexUpdate> add(WalHole hole, WalSegmentReader reader) throws IOException {
    if (anonymous.contains(hole)) { // a second scan has passed the earlier records again
      witnessed.clear();
    }
    if (!holes.add(hole) || isInCompleteIndex(hole) || hole.end().compareTo(indexed) <= 0) {
      return Optional.empty();
    }
    var event = reader.soleRecord(hole).filter(this::namesItsEvent);
    if (event.isEmpty()) {
      anonymous.add(hole);
      anonymousBytes += hole.to() < reader.end() ? hole.to() - hole.from() : segmentBytes;
      witnessed.clear();
    }
    return event.map(lost ->
        new WalIndexUpdate.Put(lost.persistenceId(), lost.sequenceNumber(), lost.location()));
  }

  /** The ids of two shards may differ in a single bit, so the damage must not be in the id. */
  private boolean namesItsEvent(LogRecord damaged) {
    long previous = damaged.sequenceNumber() - 1;
    return damaged.isEvent()
        && previous > 0
        && index.highest(damaged.persistenceId()) == previous
        && index.states().keySet().stream()
            .filter(other -> index.highest(other) == previous)
            .noneMatch(damaged::isIntactWithId);
  }

  void witness(String persistenceId) {
    if (hasAnonymousHoles()) {
      witnessed.add(persistenceId);
    }
  }

  /** Returns the highest number that each of these replicas without a witness may have reached. */
  Map<String, Long> bounds(Collection<String> persistenceIds) {
    var bounds = new HashMap<String, Long>();
    long events = Math.ceilDiv(anonymousBytes, LogRecord.HEADER_BYTES);
    persistenceIds.forEach(pid -> bounds.put(pid, index.highest(pid) + events));
    bounds.keySet().removeAll(witnessed);
    return bounds;
  }

  /**
   * Returns the entries for the events in anonymous holes. The last of a gap stands for all, since
   * a replica that has flushed it needs none of them.
   *
   * @param highest the numbers that replicas may have reached
   */
  List<WalIndexUpdate> entries(List<WalGaps.Gap> gaps, Map<String, Long> highest) {
    var hole = anonymous.getLast().location();
    var entries = new ArrayList<WalIndexUpdate>();
    gaps.forEach(gap -> entries.add(new WalIndexUpdate.Put(gap.persistenceId(), gap.last(), hole)));
    highest.forEach((pid, number) -> {
      if (number > index.highest(pid)) {
        entries.add(new WalIndexUpdate.Put(pid, number, hole));
      }
    });
    return entries;
  }
}
