package io.sampo.fault;

import io.sampo.contract.SampoProcess;
import io.sampo.harness.Layout;
import io.sampo.harness.Waits;
import io.sampo.peers.LocalCluster;
import io.sampo.peers.Peer;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * {@code ./dev faults mixed [--seed S]}: runs peers of the released build and of this build in one
 * cluster. Under reads and writes on all peers, it kills and restarts one peer of each build, then
 * upgrades the old peers one by one. No acknowledged write may be lost, all replicas must converge,
 * and all peers must return the same results for every type of read. Both builds must apply a
 * compressed log entry, and changes of vectors and indexes.
 */
final class MixedBuilds {
  private static final String LARGE = "large";
  private static final Duration CALM = Duration.ofSeconds(5);
  private static final Duration ABSENCE = Duration.ofSeconds(2);

  private final LocalCluster cluster;
  private final Set<Peer> old = new HashSet<>();
  private long fromNanos = System.nanoTime();

  MixedBuilds(LocalCluster cluster) {
    this.cluster = cluster;
  }

  boolean run(long seed) {
    System.out.println("seed " + seed);
    System.out.printf("%-38s%-16s%s%n", "", "peers", "seconds");
    cluster.peers().stream().skip(1).forEach(old::add);
    cluster.peer(0).process().launcher(SampoProcess.launcher());
    cluster.start();
    told("one cluster");
    var responses = new CrossPeerReadCheck(cluster);
    responses.check();
    told("same answers");
    takesLarge();
    told("large change made");
    MixedSchemaCheck.create(cluster);
    MixedSchemaCheck.run(cluster);
    told("vectors and indexes changed");
    var settings = new RoundSettings(seed, 3, 2, 1, "mixed", CALM, Set.of(), false);
    var report = HistoryRound.run(cluster, settings, () -> trouble(responses));
    told("all replicas equal");
    responses.check();
    told("same answers");
    MixedSchemaCheck.run(cluster);
    told("vectors and indexes changed");
    System.out.println(report);
    return report.isWell();
  }

  /** Creates a collection whose definition is large enough for its log entry to be compressed. */
  private void takesLarge() {
    cluster
        .peer(0)
        .create(LARGE, "'metadata': {'k': '%s'}".formatted("long ".repeat(20_000)))
        .require(200);
    cluster.awaitEverywhere(LARGE);
  }

  private void trouble(CrossPeerReadCheck responses) {
    Waits.pause(CALM);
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
        peer.process().launcher(SampoProcess.launcher());
        start(peer);
        told(peer + " upgraded");
      }
    }
  }

  private void restart(Peer peer) {
    peer.kill();
    Waits.pause(ABSENCE);
    start(peer);
  }

  /**
   * Starts a peer and waits until all replicas are Active. Otherwise the next peer to be replaced
   * could hold the only up-to-date replica.
   */
  private void start(Peer peer) {
    peer.start();
    cluster.awaitAgreement();
    cluster.awaitAll("active replicas", MixedBuilds::seesAllActive);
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

  private static boolean seesAllActive(Peer peer) {
    Predicate<String> isActive =
        name -> Layout.read(peer, name).filter(Layout::isActive).isPresent();
    return peer.collections().filter(names -> names.stream().allMatch(isActive)).isPresent();
  }
}
