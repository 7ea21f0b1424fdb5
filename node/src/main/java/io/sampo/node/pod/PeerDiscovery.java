package io.sampo.node.pod;

import io.sampo.runtime.Ticker;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Selects the bootstrap peer of a starting pod. Only pod 0 creates a cluster, and only when every
 * other pod has reported an empty volume. It must wait for every pod, because one that does not
 * respond may belong to an existing cluster.
 */
public record PeerDiscovery(Pod self, StatefulSet set, PodProber network, Ticker ticker) {
  private static final Logger LOG = LoggerFactory.getLogger(PeerDiscovery.class);
  private static final Duration INTERVAL = Duration.ofSeconds(2);

  /**
   * Peer discovery timeout. It is shorter than the startup probe's timeout, so that the pod can log
   * the reason before it exits.
   */
  private static final Duration TIMEOUT = Duration.ofMinutes(9);

  /**
   * Returns the bootstrap host for a pod that restarts with existing Raft state. The pod rejoins
   * through this host if it was removed from the cluster.
   */
  public Optional<String> forRestart() {
    return network
        .findMember()
        .or(() -> self.ordinal() == 0 ? Optional.empty() : Optional.of(self.withOrdinal(0).host()));
  }

  /**
   * Waits until an existing cluster member is found, and returns its host. Returns empty if this
   * pod must create the cluster.
   *
   * @throws IOException if neither is possible in time
   */
  public Optional<String> forEmptyVolume() throws IOException, InterruptedException {
    var member = network.findMember();
    if (member.isPresent()) {
      return member;
    }
    try (var _ = network.announceEmpty()) {
      return await();
    }
  }

  private Optional<String> await() throws IOException, InterruptedException {
    long startNanos = ticker.nanoTime();
    var logged = "";
    while (ticker.nanoTime() - startNanos < TIMEOUT.toNanos()) {
      var reason = reasonToWait();
      if (reason.isEmpty()) {
        LOG.info("All volumes of StatefulSet {} are empty; creating a cluster", self.set());
        return Optional.empty();
      }
      if (!reason.get().equals(logged)) {
        logged = reason.get();
        LOG.info("The volume is empty; waiting for a cluster to join. {}", logged);
      }
      ticker.sleep(INTERVAL);
      var member = network.findMember();
      if (member.isPresent()) {
        return member;
      }
    }
    throw new IOException(
        "Found no cluster to join within %s minutes. %s".formatted(TIMEOUT.toMinutes(), logged));
  }

  private Optional<String> reasonToWait() throws InterruptedException {
    if (self.ordinal() != 0) {
      return Optional.of("Only " + self.withOrdinal(0).name() + " creates one");
    }
    var others = new TreeSet<Integer>();
    try {
      others.addAll(set.desiredOrdinals());
      if (!others.contains(0)) {
        return Optional.of("The StatefulSet is stopping this pod");
      }
      others.addAll(set.claimedOrdinals());
    } catch (IOException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
    others.remove(0);
    var empty = network.findEmptyPods();
    var silent =
        others.stream()
            .map(self::withOrdinal)
            .map(Pod::name)
            .filter(name -> !empty.contains(name))
            .toList();
    return silent.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "These pods must start first, because their volumes may hold one: "
                + String.join(", ", silent));
  }
}
