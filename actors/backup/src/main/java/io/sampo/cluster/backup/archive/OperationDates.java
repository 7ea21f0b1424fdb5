package io.sampo.cluster.backup.archive;

import io.sampo.cluster.data.feed.FeedOperation;
import io.sampo.cluster.data.feed.ShardLog;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;

/**
 * Dates the operations of one round. An operation's own time comes from its leader's clock, and
 * holds only as far as it is possible: the operation was not there when the chain was last
 * complete, and is there now. So no operation joins a moment that could already be restored. Not
 * thread-safe.
 */
final class OperationDates {
  private final long completeMillis;
  private final long lateMillis;
  private final Map<ShardLog, Long> latest = new HashMap<>();

  /** By shard, the date of the last late operation. Those that follow it must not precede it. */
  private final Map<ShardLog, Long> floors = new HashMap<>();

  /**
   * Creates the dates of a round.
   *
   * @param completeMillis the last moment that could be restored before it
   * @param lateMillis the earliest date for a late operation, whose time is not after that moment
   */
  OperationDates(long completeMillis, long lateMillis) {
    this.completeMillis = completeMillis;
    this.lateMillis = Math.max(lateMillis, completeMillis + 1);
  }

  /** Dates a shard's next operation, which was read before {@code nowMillis}. */
  FeedOperation date(ShardLog log, FeedOperation operation, long nowMillis) {
    long millis = Math.min(operation.time().toEpochMilli(), nowMillis);
    if (millis <= completeMillis) {
      floors.put(log, Math.max(lateMillis, latest.getOrDefault(log, 0L)));
    }
    millis = Math.max(millis, floors.getOrDefault(log, 0L));
    latest.merge(log, millis, Math::max);
    return new FeedOperation(
        operation.stamp(),
        operation.update(),
        operation.origin(),
        Instant.ofEpochMilli(millis),
        operation.vectorVersion());
  }
}
