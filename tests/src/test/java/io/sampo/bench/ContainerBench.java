package io.sampo.bench;

import static io.qdrant.client.PointIdFactory.id;
import static io.qdrant.client.VectorsFactory.vectors;

import com.google.common.primitives.Floats;
import io.qdrant.client.QdrantClient;
import io.qdrant.client.QdrantGrpcClient;
import io.qdrant.client.grpc.Collections.CollectionStatus;
import io.qdrant.client.grpc.Collections.Distance;
import io.qdrant.client.grpc.Collections.VectorParams;
import io.qdrant.client.grpc.Points.PointStruct;
import io.qdrant.client.grpc.Points.SearchPoints;
import io.qdrant.client.grpc.Points.UpsertPoints;
import io.sampo.contract.SampoProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * Checks that a container with 512 MiB and one CPU can store, index and serve a million small
 * points. The server sees those limits, but the kernel does not enforce them, so the benchmark
 * measures non-reclaimable memory instead: anonymous memory and page tables.
 */
final class ContainerBench {
  private static final long LIMIT_MIB = 512;
  private static final int POINTS = 1_000_000;
  private static final int DIMENSION = 4;
  private static final int BATCH = 1_000;
  private static final int SEARCHES = 2_000;
  private static final String COLLECTION = "small";
  private static final Duration LOOK = Duration.ofMillis(50);

  private ContainerBench() {}

  static void run(Path folder) throws IOException {
    var environment = Map.of("QDRANT_NUM_CPUS", "1", "root", machine(folder).toString());
    try (var server = SampoProcess.start(folder, environment);
        var client =
            new QdrantClient(
                QdrantGrpcClient.newBuilder("127.0.0.1", server.grpcPort(), false).build())) {
      var most = new AtomicLong();
      var done = new AtomicBoolean();
      var watch = Thread.ofPlatform().start(() -> watch(server.pid(), most, done));
      load(client);
      report("all points are stored", most);
      while (client.getCollectionInfoAsync(COLLECTION).get().getStatus()
          != CollectionStatus.Green) {
        Waits.sleep(Duration.ofSeconds(1));
      }
      report("all points are indexed", most);
      int found = search(client);
      done.set(true);
      Waits.join(watch);
      report(found + " of " + SEARCHES + " points found by their vectors", most);
    } catch (ExecutionException e) {
      throw new IOException(e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException(e);
    }
  }

  private static void report(String what, AtomicLong maxKilo) {
    System.out.printf(
        "%s; at most %d of %d MiB that cannot be given back%n",
        what, maxKilo.get() >> 10, LIMIT_MIB);
  }

  /** Creates a directory that the launcher treats as a container's {@code /}. */
  private static Path machine(Path folder) throws IOException {
    var root = folder.resolve("machine");
    var limit = root.resolve("sys/fs/cgroup/memory.max");
    Files.createDirectories(limit.getParent());
    Files.writeString(limit, (LIMIT_MIB << 20) + "\n");
    Files.createDirectories(root.resolve("proc/self"));
    Files.writeString(root.resolve("proc/self/cgroup"), "0::/\n");
    Files.writeString(root.resolve("proc/meminfo"), "MemTotal:  4194304 kB\n");
    return root;
  }

  private static void watch(long pid, AtomicLong maxKilo, AtomicBoolean done) {
    var status = Path.of("/proc", Long.toString(pid), "status");
    while (!done.get()) {
      try (var lines = Files.lines(status)) {
        maxKilo.accumulateAndGet(kept(lines), Math::max);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      Waits.sleep(LOOK);
    }
  }

  private static long kept(Stream<String> status) {
    return status
        .filter(line -> line.matches("(RssAnon|RssShmem|VmPTE):.*"))
        .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
        .sum();
  }

  private static void load(QdrantClient client) throws ExecutionException, InterruptedException {
    client
        .createCollectionAsync(
            COLLECTION,
            VectorParams.newBuilder().setSize(DIMENSION).setDistance(Distance.Euclid).build())
        .get();
    for (int from = 0; from < POINTS; from += BATCH) {
      var upsert = UpsertPoints.newBuilder().setCollectionName(COLLECTION).setWait(true);
      for (int point = from; point < from + BATCH; point++) {
        upsert.addPoints(
            PointStruct.newBuilder()
                .setId(id(point))
                .setVectors(vectors(Floats.asList(vector(point)))));
      }
      client.upsertAsync(upsert.build()).get();
    }
  }

  private static float[] vector(int point) {
    var random = new SplittableRandom(point);
    var vector = new float[DIMENSION];
    for (int i = 0; i < DIMENSION; i++) {
      vector[i] = (float) random.nextDouble();
    }
    return vector;
  }

  private static int search(QdrantClient client) throws ExecutionException, InterruptedException {
    int found = 0;
    for (int i = 0; i < SEARCHES; i++) {
      int point = (int) ((long) i * POINTS / SEARCHES);
      var request =
          SearchPoints.newBuilder()
              .setCollectionName(COLLECTION)
              .setLimit(1)
              .addAllVector(Floats.asList(vector(point)));
      var hits = client.searchAsync(request.build()).get();
      if (!hits.isEmpty() && hits.getFirst().getId().getNum() == point) {
        found++;
      }
    }
    return found;
  }
}
