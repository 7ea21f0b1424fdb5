package io.sampo.peers;

import io.sampo.junit.process.Shell;
import java.nio.file.Path;

/**
 * Three peers that the tests of one JVM use in turn, because starting peers costs more than most
 * tests. A test may leave collections, stopped peers and cut links behind, but must restore
 * settings and membership.
 */
record SharedCluster(Path folder, LocalCluster cluster) implements AutoCloseable {
  private static final int PEERS = 3;
  private static final String UNUSED_KEY = "/cluster/metadata/keys/unused?wait=true";

  /** Creates the cluster without starting it. */
  static SharedCluster create(Path folder) {
    var cluster =
        PartitionProxy.isPossible()
            ? LocalCluster.cuttable(folder, PEERS)
            : LocalCluster.direct(folder, PEERS);
    // Metered reads travel between peers in another codec than plain ones, so tests meet both.
    cluster.peer(0).set("service.hardware_reporting", "true");
    return new SharedCluster(folder, cluster);
  }

  /** Returns once all peers run, agree, can change metadata and have no collections. */
  void reset() {
    cluster.revive();
    if (cluster.running().size() < PEERS) {
      throw new AssertionError("a peer of the shared cluster has exited");
    }
    // A ready peer may not reach the coordinator yet. On a busy machine, that can outlast the
    // default timeout of a test's first request.
    cluster.awaitAll("coordinator", peer -> peer.delete(UNUSED_KEY).isOk());
    cluster.dropCollections();
  }

  @Override
  public void close() {
    cluster.close();
    Shell.delete(folder);
  }
}
