package io.sampo.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.contract.SampoProcess;
import io.sampo.harness.Layout;
import io.sampo.harness.Waits;
import io.sampo.peers.LocalCluster;
import io.sampo.peers.Peer;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The tests of a cluster with peers of the released build and of this one. */
final class MixedBuilds {
  private static final String LARGE = "large";
  private static final Duration CALM = Duration.ofSeconds(5);
  private static final Duration ABSENCE = Duration.ofSeconds(2);
  private static final String SCHEMA = "/collections/schema";
  private static final String VECTOR = "{'size': 1, 'distance': 'Dot'}";
  private static final String API_KEY = "rolling-upgrade";
  private static final String ENFORCED = "The peer ports demand the API key";

  private final LocalCluster cluster;
  private final Set<Peer> old = new HashSet<>();
  private long fromNanos = System.nanoTime();

  MixedBuilds(LocalCluster cluster) {
    this.cluster = cluster;
  }

  /**
   * {@code ./dev faults mixed [--seed S]}: runs peers of the released build and of this build in
   * one cluster. Under reads and writes on all peers, it kills and restarts one peer of each build,
   * then upgrades the old peers one by one. No acknowledged write may be lost, all replicas must
   * converge, and all peers must return the same results for every type of read. Both builds must
   * apply a compressed log entry, and changes of vectors and indexes.
   */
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
    createSchema();
    changeSchema();
    told("vectors and indexes changed");
    var settings = new RoundSettings(seed, 3, 2, 1, "mixed", CALM, Set.of(), false);
    var report = HistoryRound.run(cluster, settings, () -> trouble(responses));
    told("all replicas equal");
    responses.check();
    told("same answers");
    changeSchema();
    told("vectors and indexes changed");
    System.out.println(report);
    return report.isWell();
  }

  /**
   * {@code ./dev faults upgrade}: upgrades three peers of the released build, with two replicas per
   * shard, to this build one at a time, then restarts each once more. Clients read and write
   * throughout; no request may fail and no write may be lost. All peers have an API key and keep
   * their configuration, and their ports must require the key once the last peer is upgraded.
   * Returns true, or else throws what went wrong.
   */
  boolean upgradeInTurn() {
    cluster.peers().forEach(peer -> peer.requireKey(API_KEY));
    var collection = ReplicatedCollection.create(cluster.start(), cluster.peers().size(), 2, 1);
    collection.fill(cluster.peer(0), Load.POINTS, 1);
    try (var load = new Load(collection, List.of(Load.balancer(cluster.peers())))) {
      for (var peer : cluster.peers()) {
        peer.process().launcher(SampoProcess.launcher());
        restartInOrder(peer, collection);
        System.out.println(peer + " upgraded: " + load);
      }
      cluster.awaitAll("ports that demand the key", peer -> peer.logs(ENFORCED));
      for (var peer : cluster.peers()) {
        restartInOrder(peer, collection);
        System.out.println(peer + " started once more: " + load);
      }
      load.check(cluster.peers());
    }
    collection.awaitEqual();
    return true;
  }

  private void restartInOrder(Peer peer, ReplicatedCollection collection) {
    peer.restart();
    cluster.awaitAgreement();
    cluster.awaitTrue("control cluster", cluster::areInControlCluster);
    collection.awaitActive();
  }

  /** Creates a collection whose definition is large enough for its log entry to be compressed. */
  private void takesLarge() {
    cluster
        .peer(0)
        .create(LARGE, "'metadata': {'k': '%s'}".formatted("long ".repeat(20_000)))
        .require(200);
    cluster.awaitEverywhere(LARGE);
  }

  /** Creates a collection with a replica on every peer. */
  private void createSchema() {
    var body =
        "{'vectors': {'text': %s, 'image': %s}, 'shard_number': 1, 'replication_factor': %d}"
            .formatted(VECTOR, VECTOR, cluster.peers().size());
    cluster.peer(0).call("PUT", SCHEMA, body);
  }

  /** Changes its vectors and indexes through every peer, whichever build that runs. */
  private void changeSchema() {
    for (var peer : cluster.peers()) {
      upsert(peer, 1);
      peer.call("DELETE", SCHEMA + "/vectors/image?wait=true", "");
      peer.call("DELETE", SCHEMA + "/index/rank?wait=true", "");
      peer.call("PUT", SCHEMA + "/vectors/image?wait=true", "{'dense': %s}".formatted(VECTOR));
      peer.index(SCHEMA, "rank", "integer");
      upsert(peer, 2);
      for (var reader : cluster.peers()) {
        var points =
            reader.call(
                "POST", SCHEMA + "/points/scroll", "{'order_by': 'rank', 'with_vector': true}");
        assertThat(
                points.path("points").valueStream().map(point -> point.path("vector").has("image")))
            .as("the images on %s after changes through %s", reader, peer)
            .containsExactly(false, true);
      }
    }
  }

  private static void upsert(Peer peer, int id) {
    peer.upsert(
        SCHEMA,
        "{'points': [{'id': %d, 'vector': {'text': [1], 'image': [2]}, 'payload': {'rank': %d}}]}"
            .formatted(id, id));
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
