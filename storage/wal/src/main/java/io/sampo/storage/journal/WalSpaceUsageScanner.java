package io.sampo.storage.journal;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Recomputes WAL space usage from the index, removing stale index entries and finding gaps. */
final class WalSpaceUsageScanner {
  /** Stale WAL index entries to delete per LevelDB write batch. */
  private static final int CHUNK = 4096;

  private final Set<Integer> segments;
  private final WalIndexWriteBatch pending;
  private final WalSpaceUsage space;
  private final Map<Integer, PersistenceIdSequenceNumbers> byNumber;
  private final Map<PersistenceIdSequenceNumbers, Long> retainedFrom = new HashMap<>();

  /** The next expected sequence number of each replica's events, for detecting gaps in the WAL. */
  private final Map<PersistenceIdSequenceNumbers, Long> expected = new HashMap<>();

  private final Map<PersistenceIdSequenceNumbers, Long> lastLive = new HashMap<>();

  /** The last number of each gap among a replica's live events. */
  private final Map<PersistenceIdSequenceNumbers, List<Long>> liveGaps = new HashMap<>();

  private int deletes;

  WalSpaceUsageScanner(
      Set<Integer> segments,
      WalIndexWriteBatch pending,
      WalSpaceUsage space,
      Map<Integer, PersistenceIdSequenceNumbers> byNumber) {
    this.space = space;
    this.byNumber = byNumber;
    this.segments = segments;
    this.pending = pending;
  }

  /** Adds an index entry's event to the space usage, or drops a stale entry. Call in key order. */
  void read(byte[] key, byte[] value) {
    var fields = ByteBuffer.wrap(key);
    var state = byNumber.get(fields.getInt(1));
    long number = fields.getLong(5);
    if (state == null || number < state.keptFrom) {
      pending.delete(key);
      if (++deletes % CHUNK == 0) {
        pending.flush();
      }
      return;
    }

    var location = WalIndexCodec.location(value);
    if (number > state.deletedTo) {
      space.addLive(location);
      reachLive(state, number);
      return;
    }
    space.addHistory(state.number, number, location);
    if (!segments.contains(location.segment())) {
      retainedFrom.put(state, number + 1);
    } else if (number != expected.getOrDefault(state, state.keptFrom)) {
      retainedFrom.put(state, number);
    }
    expected.put(state, number + 1);
  }

  private void reachLive(PersistenceIdSequenceNumbers state, long number) {
    var previous = lastLive.put(state, number);
    if (number - 1 > (previous == null ? state.deletedTo : previous)) {
      liveGaps.computeIfAbsent(state, _ -> new ArrayList<>()).add(number - 1);
    }
  }

  /** Returns the gaps of these replicas. Call it once, after the last entry. */
  WalGaps gaps(Map<String, PersistenceIdSequenceNumbers> states) {
    var live = new ArrayList<WalGaps.Gap>();
    var historyFrom = new HashMap<String, Long>();
    states.forEach((pid, state) -> {
      reachLive(state, state.highest + 1);
      liveGaps.getOrDefault(state, List.of()).forEach(last -> live.add(new WalGaps.Gap(pid, last)));
      if (retainedFrom(state) > state.keptFrom) {
        historyFrom.put(pid, retainedFrom(state));
      }
    });
    return new WalGaps(live, historyFrom);
  }

  /** Returns the lowest sequence number from which the WAL holds this replica's events gap-free. */
  private long retainedFrom(PersistenceIdSequenceNumbers state) {
    boolean reachesTheEnd = expected.getOrDefault(state, state.keptFrom) == state.deletedTo + 1;
    return reachesTheEnd ? retainedFrom.getOrDefault(state, state.keptFrom) : state.deletedTo + 1;
  }
}
