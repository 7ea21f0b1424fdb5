package io.sampo.bench;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.sampo.peers.LocalCluster;
import io.sampo.peers.Peer;
import io.sampo.peers.RequestOutcome;
import io.sampo.truth.DataSet;
import io.sampo.truth.GrpcProtocolClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * Measures automatic recovery under load: each of three peers is killed and restarts with an empty
 * disk, without any operator command.
 *
 * @param search the search that readers run
 */
record ReplacementBench(BenchCollection collection, DataSet data, ClusterLoad.Search search) {
  private static final ObjectMapper JSON = new ObjectMapper();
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
      System.out.println("without graphs, under exact searches");
      var plain = BenchCollection.create(cluster, data, 2);
      new ReplacementBench(plain, data, ClusterLoad::searchExactly).replaceAll();
      System.out.println("with graphs, under searches by the index");
      var indexed = BenchCollection.create(cluster, data, ClusterBench.SHARDS, 2);
      new ReplacementBench(indexed, data, GrpcProtocolClient::searchIndexed).replaceAll();
    }
  }

  private void replaceAll() throws IOException {
    collection.store(data, data.size());
    for (var peer : peers()) {
      collection.awaitGreen();
      replace(peer);
    }
    collection.delete();
  }

  private List<Peer> peers() {
    return collection.cluster().peers();
  }

  private void replace(Peer lost) throws IOException {
    var others = peers().stream().filter(peer -> peer != lost).toList();
    try (var load = ClusterLoad.start(collection, data, others, search)) {
      long start = System.nanoTime();
      lost.kill();
      collection.cluster().wipe(lost);
      lost.launchJoining(others.getFirst());
      collection.cluster().awaitTrue("two replicas of each shard", LIMIT, this::isWhole);
      double seconds = (System.nanoTime() - start) / 1e9;
      double megabytes = (double) storedBytes(lost) / (1 << 20);
      System.out.printf(
          "%s with %.0f MiB: whole again after %.1f s (limit %.1f); %s%n",
          lost,
          megabytes,
          seconds,
          1.25 * megabytes / MEGABYTES_A_SECOND + GRACE_SECONDS,
          load.end());
    }
    collection.checkCount(data.size());
  }

  private boolean isWhole() {
    return peers().stream().allMatch(peer -> replicas(peer) == 2) && collection.isActive();
  }

  private int replicas(Peer peer) {
    return peer.get("/collections/" + collection.name() + "/cluster")
            instanceof RequestOutcome.Responded given
        ? given.result().path("local_shards").size()
        : 0;
  }

  /**
   * Returns the size of a peer's replicas according to their manifests, because the files
   * themselves are preallocated.
   */
  private long storedBytes(Peer peer) throws IOException {
    var folder = peer.process().folder().resolve("storage/collections/" + collection.name());
    long bytes = 0;
    for (int shard = 0; shard < ClusterBench.SHARDS; shard++) {
      var manifest = folder.resolve(shard + "/manifest.json");
      if (Files.exists(manifest)) {
        var lengths = JSON.readTree(manifest.toFile()).findValues("length");
        bytes += lengths.stream().mapToLong(JsonNode::asLong).sum();
      }
    }
    return bytes;
  }
}
