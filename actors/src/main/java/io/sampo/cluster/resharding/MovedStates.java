package io.sampo.cluster.resharding;

import io.sampo.storage.model.PointStamps;
import io.sampo.storage.model.PointState;
import io.sampo.storage.model.Stamp;
import java.util.HashMap;
import java.util.Map;

/**
 * States of points that change their shard, as pure functions. Shards join states, the later write
 * wins, and a point may come back to a shard that has given it away. So what a shard forgets it
 * marks as deleted right after the write that it knows, and what comes to a shard comes as if
 * written a little later, by more in each resharding: always after all such marks, and in the order
 * in which it was written.
 */
public final class MovedStates {

  private MovedStates() {}

  /**
   * The state for the shard that gets the point. A mark stays behind: it would delete the point at
   * its owner.
   *
   * @param resharding its number, which grows from one to the next
   */
  public static PointState given(PointState state, long resharding) {
    long by = 2 * resharding;
    var stamps = state.stamps();
    var payload = stamps.payload();
    return new PointState(
        state.id(),
        new PointStamps(
            stamps.existence().marksMove() ? Stamp.BEGINNING : later(stamps.existence(), by),
            stamps.alive(),
            payload == null ? null : later(payload, by),
            later(stamps.keys(), by),
            later(stamps.vectors(), by)),
        state.payload(),
        state.vectors());
  }

  /** What has the shard forget the point that it gave away. */
  public static PointState forgotten(PointState state) {
    return PointState.of(state.id(), PointStamps.deleted(state.stamps().existence().mark()));
  }

  private static Map<String, Stamp> later(Map<String, Stamp> stamps, long by) {
    if (stamps.isEmpty()) {
      return stamps;
    }
    var later = new HashMap<>(stamps);
    later.replaceAll((_, stamp) -> later(stamp, by));
    return later;
  }

  /** A point of which only cells were heard has no first write that could be later. */
  private static Stamp later(Stamp stamp, long by) {
    return stamp.hlt() == Stamp.BEGINNING.hlt()
        ? stamp
        : new Stamp(stamp.peer(), stamp.clock(), stamp.tick(), stamp.hlt() + by);
  }
}
