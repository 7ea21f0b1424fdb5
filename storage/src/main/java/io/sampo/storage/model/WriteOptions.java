package io.sampo.storage.model;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The acknowledgement and ordering options of a write.
 *
 * @param await false to respond once the write is in the WAL, true to wait until it is visible
 * @param timeout how long to wait before responding with {@code wait_timeout}
 * @param usage the account to charge for I/O, or {@code null}
 */
public record WriteOptions(
    boolean await,
    Ordering ordering,
    @Nullable Duration timeout,
    @Nullable HardwareUsageCounter usage) {
  /** Options that wait for visibility, with weak ordering and the default timeout. */
  public static final WriteOptions WAIT = new WriteOptions(true, Ordering.WEAK, null);

  public WriteOptions(boolean await, Ordering ordering, @Nullable Duration timeout) {
    this(await, ordering, timeout, null);
  }

  /**
   * Returns a copy that records I/O usage in {@code account}. Has no effect if the account is null
   * or the client does not wait for the write.
   */
  public WriteOptions chargedTo(@Nullable HardwareUsageCounter account) {
    return account == null || !await
        ? this
        : new WriteOptions(true, ordering, timeout, account.open());
  }

  /** Qdrant's write ordering level, which determines the peer that timestamps a write. */
  public enum Ordering {
    WEAK,
    MEDIUM,
    STRONG
  }
}
