package io.sampo.cluster.data.feed;

/**
 * A reader cannot continue from its position: operations are no longer retained or lost, or the
 * shard's content was replaced.
 *
 * @param reason a sentence without its full stop
 */
public record Gap(ShardLog log, String reason) implements FeedResult, LogResult {
  static Gap ofLoss(ShardLog log) {
    return new Gap(
        log, "shard %s has lost writes that this cursor has seen".formatted(log.shard()));
  }
}
