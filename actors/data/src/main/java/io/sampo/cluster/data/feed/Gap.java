package io.sampo.cluster.data.feed;

import io.sampo.storage.model.ShardId;

/**
 * A reader cannot continue from its position: operations are no longer retained or lost, or the
 * shard's content was replaced.
 *
 * @param reason a sentence for the user, without its full stop
 */
public record Gap(ShardLog log, String reason, Rollback rollback) implements FeedResult, LogResult {
  /** The reason of every gap whose rollback is {@link Rollback#METADATA}. */
  public static final String LOST_METADATA =
      "the cluster has lost changes of its metadata that this cursor has seen, as on an older volume";

  /** What the cluster has lost by returning to an older state, in ascending order of harm. */
  public enum Rollback {
    /** The gap is not due to a rollback. */
    NONE,

    /** The cluster has lost catalog changes that the reader has seen. */
    METADATA,
    /** The cluster has lost writes, of which the reader may have the only copy. */
    WRITES
  }

  public Gap(ShardLog log, String reason) {
    this(log, reason, Rollback.NONE);
  }

  /**
   * Returns the gap of a reader that has seen writes which only a dropped replica had. That is no
   * rollback.
   */
  static Gap ofLoss(ShardLog log) {
    return new Gap(
        log, "shard %s has lost writes that this cursor has seen".formatted(log.shard()));
  }

  static Gap ofLostWrites(ShardLog log) {
    return new Gap(log, ofLoss(log).reason() + ", as on an older volume", Rollback.WRITES);
  }

  static Gap ofLostMetadata(FeedCursor cursor) {
    var logs = cursor.positions();
    var log = logs.isEmpty() ? new ShardLog(new ShardId(0), 0, null) : logs.firstKey();
    return new Gap(log, LOST_METADATA, Rollback.METADATA);
  }
}
