package io.sampo.shard.model;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What replication attaches to an operation.
 *
 * @param epoch the epoch of the leader that ordered it, or 0 if any replica could have led it
 * @param receipts its own receipt, or receipts that are copied from another replica or shard
 * @param origin {@code null} unless the operation's content would suggest another one
 * @param millis the wall-clock time of the write, or 0 if its stamp shows it or no archive needs it
 * @param vectorVersion the version of the vectors under which it was accepted, or 0 if they have
 *     never changed
 */
public record WriteTag(
    long epoch, List<Receipt> receipts, @Nullable Origin origin, long millis, long vectorVersion) {

  public static final WriteTag NONE = new WriteTag(0, List.of());

  public WriteTag {
    receipts = List.copyOf(receipts);
  }

  public WriteTag(long epoch, List<Receipt> receipts) {
    this(epoch, receipts, null, 0, 0);
  }

  /** Returns a tag with only an origin. */
  public static WriteTag of(Origin origin) {
    return new WriteTag(0, List.of(), origin, 0, 0);
  }

  public WriteTag withEpoch(long other) {
    return new WriteTag(other, receipts, origin, millis, vectorVersion);
  }

  public WriteTag withReceipts(List<Receipt> others) {
    return new WriteTag(epoch, others, origin, millis, vectorVersion);
  }

  public WriteTag withMillis(long time) {
    return new WriteTag(epoch, receipts, origin, time, vectorVersion);
  }

  public WriteTag withVectorVersion(long version) {
    return new WriteTag(epoch, receipts, origin, millis, version);
  }
}
