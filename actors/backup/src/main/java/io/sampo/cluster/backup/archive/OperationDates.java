package io.sampo.cluster.backup.archive;

import io.sampo.cluster.data.feed.FeedOperation;
import io.sampo.cluster.data.feed.ShardLog;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;

/**
 * Dates the operations of one round. An operation's own time comes from its leader's clock, which
 * may be wrong. Its date is therefore limited to what is possible: after the last complete moment,
 * when the operation did not exist yet, and not after the present. So no operation is added to a
 * moment that could already be restored. An operation whose own time is not after that moment is
 * <i>late</i>. Not thread-safe.
 */
final class OperationDates {
  private final long completeMillis;
  private final long lateMillis;
  private final Map<ShardLog, Long> latest = new HashMap<>();

  /**
   * By log, the date of the last late operation. The log's following operations get no earlier
   * date, so that they keep their order.
   */
  private final Map<ShardLog, Long> floors = new HashMap<>();

  /**
   * Creates the dates of a round.
   *
   * @param completeMillis the last complete moment before the round
   * @param lateMillis the earliest date for a late operation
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
