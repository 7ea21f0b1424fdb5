package io.sampo.fault;

import io.sampo.contract.SampoProcess;
import io.sampo.peers.LocalCluster;
import io.sampo.peers.Peer;
import java.util.List;

/**
 * {@code ./dev faults upgrade}: upgrades three peers of the released build, with two replicas per
 * shard, to this build one at a time, then restarts each once more. Clients read and write
 * throughout; no request may fail and no write may be lost. All peers have an API key and keep
 * their configuration, and their ports must require the key once the last peer is upgraded.
 */
final class RollingUpgrade {
  private static final String API_KEY = "rolling-upgrade";
  private static final String ENFORCED = "The peer ports demand the API key";

  private RollingUpgrade() {}

  /** Returns true, or else throws what went wrong. */
  static boolean run(LocalCluster cluster) {
    cluster.peers().forEach(peer -> peer.requireKey(API_KEY));
    var collection = ReplicatedCollection.create(cluster.start(), cluster.peers().size(), 2, 1);
    collection.fill(cluster.peer(0), Load.POINTS, 1);
    try (var load = new Load(collection, List.of(Load.balancer(cluster.peers())))) {
      for (var peer : cluster.peers()) {
        peer.process().launcher(SampoProcess.launcher());
        restart(cluster, peer, collection);
        System.out.println(peer + " upgraded: " + load);
      }
      cluster.awaitAll("ports that demand the key", peer -> peer.logs(ENFORCED));
      for (var peer : cluster.peers()) {
        restart(cluster, peer, collection);
        System.out.println(peer + " started once more: " + load);
      }
      load.check(cluster.peers());
    }
    collection.awaitEqual();
    return true;
  }

  private static void restart(LocalCluster cluster, Peer peer, ReplicatedCollection collection) {
    peer.restart();
    cluster.awaitAgreement();
    cluster.awaitTrue("control cluster", cluster::areInControlCluster);
    collection.awaitActive();
  }
}
