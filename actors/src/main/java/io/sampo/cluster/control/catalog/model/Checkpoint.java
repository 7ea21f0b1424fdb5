package io.sampo.cluster.control.catalog.model;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The progress of one collection's follower.
 *
 * @param cursor the position in the source's feed, or {@code null} if there is none yet
 * @param floor the hybrid logical time up to which stamps no longer order writes. Copied points are
 *     stamped with it, and an operation that is not later is resolved by copying its points.
 * @param purgeBefore tombstones and field stamps before this time may be purged
 * @param comparison where the comparison of all points continues, or {@code null} if none runs
 * @param syncedMillis when the collection last had all of the source's writes, or else when
 *     following began
 * @param localIndex the local catalog index at which the points became trustworthy. A shard with a
 *     later incarnation may have lost some.
 */
public record Checkpoint(
    @Nullable String cursor,
    long floor,
    long purgeBefore,
    @Nullable String comparison,
    long syncedMillis,
    long localIndex,
    SourceVersion source) {
  /** The position of a comparison that has not compared any point. */
  public static final String FIRST_PAGE = "";

  /**
   * The version of the source's definition that the collection has.
   *
   * @param index the source's catalog index
   * @param lastShard the highest shard id that the source had given to a shard key
   */
  public record SourceVersion(long index, int lastShard) {
    public static final SourceVersion UNKNOWN = new SourceVersion(0, Integer.MAX_VALUE);
  }

  public Checkpoint {
    Objects.requireNonNull(source);
  }

  /** Returns the checkpoint of a collection whose points must all be compared with the source's. */
  public static Checkpoint initial(long nowMillis) {
    return new Checkpoint(null, 0, Long.MIN_VALUE, FIRST_PAGE, nowMillis, 0, SourceVersion.UNKNOWN);
  }

  /** Returns the checkpoint of a former primary, whose stamps are at most {@code latestHlt}. */
  public static Checkpoint after(
      SwitchoverPoint start, long latestHlt, long nowMillis, long localIndex) {
    return new Checkpoint(
        start.cursor(), latestHlt, Long.MIN_VALUE, null, nowMillis, localIndex, start.version());
  }

  public Checkpoint withCursor(@Nullable String next) {
    return new Checkpoint(next, floor, purgeBefore, comparison, syncedMillis, localIndex, source);
  }

  public Checkpoint withFloor(long raised, long purged) {
    return new Checkpoint(cursor, raised, purged, comparison, syncedMillis, localIndex, source);
  }

  public Checkpoint withComparison(@Nullable String next) {
    return new Checkpoint(cursor, floor, purgeBefore, next, syncedMillis, localIndex, source);
  }

  public Checkpoint withSynced(long millis) {
    return new Checkpoint(cursor, floor, purgeBefore, comparison, millis, localIndex, source);
  }

  public Checkpoint withSource(SourceVersion version) {
    return new Checkpoint(
        cursor, floor, purgeBefore, comparison, syncedMillis, localIndex, version);
  }
}
