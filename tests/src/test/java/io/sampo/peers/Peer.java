package io.sampo.peers;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.cluster.wire.FreePortAllocator;
import io.sampo.contract.SampoProcess;
import io.sampo.harness.Program;
import io.sampo.harness.Request;
import io.sampo.harness.Response;
import io.sampo.harness.Rest;
import io.sampo.harness.Waits;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.commons.io.function.Uncheck;

/**
 * One server process of a test cluster, which keeps its ports, files and address across restarts.
 * One thread controls the process; any thread may send requests.
 */
public final class Peer implements Rest, AutoCloseable {
  /** For the requests of a poll, which may meet a peer that has just been paused. */
  private static final Duration POLL_LIMIT = Duration.ofSeconds(15);

  /** Added to the server-side timeout, so that the server responds before the client times out. */
  private static final Duration RESPONSE_SLACK = Duration.ofSeconds(5);

  private static final String MEMORY = "-Xmx256m";

  private final int number;
  private final SampoProcess process;
  private final Optional<String> bootstrap;
  private String host;
  private String address = "127.0.0.1";
  private int p2pPort;
  private int controlPort;
  private final Map<String, String> settings = new TreeMap<>();
  private final List<String> javaOptions = new ArrayList<>();
  private Optional<PeerClock> clock = Optional.empty();
  private Optional<SmallDisk> disk = Optional.empty();
  private String scheme = "http";
  private volatile Optional<String> key = Optional.empty();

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

  public String host() {
    return host;
  }

  public String address() {
    return address;
  }

  /** Sets the IP address on which it listens for other peers from its next start. */
  public void listenOn(String next) {
    address = next;
    set("cluster.p2p.host", next);
  }

  public int p2pPort() {
    return p2pPort;
  }

  public int controlPort() {
    return controlPort;
  }

  /** Picks new peer-to-peer ports for the next start. */
  public void move() {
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

  public Path storage() {
    return process.folder().resolve("storage");
  }

  /** Sets a configuration key, such as {@code storage.node_type}, for later starts. */
  public void set(String name, String value) {
    settings.put(SampoProcess.variable(name), value);
  }

  /** Makes the peer demand an API key from its next start, and its requests carry that key. */
  public void requireKey(String apiKey) {
    set("service.api_key", apiKey);
    key = Optional.of(apiKey);
  }

  /** Resets a configuration key to its default for later starts. */
  public void unset(String name) {
    settings.remove(SampoProcess.variable(name));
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
    clock = Optional.of(new PeerClock(process.folder()));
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
    disk = Optional.of(new SmallDisk(this, size));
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
  public void start() {
    launch();
    process.awaitReady(Waits.LIMIT);
  }

  /** Stops the peer gracefully, and starts it again. */
  public void restart() {
    terminate();
    start();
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

  /** Copies a directory of the running peer at one instant, as a snapshot of its disk does. */
  public void copyWhilePaused(Path source, Path target) {
    pause();
    try {
      copy(source, target);
    } finally {
      resume();
    }
  }

  /** Replaces a file that a running peer reads, at one instant. */
  static void replace(Path file, CharSequence text) {
    var next = file.resolveSibling(file.getFileName() + ".next");
    Uncheck.run(
        () -> Files.move(Files.writeString(next, text), file, StandardCopyOption.ATOMIC_MOVE));
  }

  /** Copies a directory. It keeps the holes of the WALs, which add up to gigabytes. */
  public static void copy(Path source, Path target) {
    Program.of("cp", "-R", source, target).succeed();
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
    return within(POLL_LIMIT).get("/readyz").isOk();
  }

  @Override
  public Response send(Request request) {
    return key.map(own -> process.with(KEY_HEADER, own)).orElse(process).send(request);
  }

  /** Returns a {@code sampo} command that talks to this peer. */
  public Program cli(List<String> arguments) {
    var program = SampoProcess.cli(arguments).with("SAMPO_URL", process.url());
    return key.map(own -> program.with("SAMPO_API_KEY", own)).orElse(program);
  }

  /** Returns the id of the running peer. */
  public long id() {
    return read("/cluster").path("peer_id").asLong();
  }

  /** Asks this peer to remove another, with a query such as {@code force=true}. */
  public Response remove(long id, String query) {
    return delete("/cluster/peer/" + id + (query.isEmpty() ? "" : "?" + query));
  }

  /** Asks this peer to drain and remove another, which must succeed. */
  public void drain(Peer leaving) {
    assertThat(remove(leaving.id(), "drain=true&timeout=60").result()).hasToString("true");
  }

  /** Creates a small collection of one shard. */
  public Response create(String collection, Duration limit) {
    return send(timed(Request.creation(collection, "'shard_number': 1"), limit));
  }

  public Response drop(String collection, Duration limit) {
    return send(timed(Request.of("DELETE", "/collections/" + collection, ""), limit));
  }

  /** Gives the server a timeout, which ends before the client's. */
  public static Request timed(Request request, Duration limit) {
    return request.parameter("timeout", limit.toSeconds()).within(limit.plus(RESPONSE_SLACK));
  }

  /** Returns the peer's view of the cluster, or empty if the request fails. */
  public Optional<ClusterView> view() {
    return within(POLL_LIMIT).get("/cluster").ifOk().map(ClusterView::of);
  }

  /** Returns all collection names, or empty if the request fails. */
  public Optional<Set<String>> collections() {
    return within(POLL_LIMIT).get("/collections").ifOk().map(Peer::namesIn);
  }

  private static Set<String> namesIn(JsonNode result) {
    var names = result.findValuesAsText("name");
    assertThat(names).doesNotHaveDuplicates();
    return new TreeSet<>(names);
  }

  /** Returns whether the peer lists the collection. */
  public boolean lists(String collection) {
    return collections().map(names -> names.contains(collection)).orElse(false);
  }

  /** Returns the lines of the log that contain the text. */
  public List<String> logged(String text) {
    return process.output().lines().filter(line -> line.contains(text)).toList();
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
