package io.sampo.lifetime;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.sampo.contract.RawHttpClient;
import io.sampo.peers.LocalCluster;
import io.sampo.peers.Peer;
import io.sampo.peers.RequestOutcome;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** The peers that all lives share. One thread restarts them; any thread may send requests. */
final class Servers implements AutoCloseable {
  static final Duration IDLE = Duration.ofSeconds(3);

  /** How long a peer may wait for a processor before it counts as down. */
  static final Duration SILENCE = Duration.ofSeconds(5);

  private static final int HEAP_MEGABYTES = 1024;
  private static final Duration RESPONSE_LIMIT = Waits.LIMIT.plusSeconds(30);
  private static final String BOUNDARY = "lifetime-7f3a9c1e5b";

  /** The archives of all lives. */
  final SharedRead archives = new SharedRead(Duration.ofSeconds(1));

  private final LocalCluster cluster;
  private final List<Peer> peers = new CopyOnWriteArrayList<>();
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
    cluster.peers().forEach(this::add);
    peers.stream().skip(count).forEach(peer -> peer.set("storage.node_type", "Listener"));
    set("service.api_key", Tokens.KEY);
    set("service.jwt_rbac", "true");
    set("storage.residency.idle_sec", Long.toString(IDLE.toSeconds()));
    set("storage.snapshots_config.archive_interval_sec", "1");
    set("cluster.consensus.silence_limit_ms", Long.toString(SILENCE.toMillis()));
  }

  private void add(Peer peer) {
    peer.heap(HEAP_MEGABYTES);
    settings.forEach(peer::set);
    peers.add(peer);
  }

  /** Sets a configuration key of all peers for later starts. */
  void set(String key, String value) {
    settings.put(key, value);
    peers.forEach(peer -> peer.set(key, value));
  }

  /** Lets another peer join, while no life sends requests. */
  void addPeer() {
    add(cluster.add());
    start();
  }

  /** Starts the peers that are down, and waits until they all follow one leader. */
  void start() {
    peers.stream()
        .filter(peer -> !peer.isRunning())
        .forEach(standalone ? Peer::launchStandalone : Peer::launch);
    peers.forEach(peer -> peer.process().awaitReady(Waits.LIMIT));
    if (!standalone) {
      Waits.until("the peers agree", this::disagreement);
    }
    peers.stream().skip(ids.size()).forEach(peer -> ids.add(view(peer).path("peer_id").asLong()));
  }

  private Optional<String> disagreement() {
    var views = peers.stream().map(Servers::view).toList();
    var leaders = views.stream().map(view -> view.at("/raft_info/leader")).distinct().toList();
    return Waits.unless(
        leaders.size() == 1
            && leaders.getFirst().isNumber()
            && views.stream().allMatch(view -> view.at("/raft_info/is_voter").asBoolean())
            && views.stream().allMatch(view -> view.path("peers").size() == peers.size())
            && peers.stream().allMatch(Peer::isReady),
        views);
  }

  private static JsonNode view(Peer peer) {
    var key = Map.of(Tokens.HEADER, Tokens.KEY);
    var url = peer.process().url();
    return RequestOutcome.to(url, "GET", "/cluster", key, Optional.empty(), RESPONSE_LIMIT)
            instanceof RequestOutcome.Responded response
        ? response.result()
        : MissingNode.getInstance();
  }

  void kill(int peer) {
    peers.get(peer).kill();
  }

  void stop(int peer) {
    peers.get(peer).terminate();
  }

  /** Runs an action while a peer's process is frozen. */
  void whilePaused(int peer, Runnable action) {
    peers.get(peer).pause();
    try {
      action.run();
    } finally {
      peers.get(peer).resume();
    }
  }

  /** Returns the number of normal peers. */
  int count() {
    return peers.size() - (hasListener ? 1 : 0);
  }

  int countWithListener() {
    return peers.size();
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

  /** Returns the errors in the peers' logs. No step or outage is a reason for one. */
  List<String> loggedErrors() {
    return peers.stream()
        .flatMap(peer -> peer.process().output().lines())
        .filter(line -> line.contains("Z ERROR "))
        .toList();
  }

  URI url(int peer) {
    return peers.get(peer).process().url();
  }

  int grpcPort(int peer) {
    return peers.get(peer).process().grpcPort();
  }

  Path folder(int peer) {
    return peers.get(peer).process().folder();
  }

  /** Returns the routes on which a request has succeeded. */
  Set<Route> usedRoutes() {
    return Set.copyOf(used);
  }

  /** Like {@link #send}, for a caller that judges errors itself. */
  Response ask(int peer, Request request) {
    var outcome = send(peer, request);
    return outcome instanceof RequestOutcome.Responded(int status, var text)
        ? new Response(request, status, text, false)
        : new Response(request, 0, outcome.toString(), false);
  }

  RequestOutcome send(int peer, Request request) {
    var headers = new HashMap<>(request.headers());
    headers.putIfAbsent(Tokens.HEADER, Tokens.KEY);
    var body = Optional.ofNullable(request.body()).map(JsonNode::toString);
    var method = request.route().method();
    var outcome =
        request.upload() == null
            ? RequestOutcome.to(url(peer), method, request.target(), headers, body, RESPONSE_LIMIT)
            : upload(peer, request.target(), headers, request.upload());
    if (outcome.isOk()) {
      used.add(request.route());
    }
    return outcome;
  }

  private RequestOutcome upload(int peer, String target, Map<String, String> headers, Path file) {
    headers.put("Content-Type", "multipart/form-data; boundary=" + BOUNDARY);
    var head = "--" + BOUNDARY + "\r\nContent-Disposition: form-data; name=\"snapshot\"\r\n\r\n";
    try (var http = new RawHttpClient(url(peer), RESPONSE_LIMIT)) {
      var form = new ByteArrayOutputStream();
      form.write(head.getBytes(StandardCharsets.UTF_8));
      Files.copy(file, form);
      form.write(("\r\n--" + BOUNDARY + "--\r\n").getBytes(StandardCharsets.UTF_8));
      var response = http.sendBytes("POST", target, headers, Optional.of(form.toByteArray()));
      return new RequestOutcome.Responded(response.status(), response.text());
    } catch (IOException e) {
      return new RequestOutcome.Lost(e.toString());
    }
  }

  @Override
  public void close() {
    cluster.close();
  }
}
