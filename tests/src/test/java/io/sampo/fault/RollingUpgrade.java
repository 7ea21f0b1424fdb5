package io.sampo.fault;

import io.sampo.contract.SampoProcess;
import io.sampo.peers.LocalCluster;
import io.sampo.peers.Peer;
import io.sampo.peers.RequestOutcome;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * {@code ./dev faults upgrade}: upgrades three peers of the released build, with two replicas per
 * shard, to this build one at a time, then restarts each once more. Clients read and write
 * throughout; no request may fail and no write may be lost. All peers have an API key and keep
 * their configuration, and their ports must require the key once the last peer is upgraded.
 */
public final class RollingUpgrade {
  private static final int PEERS = 3;
  private static final Duration START_LIMIT = Duration.ofSeconds(60);
  private static final int TOLD = 10;
  private static final String API_KEY = "rolling-upgrade";
  private static final String ENFORCED = "The peer ports demand the API key";

  private RollingUpgrade() {}

  /** The argument is the released build's launcher. */
  public static void main(String[] arguments) throws Exception {
    var folder = Files.createTempDirectory("sampo-upgrade");
    System.out.println("files in " + folder);
    List<String> wrong;
    try (var cluster = LocalCluster.direct(folder, PEERS)) {
      wrong = upgrade(cluster, Path.of(arguments[0]));
    }
    wrong.stream().limit(TOLD).forEach(System.out::println);
    System.out.println(wrong.isEmpty() ? "none failed, nothing is lost" : "THE UPGRADE WAS FELT");
    System.exit(wrong.isEmpty() ? 0 : 1);
  }

  private static List<String> upgrade(LocalCluster cluster, Path released)
      throws InterruptedException {
    cluster.peers().forEach(peer -> peer.process().launcher(released));
    cluster.peers().forEach(peer -> peer.set("service.api_key", API_KEY));
    System.setProperty(RequestOutcome.API_KEY_PROPERTY, API_KEY);
    cluster.start();
    var collection = ReplicatedCollection.create(cluster, PEERS, 2, 1);
    var load = FailoverLoad.start(collection, cluster.peers());
    try (load) {
      for (var peer : cluster.peers()) {
        peer.terminate();
        peer.process().launcher(SampoProcess.launcher().orElseThrow());
        start(cluster, peer, collection);
        System.out.println(peer + " upgraded: " + load.report());
      }
      cluster.awaitTrue(
          "ports that demand the key",
          START_LIMIT,
          () -> cluster.peers().stream().allMatch(peer -> peer.logs(ENFORCED)));
      for (var peer : cluster.peers()) {
        peer.terminate();
        start(cluster, peer, collection);
        System.out.println(peer + " started once more: " + load.report());
      }
    }
    collection.awaitEqual();
    var wrong = new ArrayList<>(load.failures());
    cluster.peers().forEach(peer -> wrong.addAll(load.lost(peer)));
    return wrong;
  }

  private static void start(LocalCluster cluster, Peer peer, ReplicatedCollection collection) {
    peer.start(START_LIMIT);
    cluster.awaitAgreement(START_LIMIT);
    cluster.awaitTrue("control cluster", START_LIMIT, cluster::areInControlCluster);
    collection.awaitActive();
  }
}
