package io.sampo.storage.model;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The acknowledgement and ordering options of a write.
 *
 * @param await false to respond once the write is in the WAL, true to wait until it is visible
 * @param timeout how long to wait before responding with {@code wait_timeout}
 * @param usage the account to charge for I/O, or {@code null}
 * @param idempotencyKey identifies the repetitions of one update by a client, or {@code null}
 * @param requireChange whether a conditional update that changes no point is an error
 * @param profile the step below which the write records its work
 */
public record WriteOptions(
    boolean await,
    Ordering ordering,
    @Nullable Duration timeout,
    @Nullable HardwareUsageCounter usage,
    @Nullable String idempotencyKey,
    boolean requireChange,
    ProfileStep profile) {
  /** Options that wait for visibility, with weak ordering and the default timeout. */
  public static final WriteOptions WAIT = new WriteOptions(true, Ordering.WEAK, null);

  public WriteOptions(boolean await, Ordering ordering, @Nullable Duration timeout) {
    this(await, ordering, timeout, null, null, false, ProfileStep.NONE);
  }

  public WriteOptions withIdempotencyKey(@Nullable String key) {
    return new WriteOptions(await, ordering, timeout, usage, key, requireChange, profile);
  }

  public WriteOptions withRequireChange(boolean required) {
    return new WriteOptions(await, ordering, timeout, usage, idempotencyKey, required, profile);
  }

  public WriteOptions within(ProfileStep step) {
    return new WriteOptions(await, ordering, timeout, usage, idempotencyKey, requireChange, step);
  }

  /**
   * Returns a copy that records I/O usage in {@code account}. Has no effect if the account is null
   * or the client does not wait for the write.
   */
  public WriteOptions chargedTo(@Nullable HardwareUsageCounter account) {
    return account == null || !await
        ? this
        : new WriteOptions(
            true, ordering, timeout, account.open(), idempotencyKey, requireChange, profile);
  }

  /** Qdrant's write ordering level, which determines the peer that timestamps a write. */
  public enum Ordering {
    WEAK,
    MEDIUM,
    STRONG
  }
}
