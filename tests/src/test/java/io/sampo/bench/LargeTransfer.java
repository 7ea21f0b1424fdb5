package io.sampo.bench;

import com.google.common.util.concurrent.Futures;
import io.qdrant.client.PointIdFactory;
import io.qdrant.client.QdrantClient;
import io.qdrant.client.QdrantGrpcClient;
import io.qdrant.client.VectorsFactory;
import io.qdrant.client.grpc.Points.PointStruct;
import io.sampo.peers.LocalCluster;
import io.sampo.peers.Peer;
import io.sampo.storage.io.LocalDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Random;
import java.util.stream.LongStream;

/**
 * Measures the transfer of a 5 GB shard to another peer, against {@code cp} and {@code sync} of its
 * files.
 */
final class LargeTransfer {
  private static final int DIMENSIONS = 4096;
  private static final int POINTS = 305_200;
  private static final int BATCH = 100;
  private static final int ROUNDS = 3;
  private static final Duration REST = Duration.ofSeconds(15);

  private LargeTransfer() {}

  static void run(Path folder) throws IOException {
    try (var cluster = LocalCluster.direct(folder, 2)) {
      cluster.start();
      var collection = create(cluster);
      var source = TransferBench.holder(cluster, collection);
      var target = cluster.peer(1 - source.number());
      fill(source, collection);
      var copy = folder.resolve("copy");
      for (int round = 0; round < ROUNDS; round++) {
        rest();
        long start = System.nanoTime();
        execute("cp", "-r", TransferBench.folder(source, collection).toString(), copy.toString());
        double cached = TransferBench.seconds(start);
        execute("sync");
        double durable = TransferBench.seconds(start);
        LocalDisk.INSTANCE.delete(copy);
        rest();

        start = System.nanoTime();
        TransferBench.replicate(collection, source, target, "snapshot");
        TransferBench.awaitCopy(target, collection);
        double own = TransferBench.seconds(start);
        System.out.printf(
            "5 GB: Active after %.1f s; cp takes %.1f s, with sync %.1f s: %.2f of that speed (limit 0.7)%n",
            own, cached, durable, durable / own);
        TransferBench.drop(collection, source, target);
      }
    }
    LocalDisk.INSTANCE.delete(folder);
  }

  /** Creates the collection with optimizers disabled, so that its files do not change. */
  private static BenchCollection create(LocalCluster cluster) {
    var collection = new BenchCollection(cluster, cluster.newName());
    var settings =
        """
        {"vectors": {"size": %d, "distance": "Dot"}, "shard_number": 1,
         "optimizers_config": {"max_optimization_threads": 0}}
        """
            .formatted(DIMENSIONS);
    TransferBench.require(
        cluster
            .peer(0)
            .send(
                "PUT",
                "/collections/" + collection.name(),
                Optional.of(settings),
                Duration.ofMinutes(1)));
    return collection;
  }

  private static void fill(Peer peer, BenchCollection collection) {
    var random = new Random(1);
    var values = new float[DIMENSIONS];
    for (int i = 0; i < DIMENSIONS; i++) {
      values[i] = random.nextFloat();
    }
    var point = PointStruct.newBuilder().setVectors(VectorsFactory.vectors(values));
    try (var client =
        new QdrantClient(
            QdrantGrpcClient.newBuilder("127.0.0.1", peer.process().grpcPort(), false).build())) {
      for (int from = 0; from < POINTS; from += BATCH) {
        var batch =
            LongStream.range(from, from + BATCH)
                .mapToObj(id -> point.setId(PointIdFactory.id(id)).build())
                .toList();
        Futures.getUnchecked(client.upsertAsync(collection.name(), batch));
      }
    }
  }

  /**
   * Syncs and pauses so that both measurements start alike: a VM fills recently freed memory
   * several times faster.
   */
  private static void rest() throws IOException {
    execute("sync");
    Waits.sleep(REST);
  }

  private static void execute(String... command) throws IOException {
    if (new ProcessBuilder(command).inheritIO().start().onExit().join().exitValue() != 0) {
      throw new IOException(command[0] + " has failed");
    }
  }
}
