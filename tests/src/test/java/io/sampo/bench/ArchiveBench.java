package io.sampo.bench;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.util.concurrent.Futures;
import io.qdrant.client.PointIdFactory;
import io.qdrant.client.QdrantClient;
import io.qdrant.client.QdrantGrpcClient;
import io.qdrant.client.ValueFactory;
import io.qdrant.client.VectorsFactory;
import io.qdrant.client.grpc.Points.PointStruct;
import io.sampo.peers.LocalCluster;
import io.sampo.peers.Peer;
import io.sampo.storage.io.LocalDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Gatherers;
import java.util.stream.LongStream;

/**
 * Measures the CPU time of the same writes with and without {@code sampo_changes}: {@code ./dev
 * bench archive [POINTS [INDEXING_THRESHOLD]]}. The two collections take turns in one server.
 */
final class ArchiveBench {
  private static final int DEFAULT_POINTS = 10_000;
  private static final int DIMENSIONS = 384;
  private static final int BATCH = 200;
  private static final int WARM_UP_ROUNDS = 2;
  private static final int ROUNDS = 5;
  private static final int AGE_SAMPLES = 200;
  private static final Duration LIMIT = Duration.ofMinutes(10);

  private final Peer peer;
  private final QdrantClient client;
  private final ServerCpu cpu;
  private final List<List<PointStruct>> batches;
  private final String optimizers;

  private ArchiveBench(Peer peer, QdrantClient client, int points, String optimizers) {
    this.peer = peer;
    this.client = client;
    this.optimizers = optimizers;
    cpu = ServerCpu.of(peer.process().pid());
    var random = new SplittableRandom(1);
    batches =
        LongStream.range(0, points)
            .mapToObj(id -> point(id, random))
            .gather(Gatherers.windowFixed(BATCH))
            .toList();
  }

  static void run(Path folder, List<String> arguments) throws IOException {
    int points = arguments.isEmpty() ? DEFAULT_POINTS : Integer.parseInt(arguments.getFirst());
    var optimizers =
        arguments.size() < 2
            ? "{}"
            : "{\"indexing_threshold\": " + Long.parseLong(arguments.get(1)) + "}";
    try (var cluster = LocalCluster.direct(folder, 1)) {
      cluster.peer(0).heap(TransferBench.HEAP_MB);
      cluster.peer(0).set("storage.snapshots_config.archive_interval_sec", "1");
      cluster.peer(0).addJavaOption("-XX:-UseDynamicNumberOfCompilerThreads");
      cluster.start();
      try (var client =
          new QdrantClient(
              QdrantGrpcClient.newBuilder("127.0.0.1", cluster.peer(0).process().grpcPort(), false)
                  .build())) {
        new ArchiveBench(cluster.peer(0), client, points, optimizers).measure();
      }
    }
    LocalDisk.INSTANCE.delete(folder);
  }

  private void measure() {
    var ratios = new double[ROUNDS];
    for (int round = -WARM_UP_ROUNDS; round < ROUNDS; round++) {
      boolean archivedFirst = round % 2 == 0;
      double first = write(archivedFirst);
      double second = write(!archivedFirst);
      double archived = archivedFirst ? first : second;
      double plain = archivedFirst ? second : first;
      System.out.printf(
          "%s: %.2f CPU-s archived, %.2f CPU-s plain%n",
          round < 0 ? "warm-up" : "round " + (round + 1), archived, plain);
      if (round >= 0) {
        ratios[round] = archived / plain;
      }
    }
    Arrays.sort(ratios);
    System.out.printf(
        "archiving takes %.2f times the CPU (median; %.2f to %.2f; limit 1.15)%n",
        ratios[ROUNDS / 2], ratios[0], ratios[ROUNDS - 1]);
    System.out.printf("the archive is at most %.2f s behind (limit 2 s)%n", maxAgeSeconds());
  }

  /** Returns what the loss of all disks would cost at the worst moment of steady writes. */
  private double maxAgeSeconds() {
    create(true);
    double max = 0;
    for (int i = 0; i < AGE_SAMPLES; i++) {
      Futures.getUnchecked(client.upsertAsync("c", batches.getFirst().subList(0, 1)));
      max = Math.max(max, send("GET", "/archives/status", "").at("/0/age_sec").asDouble());
      Waits.sleep(Duration.ofMillis(20));
    }
    return max;
  }

  private void create(boolean isArchived) {
    send(
        "PUT",
        "/collections/c",
        "{\"vectors\": {\"size\": %d, \"distance\": \"Cosine\"}, \"optimizers_config\": %s, \"metadata\": {%s}}"
            .formatted(
                DIMENSIONS,
                optimizers,
                isArchived ? "\"sampo_changes\": {\"retain_sec\": 86400}" : ""));
    if (isArchived) {
      TransferBench.await(() -> !send("GET", "/archives", "").at("/0/ranges").isEmpty());
    }
  }

  /** Returns the server's CPU-seconds until the points are stored, indexed and archived. */
  private double write(boolean isArchived) {
    create(isArchived);
    double start = cpuSeconds();
    batches.forEach(batch -> Futures.getUnchecked(client.upsertAsync("c", batch)));
    // Both wait for one archive interval, so that they include the same flushes and idle time.
    var written = Instant.now();
    Waits.sleep(Duration.ofMillis(1200));
    TransferBench.await(
        () -> send("GET", "/collections/c", "").path("status").asText().equals("green"));
    TransferBench.await(() -> isArchivedUntil(written) || !isArchived);
    double seconds = cpuSeconds() - start;
    send("DELETE", "/collections/c", "");
    if (isArchived) {
      send("DELETE", "/archives/c", "");
    }
    return seconds;
  }

  /** Leaves out the JIT compiler, which works for minutes and for both collections. */
  private double cpuSeconds() {
    try {
      return cpu.total().toNanos() / 1e9
          - cpu.threadSeconds("C1 Compiler")
          - cpu.threadSeconds("C2 Compiler");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private boolean isArchivedUntil(Instant time) {
    return send("GET", "/archives", "").findValuesAsText("to").stream()
        .map(Instant::parse)
        .anyMatch(time::isBefore);
  }

  private static PointStruct point(long id, SplittableRandom random) {
    var values = new float[DIMENSIONS];
    for (int i = 0; i < DIMENSIONS; i++) {
      values[i] = random.nextFloat(-1, 1);
    }
    return PointStruct.newBuilder()
        .setId(PointIdFactory.id(id))
        .setVectors(VectorsFactory.vectors(values))
        .putPayload("title", ValueFactory.value("document " + id))
        .putPayload("group", ValueFactory.value(id % 100))
        .build();
  }

  private JsonNode send(String method, String path, String body) {
    return TransferBench.require(
        peer.send(method, path, Optional.of(body).filter(text -> !text.isEmpty()), LIMIT));
  }
}
