package io.sampo.storage.model;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * How a write is acknowledged.
 *
 * @param await {@code false}: once it is in the log; {@code true}: once it is visible
 * @param timeout how long an awaited write may take before the answer is {@code wait_timeout}
 * @param usage is told what it takes; {@code null} = nobody asks
 */
public record WriteOptions(
    boolean await, Ordering ordering, @Nullable Duration timeout, @Nullable UsageAccount usage) {
  /** Waits, weakly ordered, without a limit of its own. */
  public static final WriteOptions WAIT = new WriteOptions(true, Ordering.WEAK, null);

  /** Without an account. */
  public WriteOptions(boolean await, Ordering ordering, @Nullable Duration timeout) {
    this(await, ordering, timeout, null);
  }

  /** The same, of which that account is told, if there is one and the client waits. */
  public WriteOptions chargedTo(@Nullable UsageAccount account) {
    return account == null || !await
        ? this
        : new WriteOptions(true, ordering, timeout, account.open());
  }

  /** Who stamps a write. */
  public enum Ordering {
    WEAK,
    MEDIUM,
    STRONG
  }
}
