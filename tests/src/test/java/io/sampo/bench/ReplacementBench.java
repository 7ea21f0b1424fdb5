package io.sampo.bench;

import io.sampo.peers.Answer;
import io.sampo.peers.LocalCluster;
import io.sampo.peers.Peer;
import io.sampo.truth.DataSet;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

/**
 * Each of three peers is killed and comes back with an empty disk, while clients go on. Nobody
 * gives a command.
 */
record ReplacementBench(LocalCluster cluster, SpreadCollection collection, DataSet data) {
  private static final int MEGABYTES_A_SECOND = 20;
  private static final int GRACE_SECONDS = 10;
  private static final Duration LIMIT = Duration.ofMinutes(2);

  static void run(DataSet data, Path folder) throws IOException {
    try (var cluster = LocalCluster.direct(folder, 3)) {
      for (var peer : cluster.peers()) {
        peer.set("cluster.p2p.max_transfer_mb_per_sec", "" + MEGABYTES_A_SECOND);
        peer.set("cluster.recovery.grace_s", "" + GRACE_SECONDS);
      }
      cluster.start();
      var bench = new ReplacementBench(cluster, SpreadCollection.create(cluster, data, 2), data);
      bench.collection.store(data, data.size());
      for (var peer : cluster.peers()) {
        bench.replace(peer);
      }
    }
  }

  private void replace(Peer lost) {
    var others = cluster.peers().stream().filter(peer -> peer != lost).toList();
    try (var load = ClusterLoad.start(collection, data, others)) {
      double megabytes = replicas(lost) * vectorBytes() / ClusterBench.SHARDS / 1e6;
      long start = System.nanoTime();
      lost.kill();
      cluster.wipe(lost);
      lost.launchJoining(others.getFirst());
      cluster.awaitTrue("two replicas of each shard", LIMIT, this::isWhole);
      System.out.printf(
          "%s with %.0f MB of vectors: whole again after %.1f s (limit %.1f); %s%n",
          lost,
          megabytes,
          (System.nanoTime() - start) / 1e9,
          1.25 * megabytes / MEGABYTES_A_SECOND + GRACE_SECONDS,
          load.end());
    }
    collection.checkCount(data.size());
  }

  private boolean isWhole() {
    return cluster.peers().stream().allMatch(peer -> replicas(peer) == 2) && collection.isActive();
  }

  private int replicas(Peer peer) {
    return peer.get("/collections/" + collection.name() + "/cluster") instanceof Answer.Given given
        ? given.result().path("local_shards").size()
        : 0;
  }

  private double vectorBytes() {
    return (double) data.size() * data.vectors().columns() * Float.BYTES;
  }
}
