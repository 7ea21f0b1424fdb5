package io.sampo.cluster.backup.archive;

import io.sampo.cluster.data.feed.FeedOperation;
import io.sampo.cluster.data.feed.ShardLog;
import io.sampo.storage.model.Stamp;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;

/**
 * Dates the operations of one round. An operation's own time comes from its leader's clock, which
 * may be wrong. Its date is therefore limited to what is possible: after the last complete moment,
 * when the operation did not exist yet, and not after the present. So no operation is added to a
 * moment that could already be restored. An operation whose own time is not after that moment is
 * <i>late</i>.
 *
 * <p>An operation is also dated no earlier than one of its log that has an earlier timestamp and
 * was read before it. After a change of leader, a moment could otherwise have an edit but not the
 * deletion that preceded it. Not thread-safe.
 */
final class OperationDates {
  /** An operation's timestamp, and the date that it was given. */
  record Dated(Stamp stamp, long millis) {}

  private final long completeMillis;
  private final long lateMillis;
  private final Map<ShardLog, Long> latest = new HashMap<>();

  /**
   * By log, the date of the last late operation. The log's following operations get no earlier
   * date, so that they keep their order.
   */
  private final Map<ShardLog, Long> floors = new HashMap<>();

  /** By log, the operation with the latest timestamp. */
  private final Map<ShardLog, Dated> newest;

  /**
   * Creates the dates of a round.
   *
   * @param completeMillis the last complete moment before the round
   * @param lateMillis the earliest date for a late operation
   * @param newest the result of {@link #newest} when the last chunk was stored
   */
  OperationDates(long completeMillis, long lateMillis, Map<ShardLog, Dated> newest) {
    this.newest = new HashMap<>(newest);
    this.newest.values().removeIf(dated -> dated.millis() <= completeMillis);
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
    var before = newest.get(log);
    if (before == null || operation.stamp().isAfter(before.stamp())) {
      millis = before == null ? millis : Math.max(millis, before.millis());
      newest.put(log, new Dated(operation.stamp(), millis));
    }
    latest.merge(log, millis, Math::max);
    return new FeedOperation(
        operation.stamp(),
        operation.update(),
        operation.origin(),
        Instant.ofEpochMilli(millis),
        operation.vectorVersion());
  }

  /** Takes note of operations that an earlier writer has dated. */
  void recall(Chunk.Section section) {
    section.operations().forEach(operation -> date(section.log(), operation, Long.MAX_VALUE));
  }

  Map<ShardLog, Dated> newest() {
    return Map.copyOf(newest);
  }
}
