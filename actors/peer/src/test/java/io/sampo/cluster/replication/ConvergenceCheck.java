package io.sampo.cluster.replication;

import static io.sampo.cluster.replication.ReplicationSimulation.SHARD;

import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.shard.hosting.ModelledPoints;
import io.sampo.shard.model.ReplicaFsmState;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.model.VersionVector;
import io.sampo.transfer.model.TransferMethod;
import java.time.Duration;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The final, fault-free phase of a simulation, in which all replicas must become in sync and
 * identical.
 */
record ConvergenceCheck(SimulatedCluster cluster) {
  private static final long SECOND = 1_000_000_000;

  /**
   * Timeout for convergence. It allows for a dropped replica being retained for a minute or two.
   */
  private static final int HEALING_SECONDS = 240;

  /**
   * Runs the simulation until the replicas converge. Fails on timeout or if an acknowledged write
   * is lost.
   */
  void await() {
    String open = "";
    for (int second = 0; second < HEALING_SECONDS; second++) {
      cluster.pass(SECOND);
      addMissingReplicas();
      open = open();
      if (open.isEmpty()) {
        cluster.book().survives(points(SHARD));
        return;
      }
    }
    throw new AssertionError(open);
  }

  /** Acts as the operator whom {@code sampo_min_in_sync} asks for another replica. */
  private void addMissingReplicas() {
    var entry = cluster.consensus().collection();
    for (var shard : entry.shardIds()) {
      var holders = cluster.consensus().states(cluster.consensus().latest(), shard).keySet();
      if (holders.size() < entry.config().settings().minInSync()) {
        var to =
            cluster.peers().stream()
                .filter(peer -> !holders.contains(peer.id()))
                .findFirst()
                .orElseThrow();
        var copy =
            new CatalogCommand.StartTransfer(
                entry.uuid(),
                shard,
                holders.iterator().next(),
                to.id(),
                true,
                TransferMethod.SNAPSHOT);
        to.process().run(() -> to.life().commands.execute(copy, Duration.ofSeconds(1)));
      }
    }
  }

  /** Returns the points of the shard after its replicas have converged. */
  ModelledPoints points(ReplicaId shard) {
    return contents(shard).firstEntry().getValue();
  }

  private SortedMap<Long, ModelledPoints> contents(ReplicaId shard) {
    var contents = new TreeMap<Long, ModelledPoints>();
    for (var peer : cluster.peers()) {
      peer.life()
          .replicas
          .readable(shard)
          .ifPresent(points -> contents.put(peer.id().value(), points));
    }
    return contents;
  }

  /** Describes why the cluster has not converged, or returns an empty string if it has. */
  private String open() {
    var entry = cluster.consensus().collection();
    if (!entry.transfers().isEmpty() || entry.resharding() != null) {
      return "NoWedge: %s and %s go on in %s"
          .formatted(entry.transfers(), entry.resharding(), entry.shards());
    }
    for (var peer : cluster.peers()) {
      long committed =
          entry.shardIds().stream()
              .filter(shard -> entry.stateAt(peer.id(), shard).isPresent())
              .count();
      if (peer.process().isPaused() || peer.life().registry.all().size() != committed) {
        return "NoWedge: peer %s is not yet as %s says".formatted(peer.id(), entry.shards());
      }
    }
    return entry.shardIds().stream()
        .map(entry::replica)
        .map(this::open)
        .filter(open -> !open.isEmpty())
        .findFirst()
        .orElse("");
  }

  private String open(ReplicaId shard) {
    var states = cluster.consensus().states(cluster.consensus().latest(), shard.shard());
    if (!states.values().stream().allMatch(ReplicaState.ACTIVE::equals)) {
      return "NoWedge: replicas are " + states;
    }
    var contents = contents(shard);
    if (contents.size() != states.size()) {
      return "NoWedge: of %s only %s serve".formatted(states, contents.keySet());
    }
    if (contents.values().stream().map(ModelledPoints::alive).distinct().count() > 1) {
      return "ReplicasConverge: " + contents;
    }
    return versionVectors(shard).distinct().count() == 1
        ? ""
        : "ReplicasConverge: they have had " + versionVectors(shard).toList();
  }

  /**
   * Returns the replicas' version vectors. Comparing points alone would miss a lost write that was
   * overwritten.
   */
  private Stream<VersionVector> versionVectors(ReplicaId shard) {
    return cluster.peers().stream()
        .flatMap(peer -> peer.disk().logged(shard).stream())
        .map(ReplicaFsmState::versionVector);
  }
}
