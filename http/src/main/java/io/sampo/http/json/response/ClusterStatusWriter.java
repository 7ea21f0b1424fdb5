package io.sampo.http.json.response;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.sampo.cluster.api.access.Rights;
import io.sampo.cluster.api.cluster.ClusterStatus;
import io.sampo.cluster.api.cluster.ClusterStatus.ConsensusThread;
import io.sampo.cluster.api.cluster.ClusterStatus.RaftInfo;
import io.sampo.cluster.api.cluster.ClusterTelemetry;
import io.sampo.cluster.api.cluster.CollectionClusterInfo;
import io.sampo.cluster.api.cluster.TransferInfo;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Writes the status of the cluster and of its replicas as JSON. */
public final class ClusterStatusWriter {
  /** Lowest telemetry detail level that includes shards; below it, only collection names. */
  private static final int SHARDS_LEVEL = 3;

  private record Transfer(@JsonUnwrapped TransferInfo transfer, @Nullable String comment) {}

  private ClusterStatusWriter() {}

  /** Writes this peer's view of the cluster. An empty status means cluster mode is disabled. */
  public static void status(Optional<ClusterStatus> cluster, JsonObjectWriter all)
      throws IOException {
    if (cluster.isEmpty()) {
      all.field("status", "disabled");
      return;
    }
    var status = cluster.get();
    all.field("status", "enabled")
        .field("peer_id", status.self())
        .map("peers", status.peers(), (peer, one) -> one.field("uri", peer.uri()))
        .object("raft_info", status.raft(), ClusterStatusWriter::raft)
        .object("consensus_thread_status", status.thread(), ClusterStatusWriter::thread)
        .field("message_send_failures", status.sendFailures());
  }

  private static void raft(RaftInfo raft, JsonObjectWriter members) throws IOException {
    members
        .field("term", raft.term())
        .field("commit", raft.commit())
        .field("pending_operations", raft.pendingOperations())
        .field("leader", leader(raft))
        .field("role", role(raft))
        .field("is_voter", raft.isVoter());
  }

  /** Returns the leader's id, 0 if none is known, or null if consensus never started. */
  private static @Nullable Long leader(RaftInfo raft) {
    if (raft.leader().isPresent()) {
      return raft.leader().get().value();
    }
    return raft.role().isPresent() ? 0L : null;
  }

  private static @Nullable String role(RaftInfo raft) {
    return raft.role().map(ClusterStatus.Role::name).orElse(null);
  }

  static void thread(ConsensusThread thread, JsonObjectWriter members) throws IOException {
    var name = "consensus_thread_status";
    switch (thread) {
      case ConsensusThread.Working(var lastUpdate) ->
          members.field(name, "working").field("last_update", lastUpdate);
      case ConsensusThread.Stopped() -> members.field(name, "stopped");
      case ConsensusThread.StoppedWithError(var error) ->
          members.field(name, "stopped_with_err").field("err", error);
    }
  }

  /** Writes the replicas, transfers and resharding of a collection. */
  public static void collection(CollectionClusterInfo collection, JsonObjectWriter all)
      throws IOException {
    var transfers = collection.transfers().stream().map(one -> transfer(collection, one)).toList();
    var resharding = collection.resharding();
    all.field("peer_id", collection.self())
        .field("shard_count", collection.shardCount())
        .field("local_shards", collection.local())
        .field("remote_shards", collection.remote())
        .field("shard_transfers", transfers)
        .optional("resharding_operations", resharding == null ? null : List.of(resharding))
        .optional("resharding_rollback", collection.rollback());
  }

  private static Transfer transfer(CollectionClusterInfo collection, TransferInfo transfer) {
    var progress = collection.progress().get(transfer.number());
    return new Transfer(transfer, progress == null ? null : progress.comment());
  }

  /** Writes the telemetry collected from all peers. */
  public static void telemetry(
      ClusterTelemetry telemetry, int level, Rights rights, JsonObjectWriter all)
      throws IOException {
    all.object("collections", members -> collections(telemetry, level, rights, members));
    if (rights.isGlobal()) {
      all.object("cluster", members -> peers(telemetry, members));
    }
  }

  private static void collections(
      ClusterTelemetry telemetry, int level, Rights rights, JsonObjectWriter members)
      throws IOException {
    for (var collection : telemetry.collections().entrySet()) {
      if (rights.sees(collection.getKey())) {
        members.object(
            collection.getKey(),
            one -> {
              one.field("id", collection.getKey());
              if (level >= SHARDS_LEVEL) {
                one.field("shards", collection.getValue());
              }
            });
      }
    }
  }

  private static void peers(ClusterTelemetry telemetry, JsonObjectWriter members)
      throws IOException {
    members
        .field("enabled", true)
        .field("number_of_peers", telemetry.peers().size())
        .map("peers", telemetry.peers(), ClusterStatusWriter::peer);
  }

  private static void peer(ClusterTelemetry.Peer peer, JsonObjectWriter members)
      throws IOException {
    members
        .field("uri", peer.uri())
        .field("responsive", peer.details().isPresent())
        .object("details", peer.details().orElse(null), ClusterStatusWriter::details);
  }

  private static void details(ClusterTelemetry.Details details, JsonObjectWriter members)
      throws IOException {
    var raft = details.raft();
    members
        .field("version", details.version())
        .field("role", role(raft))
        .field("is_voter", raft.isVoter())
        .field("term", raft.term())
        .field("commit", raft.commit())
        .field("num_pending_operations", raft.pendingOperations())
        .object("consensus_thread_status", details.thread(), ClusterStatusWriter::thread);
  }
}
