package io.sampo.shard.model;

import io.sampo.storage.model.PointId;
import io.sampo.storage.model.Rejection;
import org.jspecify.annotations.Nullable;

/**
 * What the leader found when it evaluated an update against the stored points.
 *
 * @param changed how many points met the update's condition; {@code null} if it has none
 * @param firstChanged one of them; after a resharding, its shard reports the count
 * @param missing a point that the update names and that does not exist
 */
public record WriteEffect(
    @Nullable Long changed, @Nullable PointId firstChanged, @Nullable PointId missing) {

  /** The effect of an update that reads no points. */
  public static final WriteEffect NONE = new WriteEffect(null, null, null);

  /**
   * The effect of a write that only a deposed leader has run. Its successor may have let another
   * update win, so the client must not be told that this one has.
   */
  public static final WriteEffect UNCERTAIN = new WriteEffect(-1L, null, null);

  public static final Rejection UNCERTAIN_ERROR =
      new Rejection.Unavailable(
          "The update ran while its shard's leader was being replaced, so its result is unknown. Read the points to find out.");
}
