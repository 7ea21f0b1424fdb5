package io.sampo.fault;

import io.sampo.fault.RecordedWrite.Kind;
import io.sampo.harness.Patience;
import io.sampo.harness.Waits;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * The time from the kill of a peer until every shard accepts writes again.
 *
 * @param resumed false if the measurement gave up after {@code time}
 * @param ofLeader whether the peer is known to have led a linearizable shard
 */
record Failover(Duration time, boolean resumed, boolean ofLeader) {
  /** Twice the default {@code silence_limit_ms}. It is reported, and decides no verdict. */
  private static final Duration TARGET = Duration.ofSeconds(3);

  private static final Duration LIMIT = Duration.ofSeconds(10);

  /** Enough points to reach every shard. */
  private static final int PROBED_POINTS = 64;

  /** Measures the failover from a kill that has just happened. */
  static Failover afterKill(ReplicatedCollection collection) {
    return measure(collection, System.nanoTime(), false);
  }

  /**
   * Kills a shard leader of a new linearizable collection, and restarts it after the measurement.
   * Until the first fault, each shard is led by its replica with the highest peer id.
   */
  static Failover killLeader(ReplicatedCollection collection) {
    collection.cluster().awaitTrue("elected leaders", () -> probe(collection));
    var leader = collection.firstLeader();
    long from = System.nanoTime();
    leader.kill();
    try {
      return measure(collection, from, true);
    } finally {
      leader.launch();
    }
  }

  private static Failover measure(
      ReplicatedCollection collection, long fromNanos, boolean ofLeader) {
    boolean resumed = Patience.alert(LIMIT).allows(() -> probe(collection));
    return new Failover(Waits.since(fromNanos), resumed, ofLeader);
  }

  /** Deletes points that no client uses, and returns whether that succeeded. */
  private static boolean probe(ReplicatedCollection collection) {
    var unused =
        LongStream.rangeClosed(1, PROBED_POINTS)
            .mapToObj(i -> Workload.POINTS + i)
            .collect(Collectors.toSet());
    var request = new PointWrite(Kind.DELETE, unused, 0, 0).request(collection.name(), "wait=true");
    return collection.cluster().running().getFirst().within(LIMIT).send(request).isOk();
  }

  static String summarize(List<Failover> failovers) {
    var sorted = failovers.stream().sorted(Comparator.comparing(Failover::time)).toList();
    return sorted.isEmpty()
        ? "no kills"
        : "%d kills, median %s, maximum %s, %d over %d s"
            .formatted(
                sorted.size(),
                sorted.get(sorted.size() / 2).seconds(),
                sorted.getLast().seconds(),
                sorted.stream().filter(failover -> failover.time().compareTo(TARGET) > 0).count(),
                TARGET.toSeconds());
  }

  @Override
  public String toString() {
    return seconds() + (ofLeader ? " (leader)" : "");
  }

  private String seconds() {
    return "%s%.1f s".formatted(resumed ? "" : "over ", time.toMillis() / 1e3);
  }
}
