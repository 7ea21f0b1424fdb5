package io.sampo.cluster.data.feed;

import io.sampo.shard.model.VersionVector;
import io.sampo.storage.hash.SipHash;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * One round of the feed: the logs to read, and the sources whose heads tell how far each log goes.
 */
record FeedRound(FeedPlan plan, FeedPeers.Sources sources) {
  /**
   * Returns how far a log goes in this round: its source's head, or the recorded end of a removed
   * shard. Returns no operations if the log is unavailable.
   */
  VersionVector end(ShardLog log) {
    var source = sources.byLog().get(log);
    return source == null
        ? plan.ends().getOrDefault(log, VersionVector.NONE)
        : source.head().versions();
  }

  /**
   * Returns the logs with unread operations. Their order rotates with the cursor's progress, so
   * that a busy log cannot fill every page and starve the others.
   */
  List<ShardLog> behind() {
    var positions = plan.cursor().positions();
    var logs = new ArrayList<ShardLog>();
    long read = 0;
    for (var position : positions.entrySet()) {
      read += position.getValue().size();
      if (!position.getValue().covers(end(position.getKey()))) {
        logs.add(position.getKey());
      }
    }
    Collections.rotate(logs, (int) SipHash.of(read));
    return logs;
  }

  List<ShardLog> unavailable() {
    return plan.live().stream().filter(log -> !sources.byLog().containsKey(log)).toList();
  }

  String describeUnavailable(ShardLog log) {
    return sources.behind().contains(log)
        ? "the replicas of shard %s that respond lack writes that this cursor has seen"
            .formatted(log.shard())
        : ClusterFeed.describeNoReplica(log);
  }

  /** Returns the number of operations that a cursor lacks. */
  long pending(FeedCursor cursor) {
    return cursor.positions().entrySet().stream()
        .mapToLong(position -> countLacking(position.getValue(), end(position.getKey())))
        .sum();
  }

  private static long countLacking(VersionVector known, VersionVector all) {
    return known.with(all).size() - known.size();
  }
}
