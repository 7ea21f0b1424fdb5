package io.sampo.peers;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.harness.Patience;
import io.sampo.harness.Request;
import io.sampo.harness.Response;
import io.sampo.harness.Rest;
import io.sampo.harness.Violation;
import io.sampo.harness.Waits;
import io.sampo.junit.process.Shell;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A cluster of local peer processes. The first peer bootstraps it and the others join. {@link
 * #close} stops them all. Not thread-safe.
 */
public final class LocalCluster implements AutoCloseable {
  private static final Duration CHANGE_LIMIT = Duration.ofSeconds(5);
  private static final int LAST_LINES = 60;
  public static final int MAX_VOTERS = 5;
  private static final Pattern HOSTED =
      Pattern.compile(
          "^(\\S+Z) +INFO io\\.sampo\\.cluster\\.(?:control\\.)?coordinator\\S*: .*"
              + "(?:coordinates from here|Coordinator started).*$",
          Pattern.MULTILINE);

  /**
   * Matches log lines that change a peer's control cluster membership. Only the first alternative
   * can make it a member.
   */
  private static final Pattern CONTROL =
      Pattern.compile(
          "[Cc]ontrol cluster(?: membership)?: \\w+ -> (\\w+), (?:formation|generation) (\\d+)"
              + "|control plane begins anew|Restarting the control plane|Main: Sampo ");

  private final Path folder;
  private final Optional<Links> links;

  private final List<Peer> peers = new CopyOnWriteArrayList<>();
  private final AtomicInteger numbers = new AtomicInteger();
  private final AtomicInteger names = new AtomicInteger();

  private LocalCluster(Path folder, int size, Optional<Links> links) {
    this.folder = folder;
    this.links = links;
    for (int i = 0; i < size; i++) {
      add(peers.stream().findFirst().map(Peer::uri), _ -> {});
    }
  }

  /** Creates an unstarted cluster whose peers connect directly. */
  public static LocalCluster direct(Path folder, int size) {
    return new LocalCluster(folder, size, Optional.empty());
  }

  /** Creates an unstarted cluster whose network can be partitioned. */
  public static LocalCluster cuttable(Path folder, int size) {
    return new LocalCluster(folder, size, Optional.of(new Links()));
  }

  /** Adds an unstarted peer that will join through a running peer. */
  public Peer add() {
    return addJoining(running().getFirst().uri());
  }

  /** Adds an unstarted peer that will join through the given bootstrap address. */
  public Peer addJoining(String bootstrap) {
    return add(Optional.of(bootstrap), _ -> {});
  }

  /** Adds an unstarted peer without a bootstrap address. An action gives it its own address. */
  public Peer addAlone(Consumer<Peer> place) {
    return add(Optional.empty(), place);
  }

  private Peer add(Optional<String> bootstrap, Consumer<Peer> place) {
    int number = numbers.getAndIncrement();
    var host = links.isPresent() ? "peer" + number + ".test" : "127.0.0.1";
    var peer = new Peer(number, host, folder.resolve("peer-" + number), bootstrap);
    place.accept(peer);
    links.ifPresent(network -> network.add(peer));
    peers.add(peer);
    return peer;
  }

  /** Deletes all data of a stopped peer. */
  public void wipe(Peer peer) {
    peer.disk().ifPresentOrElse(SmallDisk::erase, () -> Shell.delete(peer.storage()));
    Shell.delete(peer.process().folder().resolve("snapshots"));
  }

  /** Starts all peers at once, and waits until they form one cluster. */
  public LocalCluster start() {
    peers.forEach(Peer::launch);
    awaitAgreement();
    if (running().size() < peers.size()) {
      throw new AssertionError("a peer exited during formation\n" + logs());
    }
    return this;
  }

  public List<Peer> peers() {
    return List.copyOf(peers);
  }

  public Peer peer(int number) {
    return peers.get(number);
  }

  /** Returns the peers that are alive and not paused. */
  public List<Peer> running() {
    return peers.stream().filter(Peer::isRunning).toList();
  }

  /** Returns the views of the running peers that respond. */
  public List<ClusterView> views() {
    return running().stream().flatMap(peer -> peer.view().stream()).toList();
  }

  /** Returns all peers but these. */
  public List<Peer> others(Peer... left) {
    return peers.stream().filter(peer -> !List.of(left).contains(peer)).toList();
  }

  /** Sets a configuration key of the present peers for later starts. */
  public LocalCluster set(String key, String value) {
    peers.forEach(peer -> peer.set(key, value));
    return this;
  }

  /** Returns the lines of all logs that contain the text. */
  public List<String> logged(String text) {
    return peers.stream().flatMap(peer -> peer.logged(text).stream()).toList();
  }

  /** Heals the network, and resumes or starts the peers that do not run. */
  public void revive() {
    links.ifPresent(network -> network.proxy.heal());
    for (var peer : peers) {
      if (peer.isPaused()) {
        peer.resume();
      } else if (!peer.isRunning()) {
        peer.launch();
      }
    }
    awaitAgreement();
  }

  /** Deletes all collections. */
  public void dropCollections() {
    awaitTrue(
        "empty cluster",
        () -> {
          var names = awaitSameCollections();
          names.forEach(name -> peer(0).drop(name, Waits.LIMIT));
          return names.isEmpty();
        });
  }

  /** Stops a peer and removes it from this fixture. */
  public void discard(Peer peer) {
    release(peer);
    peers.remove(peer);
    links.ifPresent(network -> network.remove(peer));
  }

  /** Closes the disk first, because a peer cannot end while that is frozen. */
  private static void release(Peer peer) {
    peer.disk().ifPresent(SmallDisk::close);
    peer.close();
  }

  public PartitionProxy network() {
    return links().proxy;
  }

  public Links links() {
    return links.orElseThrow(() -> new IllegalStateException("peers talk directly"));
  }

  /** Returns a collection name not yet used in this cluster. */
  public String newName() {
    return "c" + names.incrementAndGet();
  }

  /** Waits for a leader and returns the peer that most peers report as leader. */
  public Peer leader() {
    return await("a leader", this::leaderNow);
  }

  private Optional<Peer> leaderNow() {
    return running().stream()
        .filter(peer -> peer.view().map(ClusterView::leads).orElse(false))
        .max(Comparator.comparingLong(peer -> peer.view().map(ClusterView::term).orElse(0L)));
  }

  public List<Peer> followers() {
    var leader = leader();
    return running().stream().filter(peer -> peer != leader).toList();
  }

  /** Returns the peer on which the coordinator last started, according to the logs. */
  public Peer coordinatorsHost() {
    return await(
        "a host of the coordinator",
        () ->
            peers.stream()
                .filter(peer -> hostedSince(peer).isPresent())
                .max(Comparator.comparing(peer -> hostedSince(peer).orElseThrow())));
  }

  /**
   * Returns whether all running peers are members of the same control cluster, according to their
   * logs.
   */
  public boolean areInControlCluster() {
    var formations = running().stream().map(LocalCluster::formationOf).distinct().toList();
    return formations.size() == 1 && formations.getFirst().isPresent();
  }

  /** Returns the number of the control cluster formation in which the peer is a full member. */
  private static Optional<String> formationOf(Peer peer) {
    return CONTROL
        .matcher(peer.process().output())
        .results()
        .reduce((_, last) -> last)
        .filter(last -> "UP".equals(last.group(1)))
        .map(last -> last.group(2));
  }

  private static Optional<String> hostedSince(Peer peer) {
    return HOSTED
        .matcher(peer.process().output())
        .results()
        .map(line -> line.group(1))
        .max(Comparator.naturalOrder());
  }

  /**
   * Waits until all running peers are ready, know each other and report the same leader and commit
   * index.
   */
  public void awaitAgreement() {
    awaitTrue("agreement", this::agree);
  }

  private boolean agree() {
    var running = running();
    var views = views();
    return views.size() == running.size()
        && views.stream().map(ClusterView::shared).distinct().count() == 1
        && views.stream().anyMatch(ClusterView::leads)
        && views.stream().filter(ClusterView::voter).count() == Math.min(views.size(), MAX_VOTERS)
        && views.stream().allMatch(view -> view.thread().equals("working"))
        && views.getFirst().peers().size() >= running.size()
        && running.stream().allMatch(Peer::isReady);
  }

  /**
   * Checks recovery after a fault: all peers must agree, then a new collection must be created,
   * then all must list it.
   */
  public void awaitHealth() {
    awaitAgreement();
    var turn = new AtomicInteger();
    var name = new AtomicReference<String>("");
    awaitOk(
        "a created collection",
        () -> {
          var asked = running();
          name.set(newName());
          return asked.get(turn.getAndIncrement() % asked.size()).create(name.get(), CHANGE_LIMIT);
        });
    awaitEverywhere(Objects.requireNonNull(name.get()));
    running().getFirst().drop(name.get(), CHANGE_LIMIT);
  }

  /** Waits until all running peers list a collection. */
  public void awaitEverywhere(String collection) {
    awaitAll(collection + " everywhere", peer -> peer.lists(collection));
  }

  /** Waits until all running peers list the same collections, and returns their names. */
  public Set<String> awaitSameCollections() {
    return await(
        "the same collections everywhere",
        () -> {
          var running = running();
          var lists = running.stream().flatMap(peer -> peer.collections().stream()).toList();
          return lists.size() == running.size() && lists.stream().distinct().count() == 1
              ? Optional.of(lists.getFirst())
              : Optional.empty();
        });
  }

  /** Polls until the condition holds. On timeout, fails with the state of all peers. */
  public void awaitTrue(String what, BooleanSupplier condition) {
    await(what, condition::getAsBoolean, holds -> holds);
  }

  /** Polls until the condition holds for all running peers. */
  public void awaitAll(String what, Predicate<Peer> condition) {
    awaitTrue(what, () -> running().stream().allMatch(condition));
  }

  /** Repeats a request until it succeeds, and returns its result. */
  public JsonNode awaitOk(String what, Supplier<Response> request) {
    return await(what, request, Response::isOk).result();
  }

  /** Repeats a request after a timeout or a server error, which a busy machine can cause. */
  public Response insist(Rest asked, Request request) {
    return await(
        "response to " + request, () -> asked.send(request), response -> !response.isOutage());
  }

  /** Polls until the supplier returns a value. */
  public <T> T await(String what, Supplier<Optional<T>> value) {
    return await(what, value, Optional::isPresent).orElseThrow();
  }

  /**
   * Polls until a value is the awaited one. Fails with the last value, at once if a peer crashes.
   */
  public <T> T await(String what, Supplier<T> poll, Predicate<T> isAwaited) {
    var last =
        Patience.alert(Waits.LIMIT)
            .poll(
                poll,
                isAwaited.or(_ -> peers.stream().anyMatch(peer -> peer.process().hasCrashed())));
    Violation.require(isAwaited.test(last), "no " + what, "%s\n%s", last, state());
    return last;
  }

  /** Describes each peer's state, one per line. */
  public String state() {
    return peers.stream().map(LocalCluster::state).collect(Collectors.joining("\n"));
  }

  private static String state(Peer peer) {
    if (!peer.isRunning()) {
      return peer
          + (peer.isPaused()
              ? " is paused"
              : peer.process().hasCrashed() ? " has crashed" : " is down");
    }
    return "%s, process %d, %s: ready %s, %s, collections %s"
        .formatted(
            peer,
            peer.process().pid(),
            peer.uri(),
            peer.isReady(),
            peer.view(),
            peer.collections().map(Set::size));
  }

  /** Returns the last lines of every peer's log. */
  public String logs() {
    return peers.stream()
        .map(peer -> "---- " + peer + "\n" + tail(peer.process().output()))
        .collect(Collectors.joining("\n"));
  }

  private static String tail(String log) {
    var lines = log.lines().toList();
    return String.join("\n", lines.subList(Math.max(0, lines.size() - LAST_LINES), lines.size()));
  }

  /** Kills all remaining peers and closes the network. */
  @Override
  public void close() {
    peers.forEach(LocalCluster::release);
    links.ifPresent(network -> network.proxy.close());
  }
}
