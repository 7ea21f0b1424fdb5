package io.sampo.node.cli.admin;

import io.sampo.cluster.api.backup.ArchivesApi;
import io.sampo.cluster.api.backup.ScheduleStatus;
import io.sampo.cluster.api.monitoring.ClusterOverview;
import io.sampo.cluster.api.monitoring.CollectionOverview;
import io.sampo.cluster.api.monitoring.UnusedData;
import io.sampo.node.cli.admin.ClusterReport.CollectionReport;
import io.sampo.node.cli.admin.ClusterReport.Problem;
import io.sampo.node.cli.admin.CollectionReplicaPlacement.Replica;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Detects the problems that the status command reports, from the state of peers and replicas. Has
 * no side effects.
 */
final class ClusterHealthRules {
  static final String REGAIN_QUORUM =
      "Start a majority of the peers, and check the network between them. If they are lost for good,"
          + " restart a survivor with --reinit and without --bootstrap";

  private static final Problem STANDALONE_MEMBER =
      new Problem(
          Health.DEGRADED,
          "This node runs standalone, but other peers of its cluster have replicas",
          "Restart it with cluster.enabled set to true. To go on without them, also add --reinit");

  /** Fewer take less than a megabyte. */
  private static final long MIN_REPORTED_TOMBSTONES = 10_000;

  private ClusterHealthRules() {}

  static boolean hasQuorum(List<ClusterReport.Peer> peers) {
    var voters = peers.stream().filter(ClusterReport.Peer::voter).toList();
    return voters.stream().filter(ClusterReport.Peer::canCommit).count() > voters.size() / 2;
  }

  static List<Problem> ofCluster(
      Membership cluster, List<ClusterReport.Peer> peers, PeerFaults faults) {
    var problems = new ArrayList<Problem>();
    // Check the quorum and the leader's liveness too. A node keeps reporting a leader for a while
    // after that leader has gone down or lost its quorum.
    boolean hasLeader =
        hasQuorum(peers)
            && peers.stream().anyMatch(peer -> peer.up() && peer.id() == cluster.leader());
    if (cluster.enabled() && !hasLeader) {
      problems.add(noLeader(peers, faults));
    }
    problems.addAll(faults.problems(hasLeader));
    return problems;
  }

  /** A peer that the others keep out cannot know whether they have a leader. */
  private static Problem noLeader(List<ClusterReport.Peer> peers, PeerFaults faults) {
    if (faults.isAskedPeerCutOff()) {
      return new Problem(
          Health.UNAVAILABLE,
          "This peer reaches no leader, so it cannot change collections and peers",
          "Repair its fault, and ask another peer about the rest of the cluster");
    }
    return new Problem(
        Health.UNAVAILABLE,
        "The cluster has no leader, so collections and peers cannot be changed",
        peers.stream().anyMatch(peer -> !peer.up()) || hasQuorum(peers)
            ? REGAIN_QUORUM
            : "Repair the faults of the voters, until a majority works");
  }

  /** Reports the peers that have replicas but are no members, as after {@code --reinit}. */
  static List<Problem> formerPeers(Membership cluster, List<CollectionReport> collections) {
    if (!cluster.enabled()) {
      return collections.stream()
              .map(CollectionReport::layout)
              .anyMatch(CollectionReplicaPlacement::hasRemoteReplicas)
          ? List.of(STANDALONE_MEMBER)
          : List.of();
    }
    return collections.stream()
        .flatMap(collection -> collection.layout().replicas().stream())
        .map(Replica::peerId)
        .filter(peer -> !cluster.peers().containsKey(peer))
        .distinct()
        .map(peer ->
            new Problem(
                Health.DEGRADED,
                "Peer %s has replicas, but is not a member".formatted(peer),
                "Start it with --reinit --bootstrap. If it is gone for good, send DELETE /cluster/peer/%s?force=true"
                    .formatted(peer)))
        .toList();
  }

  static Optional<Problem> overdueArchive(ArchivesApi.Status archive) {
    return archive.overdue()
        ? Optional.of(
            new Problem(
                Health.DEGRADED,
                "The archive of '%s' is overdue%s"
                    .formatted(
                        archive.collection(),
                        archive.error() == null ? "" : ": " + archive.error()),
                "Check the archiving peer, the backup store, and that every shard has an active replica"))
        : Optional.empty();
  }

  static Optional<Problem> damagedArchive(ArchivesApi.Status archive) {
    return Optional.ofNullable(archive.damage())
        .map(damage ->
            new Problem(
                Health.DEGRADED,
                "The archive of '%s' was damaged: %s".formatted(archive.collection(), damage),
                "Unless a member has run standalone or on an older volume, find out what else writes to the backup store. 'sampo restore --ranges' lists what can be restored"));
  }

  /** A failed run is repeated, so it degrades the cluster only once the backup is overdue. */
  static Optional<Problem> failingSchedule(ScheduleStatus schedule) {
    return Optional.ofNullable(schedule.lastError())
        .map(error ->
            new Problem(
                schedule.overdue() ? Health.DEGRADED : Health.HEALTHY,
                "The backups of schedule '%s' fail: %s".formatted(schedule.name(), error),
                "They resume once the cause is gone. See 'sampo backup schedule list'"));
  }

  /** Reports many tombstones that outlast their retention. They cost only disk space and memory. */
  static Optional<Problem> tombstones(CollectionOverview collection) {
    var held =
        collection.shards().stream()
            .flatMap(shard -> shard.replicas().stream())
            .filter(replica -> replica.tombstonesHeldBy() != null)
            .toList();
    long count = held.stream().mapToLong(CollectionOverview.Replica::tombstonesCount).sum();
    if (count < MIN_REPORTED_TOMBSTONES) {
      return Optional.empty();
    }
    var reasons =
        held.stream()
            .map(replica -> Objects.requireNonNull(replica.tombstonesHeldBy()))
            .distinct()
            .sorted()
            .toList();
    return Optional.of(
        new Problem(
            Health.HEALTHY,
            String.format(
                Locale.ROOT,
                "The replicas of '%s' keep %,d tombstones of deleted points, because %s",
                collection.name(),
                count,
                String.join(", and ", reasons)),
            "Their space returns once that has ended"));
  }

  /** Reports the files that a peer keeps without serving them. They cost only disk space. */
  static Problem unusedData(long peer, UnusedData data) {
    var path = data.path();
    return switch (data.kind()) {
      case UnusedData.DROPPED ->
          new Problem(
              Health.HEALTHY,
              "Peer %s keeps its dropped replica of shard %s of '%s' in %s"
                  .formatted(peer, data.shardId(), data.collection(), path),
              "It is deleted once another peer has the shard in sync. If none does any more, run 'sampo promote-replica %s %s'"
                  .formatted(data.collection(), data.shardId()));
      case UnusedData.SALVAGED ->
          new Problem(
              Health.HEALTHY,
              "Peer %s keeps the files of a damaged replica of '%s' in %s"
                  .formatted(peer, data.collection(), path),
              "They may have points that the shard lacks. Delete that folder once you need them no more");
      case UnusedData.ORPHAN ->
          new Problem(
              Health.HEALTHY,
              "Peer %s keeps shards of '%s' that the cluster's metadata lack in %s"
                  .formatted(peer, data.collection(), path),
              "To bring their points back, run 'sampo import %s' on its machine, with --as NEW_NAME if the collection differs or is unavailable. Then delete that folder"
                  .formatted(path));
      default ->
          new Problem(
              Health.HEALTHY,
              "Peer %s keeps data from before it joined the cluster in %s".formatted(peer, path),
              ("To bring back a collection's points, start and stop a standalone node on that folder,"
                      + " and run 'sampo import %s/collections/NAME --as NEW_NAME'. Then delete the folder")
                  .formatted(path));
    };
  }

  /** Reports the damage of another peer. Its effect on the health shows in the collection. */
  static Problem damage(long peer, ClusterOverview.Damage damage) {
    return damage.collection() == null
        ? new Problem(
            Health.HEALTHY,
            "Peer %s has found damage: %s".formatted(peer, damage.reason()),
            "Check the disk. The repair is automatic, unless a shard stays set aside")
        : new Problem(
            Health.HEALTHY,
            "Shard %s of '%s' does not serve on peer %s: %s"
                .formatted(damage.shardId(), damage.collection(), peer, damage.reason()),
            "It is recovered automatically if another peer has a healthy replica");
  }

  /**
   * Returns the problem if a shard has no reachable replica that serves reads.
   *
   * @param kept the shards of which a running peer keeps a dropped replica
   * @param hasLeader false if no peer can be removed, and nothing promoted or restored
   */
  static Optional<Problem> unavailableShards(
      String name,
      CollectionReplicaPlacement layout,
      Predicate<Replica> reachable,
      Predicate<Replica> setAside,
      Set<Integer> kept,
      boolean hasLeader) {
    var available =
        shards(layout)
            .filter(shard ->
                isBeingCreated(shard, layout)
                    || shard.stream().filter(reachable).anyMatch(Replica::servesReads))
            .map(shard -> shard.getFirst().shardId())
            .collect(Collectors.toSet());
    if (available.size() >= layout.shardCount()) {
      return Optional.empty();
    }
    var stranded =
        layout.replicas().stream().filter(one -> !available.contains(one.shardId())).toList();
    var keptOnly = kept.stream().filter(shard -> !available.contains(shard)).toList();
    return Optional.of(
        new Problem(
            Health.UNAVAILABLE,
            "Collection '%s' has no active replica for %s of %s shards"
                .formatted(name, layout.shardCount() - available.size(), layout.shardCount()),
            salvageAdvice(name, layout, setAside)
                .orElseGet(() ->
                    hasLeader
                        ? recoveryAdvice(name, stranded, reachable, keptOnly)
                        : REGAIN_QUORUM)));
  }

  /** Returns the advice for the first shard whose in-sync replicas are all set aside. */
  private static Optional<String> salvageAdvice(
      String name, CollectionReplicaPlacement layout, Predicate<Replica> setAside) {
    return shards(layout)
        .map(shard -> shard.stream().filter(Replica::servesReads).toList())
        .filter(inSync -> !inSync.isEmpty() && inSync.stream().allMatch(setAside))
        .map(inSync -> inSync.getFirst().shardId())
        .min(Comparator.naturalOrder())
        .map(shard ->
            "Run 'sampo salvage %s %s', which first shows what it would lose. A restored volume needs --keep-uncertain. Otherwise remove the cause and restart the peer, or restore the collection from a backup"
                .formatted(name, shard));
  }

  private static String recoveryAdvice(
      String name, List<Replica> stranded, Predicate<Replica> reachable, List<Integer> kept) {
    var promotable =
        Stream.concat(stranded.stream().filter(reachable).map(Replica::shardId), kept.stream())
            .min(Comparator.naturalOrder());
    var restore =
        stranded.stream().anyMatch(Replica::servesReads)
            ? "remove the peers that are gone for good with DELETE /cluster/peer/{id}?force=true, and restore the collection from a backup"
            : "restore the collection from a backup or delete it";
    var otherwise =
        promotable
            .map(shard ->
                "run 'sampo promote-replica %s %s', which shows what it would lose, or %s"
                    .formatted(name, shard, restore))
            .orElse(restore);
    return stranded.stream().allMatch(reachable)
        ? "No replica is in sync, so " + otherwise
        : "Bring the replicas back. Otherwise " + otherwise;
  }

  /**
   * Reports a problem if a shard is in sync only on peers whose disks take no writes, or on one for
   * which its writes wait.
   */
  static Optional<Problem> unwritableShards(
      String name,
      CollectionReplicaPlacement layout,
      Predicate<Replica> writable,
      Predicate<Replica> blocking) {
    long affected =
        shards(layout)
            .map(shard -> shard.stream().filter(Replica::servesReads).toList())
            .filter(serving -> !serving.isEmpty())
            .filter(serving ->
                serving.stream().noneMatch(writable) || serving.stream().anyMatch(blocking))
            .count();
    return affected == 0
        ? Optional.empty()
        : Optional.of(
            new Problem(
                Health.DEGRADED,
                "Collection '%s' cannot be written in %s of %s shards"
                    .formatted(name, affected, layout.shardCount()),
                "Repair the disks of the peers that hold them. See 'sampo status --replicas'"));
  }

  /**
   * What a collection's number of replicas is measured against.
   *
   * @param hosts the peers that can take replicas, which excludes listeners and draining peers
   * @param isPlanned true if the balancer adds replicas of the collection by itself
   */
  record Replication(int factor, Set<Long> hosts, boolean isPlanned) {}

  /** Reports a problem if a shard has a failed replica, or fewer in-sync replicas than wanted. */
  static Optional<Problem> missingReplicas(
      String name,
      CollectionReplicaPlacement layout,
      Predicate<Replica> reachable,
      Replication wanted) {
    var affected =
        shards(layout)
            .filter(shard ->
                hasDeadReplica(shard)
                    || (!isBeingCreated(shard, layout)
                        && lacksReplicas(shard, layout, reachable, wanted)))
            .toList();
    if (affected.isEmpty()) {
      return Optional.empty();
    }
    // Recovery refills the replicas that a shard has, and adds none.
    boolean needsOperator =
        !wanted.isPlanned()
            && layout.transfers().isEmpty()
            && affected.stream()
                .flatMap(List::stream)
                .allMatch(replica -> reachable.test(replica) && isComplete(replica));
    return Optional.of(
        new Problem(
            Health.DEGRADED,
            "Collection '%s' lacks replicas for %s of %s shards"
                .formatted(name, affected.size(), layout.shardCount()),
            needsOperator
                ? "Run 'sampo rebalance --apply' to add them, or use replicate_shard for each, or lower replication_factor"
                : "Replicas recover when their peers are up and have room. See 'sampo status --replicas'"));
  }

  /** Recommends a second replica if the cluster has a peer for it. That is no fault. */
  static Optional<Problem> singleCopies(
      String name, CollectionReplicaPlacement layout, Replication wanted) {
    long single =
        shards(layout).filter(shard -> shard.size() == 1 && !isBeingCreated(shard, layout)).count();
    if (single == 0 || wanted.hosts().size() < 2) {
      return Optional.empty();
    }
    var path = RestClient.collectionPath(name);
    return Optional.of(
        new Problem(
            Health.HEALTHY,
            "Collection '%s' has only one copy of %s of %s shards, so a lost disk loses points"
                .formatted(name, single, layout.shardCount()),
            wanted.factor() == 1
                ? "Send PATCH %s with {\"params\": {\"replication_factor\": 2}}".formatted(path)
                : "Send POST %s/cluster with replicate_shard for each".formatted(path)));
  }

  private static boolean hasDeadReplica(List<Replica> shard) {
    return shard.stream().anyMatch(replica -> replica.state().equals("Dead"));
  }

  private static boolean isComplete(Replica replica) {
    return replica.servesReads() || replica.state().equals("Listener");
  }

  private static boolean lacksReplicas(
      List<Replica> shard,
      CollectionReplicaPlacement layout,
      Predicate<Replica> reachable,
      Replication wanted) {
    if (!shard.stream().allMatch(reachable)) {
      return true;
    }
    // A listener's replica is in addition to the factor, and serves nothing.
    var regular = shard.stream().filter(replica -> !replica.state().equals("Listener")).toList();
    long complete = regular.stream().filter(Replica::servesReads).count();
    long kept = regular.stream().filter(replica -> !layout.isMoveTarget(replica)).count();
    long possible =
        Stream.concat(wanted.hosts().stream(), regular.stream().map(Replica::peerId))
            .distinct()
            .count();
    // The API does not report a shard key's replication factor. For shards with a key, compare with
    // the number of existing replicas instead.
    return complete
        < (shard.getFirst().shardKey().isMissingNode()
            ? Math.min(wanted.factor(), possible)
            : kept);
  }

  /** Returns true for a shard that is not expected to serve yet. */
  private static boolean isBeingCreated(List<Replica> shard, CollectionReplicaPlacement layout) {
    var first = shard.getFirst();
    var resharding = layout.resharding();
    return (resharding != null
            && resharding.addsShard()
            && resharding.shardIds().contains(first.shardId()))
        || (shard.stream().anyMatch(replica -> replica.state().equals("Initializing"))
            && shard.stream()
                .allMatch(replica -> Set.of("Initializing", "Listener").contains(replica.state())))
        || (shard.size() == 1 && first.shardKey().isValueNode() && first.state().equals("Partial"));
  }

  /** Returns the replicas, grouped by shard. */
  static Stream<List<Replica>> shards(CollectionReplicaPlacement layout) {
    return layout.replicas().stream()
        .collect(Collectors.groupingBy(Replica::shardId))
        .values()
        .stream();
  }
}
