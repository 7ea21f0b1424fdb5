package io.sampo.shard.model;

import java.util.List;

/**
 * What replication attaches to an operation.
 *
 * @param epoch the epoch of the leader that ordered it, or 0 if any replica could have led it
 * @param receipts its own receipt, or receipts that are copied from another replica or shard
 */
public record WriteTag(long epoch, List<Receipt> receipts) {

  public static final WriteTag NONE = new WriteTag(0, List.of());

  public WriteTag {
    receipts = List.copyOf(receipts);
  }
}
