package io.sampo.fault;

import io.sampo.junit.process.Shell;
import io.sampo.peers.LocalCluster;
import io.sampo.peers.Peer;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;

/**
 * {@code ./dev bench listener}: compares the latency of writes beside a healthy, a distant and a
 * paused listener. The conditions take turns on one cluster, so that drift affects all alike.
 */
public final class ListenerBench {
  private static final Duration ONE_WAY_DELAY = Duration.ofMillis(100);
  private static final int WARM_UP_WRITES = 6_000;
  private static final int TURNS = 5;
  private static final int WRITES_PER_TURN = 600;

  private enum Condition {
    HEALTHY,
    DISTANT,
    PAUSED
  }

  private final LocalCluster cluster;
  private final Peer listener;
  private final ReplicatedCollection collection;
  private long written;

  private ListenerBench(LocalCluster cluster) {
    this.cluster = cluster;
    listener = cluster.peer(2);
    collection = new ReplicatedCollection(cluster, "bench", 1, 2);
  }

  public static void main(String[] arguments) throws IOException {
    var folder = Files.createTempDirectory("sampo-listener");
    try (var cluster = LocalCluster.cuttable(folder, 3)) {
      new ListenerBench(cluster).run();
    }
    Shell.delete(folder);
  }

  private void run() {
    listener.set("storage.node_type", "Listener");
    cluster.start();
    cluster.peer(0).send(collection.creation(2, "null").patient()).require(200);
    write(WARM_UP_WRITES);
    var latencies = new EnumMap<Condition, List<Long>>(Condition.class);
    for (int turn = 0; turn < TURNS; turn++) {
      for (var condition : Condition.values()) {
        latencies.computeIfAbsent(condition, _ -> new ArrayList<>()).addAll(measure(condition));
      }
    }
    System.out.println("| Listener | p50, ms | p99, ms | Longest, ms |\n|---|---:|---:|---:|");
    latencies.forEach((condition, nanos) -> {
      Collections.sort(nanos);
      System.out.printf(
          "| %s | %.2f | %.2f | %.1f |%n",
          condition,
          nanos.get(nanos.size() / 2) / 1e6,
          nanos.get(nanos.size() * 99 / 100) / 1e6,
          nanos.getLast() / 1e6);
    });
  }

  private List<Long> measure(Condition condition) {
    cluster.awaitTrue(
        "a listener that has caught up",
        () -> ReplicatedCollection.areEqual(collection.digests(), 1, 3));
    switch (condition) {
      case HEALTHY -> {}
      case DISTANT -> cluster.network().delayAll(listener.number(), ONE_WAY_DELAY);
      case PAUSED -> listener.pause();
    }
    var nanos = write(WRITES_PER_TURN);
    cluster.network().heal();
    if (listener.isPaused()) {
      listener.resume();
    }
    return nanos;
  }

  private List<Long> write(int count) {
    var nanos = new ArrayList<Long>();
    for (int i = 0; i < count; i++) {
      long from = System.nanoTime();
      collection.write(cluster.peer(0), ++written % 1_000, written);
      nanos.add(System.nanoTime() - from);
    }
    return nanos;
  }
}
