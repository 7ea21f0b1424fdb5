package io.sampo.cluster.api.monitoring;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A change in the cluster, as one peer observed it.
 *
 * @param id a sequence number, which restarts at 1 when this peer restarts
 * @param time when this peer learned of the change
 */
public record ClusterEvent(long id, Instant time, @JsonUnwrapped Change change) {
  /** What happened, and to which collection, shard and peer. */
  @JsonInclude(JsonInclude.Include.ALWAYS)
  public record Change(
      Kind kind,
      Severity severity,
      String message,
      @Nullable String collection,
      @Nullable Integer shardId,
      @Nullable Long peerId) {}

  /** The severity of a cluster event, which indicates whether an operator may need to act. */
  public enum Severity {
    INFO,
    WARNING
  }

  /** The kinds of change. The API shows their names in lower case. */
  public enum Kind {
    PEER_JOINED,
    PEER_REMOVED,
    PEER_DOWN,
    PEER_UP,
    DRAIN_STARTED,
    DRAIN_CANCELLED,
    LEADER_CHANGED,
    LEADER_LOST,
    COLLECTION_CREATED,
    COLLECTION_UPDATED,
    COLLECTION_DELETED,
    REPLICA_ADDED,
    REPLICA_CHANGED,
    REPLICA_REMOVED,
    TRANSFER_STARTED,
    TRANSFER_FINISHED,
    TRANSFER_ABORTED,
    RESHARDING_STARTED,
    RESHARDING_ADVANCED,
    RESHARDING_FINISHED,
    RESHARDING_ABORTED
  }
}
