package io.sampo.cluster.data.feed;

/**
 * A reader cannot continue from its position: operations are no longer retained, or the shard's
 * content was replaced.
 *
 * @param reason a sentence without its full stop
 */
public record Gap(ShardLog log, String reason) implements FeedResult, LogResult {}
