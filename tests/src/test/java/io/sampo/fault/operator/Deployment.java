package io.sampo.fault.operator;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import com.google.errorprone.annotations.FormatMethod;
import io.sampo.cluster.wire.FreePortAllocator;
import io.sampo.harness.Layout;
import io.sampo.harness.Patience;
import io.sampo.harness.Request;
import io.sampo.harness.Response;
import io.sampo.harness.Rest;
import io.sampo.peers.HostsFile;
import io.sampo.peers.LocalCluster;
import io.sampo.peers.Peer;
import io.sampo.peers.PeerCertificates;
import io.sampo.peers.SlowSync;
import io.sampo.peers.SmallDisk;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.commons.io.function.Uncheck;

/**
 * The machines of a round. Like containers, they share their port numbers, and each has a host name
 * and an address of its own, so that one can take another's place.
 */
final class Deployment implements Rest, AutoCloseable {
  static final String JOURNAL = "journal.log";
  static final Duration GRACE = Duration.ofSeconds(8);
  static final String API_KEY = "the-key-of-the-cluster";

  /** Long enough that a busy machine does not look like a failed peer. */
  private static final int SILENCE_LIMIT_MILLIS = 4_000;

  /** The first handshakes of a JVM take seconds on a busy machine. */
  private static final int HANDSHAKE_LIMIT_MILLIS = 8_000;

  private static final int FIRST_OCTET = 10;

  private final RoundPlan plan;
  private final Path folder;
  final LocalCluster cluster;
  private final HostsFile hosts;
  private final Optional<PeerCertificates> certificates;
  private final Optional<SlowSync> slowSync;
  private final int p2pPort = FreePortAllocator.next();
  private final int controlPort = FreePortAllocator.next();
  private final List<Machine> machines = new CopyOnWriteArrayList<>();
  private int names;
  private int addresses;

  Deployment(RoundPlan plan, Path folder) {
    this.plan = plan;
    this.folder = folder;
    this.cluster =
        plan.needs(Equipment.LINKS)
            ? LocalCluster.cuttable(folder, 0)
            : LocalCluster.direct(folder, 0);
    this.hosts = new HostsFile(folder.resolve("hosts"));
    this.certificates =
        ifNeeded(Equipment.TLS, () -> PeerCertificates.create(folder.resolve("tls")));
    this.slowSync = ifNeeded(Equipment.SLOW_SYNC, () -> SlowSync.build(folder, Calm.SYNC_DELAY));
  }

  private <T> Optional<T> ifNeeded(Equipment equipment, Supplier<T> factory) {
    return plan.needs(equipment) ? Optional.of(factory.get()) : Optional.empty();
  }

  /** Adds a line to the journal of what the operator did, with a time that matches the logs. */
  @FormatMethod
  void note(String format, Object... arguments) {
    var line = Instant.now().truncatedTo(ChronoUnit.MILLIS) + " " + format.formatted(arguments);
    Uncheck.run(() -> Files.writeString(folder.resolve(JOURNAL), line + "\n", CREATE, APPEND));
  }

  /** Adds a stopped machine with an empty volume, whose script has only {@code --uri}. */
  Machine add() {
    var peer =
        cluster.addAlone(one -> {
          one.move(newName(), p2pPort, controlPort);
          one.listenOn(newAddress());
        });
    // The peers restart too often for the optimizing compiler and the warm-up to pay.
    peer.addJavaOption("-XX:TieredStopAtLevel=1 -Dsampo.simd=false");
    peer.set("storage.warm_up", "false");
    peer.set("storage.snapshots_path", snapshots().toString());
    equip(peer);
    var machine = new Machine(peer);
    machine.resetScript();
    machine.fixId(Optional.of(peer.number() + 1L).filter(_ -> plan.fixesIds()));
    if (!plan.needs(Equipment.LINKS)) {
      hosts.install(peer);
    }
    machines.add(machine);
    publishNames();
    return machine;
  }

  private void equip(Peer peer) {
    if (!plan.needs(Equipment.DEFAULT_TIMEOUTS)) {
      peer.set("cluster.consensus.silence_limit_ms", Integer.toString(SILENCE_LIMIT_MILLIS));
      if (plan.needs(Equipment.TLS)) {
        peer.set("cluster.connection_timeout_ms", Integer.toString(HANDSHAKE_LIMIT_MILLIS));
      }
    }
    if (plan.needs(Equipment.SHORT_GRACE)) {
      peer.set("cluster.recovery.grace_s", Long.toString(GRACE.toSeconds()));
    }
    if (plan.needs(Equipment.API_KEY)) {
      peer.requireKey(API_KEY);
    }
    if (plan.needs(Equipment.DISKS)) {
      peer.installDisk(SmallDisk.DEFAULT_SIZE);
    }
    if (plan.needs(Equipment.CLOCKS)) {
      peer.installClock();
    }
    certificates.ifPresent(files -> files.install(peer));
    slowSync.ifPresent(library -> library.install(peer));
  }

  PeerCertificates certificates() {
    return certificates.orElseThrow();
  }

  /** Returns the folder of snapshots and backups, which all machines share. */
  Path snapshots() {
    return folder.resolve("snapshots");
  }

  String newName() {
    return plan.nameFormat().formatted(names++);
  }

  String newAddress() {
    return "127.0.0." + (FIRST_OCTET + addresses++);
  }

  /** Makes each machine's name resolve to its address, and all other names to nothing. */
  void publishNames() {
    hosts.publish(cluster.peers().stream().collect(Collectors.toMap(Peer::host, Peer::address)));
  }

  /** Restores the usual scripts, in which all machines but the first bootstrap from the first. */
  void resetScripts() {
    machines.forEach(Machine::resetScript);
    machines.stream().skip(1).forEach(machine -> machine.bootstrapFrom(machines.getFirst()));
  }

  void launch(Machine machine) {
    note("start %s on %s: %s", machine, machine.peer.address(), machine.launch());
  }

  /** Starts the machines, and waits until each is ready or has refused. */
  void start(List<Machine> some) {
    some.forEach(this::launch);
    some.forEach(this::awaitOutcome);
  }

  /**
   * Waits until a start has an outcome. Staying unready is one, because a peer may wait for others.
   */
  void awaitOutcome(Machine machine) {
    awaitListening(machine);
    Patience.SHORT.allows(() ->
        !machine.isRunning()
            || machine.peer.isReady()
            || machine.view().filter(view -> view.thread().startsWith("stopped")).isPresent());
    machine.view();
  }

  /** Waits until the machine responds or has exited. */
  void awaitListening(Machine machine) {
    Breach.STUCK.unlessEventually(
        machine + " neither listens nor exits",
        () -> !machine.isRunning() || machine.peer.get("/livez").isOk());
  }

  void stop(Machine machine, boolean gracefully) {
    note("%s %s", gracefully ? "stop" : "kill", machine);
    machine.stop(gracefully);
  }

  /** Gives up a machine and its volume for good. Its name no longer resolves. */
  void discard(Machine machine) {
    note("discard %s", machine);
    machine.stop(false);
    machines.remove(machine);
    cluster.discard(machine.peer);
    publishNames();
  }

  List<Machine> machines() {
    return List.copyOf(machines);
  }

  List<Machine> others(Machine machine) {
    return machines.stream().filter(other -> other != machine).toList();
  }

  int size() {
    return machines.size();
  }

  /** Returns whether more than half of the machines run as a part of the cluster. */
  boolean hasMajority() {
    return machines.stream().filter(Machine::isInside).count() > size() / 2;
  }

  List<Machine> serving() {
    return machines.stream().filter(Machine::serves).toList();
  }

  Optional<Machine> withId(long id) {
    return machines.stream().filter(machine -> machine.hasId(id)).findFirst();
  }

  Optional<Machine> leader() {
    return machines.stream()
        .filter(machine -> machine.view().filter(own -> own.leader() == own.peerId()).isPresent())
        .findFirst();
  }

  /** Like {@link Rest#create}, with more time. */
  @Override
  public Response create(String collection, String... members) {
    return send(Request.creation(collection, members).parameter("timeout", 50));
  }

  void drop(String collection) {
    delete("/collections/" + collection + "?timeout=50");
  }

  /** Returns the first complaint about any of some machines. */
  static Optional<String> first(List<Machine> some, Function<Machine, Optional<String>> complaint) {
    return some.stream().flatMap(machine -> complaint.apply(machine).stream()).findFirst();
  }

  Layout layout(String collection) {
    return Layout.of(read(Layout.path(collection)));
  }

  Layout layout(Machine asked, String collection) {
    return Layout.of(through(asked).read(Layout.path(collection)));
  }

  /** Repeats a request until it succeeds on a serving machine. */
  @Override
  public Response send(Request request) {
    return insist(this::serving, request);
  }

  /** Returns a client that repeats a request until it succeeds on this machine. */
  Rest through(Machine asked) {
    return request -> insist(() -> List.of(asked), request);
  }

  private static Response insist(Supplier<List<Machine>> asked, Request request) {
    var successes = new ArrayList<Response>();
    var hasFailedOtherwise = new AtomicBoolean();
    Breach.STUCK.ifLasting(() -> {
      var outcome = "no peer is ready";
      for (var machine : asked.get()) {
        var response = machine.send(request);
        // An earlier attempt that got no result may have created the object all the same.
        boolean exists = response.text().contains("already exists");
        if (response.isOk()
            || (exists && hasFailedOtherwise.get() && request.method().equals("PUT"))) {
          successes.add(
              response.isOk() ? response : new Response(request, 200, "{\"result\":true}"));
          return Optional.empty();
        }
        hasFailedOtherwise.compareAndSet(false, !exists);
        outcome = response.toString();
      }
      return Optional.of("%s %s fails: %s".formatted(request.method(), request.target(), outcome));
    });
    return successes.getFirst();
  }

  @Override
  public void close() {
    cluster.close();
  }
}
