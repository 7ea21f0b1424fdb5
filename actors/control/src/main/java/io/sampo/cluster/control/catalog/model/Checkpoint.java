package io.sampo.cluster.control.catalog.model;

import org.jspecify.annotations.Nullable;

/**
 * The progress of one collection's follower.
 *
 * @param cursor the position in the source's feed, or {@code null} if there is none yet or it was
 *     too large to commit
 * @param floor the hybrid logical time up to which stamps no longer order writes. Copied points are
 *     stamped with it, and an operation that is not later is resolved by copying its points.
 * @param purgeBefore tombstones and field stamps before this time may be purged
 * @param comparison where the comparison of all points continues, or {@code null} if none runs
 * @param syncedMillis when the collection last had all of the source's writes, or else when
 *     following began
 * @param localIndex the local catalog index at which the cursor was taken. A shard with a later
 *     incarnation may have lost points.
 * @param sourceIndex the source's catalog index, before which definitions are outdated
 */
public record Checkpoint(
    @Nullable String cursor,
    long floor,
    long purgeBefore,
    @Nullable String comparison,
    long syncedMillis,
    long localIndex,
    long sourceIndex) {
  /** The position of a comparison that has not compared any point. */
  public static final String FIRST_PAGE = "";

  /** Returns the checkpoint of a collection whose points must all be compared with the source's. */
  public static Checkpoint initial(long nowMillis) {
    return new Checkpoint(null, 0, Long.MIN_VALUE, FIRST_PAGE, nowMillis, 0, 0);
  }

  /** Returns the checkpoint of a former primary, whose stamps are at most {@code latestHlt}. */
  public static Checkpoint after(
      SwitchoverPoint start, long latestHlt, long syncedMillis, long localIndex) {
    return new Checkpoint(
        start.cursor(),
        latestHlt,
        Long.MIN_VALUE,
        start.cursor() == null ? FIRST_PAGE : null,
        syncedMillis,
        localIndex,
        start.index());
  }

  public Checkpoint withCursor(@Nullable String next) {
    return new Checkpoint(
        next, floor, purgeBefore, comparison, syncedMillis, localIndex, sourceIndex);
  }

  public Checkpoint withFloor(long raised) {
    return new Checkpoint(
        cursor, raised, purgeBefore, comparison, syncedMillis, localIndex, sourceIndex);
  }

  public Checkpoint withPurgeBefore(long hlt) {
    return new Checkpoint(cursor, floor, hlt, comparison, syncedMillis, localIndex, sourceIndex);
  }

  public Checkpoint withComparison(@Nullable String next) {
    return new Checkpoint(cursor, floor, purgeBefore, next, syncedMillis, localIndex, sourceIndex);
  }

  public Checkpoint withSynced(long millis) {
    return new Checkpoint(cursor, floor, purgeBefore, comparison, millis, localIndex, sourceIndex);
  }

  public Checkpoint withIndexes(long local, long source) {
    return new Checkpoint(cursor, floor, purgeBefore, comparison, syncedMillis, local, source);
  }
}
