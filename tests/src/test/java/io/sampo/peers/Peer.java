package io.sampo.peers;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.cluster.wire.FreePortAllocator;
import io.sampo.contract.SampoProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * One server process of a test cluster, which keeps its ports, files and address across restarts.
 * One thread controls the process; any thread may send requests.
 */
public final class Peer implements AutoCloseable {
  private static final Duration REQUEST_LIMIT = Duration.ofSeconds(15);

  /** Added to the server-side timeout, so that the server responds before the client times out. */
  private static final Duration RESPONSE_SLACK = Duration.ofSeconds(5);

  private static final String MEMORY = "-Xmx256m";

  private final int number;
  private final SampoProcess process;
  private final Optional<String> bootstrap;
  private String host;
  private int p2pPort;
  private int controlPort;
  private final Map<String, String> settings = new TreeMap<>();
  private final List<String> javaOptions = new ArrayList<>();
  private Optional<PeerClock> clock = Optional.empty();
  private Optional<SmallDisk> disk = Optional.empty();
  private String scheme = "http";

  Peer(int number, String host, Path folder, Optional<String> bootstrap) {
    this.number = number;
    this.host = host;
    this.bootstrap = bootstrap;
    this.p2pPort = FreePortAllocator.next();
    this.controlPort = FreePortAllocator.next();
    this.process = SampoProcess.prepared(folder, Map.of());
  }

  /** Returns the peer's 0-based index in the cluster. */
  public int number() {
    return number;
  }

  /** Returns the URI at which other peers reach this peer. */
  public String uri() {
    return scheme + "://" + host + ":" + p2pPort;
  }

  public int p2pPort() {
    return p2pPort;
  }

  public int controlPort() {
    return controlPort;
  }

  /** Picks new peer-to-peer ports for the next start. */
  void move() {
    p2pPort = FreePortAllocator.next();
    controlPort = FreePortAllocator.next();
  }

  /** Sets the host and the peer-to-peer ports for later starts. */
  public void move(String name, int p2p, int control) {
    host = name;
    p2pPort = p2p;
    controlPort = control;
  }

  public SampoProcess process() {
    return process;
  }

  /** Sets a configuration key, such as {@code storage.node_type}, for later starts. */
  public void set(String key, String value) {
    settings.put(SampoProcess.variable(key), value);
  }

  /** Resets a configuration key to its default for later starts. */
  public void unset(String key) {
    settings.remove(SampoProcess.variable(key));
  }

  /** Sets an environment variable for later starts. */
  void setVariable(String name, String value) {
    settings.put(name, value);
  }

  /** Turns on TLS between peers for later starts, which changes the URI. */
  void enableTls() {
    scheme = "https";
    set("cluster.p2p.enable_tls", "true");
  }

  /** Sets the maximum heap size for later starts. */
  public void heap(int megabytes) {
    settings.put("SAMPO_JAVA_OPTS", "-Xmx" + megabytes + "m");
  }

  /** Adds a JVM option for later starts. */
  public void addJavaOption(String option) {
    javaOptions.add(option);
  }

  /** Gives the peer a wall clock of its own from its next start. */
  public void installClock() {
    clock = Optional.of(PeerClock.create(process.folder()));
  }

  /** Returns the clock from {@link #installClock}. */
  public Optional<PeerClock> clock() {
    return clock;
  }

  /**
   * Gives a peer that has never been started a file system of its own, which its cluster unmounts.
   *
   * @param size such as {@code 256m}
   */
  public SmallDisk installDisk(String size) {
    disk = Optional.of(SmallDisk.mount(this, size));
    return disk.get();
  }

  /** Returns the disk from {@link #installDisk}. */
  public Optional<SmallDisk> disk() {
    return disk;
  }

  /** Starts the peer without waiting for readiness. */
  public void launch() {
    launch(bootstrap, List.of());
  }

  /**
   * Starts the peer with {@code --reinit}, without waiting, to rebuild the cluster from its local
   * state.
   *
   * @param first the address of the peer that was reinitialized first; empty for that peer itself
   */
  public void launchAnew(Optional<String> first) {
    launch(first, List.of("--reinit"));
  }

  /** Starts the peer without waiting and without a bootstrap peer, so that it cannot rejoin. */
  public void launchWithoutBootstrap() {
    launch(Optional.empty(), List.of());
  }

  /** Starts the peer without waiting. If it has no data, it joins through {@code member}. */
  public void launchJoining(Peer member) {
    launch(Optional.of(member.uri()), List.of());
  }

  private void launch(Optional<String> join, List<String> flags) {
    var arguments = new ArrayList<>(flags);
    arguments.addAll(List.of("--uri", uri()));
    join.ifPresent(first -> arguments.addAll(List.of("--bootstrap", first)));
    launch(arguments, true);
  }

  /** Starts the process as a node outside any cluster, without waiting. */
  public void launchStandalone() {
    launch(List.of(), false);
  }

  /** Starts the process with exactly these arguments, without waiting. */
  public void launch(List<String> arguments, boolean clustered) {
    process.arguments(arguments);
    var environment = new TreeMap<>(settings);
    environment.put("SAMPO_BUILD", "never");
    environment.putIfAbsent("SAMPO_JAVA_OPTS", MEMORY);
    javaOptions.forEach(
        option -> environment.merge("SAMPO_JAVA_OPTS", " " + option, String::concat));
    clock.ifPresent(own -> environment.putAll(own.environment()));
    // The bootstrap peer starts at the same time, and competes for the same CPUs.
    environment.putIfAbsent("QDRANT__CLUSTER__CONSENSUS__BOOTSTRAP_TIMEOUT_SEC", "60");
    environment.put("QDRANT__CLUSTER__ENABLED", Boolean.toString(clustered));
    environment.put("QDRANT__CLUSTER__P2P__PORT", Integer.toString(p2pPort));
    environment.put("QDRANT__CLUSTER__P2P__CONTROL_PORT", Integer.toString(controlPort));
    process.environment(environment);
    process.launch();
    clock.ifPresent(own -> own.attach(process.pid()));
  }

  /** Starts the peer and waits until it is ready. */
  public void start(Duration limit) {
    launch();
    process.awaitReady(limit);
  }

  public void kill() {
    process.kill();
  }

  /** Stops the peer gracefully and returns its exit code. */
  public int terminate() {
    return process.stop();
  }

  /** Freezes the process with SIGSTOP. Its connections stay open. */
  public void pause() {
    process.pause();
  }

  public void resume() {
    process.resume();
  }

  /** Returns whether the peer's log contains the text. */
  public boolean logs(String text) {
    return process.output().contains(text);
  }

  public boolean isPaused() {
    return process.isAlive() && !process.isRunning();
  }

  /** Returns whether the process is alive and not paused. */
  public boolean isRunning() {
    return process.isRunning();
  }

  public boolean isReady() {
    return get("/readyz").isOk();
  }

  public RequestOutcome get(String path) {
    return RequestOutcome.to(process.url(), "GET", path, Optional.empty(), REQUEST_LIMIT);
  }

  /** Sends a request for which the server may take up to {@code limit}. */
  public RequestOutcome send(String method, String path, Optional<String> body, Duration limit) {
    return RequestOutcome.to(process.url(), method, path, body, limit.plus(RESPONSE_SLACK));
  }

  /** Sends a request that must succeed, and returns its result. An empty body is omitted. */
  public JsonNode call(String method, String path, String body, Duration limit) {
    var outcome = send(method, path, Optional.of(body).filter(text -> !text.isEmpty()), limit);
    if (outcome instanceof RequestOutcome.Responded response && response.isOk()) {
      return response.result();
    }
    throw new AssertionError("%s %s %s on %s: %s".formatted(method, path, body, this, outcome));
  }

  /** Creates a small collection of one shard. */
  public RequestOutcome create(String collection, Duration limit) {
    return send(
        "PUT",
        "/collections/" + collection + "?timeout=" + limit.toSeconds(),
        Optional.of("{\"vectors\": {\"size\": 2, \"distance\": \"Dot\"}, \"shard_number\": 1}"),
        limit);
  }

  public RequestOutcome drop(String collection, Duration limit) {
    return send(
        "DELETE",
        "/collections/" + collection + "?timeout=" + limit.toSeconds(),
        Optional.empty(),
        limit);
  }

  /** Returns the peer's view of the cluster, or empty if the request fails. */
  public Optional<ClusterView> view() {
    return get("/cluster") instanceof RequestOutcome.Responded given && given.status() == 200
        ? Optional.of(ClusterView.of(given.result()))
        : Optional.empty();
  }

  /** Returns all collection names, or empty if the request fails. */
  public Optional<Set<String>> collections() {
    if (!(get("/collections") instanceof RequestOutcome.Responded given) || given.status() != 200) {
      return Optional.empty();
    }
    var names = new TreeSet<String>();
    for (JsonNode collection : given.result().path("collections")) {
      if (!names.add(collection.path("name").asText())) {
        throw new IllegalStateException("listed twice: " + given.text());
      }
    }
    return Optional.of(names);
  }

  @Override
  public void close() {
    process.close();
    clock.ifPresent(PeerClock::detach);
  }

  @Override
  public String toString() {
    return "peer " + number;
  }
}
