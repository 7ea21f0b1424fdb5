package io.sampo.cluster.raft;

import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.membership.BalancerState;
import io.sampo.cluster.control.metadata.MetadataFixtures;
import io.sampo.cluster.control.metadata.PeerRegistry;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Simulates an operator who grows a cluster, shrinks it to one peer and grows it again, and who
 * also wipes, moves and drains peers at random. Peers crash, most often just after a step of a
 * change, and the network fails. {@link MembershipInvariants} hold throughout. Once the faults end,
 * every removal and admission must complete, and the cluster must accept a change. Finally, its
 * disks are restored from copies of different moments.
 */
final class MembershipSimulation {
  private static final int STEPS = 32;
  private static final int MAX_PEERS = 5;
  private static final int MAX_STEP_MILLIS = 800;
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration HEALING_TIME = Duration.ofSeconds(60);

  /** After this long, no leader counts a crashed voter as responsive. */
  private static final Duration NOTICE_TIME = Duration.ofSeconds(1);

  /** After this long, no late message is on its way. */
  private static final Duration LONGEST_DELAY = Duration.ofSeconds(5);

  /** A safety rule that can be disabled, to show that the simulation needs it. */
  enum Guard {
    /** A peer leaves Raft before it leaves the registry. */
    STAGED_REMOVAL;

    static final Set<Guard> ALL = Set.copyOf(EnumSet.allOf(Guard.class));

    Set<Guard> others() {
      return EnumSet.complementOf(EnumSet.of(this));
    }
  }

  /**
   * The result of a run.
   *
   * @param removals the calls that returned true
   * @param regrowths how often the cluster grew again after it had shrunk to one peer
   * @param forks the members that were replaced after the restore
   */
  record Report(
      Optional<String> violation,
      long traceHash,
      int removals,
      int wipes,
      int crashes,
      int regrowths,
      int forks) {}

  private final SimCluster cluster;
  private final SplittableRandom random;
  private final List<Runnable> actions = new ArrayList<>();
  private boolean hasFaults;
  private int targetSize;
  private int lastHost = 1;
  private long lastPeer = 1;
  private boolean hasShrunk;
  private int removals;
  private int wipes;
  private int crashes;
  private int regrowths;

  MembershipSimulation(long seed, Set<Guard> guards, @Nullable Consumer<String> lines) {
    this.cluster = new SimCluster(seed, guards, lines);
    this.random = cluster.random().split();
  }

  Report run() {
    try (var _ = new SwallowedErrors(cluster.history()::violated)) {
      cluster.found();
      grow(random.nextInt(2, MAX_PEERS + 1));
      startFaults();
      for (int step = 0; step < STEPS && !cluster.hasFailed(); step++) {
        followSize();
        cluster.pick(actions).orElseThrow().run();
        cluster.pass(Duration.ofMillis(random.nextInt(MAX_STEP_MILLIS)));
      }
      heal();
      if (!cluster.hasFailed()) {
        restoreDisks();
      }
    } catch (RuntimeException | AssertionError e) {
      cluster.history().violated("the simulation failed: " + e);
    }
    return new Report(
        Optional.ofNullable(cluster.history().violation()),
        cluster.trace().hash(),
        removals,
        wipes,
        crashes,
        regrowths,
        cluster.forks());
  }

  private void grow(int size) {
    while (cluster.peers().size() < size) {
      addPeer();
    }
    cluster.await("a settled cluster", HEALING_TIME, this::isSettled);
    targetSize = 1;
  }

  private void startFaults() {
    hasFaults = true;
    cluster.network().faults(random.nextInt(3) * 0.01, random.nextInt(3) * 0.03, chance(0.004));
    double killRate = random.nextInt(3) * 0.04;
    cluster.onStep(peer -> {
      if (hasFaults && random.nextDouble() < killRate) {
        var victim = random.nextBoolean() ? peer : cluster.pick(cluster.peers()).orElse(peer);
        cluster.time().after(random.nextLong(4_000_000), () -> crash(victim));
      }
    });
    may(12, this::resize);
    may(1, this::addPeer);
    may(2, this::removeAny);
    may(1, this::removeTwo);
    may(1, this::cancelDrain);
    may(2, this::wipe);
    may(1, this::move);
    may(2, this::changeCollections);
    may(1, this::transferLeadership);
    may(1, () -> cluster.pick(cluster.peers()).ifPresent(this::crash));
    may(1, () -> cluster.pick(cluster.peers()).ifPresent(this::crashInWrite));
    may(1, this::isolate);
  }

  private double chance(double rate) {
    return random.nextBoolean() ? rate : 0;
  }

  /** Registers an action with its weight, which some seeds triple. */
  private void may(int weight, Runnable action) {
    actions.addAll(Collections.nCopies(weight * (random.nextInt(4) == 0 ? 3 : 1), action));
  }

  // --- the operator

  /** Turns from shrinking to growing at one peer, and back at a random size. */
  private void followSize() {
    int size = cluster.registry().known().size();
    if (size == 1 && targetSize == 1) {
      hasShrunk = true;
      targetSize = random.nextInt(2, MAX_PEERS + 1);
    } else if (targetSize > 1 && size >= targetSize) {
      targetSize = 1;
    }
    if (hasShrunk && cluster.leader().filter(up -> up.view().voters().size() > 1).isPresent()) {
      hasShrunk = false;
      regrowths++;
    }
  }

  private void resize() {
    if (targetSize == 1) {
      removeAny();
    } else {
      addPeer();
    }
  }

  /** Starts a new peer, or replaces the disk of a removed one, which may not know of that yet. */
  private void addPeer() {
    var removed = cluster.peers().stream().filter(this::wasRemoved).toList();
    if (!removed.isEmpty() && random.nextBoolean()) {
      replace(cluster.pick(removed).orElseThrow());
    } else if (cluster.peers().size() - removed.size() < MAX_PEERS) {
      cluster.add(new PeerId(++lastPeer), newUri());
    }
  }

  private String newUri() {
    return "http://host-" + ++lastHost;
  }

  private boolean wasRemoved(SimPeer peer) {
    return peer.memberId().filter(cluster.registry()::wasRemoved).isPresent();
  }

  /** Starts an empty disk at the peer's address, with its id or a new one. */
  private void replace(SimPeer peer) {
    cluster.destroy(peer);
    cluster.add(random.nextBoolean() ? peer.id() : new PeerId(++lastPeer), peer.uri());
  }

  private List<PeerId> registered() {
    return cluster.registry().known().keySet().stream().map(PeerId::new).toList();
  }

  /** Returns any member, also one that lags or was removed without knowing it. */
  private Optional<SimMemberProcess> anyMember() {
    return cluster.pick(cluster.members().stream().filter(member -> !member.hasLeft()).toList());
  }

  private void removeAny() {
    var leader = cluster.leader().map(member -> member.id().peer());
    leader
        .filter(_ -> random.nextBoolean())
        .or(() -> cluster.pick(registered()))
        .ifPresent(peer ->
            anyMember()
                .ifPresent(asked -> {
                  if (random.nextInt(4) == 0) {
                    trust(asked, peer, asked.remover().drain(peer, CALL_TIMEOUT));
                  } else {
                    remove(asked, peer, random.nextInt(4) > 0);
                  }
                }));
  }

  private void removeTwo() {
    removeAny();
    removeAny();
  }

  private void remove(SimMemberProcess asked, PeerId peer, boolean force) {
    trust(asked, peer, asked.remover().remove(peer, force, CALL_TIMEOUT));
  }

  /** Believes a result of true, and mostly destroys the peer at once. */
  private void trust(SimMemberProcess asked, PeerId peer, CompletionStage<Boolean> removal) {
    var member =
        peer.equals(asked.id().peer())
            ? Optional.of(asked.id())
            : cluster.registry().of(peer).map(PeerRegistry.Peer::memberId);
    cluster.trace().add("remove", member, "through", asked.id());
    removal.whenCompleteAsync(
        (removed, failure) -> {
          cluster.trace().add("removed", member, failure == null ? removed : failure);
          if (failure == null && removed && member.isPresent()) {
            removals++;
            cluster.invariants().onReleased(member.get());
            cluster
                .peerOf(member.get())
                .filter(_ -> random.nextInt(3) > 0)
                .ifPresent(cluster::destroy);
          }
        },
        task -> cluster.time().after(0, task));
  }

  private void cancelDrain() {
    anyMember()
        .ifPresent(asked -> cluster.pick(registered()).ifPresent(asked.balancer()::cancelDrain));
  }

  /** Creates a collection on the peers that a member knows, however stale, or deletes it. */
  private void changeCollections() {
    anyMember()
        .ifPresent(asked -> {
          var hosts =
              asked.state().peers().known().keySet().stream()
                  .filter(_ -> random.nextBoolean())
                  .map(PeerId::new)
                  .toList();
          asked.execute(
              hosts.isEmpty() || asked.state().catalog().resolve("c").isPresent()
                  ? new CatalogCommand.DeleteCollection("c")
                  : new CatalogCommand.CreateCollection(
                      "c",
                      cluster.nextId(),
                      MetadataFixtures.collection("c", null).config(),
                      Map.of(new ShardId(0), hosts),
                      ReplicaState.ACTIVE));
        });
  }

  private void move() {
    cluster.pick(cluster.peers()).ifPresent(peer -> peer.move(newUri()));
  }

  // --- faults

  /** Stops a peer, and later replaces its disk if the group has a majority without it. */
  private void wipe() {
    cluster
        .pick(cluster.peers())
        .ifPresent(peer -> {
          peer.crash();
          later(
              NOTICE_TIME,
              () -> {
                if (hasFaults && cluster.peers().contains(peer) && isDispensable(peer)) {
                  wipes++;
                  replace(peer);
                } else {
                  restart(peer);
                }
              });
        });
  }

  private boolean isDispensable(SimPeer peer) {
    return peer.downFor().compareTo(NOTICE_TIME) >= 0
        && cluster.registry().staying().size() > 1
        && cluster
            .leader()
            .map(SimMemberProcess::view)
            .filter(view -> view.commit() == view.last())
            .filter(view -> {
              long responsive =
                  view.voters().stream()
                      .filter(voter -> voter.equals(view.self()) || view.steady().contains(voter))
                      .filter(voter -> cluster.member(voter).isPresent())
                      .count();
              return responsive > view.voters().size() / 2;
            })
            .isPresent();
  }

  private void crash(SimPeer peer) {
    if (hasFaults && peer.runs()) {
      crashes++;
      peer.crash();
      later(
          Duration.ofMillis(random.nextInt(random.nextInt(5) == 0 ? 5000 : 500)),
          () -> restart(peer));
    }
  }

  private void crashInWrite(SimPeer peer) {
    peer.crashInWrite(random.nextInt(6));
    later(
        Duration.ofSeconds(2),
        () -> {
          peer.crashInWrite(-1);
          restart(peer);
        });
  }

  private void restart(SimPeer peer) {
    if (cluster.peers().contains(peer)) {
      peer.start();
    }
  }

  private void transferLeadership() {
    cluster
        .leader()
        .ifPresent(leader ->
            cluster
                .pick(leader.view().voters().stream().sorted().toList())
                .ifPresent(leader.group()::transferLeadership));
  }

  /** Cuts one member off for a while, in one direction or both. */
  private void isolate() {
    var members = cluster.members().stream().map(SimMemberProcess::id).toList();
    int directions = random.nextInt(1, 4);
    cluster
        .pick(members)
        .ifPresent(victim -> {
          cluster.trace().add("isolate", victim, directions);
          for (var other : members.stream().filter(member -> !member.equals(victim)).toList()) {
            if (directions != 1) {
              cluster.network().cut(victim, other);
            }
            if (directions != 2) {
              cluster.network().cut(other, victim);
            }
          }
          later(Duration.ofMillis(random.nextInt(3000)), cluster.network()::heal);
        });
  }

  private void later(Duration delay, Runnable task) {
    cluster.time().after(delay.toNanos(), task);
  }

  // --- after the last fault

  /** Ends the faults, the drains and the collection, which may rightly keep a wiped peer out. */
  private void heal() {
    cluster.trace().add("heal");
    hasFaults = false;
    cluster.network().heal();
    cluster.network().faults(0, 0, 0);
    for (var peer : cluster.peers()) {
      peer.crashInWrite(-1);
      peer.start();
    }
    cluster.add(new PeerId(++lastPeer), newUri());
    commit(new CatalogCommand.SetKey("healed", "true"));
    cluster.pass(CALL_TIMEOUT);
    commit(new CatalogCommand.DeleteCollection("c"));
    for (var peer : registered()) {
      if (BalancerState.of(cluster.invariants().latest().catalog().keys())
          .draining()
          .contains(peer)) {
        commit(BalancerState.drain(peer, false));
      }
    }
    cluster.await("a settled cluster", HEALING_TIME, this::isSettled);
    commit(new CatalogCommand.SetKey("settled", "true"));
  }

  /** Restores all disks from copies between which keys were set, and perhaps a peer has joined. */
  private void restoreDisks() {
    cluster.peers().stream().filter(this::wasRemoved).forEach(cluster::destroy);
    cluster.pass(LONGEST_DELAY);
    var peers = new ArrayList<>(cluster.peers());
    Collections.shuffle(peers, random);
    int joinsAfter = random.nextInt(3 * peers.size());
    var restores = new ArrayList<Runnable>();
    for (int i = 0; i < peers.size(); i++) {
      restores.add(peers.get(i).copyDisk());
      commit(new CatalogCommand.SetKey("between" + i, "true"));
      if (i == joinsAfter && i > 0) {
        cluster.add(new PeerId(++lastPeer), newUri());
        peers.add(cluster.peers().getLast());
        cluster.await("a grown cluster", HEALING_TIME, this::isSettled);
      }
    }
    cluster.trace().add("restore");
    cluster.history().allowForks();
    restores.forEach(Runnable::run);
    cluster.pass(NOTICE_TIME);
    startRestored(peers);
  }

  private void startRestored(List<SimPeer> peers) {
    var kept = new ArrayList<>(List.of("settled"));
    Collections.shuffle(peers, random);
    for (var peer : peers) {
      peer.start();
      cluster.pass(Duration.ofMillis(random.nextInt(3) * 700L));
      var key = "after" + peer.id();
      cluster
          .leader()
          .ifPresent(leader ->
              leader.execute(new CatalogCommand.SetKey(key, "true")).thenRun(() -> kept.add(key)));
    }
    commit(new CatalogCommand.SetKey("restored", "true"));
    cluster.await(
        "one state with the keys " + kept,
        HEALING_TIME,
        () ->
            isSettled()
                && cluster.members().stream().map(SimMemberProcess::state).distinct().count() == 1
                && cluster
                    .members()
                    .getFirst()
                    .state()
                    .catalog()
                    .keys()
                    .keySet()
                    .containsAll(kept));
  }

  private void commit(CatalogCommand command) {
    var attempts = new ArrayList<CompletableFuture<Boolean>>();
    var retryNanos = new long[1];
    cluster.await(
        "the commit of " + command,
        HEALING_TIME,
        () -> {
          if (cluster.time().nowNanos() >= retryNanos[0] && cluster.leader().isPresent()) {
            retryNanos[0] = cluster.time().nowNanos() + CALL_TIMEOUT.toNanos();
            attempts.add(cluster.leader().get().execute(command).toCompletableFuture());
          }
          return attempts.stream().anyMatch(one -> one.state() == Future.State.SUCCESS);
        });
  }

  /**
   * Returns true if every peer is a member that has the whole log, or was removed and has stopped.
   * A removed peer cannot learn of that if it knows none of the present members.
   */
  private boolean isSettled() {
    var registry = cluster.registry();
    var members =
        registry.known().values().stream()
            .map(PeerRegistry.Peer::memberId)
            .collect(Collectors.toSet());
    var leader = cluster.leader().map(SimMemberProcess::view).orElse(null);
    if (leader == null
        || !registry.leaving().isEmpty()
        || !leader.members().equals(members)
        || leader.voters().size() != Math.min(cluster.maxVoters(), members.size())) {
      return false;
    }
    return cluster.peers().stream()
        .allMatch(peer ->
            peer.member()
                .filter(up ->
                    members.contains(up.id())
                        ? up.view().applied() == leader.last()
                        : up.hasLeft() || knowsNone(up, members))
                .isPresent());
  }

  private static boolean knowsNone(SimMemberProcess peer, Set<MemberId> members) {
    return members.stream().noneMatch(member -> peer.state().peers().uriOf(member).isPresent());
  }
}
