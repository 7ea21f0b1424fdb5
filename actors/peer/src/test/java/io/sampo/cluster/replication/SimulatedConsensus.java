package io.sampo.cluster.replication;

import io.sampo.cluster.control.catalog.CatalogChange;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CatalogCommandDecision;
import io.sampo.cluster.control.catalog.CatalogEvent;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CatalogStateMachine;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.ReshardingReplicaStateRules;
import io.sampo.cluster.control.catalog.ShardTransferSettings;
import io.sampo.cluster.control.coordinator.Coordinator;
import io.sampo.cluster.control.coordinator.CoordinatorRequest;
import io.sampo.cluster.placement.recovery.RecoveryScheduler;
import io.sampo.cluster.raft.MemberId;
import io.sampo.shard.model.ReplicaSet;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import io.sampo.transfer.model.TransferStage;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A model of the Raft metadata log. One peer runs the real coordinator logic, which drives
 * transfers, resharding and the recovery of Dead replicas.
 */
final class SimulatedConsensus {
  private static final long MILLI = 1_000_000;
  private static final long LOOK = 100 * MILLI;
  private static final Duration TEND = Duration.ofMillis(300);
  private static final Duration PROPOSAL_TIMEOUT = Duration.ofSeconds(5);
  private static final int MAX_COLLECTIONS = 10;

  private final SimulatedCluster cluster;
  private final SplittableRandom random;
  private CatalogState latest = CatalogState.EMPTY;
  private @Nullable CoordinatorHost host;
  private Consumer<CatalogEvent> listener = _ -> {};
  private Consumer<TransferStage> stages = _ -> {};
  private int transfers;
  private int looksWithout;

  /** Number of ticks without a coordinator before a new one is elected. */
  private int electedAfter;

  SimulatedConsensus(SimulatedCluster cluster, SplittableRandom random) {
    this.cluster = cluster;
    this.random = random;
  }

  CatalogState latest() {
    return latest;
  }

  /** Returns the committed catalog entry of the only collection. */
  CollectionEntry collection() {
    return latest.resolve("c").orElseThrow();
  }

  /** Returns the number of transfers started. */
  int transfers() {
    return transfers;
  }

  /** Sets the listener for committed catalog events. */
  void listen(Consumer<CatalogEvent> events) {
    listener = events;
  }

  /**
   * Sets the listener that is called when a transfer stage starts. Applies only to transfers
   * started afterwards.
   */
  void onStage(Consumer<TransferStage> begun) {
    stages = begun;
  }

  /** Returns the peer that runs the coordinator. Throws if there is none. */
  SimulatedPeer coordinator() {
    return Objects.requireNonNull(host).peer;
  }

  void start() {
    look();
  }

  /** Returns true if the peer can reach a quorum and so can commit metadata changes. */
  boolean hasMajority(SimulatedPeer peer) {
    long together =
        cluster.peers().stream()
            .filter(other -> other.agrees() && cluster.network().connects(peer.id(), other.id()))
            .count();
    return peer.agrees() && together > cluster.peers().size() / 2;
  }

  Optional<MemberId> leaderOf(SimulatedPeer peer) {
    var now = host;
    return now != null && peer.agrees() && cluster.network().connects(peer.id(), now.peer.id())
        ? Optional.of(MemberId.of(now.peer.id(), 0))
        : Optional.empty();
  }

  /**
   * Runs one tick: elects a coordinator if needed, and delivers committed metadata to the peers.
   */
  private void look() {
    cluster.peers().stream().filter(this::hasMajority).forEach(SimulatedPeer::hasMajority);
    var now = host;
    boolean works = now != null && now.process.runs() && hasMajority(now.peer);
    looksWithout = works ? 0 : looksWithout + 1;
    if (looksWithout > electedAfter) {
      var able = cluster.peers().stream().filter(this::hasMajority).toList();
      host = able.isEmpty() ? null : new CoordinatorHost(able.get(random.nextInt(able.size())));
      cluster.trace("coordinated by", host == null ? "nobody" : host.peer.id());
      looksWithout = 0;
      electedAfter = random.nextInt(8, 25);
    }
    cluster.peers().stream()
        .filter(peer -> peer.knows().index() < latest.index())
        .forEach(this::tell);
    cluster.time().after(LOOK, this::look);
  }

  private void tell(SimulatedPeer peer) {
    var now = host;
    var state = latest;
    if (now != null) {
      cluster.network().send(now.peer, peer, () -> peer.learn(state));
    }
  }

  /** Sends a request to the current coordinator. */
  CompletionStage<Coordinator.Response> ask(
      SimulatedPeer from, CoordinatorRequest request, Duration limit) {
    var now = host;
    return now == null
        ? CompletableFuture.failedFuture(new TimeoutException("nobody coordinates"))
        : cluster
            .network()
            .ask(from, now.peer, 1, _ -> List.of(now.execute(request)), limit.toNanos())
            .getFirst();
  }

  /** Commits the command that creates the collection, before the simulation starts. */
  void begin(CatalogCommand command) {
    agree(CatalogStateMachine.decide(latest, command, MAX_COLLECTIONS).change(new UUID(0, 0)));
    cluster.peers().forEach(peer -> peer.learn(latest));
  }

  private void agree(CatalogChange change) {
    var before = latest;
    cluster.trace(change.events(), change.outcome());
    latest = CatalogStateMachine.evolve(before, change);
    for (var event : change.events()) {
      transfers += event instanceof CatalogEvent.TransferStarted ? 1 : 0;
      if (event instanceof CatalogEvent.ReplicaStateSet set && set.state() == ReplicaState.DEAD) {
        cluster.deactivated();
      }
    }
    cluster.book().committed(before, latest, change);
    cluster.writes().catalogChanged();
    change.events().forEach(listener);
  }

  /** The coordinator and its child workflows, running on one peer. */
  private final class CoordinatorHost {
    final SimulatedPeer peer;
    final VirtualProcess process;
    final Map<Long, SimulatedTransferMailbox> running = new HashMap<>();
    final RecoveryScheduler recoveries;
    @Nullable SimulatedReshardingActor resharding;

    CoordinatorHost(SimulatedPeer peer) {
      this.peer = peer;
      this.process = peer.process();
      this.recoveries =
          new RecoveryScheduler(
              new RecoveryScheduler.Dependencies(
                  () -> ShardTransferSettings.DEFAULT,
                  peer.life()::silence,
                  (_, _) -> true,
                  _ -> List.of(),
                  recover -> peer.life().commands.execute(recover, PROPOSAL_TIMEOUT),
                  cluster.time()::nowNanos,
                  (_, _) -> false));
      process.execute(this::tend);
    }

    boolean isOver() {
      return host != this;
    }

    private void tend() {
      if (isOver()) {
        running.values().forEach(SimulatedTransferMailbox::stop);
        stopResharding();
        return;
      }
      follow();
      process.later(TEND, this::tend);
    }

    CompletionStage<Coordinator.Response> execute(CoordinatorRequest request) {
      var response = new CompletableFuture<Coordinator.Response>();
      process.later(
          Duration.ofNanos(random.nextLong(MILLI, 8 * MILLI)),
          () -> {
            if (isOver()
                || !hasMajority(peer)
                || peer.life().view.hasPassed(request.deadline(), request.origin())) {
              return;
            }
            var known = latest.outcomes().of(request.id());
            if (known.isEmpty()) {
              agree(decide(request.command()).change(request.id()));
              cluster.peers().forEach(SimulatedConsensus.this::tell);
              follow();
            }
            response.complete(
                new Coordinator.Response(
                    latest.outcomes().of(request.id()).orElseThrow(), latest.index()));
          });
      return response;
    }

    private CatalogCommandDecision decide(CatalogCommand command) {
      if (command instanceof CatalogCommand.DeclareDead(var id, var shard, var dead, var from, _)) {
        if (cluster.lacks(SafetyMechanism.CLAIMANT)) {
          command = new CatalogCommand.DeclareDead(id, shard, dead, from, dead);
        }
        if (cluster.lacks(SafetyMechanism.LAST_COPY)) {
          var event =
              new CatalogEvent.ReplicaStateSet(
                  latest.index() + 1, "c", shard.value(), dead.value(), ReplicaState.DEAD);
          return new CatalogCommandDecision(List.of(event), true, Optional.empty());
        }
      }
      var decision = CatalogStateMachine.decide(latest, command, MAX_COLLECTIONS);
      return ReshardingReplicaStateRules.align(latest, decision);
    }

    private void follow() {
      var wanted = new HashSet<Long>();
      for (var entry : latest.collections().values()) {
        for (var transfer : entry.transfers()) {
          wanted.add(transfer.number());
          var child = running.get(transfer.number());
          if (child == null || child.isStopped()) {
            var whole = transfer.of(entry);
            var target =
                entry.stateAt(whole.to(), new ShardId(transfer.target())).orElse(ReplicaState.DEAD);
            running.put(
                transfer.number(),
                new SimulatedTransferMailbox(
                    whole, target, peer.life().transfers, process, stages));
          }
        }
      }
      running
          .entrySet()
          .removeIf(child -> {
            boolean over = !wanted.contains(child.getKey());
            if (over) {
              child.getValue().stop();
            }
            return over;
          });
      latest.collections().values().forEach(recoveries::check);
      latest.collections().values().forEach(this::followResharding);
    }

    private void followResharding(CollectionEntry entry) {
      if (entry.resharding() == null) {
        stopResharding();
      } else if (resharding == null) {
        resharding = new SimulatedReshardingActor(entry, peer.life());
      } else {
        resharding.follow(entry);
      }
    }

    private void stopResharding() {
      if (resharding != null) {
        resharding.stop();
        resharding = null;
      }
    }
  }

  /** Returns the states of the shard's replicas in the given catalog, by peer. */
  Map<PeerId, ReplicaState> states(CatalogState state, ShardId shard) {
    var states = new TreeMap<PeerId, ReplicaState>(ReplicaSet.BY_ID);
    state.collections().values().stream()
        .flatMap(entry -> entry.shards().getOrDefault(shard.value(), Map.of()).entrySet().stream())
        .forEach(replica -> states.put(new PeerId(replica.getKey()), replica.getValue()));
    return states;
  }
}
