package io.sampo.http.json.response;

import com.fasterxml.jackson.core.JsonGenerator;
import io.sampo.cluster.api.access.Rights;
import io.sampo.cluster.api.cluster.ClusterStatus;
import io.sampo.cluster.api.cluster.ClusterStatus.ConsensusThread;
import io.sampo.cluster.api.cluster.ClusterStatus.RaftInfo;
import io.sampo.cluster.api.cluster.ClusterTelemetry;
import io.sampo.cluster.api.cluster.CollectionClusterInfo;
import io.sampo.cluster.api.cluster.ReshardingInfo;
import io.sampo.cluster.api.cluster.TransferInfo;
import io.sampo.shard.model.VersionVectorSummary;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Writes the status of the cluster and of its replicas as JSON. */
public final class ClusterStatusWriter {
  /** Lowest telemetry detail level that includes shards; below it, only collection names. */
  private static final int SHARDS_LEVEL = 3;

  private ClusterStatusWriter() {}

  /** Writes this peer's view of the cluster. An empty status means cluster mode is disabled. */
  public static void status(Optional<ClusterStatus> status, JsonGenerator out) throws IOException {
    JsonObjectWriter.object(
        out,
        all -> {
          if (status.isEmpty()) {
            all.field("status", "disabled");
          } else {
            enabled(status.get(), all);
          }
        });
  }

  private static void enabled(ClusterStatus status, JsonObjectWriter all) throws IOException {
    all.field("status", "enabled")
        .field("peer_id", status.self().value())
        .object(
            "peers",
            peers -> {
              for (var peer : status.peers().entrySet()) {
                peers.object(
                    peer.getKey().toString(), one -> one.field("uri", peer.getValue().uri()));
              }
            })
        .object("raft_info", raft -> raft(status.raft(), raft))
        .object("consensus_thread_status", thread -> thread(status.thread(), thread))
        .object(
            "message_send_failures",
            failures -> {
              for (var failure : status.sendFailures().entrySet()) {
                failures.object(
                    failure.getKey(),
                    one ->
                        one.field("count", failure.getValue().count())
                            .field("latest_error", failure.getValue().latestError())
                            .field(
                                "latest_error_timestamp", failure.getValue().latest().toString()));
              }
            });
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
          members.field(name, "working").field("last_update", lastUpdate.toString());
      case ConsensusThread.Stopped() -> members.field(name, "stopped");
      case ConsensusThread.StoppedWithError(var error) ->
          members.field(name, "stopped_with_err").field("err", error);
    }
  }

  /** Writes the replicas, transfers and resharding of a collection. */
  public static void collection(CollectionClusterInfo collection, JsonGenerator out)
      throws IOException {
    JsonObjectWriter.object(
        out,
        all -> {
          all.field("peer_id", collection.self().value())
              .field("shard_count", collection.shardCount());
          out.writeArrayFieldStart("local_shards");
          for (var shard : collection.local()) {
            JsonObjectWriter.object(
                out,
                one ->
                    one.field("shard_id", shard.shard())
                        .optional("shard_key", shard.key())
                        .field("points_count", shard.points())
                        .field("state", shard.state().label()));
          }
          out.writeEndArray();
          out.writeArrayFieldStart("remote_shards");
          for (var shard : collection.remote()) {
            JsonObjectWriter.object(
                out,
                one ->
                    one.field("shard_id", shard.shard())
                        .optional("shard_key", shard.key())
                        .field("peer_id", shard.peer().value())
                        .field("state", shard.state().label()));
          }
          out.writeEndArray();
          out.writeArrayFieldStart("shard_transfers");
          for (var transfer : collection.transfers()) {
            var progress = collection.progress().get(transfer.number());
            JsonObjectWriter.object(
                out,
                one -> {
                  transfer(transfer, one);
                  one.optional("comment", progress == null ? null : progress.comment());
                });
          }
          out.writeEndArray();
          var resharding = collection.resharding();
          if (resharding != null) {
            out.writeArrayFieldStart("resharding_operations");
            JsonObjectWriter.object(out, one -> resharding(resharding, one));
            out.writeEndArray();
          }
          var rollback = collection.rollback();
          if (rollback != null) {
            out.writeFieldName("resharding_rollback");
            JsonObjectWriter.object(out, one -> resharding(rollback, one));
          }
        });
  }

  static void resharding(ReshardingInfo resharding, JsonObjectWriter members) throws IOException {
    members
        .field("uuid", resharding.uuid().toString())
        .field("direction", resharding.direction())
        .field("shard_id", resharding.shardId())
        .field("peer_id", resharding.peerId())
        .field("shard_key", resharding.shardKey());
    if (resharding.shardIds() != null) {
      members.integers(
          "shard_ids", resharding.shardIds().stream().mapToInt(Integer::intValue).toArray());
    }
  }

  static void transfer(TransferInfo transfer, JsonObjectWriter members) throws IOException {
    members
        .field("shard_id", transfer.shardId())
        .optional("to_shard_id", transfer.toShardId())
        .field("from", transfer.from())
        .field("to", transfer.to())
        .field("sync", transfer.sync())
        .field("method", transfer.method().label());
  }

  /** Writes the telemetry collected from all peers. */
  public static void telemetry(
      ClusterTelemetry telemetry, int level, Rights rights, JsonGenerator out) throws IOException {
    JsonObjectWriter.object(
        out,
        all -> {
          all.object("collections", members -> collections(telemetry, level, rights, members));
          if (rights.isGlobal()) {
            all.object("cluster", members -> peers(telemetry, members));
          }
        });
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
                shards(collection.getValue(), one);
              }
            });
      }
    }
  }

  private static void peers(ClusterTelemetry telemetry, JsonObjectWriter members)
      throws IOException {
    members.field("enabled", true).field("number_of_peers", telemetry.peers().size());
    members.object(
        "peers",
        peers -> {
          for (var peer : telemetry.peers().entrySet()) {
            peers.object(peer.getKey().toString(), one -> peer(peer.getValue(), one));
          }
        });
  }

  private static void shards(List<ClusterTelemetry.Shard> shards, JsonObjectWriter members)
      throws IOException {
    var out = members.out();
    out.writeArrayFieldStart("shards");
    for (var shard : shards) {
      JsonObjectWriter.object(
          out,
          one -> {
            one.field("id", shard.id()).optional("key", shard.key());
            out.writeArrayFieldStart("replicas");
            for (var replica : shard.replicas()) {
              JsonObjectWriter.object(out, written -> replica(replica, written));
            }
            out.writeEndArray();
          });
    }
    out.writeEndArray();
  }

  private static void replica(ClusterTelemetry.Replica replica, JsonObjectWriter members)
      throws IOException {
    members
        .field("peer_id", replica.peer().value())
        .field("state", replica.state().label())
        .field("status", replica.status())
        .field("total_optimized_points", replica.optimizedPoints())
        .field("vectors_size_bytes", replica.vectorsBytes())
        .field("payloads_size_bytes", replica.payloadsBytes())
        .field("num_points", replica.points())
        .field("num_vectors", replica.vectors())
        .object(
            "num_vectors_by_name",
            names -> {
              for (var name :
                  replica.vectorsByName().entrySet().stream()
                      .sorted(Comparator.comparing(Map.Entry::getKey))
                      .toList()) {
                names.field(name.getKey(), name.getValue());
              }
            });
    if (replica.history() != null) {
      history(replica.history(), members);
    }
  }

  /**
   * Writes a replica's history: its version and a "generations" array. The array is empty before
   * the replica's first operation, and has one entry afterwards.
   */
  static void history(VersionVectorSummary history, JsonObjectWriter members) throws IOException {
    members.object(
        "history",
        fields -> {
          var out = fields.field("version", history.version()).out();
          out.writeArrayFieldStart("generations");
          if (history.version() > 0) {
            JsonObjectWriter.object(
                out, one -> one.field("id", history.generation().toString()).field("start", 0));
          }
          out.writeEndArray();
        });
  }

  private static void peer(ClusterTelemetry.Peer peer, JsonObjectWriter members)
      throws IOException {
    members.field("uri", peer.uri()).field("responsive", peer.details().isPresent());
    if (peer.details().isEmpty()) {
      members.field("details", null);
      return;
    }
    var details = peer.details().get();
    var raft = details.raft();
    members.object(
        "details",
        one ->
            one.field("version", details.version())
                .field("role", role(raft))
                .field("is_voter", raft.isVoter())
                .field("term", raft.term())
                .field("commit", raft.commit())
                .field("num_pending_operations", raft.pendingOperations())
                .object("consensus_thread_status", thread -> thread(details.thread(), thread)));
  }
}
