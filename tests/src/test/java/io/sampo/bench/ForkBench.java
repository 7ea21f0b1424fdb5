package io.sampo.bench;

import com.fasterxml.jackson.databind.JsonNode;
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
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;

/**
 * Measures a fork under writes against a snapshot and its restore: {@code ./dev bench fork [POINTS
 * [PEERS]]}. Every peer has a replica of the collection's one shard.
 */
final class ForkBench {
  private static final int DEFAULT_POINTS = 1_000_000;
  private static final int DIMENSIONS = 128;
  private static final int BATCH = 500;
  private static final int WRITE_BATCH = 15;
  private static final Duration BETWEEN_WRITES = Duration.ofMillis(100);
  private static final Duration LIMIT = Duration.ofHours(1);
  private static final int ROUNDS = 3;
  private static final String SOURCE = "/collections/source";
  private static final String COPY = "/collections/copy";

  private final LocalCluster cluster;
  private final Peer peer;
  private final QdrantClient client;
  private final SplittableRandom random = new SplittableRandom(1);

  /** The number of points whose writes are acknowledged. */
  private final AtomicLong stored = new AtomicLong();

  private ForkBench(LocalCluster cluster, QdrantClient client) {
    this.cluster = cluster;
    this.peer = cluster.peer(0);
    this.client = client;
  }

  static void run(Path folder, List<String> arguments) throws IOException {
    int points = arguments.isEmpty() ? DEFAULT_POINTS : Integer.parseInt(arguments.getFirst());
    int peers = arguments.size() < 2 ? 1 : Integer.parseInt(arguments.get(1));
    try (var cluster = LocalCluster.direct(folder, peers)) {
      cluster.peers().forEach(peer -> peer.heap(TransferBench.HEAP_MB));
      cluster.start();
      try (var client =
          new QdrantClient(
              QdrantGrpcClient.newBuilder("127.0.0.1", cluster.peer(0).process().grpcPort(), false)
                  .build())) {
        var bench = new ForkBench(cluster, client);
        bench.fill(points);
        bench.measureUnderWrites();
      }
    }
    LocalDisk.INSTANCE.delete(folder);
  }

  private void fill(int points) {
    send(
        "PUT",
        SOURCE,
        """
        {"vectors": {"size": %d, "distance": "Dot"}, "shard_number": 1, "replication_factor": %d}
        """
            .formatted(DIMENSIONS, cluster.peers().size()));
    while (stored.get() < points) {
      add(Math.min(BATCH, points - stored.get()));
    }
    while (!cluster.peers().stream()
        .allMatch(
            each ->
                TransferBench.require(each.get(SOURCE)).path("status").asText().equals("green"))) {
      Waits.sleep(Duration.ofSeconds(1));
    }
    System.out.printf(
        "%,d points of %d dimensions, on each of %d peers%n",
        points, DIMENSIONS, cluster.peers().size());
  }

  private void measureUnderWrites() throws IOException {
    var ends = new AtomicBoolean();
    var writes =
        CompletableFuture.runAsync(
            () -> {
              while (!ends.get()) {
                add(WRITE_BATCH);
                Waits.sleep(BETWEEN_WRITES);
              }
            },
            Thread::startVirtualThread);
    try {
      var ratios = new double[ROUNDS];
      for (int round = 0; round < ROUNDS; round++) {
        ratios[round] = fork() / snapshotAndRestore();
      }
      Arrays.sort(ratios);
      System.out.printf(
          "a fork takes %.3f of the time of a snapshot and restore (median; limit 0.05)%n",
          ratios[ROUNDS / 2]);
    } finally {
      ends.set(true);
    }
    writes.join();
  }

  /** Returns the seconds until the fork responds to a read. */
  private double fork() throws IOException {
    long acknowledged = stored.get();
    long start = System.nanoTime();
    send("PUT", COPY, "{\"metadata\": {\"sampo_fork_of\": \"source\"}}");
    send("GET", COPY + "/points/" + (acknowledged - 1), "");
    double seconds = TransferBench.seconds(start);
    long own = bytesOfCopy(false);
    long shared = bytesOfCopy(true);
    long points = send("POST", COPY + "/points/count", "{\"exact\": true}").path("count").asLong();
    var digests =
        cluster.peers().stream()
            .map(
                each ->
                    TransferBench.require(
                        each.send("GET", COPY + "/digest", Optional.empty(), LIMIT)))
            .distinct()
            .toList();
    if (points < acknowledged || digests.size() != 1) {
      throw new IllegalStateException(
          "the fork has %d of %d points, and the digests %s"
              .formatted(points, acknowledged, digests));
    }
    System.out.printf(
        "fork: %.3f s, %,d kB in its own files (with preallocated space), %,d kB shared, equal digests%n",
        seconds, own / 1000, shared / 1000);
    send("DELETE", COPY, "");
    return seconds;
  }

  private double snapshotAndRestore() {
    long start = System.nanoTime();
    var name = send("POST", SOURCE + "/snapshots", "").path("name").asText();
    double created = TransferBench.seconds(start);
    var file = peer.process().folder().resolve("snapshots/source").resolve(name);
    send("PUT", COPY + "/snapshots/recover", "{\"location\": \"%s\"}".formatted(file.toUri()));
    double seconds = TransferBench.seconds(start);
    System.out.printf(
        "snapshot and restore: %.3f s, %.3f s of it for the snapshot%n", seconds, created);
    send("DELETE", COPY, "");
    send("DELETE", SOURCE + "/snapshots/" + name, "");
    return seconds;
  }

  /**
   * Sums the sizes of the fork's files on one peer that have another hard link, or that have none.
   */
  private long bytesOfCopy(boolean shared) throws IOException {
    long bytes = 0;
    try (var files = Files.walk(peer.process().folder().resolve("storage/collections/copy"))) {
      for (var file : files.filter(Files::isRegularFile).toList()) {
        boolean isLinked = (int) Files.getAttribute(file, "unix:nlink") > 1;
        bytes += isLinked == shared ? Files.size(file) : 0;
      }
    }
    return bytes;
  }

  private void add(long count) {
    var batch = LongStream.range(stored.get(), stored.get() + count).mapToObj(this::point).toList();
    Futures.getUnchecked(client.upsertAsync("source", batch));
    stored.addAndGet(count);
  }

  private PointStruct point(long id) {
    var values = new float[DIMENSIONS];
    for (int i = 0; i < DIMENSIONS; i++) {
      values[i] = random.nextFloat(-1, 1);
    }
    return PointStruct.newBuilder()
        .setId(PointIdFactory.id(id))
        .setVectors(VectorsFactory.vectors(values))
        .build();
  }

  private JsonNode send(String method, String path, String body) {
    return TransferBench.require(
        peer.send(method, path, Optional.of(body).filter(text -> !text.isEmpty()), LIMIT));
  }
}
