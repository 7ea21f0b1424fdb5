package io.sampo.shard.model;

import io.sampo.storage.model.ProfileStep;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The acknowledgement and ordering options of a write.
 *
 * @param await false to respond once the write is in the WAL, true to wait until it is visible
 * @param timeout how long to wait before responding with {@code wait_timeout}
 * @param profile the step below which the write records its work
 */
public record WriteOptions(
    boolean await, Ordering ordering, @Nullable Duration timeout, ProfileStep profile) {
  /** Options that wait for visibility, with weak ordering and the default timeout. */
  public static final WriteOptions WAIT = new WriteOptions(true, Ordering.WEAK, null);

  public WriteOptions(boolean await, Ordering ordering, @Nullable Duration timeout) {
    this(await, ordering, timeout, ProfileStep.NONE);
  }

  public WriteOptions within(ProfileStep step) {
    return new WriteOptions(await, ordering, timeout, step);
  }

  /** Returns these options with what is left of their timeout. */
  public WriteOptions after(Duration elapsed) {
    if (timeout == null) {
      return this;
    }
    var left = timeout.minus(elapsed);
    return new WriteOptions(await, ordering, left.isNegative() ? Duration.ZERO : left, profile);
  }

  /** Qdrant's write ordering level, which determines the peer that timestamps a write. */
  public enum Ordering {
    WEAK,
    MEDIUM,
    STRONG
  }
}
