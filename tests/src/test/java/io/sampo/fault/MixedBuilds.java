package io.sampo.fault;

import io.sampo.contract.SampoProcess;
import io.sampo.peers.LocalCluster;
import io.sampo.peers.Peer;
import io.sampo.peers.RequestOutcome;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * {@code ./dev faults mixed [--seed S]}: runs peers of the released build and of this build in one
 * cluster. Under reads and writes on all peers, it kills and restarts one peer of each build, then
 * upgrades the old peers one by one. No acknowledged write may be lost, all replicas must converge,
 * and all peers must return the same results for every type of read. Both builds must apply a
 * compressed log entry, and changes of vectors and indexes.
 */
public final class MixedBuilds {
  private static final int PEERS = 3;
  private static final String LARGE = "large";
  private static final Duration START_LIMIT = HistoryRound.HANG_LIMIT;
  private static final Duration CALM = Duration.ofSeconds(5);
  private static final Duration ABSENCE = Duration.ofSeconds(2);

  private final LocalCluster cluster;
  private final Path released;
  private final Set<Peer> old = new HashSet<>();
  private long fromNanos = System.nanoTime();

  private MixedBuilds(LocalCluster cluster, Path released) {
    this.cluster = cluster;
    this.released = released;
  }

  /** The first argument is the released build's launcher. */
  public static void main(String[] arguments) throws Exception {
    long seed = System.nanoTime() % 1_000_000;
    if (arguments.length == 3 && arguments[1].equals("--seed")) {
      seed = Long.parseLong(arguments[2]);
    } else if (arguments.length != 1) {
      throw new IllegalArgumentException("dev faults mixed [--seed S]");
    }
    var folder = Files.createTempDirectory("sampo-mixed");
    System.out.println("seed " + seed + ", files in " + folder);
    boolean well;
    try (var cluster = LocalCluster.direct(folder, PEERS)) {
      try {
        well = new MixedBuilds(cluster, Path.of(arguments[0])).run(seed);
      } catch (AssertionError | IllegalStateException e) {
        System.out.println(e.getMessage() + "\n" + cluster.logs());
        well = false;
      }
    }
    System.out.println(well ? "both builds serve together" : "THE BUILDS DO NOT FIT TOGETHER");
    System.exit(well ? 0 : 1);
  }

  private boolean run(long seed) throws InterruptedException {
    System.out.printf("%-38s%-16s%s%n", "", "peers", "seconds");
    cluster.peers().stream().skip(1).forEach(old::add);
    old.forEach(peer -> peer.process().launcher(released));
    cluster.start();
    told("one cluster");
    var responses = CrossPeerReadCheck.create(cluster);
    responses.check();
    told("same answers");
    takesLarge();
    told("large change made");
    MixedSchemaCheck.create(cluster);
    MixedSchemaCheck.run(cluster);
    told("vectors and indexes changed");
    var settings = new RoundSettings(seed, PEERS, 2, 1, "mixed", CALM, Set.of());
    var report = HistoryRound.run(cluster, settings, () -> trouble(responses));
    told("all replicas equal");
    responses.check();
    told("same answers");
    MixedSchemaCheck.run(cluster);
    told("vectors and indexes changed");
    System.out.println(report);
    return report.isWell();
  }

  private void takesLarge() {
    var made = createLarge();
    if (!made.isOk()) {
      throw new AssertionError("a large change: " + made);
    }
    cluster.awaitTrue(
        "the large collection everywhere",
        START_LIMIT,
        () ->
            cluster.running().stream()
                .allMatch(
                    peer -> peer.collections().filter(names -> names.contains(LARGE)).isPresent()));
  }

  /** Creates a collection whose definition is large enough for its log entry to be compressed. */
  private RequestOutcome createLarge() {
    return cluster
        .peer(0)
        .send(
            "PUT",
            "/collections/" + LARGE,
            Optional.of(
                "{\"vectors\": {\"size\": 2, \"distance\": \"Dot\"}, \"metadata\": {\"k\": \"%s\"}}"
                    .formatted("long ".repeat(20_000))),
            START_LIMIT);
  }

  private void trouble(CrossPeerReadCheck responses) throws InterruptedException {
    TimeUnit.NANOSECONDS.sleep(CALM.toNanos());
    told("written and read");
    restart(cluster.peer(0));
    told("new peer killed and back");
    restart(cluster.peer(1));
    told("old peer killed and back");
    responses.check();
    told("same answers");
    for (var peer : cluster.peers()) {
      if (old.remove(peer)) {
        peer.terminate();
        peer.process().launcher(SampoProcess.launcher().orElseThrow());
        start(peer);
        told(peer + " upgraded");
      }
    }
  }

  private void restart(Peer peer) throws InterruptedException {
    peer.kill();
    TimeUnit.NANOSECONDS.sleep(ABSENCE.toNanos());
    start(peer);
  }

  /**
   * Starts a peer and waits until all replicas are Active. Otherwise the next peer to be replaced
   * could hold the only up-to-date replica.
   */
  private void start(Peer peer) {
    peer.start(START_LIMIT);
    cluster.awaitAgreement(START_LIMIT);
    cluster.awaitTrue("active replicas", START_LIMIT, this::areActive);
  }

  private boolean areActive() {
    return cluster.running().stream()
        .allMatch(peer ->
            peer.collections()
                .filter(names ->
                    names.stream()
                        .allMatch(name ->
                            ReplicaStates.of(peer, name)
                                .filter(ReplicaStates::areActive)
                                .isPresent()))
                .isPresent());
  }

  private void told(String what) {
    long now = System.nanoTime();
    var builds =
        cluster.peers().stream()
            .map(peer -> old.contains(peer) ? "old" : "new")
            .collect(Collectors.joining(" "));
    System.out.printf("%-38s%-16s%.1f%n", what, builds, (now - fromNanos) / 1e9);
    fromNanos = now;
  }
}
