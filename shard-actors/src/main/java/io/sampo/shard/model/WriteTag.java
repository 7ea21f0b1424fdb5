package io.sampo.shard.model;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What replication attaches to an operation.
 *
 * @param epoch the epoch of the leader that ordered it, or 0 if any replica could have led it
 * @param receipts its own receipt, or receipts that are copied from another replica or shard
 * @param origin {@code null} unless the operation's content would suggest another one
 */
public record WriteTag(long epoch, List<Receipt> receipts, @Nullable Origin origin) {

  public static final WriteTag NONE = new WriteTag(0, List.of());

  public WriteTag {
    receipts = List.copyOf(receipts);
  }

  public WriteTag(long epoch, List<Receipt> receipts) {
    this(epoch, receipts, null);
  }

  /** Returns a tag with only an origin. A peer of 0.2.0 cannot read it. */
  public static WriteTag of(Origin origin) {
    return new WriteTag(0, List.of(), origin);
  }
}
