package io.sampo.storage.journal;

import java.nio.ByteBuffer;
import java.util.HashMap;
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

  /** Returns the lowest sequence number from which the WAL holds this replica's events gap-free. */
  long retainedFrom(PersistenceIdSequenceNumbers state) {
    boolean reachesTheEnd = expected.getOrDefault(state, state.keptFrom) == state.deletedTo + 1;
    return reachesTheEnd ? retainedFrom.getOrDefault(state, state.keptFrom) : state.deletedTo + 1;
  }
}
