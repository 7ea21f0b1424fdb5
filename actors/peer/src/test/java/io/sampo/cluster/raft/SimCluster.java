package io.sampo.cluster.raft;

import io.sampo.cluster.control.metadata.ClusterState;
import io.sampo.cluster.control.metadata.PeerRegistry;
import io.sampo.cluster.control.metadata.RaftLogOperation;
import io.sampo.cluster.raft.MembershipSimulation.Guard;
import io.sampo.cluster.replication.VirtualProcess;
import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The peers of a {@link MembershipSimulation}, with their network and virtual time. */
final class SimCluster {
  static final UUID ID = new UUID(17, 18);
  static final Duration SILENCE_LIMIT = Duration.ofMillis(500);

  private static final Duration JOIN_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  private final EventScheduler time = new EventScheduler();
  private final AppliedHistory history = new AppliedHistory();
  private final List<SimPeer> peers = new ArrayList<>();
  private final SplittableRandom random;
  private final Set<Guard> guards;
  private final Trace trace;
  private final SimNetwork network;
  private final MembershipInvariants invariants;
  private final RaftSettings raftSettings;
  private final int maxVoters;
  private Consumer<SimPeer> stepListener = _ -> {};
  private long ids;
  private int forks;

  /** Creates a cluster without peers. */
  SimCluster(long seed, Set<Guard> guards, @Nullable Consumer<String> lines) {
    this.random = new SplittableRandom(seed);
    this.guards = guards;
    trace = new Trace(time::nowNanos, lines);
    network =
        new SimNetwork(
            time,
            random.split(),
            (from, to, message) -> member(to).ifPresent(there -> there.receive(from, message)));
    invariants = new MembershipInvariants(history);
    raftSettings = new RaftSettings(SILENCE_LIMIT, random.nextBoolean() ? 30 : 1000);
    maxVoters = random.nextBoolean() ? 3 : 5;
  }

  EventScheduler time() {
    return time;
  }

  AppliedHistory history() {
    return history;
  }

  SplittableRandom random() {
    return random;
  }

  Trace trace() {
    return trace;
  }

  SimNetwork network() {
    return network;
  }

  MembershipInvariants invariants() {
    return invariants;
  }

  RaftSettings raftSettings() {
    return raftSettings;
  }

  int maxVoters() {
    return maxVoters;
  }

  boolean has(Guard guard) {
    return guards.contains(guard);
  }

  UUID nextId() {
    return new UUID(19, ++ids);
  }

  VirtualProcess newProcess() {
    return new VirtualProcess(time, random.split(), e -> history.violated("a task failed: " + e));
  }

  // --- peers

  /** Starts the first peer, and waits until it is registered. */
  void found() {
    var first = MemberId.of(new PeerId(1), 0);
    var peer = add(first.peer(), "http://host-1", new RaftStartMode.Bootstrap(first, ID));
    var log = peer.member().orElseThrow().log();
    var entry = new PeerRegistry.Peer(first.value(), peer.uri(), "1", nextId());
    log.submit(new RaftLogOperation.Acquire(null, nextId()), JOIN_TIMEOUT)
        .thenCompose(_ -> log.submit(new RaftLogOperation.Announce(entry), JOIN_TIMEOUT));
    await("a first peer", JOIN_TIMEOUT, () -> registry().stays(first.peer()));
  }

  /** Starts a peer on an empty disk. */
  void add(PeerId id, String uri) {
    add(id, uri, null);
  }

  private SimPeer add(PeerId id, String uri, @Nullable RaftStartMode identity) {
    var peer = new SimPeer(this, id, uri, identity);
    peers.add(peer);
    peer.start();
    return peer;
  }

  /** Stops a peer, and discards its disk. */
  void destroy(SimPeer peer) {
    peer.crash();
    peers.remove(peer);
  }

  List<SimPeer> peers() {
    return List.copyOf(peers);
  }

  List<SimMemberProcess> members() {
    return peers.stream().flatMap(peer -> peer.member().stream()).toList();
  }

  Optional<SimPeer> peerOf(MemberId member) {
    return peers.stream().filter(peer -> peer.memberId().equals(Optional.of(member))).findFirst();
  }

  Optional<SimMemberProcess> member(MemberId id) {
    return peerOf(id).flatMap(SimPeer::member);
  }

  /** Returns the leader of the highest term. */
  Optional<SimMemberProcess> leader() {
    return members().stream()
        .filter(member -> member.view().leads())
        .max(Comparator.comparingInt(member -> member.view().term()));
  }

  /** Returns the newest registry that any peer has applied, or the leader's after a restore. */
  PeerRegistry registry() {
    return leader()
        .filter(_ -> history.mayFork())
        .map(SimMemberProcess::state)
        .orElse(invariants.latest())
        .peers();
  }

  /** Models heartbeats, by which a crash is noticed only after the silence limit. */
  boolean hears(MemberId listener, MemberId other) {
    return !network.isCut(other, listener)
        && peerOf(other).filter(peer -> peer.downFor().compareTo(SILENCE_LIMIT) < 0).isPresent();
  }

  // --- observation

  /** Sets the listener for each peer that sees the registry or its Raft status change. */
  void onStep(Consumer<SimPeer> listener) {
    stepListener = listener;
  }

  void onView(SimPeer peer, RaftMemberStatus view) {
    trace.add(
        "view",
        view.self(),
        view.role(),
        view.term(),
        view.voters().stream().sorted().toList(),
        view.members().stream().sorted().toList());
    if (view.leads()) {
      history.leads(view.term(), view.self());
    }
    if (view.condition() instanceof RaftMemberStatus.Condition.Failed(var reason, _)
        && peer.runs()) {
      history.violated("Raft failed on %s: %s".formatted(view.self(), reason));
    }
    stepListener.accept(peer);
  }

  void onFork(SimPeer peer) {
    trace.add("forked", peer.id());
    if (!history.mayFork()) {
      history.violated("NoFalseAlarm: " + peer.id());
    }
    forks++;
    peer.rejoin();
  }

  int forks() {
    return forks;
  }

  void onApplied(
      SimPeer peer, RaftMemberStatus view, long index, ClusterState before, ClusterState state) {
    if (!history.mayFork()) {
      invariants.onApplied(view, index, state);
    }
    if (!before.peers().equals(state.peers())) {
      var registry = state.peers();
      trace.add("registry", view.self(), index, registry.known().keySet(), registry.leaving());
      stepListener.accept(peer);
    }
  }

  // --- calls and time

  /** Calls another member. The request and the response may each be lost or late. */
  <T> CompletionStage<T> call(
      VirtualProcess caller,
      MemberId from,
      MemberId to,
      Duration limit,
      Function<SimMemberProcess, CompletionStage<T>> request) {
    var result = new CompletableFuture<T>();
    network.deliver(
        from,
        to,
        () ->
            member(to)
                .ifPresent(there ->
                    request
                        .apply(there)
                        .whenComplete((value, failure) ->
                            network.deliver(
                                to,
                                from,
                                () -> caller.execute(() -> complete(result, value, failure))))));
    var timeout = new ConsensusException(ConsensusException.Kind.UNKNOWN, "no response");
    caller.later(limit, () -> result.completeExceptionally(timeout));
    return result;
  }

  private static <T> void complete(
      CompletableFuture<T> result, @Nullable T value, @Nullable Throwable failure) {
    if (failure == null) {
      result.complete(value);
    } else {
      result.completeExceptionally(failure);
    }
  }

  /** Calls any member that believes to lead, from an address that no partition affects. */
  <T> CompletionStage<T> callLeader(
      VirtualProcess caller, Function<SimMemberProcess, CompletionStage<T>> request) {
    return pick(members().stream().filter(member -> member.view().leads()).toList())
        .map(leader -> call(caller, leader.id(), leader.id(), JOIN_TIMEOUT, request))
        .orElseGet(() -> CompletableFuture.failedStage(new IllegalStateException("no leader")));
  }

  <T> Optional<T> pick(List<T> from) {
    return from.isEmpty() ? Optional.empty() : Optional.of(from.get(random.nextInt(from.size())));
  }

  boolean hasFailed() {
    return history.violation() != null;
  }

  void pass(Duration duration) {
    time.run(duration.toNanos(), this::hasFailed);
  }

  /** Advances until the condition holds. Not reaching it in time violates liveness. */
  void await(String what, Duration limit, BooleanSupplier condition) {
    long deadlineNanos = time.nowNanos() + limit.toNanos();
    while (!hasFailed() && !condition.getAsBoolean()) {
      if (time.nowNanos() > deadlineNanos) {
        history.violated("NoWedge: waiting for %s%n  %s".formatted(what, describe()));
      }
      pass(POLL_INTERVAL);
    }
  }

  private String describe() {
    return peers.stream()
        .map(peer -> peer.member().map(up -> up.view().toString()).orElse(peer.id() + " is out"))
        .collect(Collectors.joining("\n  ", registry() + "\n  ", ""));
  }
}
