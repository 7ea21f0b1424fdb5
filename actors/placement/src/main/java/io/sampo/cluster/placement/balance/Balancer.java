package io.sampo.cluster.placement.balance;

import io.sampo.cluster.api.cluster.BalanceMode;
import io.sampo.cluster.api.cluster.BalanceReport;
import io.sampo.cluster.api.settings.ClusterKeys;
import io.sampo.cluster.api.settings.StorageKeys;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionChange;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.ShardTransferSettings;
import io.sampo.cluster.control.membership.BalancerState;
import io.sampo.cluster.control.membership.DiskSpaceReport;
import io.sampo.cluster.control.membership.ReplicaLoadReport;
import io.sampo.cluster.control.membership.StoreHandover;
import io.sampo.cluster.control.metadata.ClusterStateHolder;
import io.sampo.cluster.placement.balance.core.BalancePlanner;
import io.sampo.cluster.placement.balance.core.BalanceStep;
import io.sampo.cluster.placement.balance.core.RaftVoterLiveness;
import io.sampo.cluster.placement.balance.core.TransferThrottle;
import io.sampo.runtime.Futures;
import io.sampo.runtime.Scheduler;
import io.sampo.runtime.settings.NodeConfig;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaSet;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.schema.CollectionParams;
import io.sampo.transfer.model.TransferMethod;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Maintains the number and placement of replicas. Every peer tracks liveness, so that any peer can
/// report the plan or take over, but only the host of {@link BalancerActor} acts. Thread-safe.
///
/// ## Terms
///
/// - A *survey* is a snapshot of the catalog and of the peers' states, taken every second.
/// - A *target* is the number of replicas that a shard is to get back to. Targets, drains and the
///   lengths of outages are metadata keys ({@link BalancerState}), and so survive a failover.
/// - A *step* replicates, moves or drops one replica, or removes a drained peer.
///
/// ## States of a peer
///
/// | state | when | its replicas |
/// |---|---|---|
/// | available | it may hold replicas | stay, and are sources |
/// | full | it is available, but has no room | stay; it gets no new ones |
/// | away | it is not available | stay for the grace period |
/// | lost | it is away for longer, or in a crash loop | get targets, and are rebuilt elsewhere |
/// | draining | an operator drains or removes it | move away, and then it is removed |
///
/// ## Steps of a round
///
/// 1. It takes a survey, and measures the shards if it spreads load or may have to repair.
/// 2. It stores the targets that are missing. If there are any, the round ends there.
/// 3. {@link BalanceAgenda} keeps the last plan's steps, or asks {@link BalancePlanner} for a new
///    one.
/// 4. {@link TransferThrottle} and {@link RaftVoterLiveness} select the steps that may start now.
/// 5. It proposes their commands. The next rounds plan a rejected step again.
///
/// ## Invariants
///
/// - It follows the catalogs in order, so that no outage or change of a factor is counted twice.
/// - A transfer joins two different peers, and a round starts at most one step per shard.
/// - It holds no lock while it proposes. Two peers may act at once, because the coordinator decides
///   each command on its own catalog, and never gives up a shard's last good copy.
///
/// See `docs/contributing/protocols.md#replica-recovery`.
public final class Balancer {
  private static final Logger LOG = LoggerFactory.getLogger(Balancer.class);
  private static final Duration PERIOD = Duration.ofSeconds(1);

  private static final Duration POLL = Duration.ofMillis(100);
  private static final Duration DEFAULT_DRAIN_TIMEOUT = Duration.ofSeconds(10);
  private static final int MAX_REPORTED_STEPS = 200;

  private final Dependencies dependencies;
  private final PeerUptimeTracker uptime;
  private final OutageTracker outages;
  private final ShardLoadMonitor loads;
  private final ReplicaShortage shortage = new ReplicaShortage();
  private final BalanceAgenda agenda = new BalanceAgenda();

  /**
   * Changed replication factors, by collection id. An entry is removed once the new target replica
   * counts are stored in the cluster metadata.
   */
  private final Map<UUID, Integer> changed = new ConcurrentHashMap<>();

  /** The peers that are being asked whether they are ready. */
  private final Set<PeerId> probed = ConcurrentHashMap.newKeySet();

  /** The balancer's state, and the metadata keys from which it was parsed. */
  private BalancerState stored = BalancerState.of(CatalogState.EMPTY.keys());

  private Map<String, String> storedKeys = CatalogState.EMPTY.keys();

  private volatile CatalogState last;

  /**
   * The collaborators of the balancer.
   *
   * @param isAvailable tests whether a peer may keep its replicas and be a source of copies
   * @param hasRoom tests whether an available peer may take replicas
   * @param hasStarted asks a peer whether it has been ready since its last start
   * @param removed true once this peer has left the cluster, even if its metadata does not show
   *     that
   * @param reportsStore tests whether a peer runs a release that reports a {@link StoreHandover}
   * @param propose submits a command to the coordinator; completes once the local catalog has
   *     applied it
   * @param uses fetches replica sizes and search load from all peers
   * @param disks returns the disks that the last fetch has found
   * @param executor runs tasks that may block on other peers
   */
  public record Dependencies(
      PeerId self,
      NodeConfig config,
      ClusterStateHolder metadata,
      Predicate<PeerId> isAvailable,
      Predicate<PeerId> hasRoom,
      Function<PeerId, CompletionStage<Boolean>> hasStarted,
      Supplier<RaftVoterLiveness> voters,
      BooleanSupplier removed,
      Predicate<PeerId> reportsStore,
      Function<CatalogCommand, CompletionStage<Boolean>> propose,
      Supplier<CompletionStage<List<ReplicaLoadReport>>> uses,
      Supplier<Map<PeerId, DiskSpaceReport>> disks,
      ShardSplitter splitter,
      Scheduler scheduler,
      Executor executor) {}

  public Balancer(Dependencies dependencies) {
    this.dependencies = dependencies;
    this.uptime = new PeerUptimeTracker(dependencies.scheduler()::nanoTime);
    this.last = dependencies.metadata().catalog().state();
    this.loads =
        new ShardLoadMonitor(
            dependencies.uses(), dependencies.disks(), dependencies.scheduler()::nanoTime);
    this.outages =
        new OutageTracker(
            dependencies.config().get(ClusterKeys.RECOVERY_GRACE),
            dependencies.scheduler()::nanoTime);
    last.busyCollections().forEach(entry -> outages.follow(new CollectionChange(null, entry)));
    dependencies.metadata().catalog().listen(this::follow);
  }

  /** Starts tracking peer liveness periodically, until the process exits. */
  public void start() {
    dependencies
        .scheduler()
        .repeat(PERIOD, dependencies.executor(), () -> publishAttributes(survey()));
  }

  /** Records outages and changed factors. Runs on the thread that applies the Raft log. */
  private void follow(CatalogState next) {
    var before = last;
    assert next.index() >= before.index() : "catalog " + next.index() + " after " + before.index();
    last = next;
    changed.entrySet().removeIf(change -> isOrdered(next, change.getKey(), change.getValue()));
    for (var change : next.changesSince(before)) {
      outages.follow(change);
      var entry = change.entry();
      if (change.after() == null) {
        changed.remove(entry.uuid());
      } else if (change.before() != null
          && change.affects(Balancer::factor)
          && !followsPeers(change)) {
        changed.put(entry.uuid(), factor(entry));
      }
    }
  }

  /** A default factor that rises leaves the shard keys with a factor of their own as they are. */
  private static boolean followsPeers(CollectionChange change) {
    var before = change.before();
    return before != null
        && before.config().params().awaitsSecondPeer()
        && factor(change.entry()) == CollectionParams.DEFAULT_FACTOR;
  }

  /** The targets of an earlier change may still be stored, and do not count. */
  private static boolean isOrdered(CatalogState catalog, UUID collection, int factor) {
    return BalancerState.orderOf(catalog.keys(), collection.toString())
        .filter(targets -> targets.values().stream().allMatch(target -> target == factor))
        .isPresent();
  }

  private static int factor(CollectionEntry entry) {
    return entry.config().params().replicationFactor();
  }

  /** Updates the liveness tracker and returns the current cluster state. */
  private synchronized BalancerClusterSnapshot survey() {
    var state = dependencies.metadata().state();
    var known =
        state.peers().known().keySet().stream().map(PeerId::new).collect(Collectors.toSet());
    var mentioned = new HashSet<>(known);
    state.catalog().hostingPeers().forEach(peer -> mentioned.add(new PeerId(peer)));
    if (!state.catalog().keys().equals(storedKeys)) {
      stored = BalancerState.of(state.catalog().keys());
    }
    storedKeys = state.catalog().keys();

    var here = known.stream().filter(dependencies.isAvailable()).collect(Collectors.toSet());
    mentioned.removeAll(here);
    var full = here.stream().filter(dependencies.hasRoom().negate()).collect(Collectors.toSet());
    outages.observe(here, mentioned, full).forEach(this::probe);
    var lost = new HashSet<>(outages.overduePeers());
    here.removeAll(lost); // a peer in a crash loop is of no use between its crashes
    uptime.follow(known, here, mentioned, full);
    if (replaces()) {
      lost.addAll(uptime.lost(dependencies.config().get(ClusterKeys.RECOVERY_GRACE)));
    }
    shortage.follow(state.catalog(), stored);
    return new BalancerClusterSnapshot(
        state.catalog(),
        stored.withDraining(
            known.stream().filter(state.peers()::isLeaving).collect(Collectors.toSet())),
        known,
        here,
        full,
        uptime.steady(),
        lost,
        outages.overdueReplicas(),
        shortage.exists(countHosts(uptime.steady())),
        loads.stats());
  }

  /** Returns how many of these peers can take a replica that serves. */
  private int countHosts(Set<PeerId> peers) {
    return (int)
        peers.stream()
            .filter(peer -> !stored.traits(peer).listener() && !stored.draining().contains(peer))
            .count();
  }

  private synchronized List<CatalogCommand> shortageCommands(BalancerClusterSnapshot now) {
    return shortage.commands(stored, countHosts(now.steady()));
  }

  private void probe(PeerId peer) {
    if (probed.add(peer)) {
      dependencies
          .hasStarted()
          .apply(peer)
          .whenComplete((isReady, failure) -> {
            if (failure == null && isReady) {
              outages.markReady(peer);
            }
            probed.remove(peer);
          });
    }
  }

  /**
   * Returns true if a replica's next recovery has to wait, so that its rebuild can start. The
   * balancer skips a shard that has a transfer, so recoveries that keep failing would starve it.
   */
  public boolean awaitsRebuild(ReplicaId shard, PeerId peer) {
    return outages.awaitsRebuild(shard, peer);
  }

  /**
   * Writes this peer's zone and listener flag to the cluster metadata, unless they are already up
   * to date there.
   */
  private void publishAttributes(BalancerClusterSnapshot now) {
    var traits =
        new BalancerState.PeerAttributes(
            dependencies.config().get(ClusterKeys.ZONE).orElse(""),
            dependencies.config().get(StorageKeys.IS_LISTENER));
    if (now.known().contains(dependencies.self())
        && !now.balancerState().traits(dependencies.self()).equals(traits)) {
      propose(
          BalancerState.set(dependencies.self(), traits),
          "publish the zone and role of peer " + dependencies.self());
    }
  }

  /**
   * Runs one balancing round and completes once its commands are committed or rejected. Normally
   * only one peer calls this. Concurrent calls on two peers are safe, because the coordinator
   * rejects duplicate commands.
   */
  public CompletionStage<Void> act() {
    var now = survey();
    var stores =
        Stream.concat(
                outages.store(now.catalog()).stream()
                    .map(store -> propose(store, "store the length of an outage")),
                shortageCommands(now).stream()
                    .map(command -> propose(command, "update replica targets")))
            .toList();
    return Futures.all(stores).thenCombine(measureAndAct(now), (_, _) -> null);
  }

  private CompletionStage<Void> measureAndAct(BalancerClusterSnapshot now) {
    boolean spreads = auto(now) == BalanceMode.ON;
    if (spreads) {
      measure(now);
    } else if (now.mayNeedRepair()) {
      // A repair needs the sizes of the shards and disks to choose its targets.
      var measured = loads.measureIfDue();
      if (measured.isPresent()) {
        return measured.get().handle((_, _) -> survey()).thenCompose(fresh -> act(fresh, false));
      }
    }
    return act(now, spreads);
  }

  private CompletionStage<Void> act(BalancerClusterSnapshot now, boolean spreads) {
    var orders = factorCommands(now);
    List<BalanceStep> plan;
    synchronized (agenda) {
      long nowNanos = dependencies.scheduler().nanoTime();
      if (agenda.follow(now, nowNanos)) {
        orders.addAll(0, replicaTargetCommands(now));
        if (orders.isEmpty()) {
          agenda.plan(now, spreads, nowNanos);
        }
      }
      plan = agenda.next(now).stream().filter(step -> !awaitsHandover(step, now)).toList();
    }
    if (!orders.isEmpty()) {
      return Futures.all(orders.stream().map(order -> propose(order, "update replica targets")));
    }

    return plan.isEmpty() ? CompletableFuture.completedStage(null) : startSteps(plan, now);
  }

  /** A peer that is down and has reported nothing has no files, or was down before its drain. */
  private boolean awaitsHandover(BalanceStep step, BalancerClusterSnapshot now) {
    return step instanceof BalanceStep.Remove(var peer, _)
        && StoreHandover.of(now.catalog(), peer)
            .map(handover -> !handover.done())
            .orElseGet(() ->
                dependencies.isAvailable().test(peer) && dependencies.reportsStore().test(peer));
  }

  /** Returns why the drain cannot end, if that is because of the peer's backups. */
  private @Nullable String describeHandover(CatalogState catalog, PeerId peer) {
    return StoreHandover.of(catalog, peer)
        .filter(handover -> !handover.done())
        .map(handover -> dependencies.isAvailable().test(peer) ? handover.error() : "it is down")
        .map(cause ->
            "Peer " + peer + " cannot hand over its backups, archives and snapshots: " + cause)
        .orElse(null);
  }

  /**
   * Returns true if the peer's replica is known to be small enough to be transferred in a batch.
   */
  public boolean isSmall(ReplicaId shard, PeerId peer) {
    return loads.isSmall(shard, peer);
  }

  private CompletionStage<Void> startSteps(List<BalanceStep> plan, BalancerClusterSnapshot now) {
    var startable =
        new TransferThrottle(
                now.transfers(),
                dependencies.config().get(ClusterKeys.BALANCE_MAX_TRANSFERS),
                ShardTransferSettings.BATCH_SIZE,
                link -> isSmall(link.shard(), link.from()))
            .next(plan);
    return Futures.all(
        dependencies
            .voters()
            .get()
            .safe(startable, dependencies.metadata().state().peers().staying())
            .stream()
            .map(step -> propose(command(step), describe(step, now)))
            .toList());
  }

  private BalanceMode auto(BalancerClusterSnapshot now) {
    return now.balancerState().auto().orElse(dependencies.config().get(ClusterKeys.BALANCE_MODE));
  }

  /** Returns commands that persist target replica counts, so they survive a failover. */
  private List<CatalogCommand> replicaTargetCommands(BalancerClusterSnapshot now) {
    var commands = new ArrayList<CatalogCommand>(now.balancerState().staleKeys(now.known()));
    now.balancerState().draining().stream()
        .filter(peer ->
            !now.known().contains(peer) && StoreHandover.of(now.catalog(), peer).isPresent())
        .forEach(peer -> commands.add(StoreHandover.set(peer, null)));
    now.completedTargets().forEach(name -> commands.add(BalancerState.order(name, Map.of())));
    for (var peer : now.gone()) {
      replacement(now, peer).ifPresent(commands::add);
    }
    return commands;
  }

  /** Returns commands that persist changed replication factors as target replica counts. */
  private List<CatalogCommand> factorCommands(BalancerClusterSnapshot now) {
    var commands = new ArrayList<CatalogCommand>();
    changed.forEach((collection, factor) -> {
      var replicas = new HashMap<ReplicaId, Integer>();
      now.catalog()
          .collection(collection)
          .ifPresent(entry ->
              entry.shardIds().forEach(shard -> replicas.put(entry.replica(shard), factor)));
      if (!replicas.isEmpty()) {
        commands.add(BalancerState.order(collection.toString(), replicas));
      }
    });
    return commands;
  }

  /**
   * Returns the command that stores target replica counts for a peer's shards, so that its replicas
   * are rebuilt elsewhere. Returns empty if the counts are already stored.
   */
  private static Optional<CatalogCommand> replacement(BalancerClusterSnapshot now, PeerId peer) {
    // A replica that has recovered meanwhile keeps its target, so that its new copy is dropped.
    var held = new HashMap<>(now.balancerState().orders().getOrDefault(peer.toString(), Map.of()));
    held.putAll(now.toReplace(peer));
    return held.keySet().stream()
            .allMatch(shard -> now.balancerState().replicaTarget(shard).isPresent())
        ? Optional.empty()
        : Optional.of(BalancerState.order(peer.toString(), held));
  }

  private void measure(BalancerClusterSnapshot before) {
    loads
        .measureIfDue()
        .ifPresent(measured ->
            measured.thenAccept(sizes ->
                dependencies
                    .splitter()
                    .startNext(before, sizes, dependencies.scheduler().nanoTime())));
  }

  private CatalogCommand command(BalanceStep step) {
    return switch (step) {
      case BalanceStep.Replicate(var shard, var from, var to, _) -> transfer(shard, from, to, true);
      case BalanceStep.Move(var shard, var from, var to, _) -> transfer(shard, from, to, false);
      case BalanceStep.Drop(var shard, var peer, _) ->
          new CatalogCommand.DropReplica(shard.collection(), shard.shard(), peer);
      case BalanceStep.Remove(var peer, _) -> BalancerState.removal(peer);
    };
  }

  private static String describe(BalanceStep step, BalancerClusterSnapshot now) {
    var action =
        switch (step) {
          case BalanceStep.Replicate(var shard, var from, var to, _) ->
              "replicate %s from peer %s to peer %s".formatted(describe(shard, now), from, to);
          case BalanceStep.Move(var shard, var from, var to, _) ->
              "move %s from peer %s to peer %s".formatted(describe(shard, now), from, to);
          case BalanceStep.Drop(var shard, var peer, _) ->
              "drop %s from peer %s".formatted(describe(shard, now), peer);
          case BalanceStep.Remove(var peer, _) -> "remove peer " + peer;
        };
    return action + " (" + step.reason() + ")";
  }

  private static String describe(ReplicaId shard, BalancerClusterSnapshot now) {
    var collection = now.catalog().collection(shard.collection()).orElseThrow();
    return "shard %s of collection %s".formatted(shard.shard(), collection.name());
  }

  private CatalogCommand transfer(ReplicaId shard, PeerId from, PeerId to, boolean sync) {
    assert !from.equals(to) : "a transfer of " + shard + " within peer " + from;
    return new CatalogCommand.StartTransfer(
        shard.collection(), shard.shard(), from, to, sync, TransferMethod.SNAPSHOT);
  }

  /**
   * Submits a command. The returned stage completes normally even if the command fails, because the
   * next balancing round plans the step again.
   */
  private CompletionStage<Void> propose(CatalogCommand command, String action) {
    assert !Thread.holdsLock(this) && !Thread.holdsLock(agenda) : "a lock is held to " + action;
    return dependencies
        .propose()
        .apply(command)
        .handle((_, failure) -> {
          if (failure == null) {
            LOG.info("Balancer: {}", action);
          } else {
            LOG.debug("Balancer could not {}: {}", action, failure.getMessage());
          }
          return null;
        });
  }

  /** Fetches current shard sizes and returns the balancer's status and plan. */
  public CompletionStage<BalanceReport> report() {
    var before = dependencies.metadata().catalog().state();
    return loads
        .measure()
        .thenApply(sizes -> dependencies.splitter().plan(before, sizes))
        .thenApply(splits -> report(survey(), splits));
  }

  private BalanceReport report(BalancerClusterSnapshot now, List<ShardSplit> splits) {
    var auto = auto(now);
    var repairs =
        BalancePlanner.plan(
            now.layout(auto == BalanceMode.ON), auto == BalanceMode.ON, MAX_REPORTED_STEPS);
    var describer = new StepDescriber(id -> now.catalog().collection(id).orElseThrow().name());
    var steps = new ArrayList<BalanceReport.Step>();
    repairs.forEach(step -> steps.add(describer.describe(step, true)));
    if (auto == BalanceMode.PLAN) {
      BalancePlanner.plan(now.layout(true), true, MAX_REPORTED_STEPS).stream()
          .filter(step -> !repairs.contains(step))
          .forEach(step -> steps.add(describer.describe(step, false)));
    }
    if (auto != BalanceMode.OFF) {
      splits.forEach(split -> steps.add(describer.describe(split, auto == BalanceMode.ON)));
    }
    var draining =
        now.balancerState().draining().stream()
            .filter(now.known()::contains)
            .sorted(ReplicaSet.BY_ID)
            .map(peer ->
                new BalanceReport.Drain(
                    peer.value(), now.countReplicas(peer), describeHandover(now.catalog(), peer)))
            .toList();
    return new BalanceReport(auto, now.transfers().size(), steps, draining, now.awaitedPeers());
  }

  /** Sets the cluster-wide balancing mode; {@code null} restores each peer's configured mode. */
  public CompletionStage<Boolean> change(@Nullable BalanceMode auto) {
    return dependencies.propose().apply(BalancerState.set(auto));
  }

  /**
   * Moves all replicas off a peer and then removes it from the cluster. Idempotent.
   *
   * @param timeout how long to wait for the removal; {@code null} means ten seconds
   * @return true if the peer has been removed
   */
  public CompletionStage<Boolean> drain(PeerId peer, @Nullable Duration timeout) {
    var now = survey();
    if (isGone(peer)) {
      return CompletableFuture.completedFuture(true);
    }
    var staying = new HashSet<>(now.known());
    staying.removeAll(now.balancerState().draining());
    staying.remove(peer);
    if (staying.isEmpty()) {
      return RejectedException.failed(
          new Rejection.BadRequest(
              "Cannot empty peer " + peer + ": no other peer would stay in the cluster"));
    }
    var leaving = new HashSet<>(now.balancerState().draining());
    if (leaving.add(peer) && !dependencies.voters().get().haveQuorumWithout(leaving)) {
      return RejectedException.failed(
          new Rejection.BadRequest(
              "Cannot drain peer "
                  + peer
                  + ": no majority of the remaining voters is up. Restart or remove the peers"
                  + " that are down first"));
    }
    var left = Objects.requireNonNullElse(timeout, DEFAULT_DRAIN_TIMEOUT);
    long deadlineNanos = dependencies.scheduler().nanoTime() + left.toNanos();
    var ordered =
        now.balancerState().draining().contains(peer)
            ? CompletableFuture.completedStage(true)
            : dependencies.propose().apply(BalancerState.drain(peer, true));
    return ordered.thenCompose(_ -> {
      var rest = Duration.ofNanos(deadlineNanos - dependencies.scheduler().nanoTime());
      return dependencies.scheduler().pollAsync(rest, POLL, () -> isGone(peer));
    });
  }

  private boolean isGone(PeerId peer) {
    return dependencies.metadata().state().peers().of(peer).isEmpty()
        || (peer.equals(dependencies.self()) && dependencies.removed().getAsBoolean());
  }

  /**
   * Cancels draining, so that the peer retains its replicas and can receive new ones. Fails if the
   * peer is already leaving.
   */
  public CompletionStage<Boolean> cancelDrain(PeerId peer) {
    return requireNotLeaving(peer)
        .thenCompose(_ -> dependencies.propose().apply(BalancerState.drain(peer, false)))
        .thenCompose(_ -> requireNotLeaving(peer));
  }

  private CompletionStage<Boolean> requireNotLeaving(PeerId peer) {
    var reason =
        "Cannot cancel the drain: peer "
            + peer
            + " is already leaving. Once it has left, start it with --bootstrap to have it rejoin";
    return dependencies.metadata().state().peers().isLeaving(peer)
        ? CompletableFuture.failedStage(RejectedException.badRequest(reason))
        : CompletableFuture.completedStage(true);
  }

  /**
   * Returns the command that makes the balancer rebuild a peer's replicas on other peers. Commit it
   * before the peer is removed.
   */
  public Optional<CatalogCommand> replacement(PeerId peer) {
    var held = survey().heldBy(peer);
    return held.isEmpty()
        ? Optional.empty()
        : Optional.of(BalancerState.order(peer.toString(), held));
  }

  /** Returns true if lost replicas are replaced automatically. */
  public boolean replaces() {
    return !dependencies.config().get(ClusterKeys.RECOVERY_GRACE).isZero();
  }
}
