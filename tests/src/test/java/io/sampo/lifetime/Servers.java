package io.sampo.lifetime;

import io.sampo.harness.Request;
import io.sampo.harness.Response;
import io.sampo.harness.Waits;
import io.sampo.peers.ClusterView;
import io.sampo.peers.LocalCluster;
import io.sampo.peers.Peer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The peers that all lives share. One thread restarts them; any thread may send requests. */
final class Servers implements AutoCloseable {
  static final String KEY = "the-key-of-the-lifetime-test-servers";
  static final Duration IDLE = Duration.ofSeconds(3);

  /** How long a peer may wait for a processor before it counts as down. */
  static final Duration SILENCE = Duration.ofSeconds(5);

  private static final int HEAP_MEGABYTES = 1024;

  /** The archives of all lives. */
  final SharedRead archives = new SharedRead(Duration.ofSeconds(1));

  final LocalCluster cluster;
  private final Map<String, String> settings = new HashMap<>();
  private final boolean standalone;
  private final boolean hasListener;
  private final List<Long> ids = new ArrayList<>();
  private final Set<Route> used = ConcurrentHashMap.newKeySet();

  /** Creates {@code count} normal peers, and perhaps a listener after them. */
  Servers(Path folder, int count, boolean hasListener, boolean standalone) {
    this.hasListener = hasListener;
    this.standalone = standalone;
    cluster = LocalCluster.direct(folder, count + (hasListener ? 1 : 0));
    cluster.peers().forEach(this::configure);
    cluster.peers().stream().skip(count).forEach(peer -> peer.set("storage.node_type", "Listener"));
    set("service.jwt_rbac", "true");
    set("storage.residency.idle_sec", Long.toString(IDLE.toSeconds()));
    set("storage.snapshots_config.archive_interval_sec", "1");
    set("cluster.consensus.silence_limit_ms", Long.toString(SILENCE.toMillis()));
  }

  private void configure(Peer peer) {
    peer.heap(HEAP_MEGABYTES);
    peer.requireKey(KEY);
    settings.forEach(peer::set);
  }

  /** Sets a configuration key of all peers for later starts. */
  void set(String key, String value) {
    settings.put(key, value);
    cluster.set(key, value);
  }

  /** Lets another peer join, while no life sends requests. */
  void addPeer() {
    configure(cluster.add());
    start();
  }

  /** Starts the peers that are down, and waits until they all follow one leader. */
  void start() {
    var peers = cluster.peers();
    peers.stream()
        .filter(peer -> !peer.isRunning())
        .forEach(standalone ? Peer::launchStandalone : Peer::launch);
    peers.forEach(peer -> peer.process().awaitReady(Waits.LIMIT));
    if (!standalone) {
      cluster.await("agreement", cluster::views, views -> agree(peers, views));
    }
    peers.stream().skip(ids.size()).forEach(peer -> ids.add(peer.id()));
  }

  /** Allows other commit indexes, because reshardings and transfers go on meanwhile. */
  private static boolean agree(List<Peer> peers, List<ClusterView> views) {
    return views.size() == peers.size()
        && views.stream().allMatch(view -> view.leader() != 0 && view.voter())
        && views.stream().allMatch(view -> view.peers().size() == peers.size())
        && views.stream().map(ClusterView::leader).distinct().count() == 1
        && peers.stream().allMatch(Peer::isReady);
  }

  Peer peer(int number) {
    return cluster.peer(number);
  }

  /** Returns the number of normal peers. */
  int count() {
    return cluster.peers().size() - (hasListener ? 1 : 0);
  }

  Optional<Long> listenerId() {
    return hasListener ? Optional.of(ids.getLast()) : Optional.empty();
  }

  /** Returns the normal peers' ids in the cluster, by their numbers here. */
  List<Long> ids() {
    return ids.stream().limit(count()).toList();
  }

  int numberOf(long id) {
    return standalone ? 0 : ids.indexOf(id);
  }

  /** Returns the routes on which a request has succeeded. */
  Set<Route> usedRoutes() {
    return Set.copyOf(used);
  }

  Response send(int peer, Request request) {
    var response = peer(peer).send(request);
    if (response.isOk()) {
      used.add(Route.of(request));
    }
    return response;
  }

  @Override
  public void close() {
    cluster.close();
  }
}
