package io.sampo.bench;

import io.sampo.peers.Peer;
import io.sampo.truth.DataSet;
import io.sampo.truth.GroundTruthQuery;
import io.sampo.truth.GrpcProtocolClient;
import io.sampo.truth.Metric;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

/** Background gRPC load: two readers, and one writer at 150 points per second. */
final class ClusterLoad implements AutoCloseable {
  private static final int BATCH = 15;
  private static final Duration BETWEEN_WRITES = Duration.ofMillis(100);
  private static final Duration BETWEEN_READS = Duration.ofMillis(20);
  private static final double[] NO_SCORES = {};

  private final BenchCollection collection;
  private final DataSet data;
  private final List<Thread> threads = new ArrayList<>();
  private final Queue<Long> writes = new ConcurrentLinkedQueue<>();
  private final Queue<Long> reads = new ConcurrentLinkedQueue<>();
  private final AtomicInteger failedWrites = new AtomicInteger();
  private final AtomicInteger failedReads = new AtomicInteger();
  private volatile boolean stopped;

  /**
   * Client-side counts and latencies; times in nanoseconds.
   *
   * @param maxWrites p99 write latency
   * @param maxReads p99 read latency
   */
  record Result(
      int writes,
      int failedWrites,
      int reads,
      int failedReads,
      long maxWrites,
      long maxReads,
      long maxWrite,
      long maxRead) {
    @Override
    public String toString() {
      return "%d of %d writes and %d of %d reads failed, 99 %% of writes within %.3f s and of reads within %.3f s, slowest write %.2f s, read %.2f s"
          .formatted(
              failedWrites,
              writes,
              failedReads,
              reads,
              maxWrites / 1e9,
              maxReads / 1e9,
              maxWrite / 1e9,
              maxRead / 1e9);
    }
  }

  /** The search request that readers send. */
  interface Search {
    void ask(GrpcProtocolClient door, String collection, float[] vector) throws IOException;
  }

  private ClusterLoad(BenchCollection collection, DataSet data) {
    this.collection = collection;
    this.data = data;
  }

  /** Starts clients against these peers; the readers run exact searches. */
  static ClusterLoad start(BenchCollection collection, DataSet data, List<Peer> peers) {
    return start(collection, data, peers, ClusterLoad::searchExactly);
  }

  static void searchExactly(GrpcProtocolClient door, String collection, float[] vector)
      throws IOException {
    door.search(
        collection,
        Optional.empty(),
        new GroundTruthQuery("", Metric.COSINE, vector, Optional.empty(), NO_SCORES));
  }

  /** Starts clients against these peers; the readers run the given search. */
  static ClusterLoad start(
      BenchCollection collection, DataSet data, List<Peer> peers, Search search) {
    var load = new ClusterLoad(collection, data);
    for (var peer : peers) {
      load.threads.add(Thread.ofPlatform().start(() -> load.read(peer, search)));
    }
    load.threads.add(Thread.ofPlatform().start(() -> load.write(peers.getFirst())));
    return load;
  }

  private void write(Peer peer) {
    try (var door = new GrpcProtocolClient(peer.process().grpcPort())) {
      for (int i = 0; !stopped; i++) {
        int from = i * BATCH % (data.size() - BATCH);
        long start = System.nanoTime();
        try {
          door.store(collection.name(), BenchCollection.METRICS, data, from, from + BATCH, true);
        } catch (IOException _) {
          failedWrites.incrementAndGet();
        }
        long took = System.nanoTime() - start;
        writes.add(took);
        Waits.sleep(Duration.ofNanos(Math.max(0, BETWEEN_WRITES.toNanos() - took)));
      }
    }
  }

  private void read(Peer peer, Search search) {
    try (var door = new GrpcProtocolClient(peer.process().grpcPort())) {
      for (int i = 0; !stopped; i++) {
        var vector = data.queries().row(i % data.queries().rows());

        long start = System.nanoTime();
        try {
          search.ask(door, collection.name(), vector);
        } catch (IOException _) {
          failedReads.incrementAndGet();
        }
        reads.add(System.nanoTime() - start);
        Waits.sleep(BETWEEN_READS);
      }
    }
  }

  /** Stops the clients after their current requests and returns the results. */
  Result end() {
    close();
    return new Result(
        writes.size(),
        failedWrites.get(),
        reads.size(),
        failedReads.get(),
        allButSlowest(writes),
        allButSlowest(reads),
        writes.stream().mapToLong(Long::longValue).max().orElse(0),
        reads.stream().mapToLong(Long::longValue).max().orElse(0));
  }

  private static long allButSlowest(Queue<Long> times) {
    return times.stream().sorted().skip(times.size() * 99L / 100).findFirst().orElse(0L);
  }

  @Override
  public void close() {
    stopped = true;
    threads.forEach(Waits::join);
  }
}
