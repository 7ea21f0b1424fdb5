package io.sampo.node.metrics;

import io.sampo.cluster.api.backup.ArchivesApi;
import io.sampo.cluster.api.backup.ScheduleStatus;
import io.sampo.cluster.api.cluster.ClusterStatus;
import io.sampo.cluster.api.monitoring.TelemetryAnonymizationMode;
import io.sampo.cluster.monitoring.diagnostics.NodeHealth;
import io.sampo.cluster.standby.Difference;
import io.sampo.cluster.standby.LinkStatus;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;

/**
 * Gauges for a node's readiness, the age of backups and standbys, and the state of the other peers
 * as this node sees it.
 */
final class HealthMetrics {
  private static final double MILLIS_PER_SECOND = 1_000;

  private HealthMetrics() {}

  static void record(Gauges node, NodeHealth health) {
    node.gauge("sampo_ready", "1 if the node is ready for requests.", health.ready() ? 1 : 0);
    node.gauge(
        "sampo_replicas_damaged",
        "Local replicas that could not be opened.",
        health.damagedReplicas());
    for (var fault : health.faults()) {
      node.with("peer_id", fault.finding().peer())
          .with("cause", fault.finding().cause().name())
          .gauge("sampo_peer_fault", "1 for each fault of a peer that `GET /issues` lists.", 1);
    }
    health.cluster().ifPresent(cluster -> cluster(node, health, cluster));
  }

  /** Records the backup schedules. Every peer reports all of them. */
  static void backups(
      Gauges node, List<ScheduleStatus> schedules, TelemetryAnonymizationMode anonymity) {
    for (var status : schedules) {
      var schedule = node.with("schedule", anonymity.name(status.name()));
      schedule.gauge(
          "sampo_backup_age_seconds",
          "Age of the schedule's last good backup, or of the schedule if it has none.",
          status.ageSec());
      schedule.gauge(
          "sampo_backup_interval_seconds",
          "Time between the runs of a backup schedule.",
          status.intervalSec());
    }
  }

  /** Records the collections that this peer archives. */
  static void archives(
      Gauges node, List<ArchivesApi.Status> archives, TelemetryAnonymizationMode anonymity) {
    for (var status : archives) {
      var archive =
          node.with("collection", ReplicaMetrics.escape(anonymity.name(status.collection())));
      archive.gauge(
          "sampo_archive_age_seconds",
          "Time since the newest restorable moment, on the peer that archives the collection.",
          Objects.requireNonNullElse(status.ageSec(), 0.0));
      archive.gauge(
          "sampo_archive_interval_seconds",
          "Time between two chunks of archived operations.",
          status.intervalSec());
      archive.gauge(
          "sampo_archive_damaged",
          "1 for a day after a missing or damaged file, or a second writer, was found.",
          status.damage() == null ? 0 : 1);
    }
  }

  /** Records how far a standby is behind. Only the peer that runs the followers reports that. */
  static void standby(Gauges node, LinkStatus status, TelemetryAnonymizationMode anonymity) {
    node.gauge(
        "sampo_standby_connected",
        "1 if the followed cluster responds.",
        status.error() == null ? 1 : 0);
    for (var state : LinkStatus.State.values()) {
      node.with("state", state.name().toLowerCase(Locale.ROOT))
          .gauge(
              "sampo_standby_collections",
              "Collections of a standby, by state.",
              status.collections().stream().filter(copy -> copy.state() == state).count());
    }
    for (var kind : Difference.Kind.values()) {
      node.with("kind", kind.name().toLowerCase(Locale.ROOT))
          .gauge(
              "sampo_standby_differences",
              "Differences between a standby and its source, by kind.",
              status.differences().stream().filter(one -> one.kind() == kind).count());
    }
    for (var copy : status.collections()) {
      if (copy.lagMillis() != null) {
        node.with("collection", ReplicaMetrics.escape(anonymity.name(copy.name())))
            .gauge(
                "sampo_standby_lag_seconds",
                "Time since a standby's collection had all of its source's writes.",
                copy.lagMillis() / MILLIS_PER_SECOND);
      }
    }
  }

  private static void cluster(Gauges node, NodeHealth health, ClusterStatus cluster) {
    var leader = cluster.raft().leader().filter(health.reachable()::contains);
    node.gauge(
        "sampo_raft_has_leader",
        "1 if this peer knows a Raft leader and can reach it.",
        leader.isPresent() ? 1 : 0);
    node.with("peer_id", cluster.self())
        .gauge(
            "sampo_raft_is_leader",
            "1 if this peer is the Raft leader.",
            leader.equals(Optional.of(cluster.self())) ? 1 : 0);
    node.gauge(
        "sampo_peers_with_clock_skew",
        "Peers whose clocks are too far from this peer's.",
        health.skewedClocks());
    for (var peer : cluster.peers().keySet()) {
      node.with("peer_id", peer)
          .gauge(
              "sampo_peer_reachable",
              "1 if this peer receives the heartbeats of that peer.",
              health.reachable().contains(peer) ? 1 : 0);
    }
  }
}
