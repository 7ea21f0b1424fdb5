package io.sampo.fault.operator;

import io.sampo.harness.Layout;
import io.sampo.harness.Program;
import io.sampo.harness.Request;
import io.sampo.harness.Response;
import io.sampo.harness.Rest;
import io.sampo.harness.Waits;
import io.sampo.peers.ClusterView;
import io.sampo.peers.Peer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * A peer as its operator knows it: a name, an IP address, a volume and a start script. The round's
 * thread changes it; any thread may send requests.
 */
final class Machine implements Rest {
  private static final Duration REQUEST_LIMIT = Duration.ofSeconds(65);
  private static final int LAST_LINES = 8;

  final Peer peer;
  private final Map<StartFlag, List<String>> flags = new EnumMap<>(StartFlag.class);
  private final Map<Integer, String> errors = new ConcurrentHashMap<>();
  private boolean clustered = true;
  private Optional<Long> fixedId = Optional.empty();
  private Optional<Long> id = Optional.empty();
  private int logLengthAtStart;
  private Set<String> filesAtStart = Set.of();
  private volatile boolean started;
  private volatile boolean outside;

  Machine(Peer peer) {
    this.peer = peer;
  }

  /** Gives it another host name, and so another URI, from its next start. */
  void rename(String next) {
    peer.move(next, peer.p2pPort(), peer.controlPort());
    set(StartFlag.URI, peer.uri());
  }

  Volume volume() {
    return new Volume(peer.storage());
  }

  /** Returns the peer id that it last reported, or that its settings or its volume give it. */
  Optional<Long> id() {
    return id;
  }

  boolean hasId(long other) {
    return id.equals(Optional.of(other));
  }

  /** Sets {@code cluster.peer_id}. */
  void fixId(Optional<Long> next) {
    fixedId = next;
    id = next;
    next.ifPresentOrElse(
        value -> peer.set("cluster.peer_id", value.toString()),
        () -> peer.unset("cluster.peer_id"));
  }

  void wipe() {
    volume().wipe();
    id = fixedId;
  }

  /** Takes a copy of a running machine's volume and settings, as a cloned virtual machine does. */
  void cloneFrom(Machine original) {
    original.copyVolumeTo(volume());
    fixId(original.fixedId);
    id = original.id;
  }

  /** Keeps a copy of one instant of the running machine's volume, as a disk snapshot does. */
  void takeImage() {
    copyVolumeTo(image());
  }

  /** Puts the copy from {@link #takeImage} in the place of the stopped machine's volume. */
  void restoreImage() {
    volume().swapWith(image());
    image().wipe();
  }

  private Volume image() {
    return new Volume(peer.process().folder().resolve("image"));
  }

  private void copyVolumeTo(Volume copy) {
    peer.copyWhilePaused(volume().folder(), copy.folder());
  }

  /** Exchanges the volumes, and with them any configured peer ids. */
  void swapVolumeWith(Machine other) {
    volume().swapWith(other.volume());
    var ownFixedId = fixedId;
    var ownId = id;
    fixId(other.fixedId);
    id = other.id;
    other.fixId(ownFixedId);
    other.id = ownId;
  }

  void set(StartFlag flag, String... values) {
    flags.put(flag, List.of(values));
  }

  void unset(StartFlag flag) {
    flags.remove(flag);
  }

  void bootstrapFrom(Machine other) {
    set(StartFlag.BOOTSTRAP, other.peer.uri());
  }

  void enableCluster(boolean enabled) {
    clustered = enabled;
  }

  /** Leaves only {@code --uri} in the start script, with clustering enabled. */
  void resetScript() {
    flags.clear();
    set(StartFlag.URI, peer.uri());
    clustered = true;
  }

  /**
   * Declares that it runs apart from the cluster on purpose, so that clients and checks skip it.
   */
  void setOutside(boolean next) {
    outside = next;
  }

  /** Runs the start script without waiting, and describes it. */
  String launch() {
    var arguments = new ArrayList<String>();
    flags.forEach((flag, values) -> {
      arguments.add(flag.text());
      arguments.addAll(values);
    });
    logLengthAtStart = peer.process().output().length();
    filesAtStart = volume().replicaFiles();
    peer.launch(arguments, clustered);
    started = true;
    return String.join(" ", arguments) + (clustered ? "" : " without cluster.enabled");
  }

  void stop(boolean gracefully) {
    started = false;
    if (gracefully && isRunning()) {
      peer.terminate();
    }
    peer.close();
  }

  boolean isRunning() {
    return peer.process().isAlive();
  }

  /** Returns whether its process has ended by itself. */
  boolean hasExited() {
    return started && !isRunning();
  }

  boolean isInside() {
    return started && !outside && isRunning();
  }

  /** Returns whether a load balancer would send it requests. */
  boolean serves() {
    return isInside() && peer.isReady();
  }

  /** Asks for its view of the cluster, and remembers its peer id. */
  Optional<ClusterView> view() {
    var view =
        isInside() ? peer.view().filter(own -> own.peerId() != 0) : Optional.<ClusterView>empty();
    view.ifPresent(own -> id = Optional.of(own.peerId()));
    return view;
  }

  /** Describes its layout of a collection, unless that meets a condition. */
  Optional<String> layoutUnless(String collection, Predicate<Layout> condition) {
    var layout = Layout.read(this, collection);
    return Waits.unless(
        layout.filter(condition).isPresent(), this + " has " + collection + " as " + layout);
  }

  /** Describes a collection of the clients that it does not show at rest. */
  Optional<String> unsettled() {
    return Target.COLLECTIONS.stream()
        .flatMap(collection -> layoutUnless(collection, Layout::isSettled).stream())
        .findFirst();
  }

  /** Returns the end of the log of its last start. */
  String lastWords() {
    var lines = peer.process().output().substring(logLengthAtStart).lines().toList();
    return String.join("\n", lines.subList(Math.max(0, lines.size() - LAST_LINES), lines.size()));
  }

  boolean hasReplicaFilesOfItsStart() {
    return filesAtStart.equals(volume().replicaFiles());
  }

  @Override
  public Response send(Request request) {
    var response = peer.within(REQUEST_LIMIT).send(request);
    if (!response.isOk()) {
      errors.putIfAbsent(
          response.status(),
          "%s %s with %s".formatted(request.method(), request.target(), response));
    }
    return response;
  }

  /** Runs a command against it, with {@code --json}. Its words are separated by spaces. */
  Program.Result cli(String command) {
    return peer.cli(List.of((command + " --json --url " + peer.process().url()).split(" ")))
        .apart()
        .within(Waits.LIMIT)
        .run();
  }

  /** Describes the first request since {@link #forgetErrors} that failed with a status. */
  Optional<String> error(int status) {
    return Optional.ofNullable(errors.get(status));
  }

  void forgetErrors() {
    errors.clear();
  }

  @Override
  public String toString() {
    return peer.toString();
  }
}
