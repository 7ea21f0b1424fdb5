package io.sampo.cluster.replication;

import static io.sampo.cluster.replication.ReplicationSimulation.SHARD;

import io.sampo.shard.actor.ModelledPoints;
import io.sampo.shard.model.Replica;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.model.VersionVector;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The time after the last fault, in which all replicas have to become complete and equal. */
record Healing(SimulatedCluster cluster) {
  private static final long SECOND = 1_000_000_000;

  /** Nothing takes longer: a replica that goes waits for a minute or two. */
  private static final int HEALING_SECONDS = 240;

  /** Lets it pass; fails where an acknowledged write lacks in the end. */
  void await() {
    String open = "";
    for (int second = 0; second < HEALING_SECONDS; second++) {
      cluster.pass(SECOND);
      open = open();
      if (open.isEmpty()) {
        cluster.book().survives(contents().values().iterator().next());
        return;
      }
    }
    throw new AssertionError(open);
  }

  private SortedMap<Long, ModelledPoints> contents() {
    var contents = new TreeMap<Long, ModelledPoints>();
    for (var peer : cluster.peers()) {
      peer.life()
          .replicas
          .readable(SHARD)
          .ifPresent(points -> contents.put(peer.id().value(), points));
    }
    return contents;
  }

  /** What is not yet as it should be. */
  private String open() {
    var latest = cluster.consensus().latest();
    var states = cluster.consensus().states(latest, SHARD.shard());
    if (!states.values().stream().allMatch(ReplicaState.ACTIVE::equals)
        || latest.collections().values().stream().anyMatch(entry -> !entry.transfers().isEmpty())) {
      return "NoWedge: replicas are " + states;
    }
    for (var peer : cluster.peers()) {
      if (peer.process().isPaused()
          || peer.life().registry.all().size() != (states.containsKey(peer.id()) ? 1 : 0)) {
        return "NoWedge: peer %s is not yet as %s says".formatted(peer.id(), states);
      }
    }
    var contents = contents();
    if (contents.size() != states.size()) {
      return "NoWedge: of %s only %s serve".formatted(states, contents.keySet());
    }
    if (contents.values().stream().map(ModelledPoints::alive).distinct().count() > 1) {
      return "ReplicasConverge: " + contents;
    }
    return knowledge().distinct().count() == 1
        ? ""
        : "ReplicasConverge: they have had " + knowledge().toList();
  }

  /** Later writes of the same points hide what a replica lacks. */
  private Stream<VersionVector> knowledge() {
    return cluster.peers().stream()
        .flatMap(peer -> peer.disk().logged(SHARD).stream())
        .map(Replica::knowledge);
  }
}
