package io.sampo.node.metrics;

import io.sampo.cluster.api.backup.ArchivesApi;
import io.sampo.cluster.api.backup.ScheduleStatus;
import io.sampo.cluster.api.cluster.ClusterStatus;
import io.sampo.cluster.api.monitoring.TelemetryAnonymizationMode;
import io.sampo.cluster.monitoring.diagnostics.NodeHealth;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import kamon.metric.MetricBuilding;
import kamon.tag.TagSet;

/**
 * Gauges for a node's readiness, the age of backups, and the state of the other peers as this node
 * sees it.
 */
final class HealthMetrics {
  private HealthMetrics() {}

  static void record(MetricBuilding kamon, NodeHealth health) {
    kamon
        .gauge("sampo_ready", "1 if the node is ready for requests.")
        .withoutTags()
        .update(health.ready() ? 1 : 0);
    kamon
        .gauge("sampo_replicas_damaged", "Local replicas that could not be opened.")
        .withoutTags()
        .update((double) health.damagedReplicas());
    for (var fault : health.faults()) {
      kamon
          .gauge("sampo_peer_fault", "1 for each fault of a peer that `GET /issues` lists.")
          .withTags(
              TagSet.of("peer_id", fault.finding().peer().toString())
                  .withTag("cause", fault.finding().cause().name()))
          .update(1);
    }
    health.cluster().ifPresent(cluster -> cluster(kamon, health, cluster));
  }

  /** Records the backup schedules. Every peer reports all of them. */
  static void backups(
      MetricBuilding kamon, List<ScheduleStatus> schedules, TelemetryAnonymizationMode anonymity) {
    for (var status : schedules) {
      var name = anonymity.name(status.name());
      kamon
          .gauge(
              "sampo_backup_age_seconds",
              "Age of the schedule's last good backup, or of the schedule if it has none.")
          .withTag("schedule", name)
          .update((double) status.ageSec());
      kamon
          .gauge("sampo_backup_interval_seconds", "Time between the runs of a backup schedule.")
          .withTag("schedule", name)
          .update((double) status.intervalSec());
    }
  }

  /** Records the collections that this peer archives. */
  static void archives(
      MetricBuilding kamon,
      List<ArchivesApi.Status> archives,
      TelemetryAnonymizationMode anonymity) {
    for (var status : archives) {
      var name = ReplicaMetrics.escape(anonymity.name(status.collection()));
      kamon
          .gauge(
              "sampo_archive_age_seconds",
              "Time since the newest restorable moment, on the peer that archives the collection.")
          .withTag("collection", name)
          .update(Objects.requireNonNullElse(status.ageSec(), 0.0));
      kamon
          .gauge(
              "sampo_archive_interval_seconds", "Time between two chunks of archived operations.")
          .withTag("collection", name)
          .update(status.intervalSec());
      kamon
          .gauge(
              "sampo_archive_damaged",
              "1 for a day after a missing or damaged file, or a second writer, was found.")
          .withTag("collection", name)
          .update(status.damage() == null ? 0 : 1);
    }
  }

  private static void cluster(MetricBuilding kamon, NodeHealth health, ClusterStatus cluster) {
    var leader = cluster.raft().leader().filter(health.reachable()::contains);
    kamon
        .gauge("sampo_raft_has_leader", "1 if this peer knows a Raft leader and can reach it.")
        .withoutTags()
        .update(leader.isPresent() ? 1 : 0);
    kamon
        .gauge("sampo_raft_is_leader", "1 if this peer is the Raft leader.")
        .withTag("peer_id", cluster.self().toString())
        .update(leader.equals(Optional.of(cluster.self())) ? 1 : 0);
    kamon
        .gauge("sampo_peers_with_clock_skew", "Peers whose clocks are too far from this peer's.")
        .withoutTags()
        .update(health.skewedClocks());
    var reachable =
        kamon.gauge("sampo_peer_reachable", "1 if this peer receives the heartbeats of that peer.");
    for (var peer : cluster.peers().keySet()) {
      reachable
          .withTag("peer_id", peer.toString())
          .update(health.reachable().contains(peer) ? 1 : 0);
    }
  }
}
