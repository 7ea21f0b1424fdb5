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
    boolean await, Ordering ordering, @Nullable Duration timeout, @Nullable UsageAccount usage) {
  /** Options that wait for visibility, with weak ordering and the default timeout. */
  public static final WriteOptions WAIT = new WriteOptions(true, Ordering.WEAK, null);

  /** Creates options without usage accounting. */
  public WriteOptions(boolean await, Ordering ordering, @Nullable Duration timeout) {
    this(await, ordering, timeout, null);
  }

  /** Returns a copy that charges I/O to {@code account}, if it is set and the client waits. */
  public WriteOptions chargedTo(@Nullable UsageAccount account) {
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
