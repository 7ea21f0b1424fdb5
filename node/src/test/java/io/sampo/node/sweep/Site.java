package io.sampo.node.sweep;

import io.sampo.cluster.wire.FreePortAllocator;
import io.sampo.node.StartedNode;
import io.sampo.node.config.PeerUri;
import io.sampo.node.startup.ClusterArguments;
import io.sampo.node.startup.StartFailure;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A standalone node or a cluster in this JVM, each peer with its own storage and backup store.
 * Thread-safe.
 */
final class Site implements AutoCloseable {
  private static final Duration RECORDED_SILENCE_LIMIT = Duration.ofSeconds(10);

  private final Path folder;

  /** Empty for a standalone node. */
  private final List<Integer> peerPorts;

  private final Map<String, String> variables = new ConcurrentHashMap<>();
  private final Map<Integer, StartedNode> running = new ConcurrentHashMap<>();

  private Site(Path folder, List<Integer> peerPorts) {
    this.folder = folder;
    this.peerPorts = peerPorts;
    set("STORAGE__SCRUB_MB_PER_SEC", 0); // stands for the week between two passes
    set("STORAGE__OPTIMIZERS__FLUSH_INTERVAL_SEC", 3600); // keeps writes in the WAL alone
    set("STORAGE__SNAPSHOTS_CONFIG__ARCHIVE_INTERVAL_SEC", 1);
    set("SERVICE__RECALL_CPU_PERCENT", 0);
    set("CLUSTER__CONSENSUS__BOOTSTRAP_TIMEOUT_SEC", Patience.DEFAULT_SECONDS);
  }

  static Site standalone(Path folder) {
    return new Site(folder, List.of());
  }

  static Site cluster(Path folder, int peers) {
    return new Site(folder, Stream.generate(FreePortAllocator::next).limit(peers).toList());
  }

  /** Returns the site for a copy of the files. It has the same ports, so only one can run. */
  Site at(Path copy) {
    return new Site(copy, peerPorts);
  }

  /** Starts an empty standalone node with a peer's backup store. */
  Site startOnStoreOf(int peer) {
    var node = standalone(folder.resolve("restored-" + peer));
    node.set("STORAGE__SNAPSHOTS_PATH", home(peer).resolve("snapshots"));
    node.start();
    return node;
  }

  /** Sets a configuration variable for later starts. */
  void set(String variable, Object value) {
    variables.put("QDRANT__" + variable, value.toString());
  }

  /**
   * Starts to record the syncs of all peers. They take turns in the recorder, so on a busy machine
   * one sync can outlast an election at the default silence limit.
   */
  SyncRecorder recordSyncs() {
    set("CLUSTER__CONSENSUS__SILENCE_LIMIT_MS", RECORDED_SILENCE_LIMIT.toMillis());
    return new SyncRecorder(folder);
  }

  Path folder() {
    return folder;
  }

  Path home(int peer) {
    return folder.resolve("peer-" + peer);
  }

  List<Integer> peers() {
    return IntStream.range(0, Math.max(1, peerPorts.size())).boxed().toList();
  }

  boolean isCluster() {
    return !peerPorts.isEmpty();
  }

  StartedNode node(int peer) {
    return Objects.requireNonNull(running.get(peer));
  }

  /** Starts the peers that do not run, and waits until all are ready. */
  void start() {
    Patience.inParallel(
        peers().stream().filter(peer -> !running.containsKey(peer)).toList(),
        peer -> start(peer, false));
    awaitReady();
  }

  void start(int peer, boolean reinit) {
    var environment = new HashMap<>(variables);
    if (isCluster()) {
      environment.put("QDRANT__CLUSTER__ENABLED", "true");
      environment.put("QDRANT__CLUSTER__P2P__PORT", peerPorts.get(peer).toString());
    }
    var arguments =
        new ClusterArguments(
            uri(peer), peer == 0 ? Optional.empty() : uri(0), reinit, false, List.of());
    try {
      running.put(
          peer, StartedNode.start(Files.createDirectories(home(peer)), environment, arguments));
    } catch (StartFailure e) {
      throw new Violation.Refusal("peer %d does not start: %s".formatted(peer, e.reason()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Optional<PeerUri> uri(int peer) {
    return isCluster()
        ? Optional.of(PeerUri.parse("http://127.0.0.1:" + peerPorts.get(peer)))
        : Optional.empty();
  }

  /** Waits until each peer is ready, and sees all as voters that are up. */
  void awaitReady() {
    for (int peer : peers()) {
      var client = new Client(this, peer);
      client.call("GET /readyz");
      if (isCluster()) {
        Patience.retry(() -> {
          var seen = client.call("GET /cluster/overview").path("peers");
          long voters =
              seen.valueStream()
                  .filter(one -> one.path("voter").asBoolean() && one.path("up").asBoolean())
                  .count();
          Violation.unless(
              voters == peerPorts.size() && voters == seen.size(),
              "peer %d sees %d of %d peers up and voting",
              peer,
              voters,
              seen.size());
        });
      }
    }
  }

  void stop(int peer) {
    Optional.ofNullable(running.remove(peer)).ifPresent(StartedNode::close);
  }

  void stop() {
    Patience.inParallel(peers(), this::stop);
  }

  @Override
  public void close() {
    stop();
  }
}
