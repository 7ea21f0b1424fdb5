package io.sampo.cluster.balance;

import io.sampo.cluster.balance.BalanceReport.Planned;
import io.sampo.cluster.balance.core.Pace;
import io.sampo.cluster.balance.core.Planner;
import io.sampo.cluster.balance.core.Step;
import io.sampo.cluster.catalog.CatalogCommand;
import io.sampo.cluster.catalog.CatalogState;
import io.sampo.cluster.catalog.CollectionEntry;
import io.sampo.cluster.metadata.Metadata;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaSet;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Refusal;
import io.sampo.storage.model.RefusedException;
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
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains the number and placement of replicas. Every peer tracks liveness, so that any peer can
 * report the plan or take over, but only the peer that hosts the coordinator acts. Durable state is
 * in the cluster metadata. Thread-safe.
 */
public final class Balancer {
  private static final Logger LOG = LoggerFactory.getLogger(Balancer.class);
  private static final Duration PERIOD = Duration.ofSeconds(1);

  /**
   * How long shard sizes are cached. They change slowly, and fetching them makes every peer scan
   * its shards.
   */
  private static final Duration SIZES_LAST = Duration.ofSeconds(30);

  private static final Duration POLL = Duration.ofMillis(100);
  private static final Duration USUAL_WAIT = Duration.ofSeconds(10);
  private static final int MOST_TOLD = 200;

  /** Steps planned per round; more than can start at once, since some are blocked by others. */
  private static final int MOST_LOOKED_AT = 50;

  private final Dependencies dependencies;
  private final Presence presence;

  /**
   * Collections whose replication factor changed and whose replica targets are not committed yet.
   */
  private final Map<UUID, Integer> changed = new ConcurrentHashMap<>();

  /** The last cluster state that needed no action, used to skip planning. */
  private volatile @Nullable Survey idle;

  private volatile CatalogState last;
  private ShardWeights weights = ShardWeights.UNKNOWN;
  private volatile long sizedNanos;

  /**
   * The collaborators of the balancer.
   *
   * @param listener true if this peer's replicas serve no reads
   * @param hears tests whether a peer is reachable and has opened its shards
   * @param removed true once this peer has left the cluster, even if its metadata does not show
   *     that
   * @param propose submits a command to the coordinator; completes once the local catalog has
   *     applied it
   * @param uses fetches replica sizes and search load from all peers
   * @param executor runs tasks that may block on other peers
   */
  public record Dependencies(
      PeerId self,
      BalanceSettings settings,
      boolean listener,
      Metadata metadata,
      Predicate<PeerId> hears,
      BooleanSupplier removed,
      Function<CatalogCommand, CompletionStage<Boolean>> propose,
      Supplier<CompletionStage<List<ReplicaUse>>> uses,
      LongSupplier nanoTime,
      Executor executor) {}

  public Balancer(Dependencies dependencies) {
    this.dependencies = dependencies;
    this.presence = new Presence(dependencies.nanoTime());
    this.last = dependencies.metadata().catalog().state();
    this.sizedNanos = dependencies.nanoTime().getAsLong() - SIZES_LAST.toNanos();
    dependencies.metadata().catalog().listen(this::follow);
  }

  /** Starts tracking peer liveness periodically, until the process exits. */
  public void start() {
    CompletableFuture.delayedExecutor(
            PERIOD.toMillis(), TimeUnit.MILLISECONDS, dependencies.executor())
        .execute(
            () -> {
              try {
                introduce(survey());
              } finally {
                start();
              }
            });
  }

  /** Records replication factor changes. Runs on the thread that applies the Raft log. */
  private void follow(CatalogState next) {
    var before = last;
    last = next;
    changed.keySet().removeIf(uuid -> Agreed.isOrdered(next.keys(), uuid.toString()));
    for (var entry : next.collections().values()) {
      var old = before.collections().get(entry.name());
      if (old != null && old.uuid().equals(entry.uuid()) && factor(old) != factor(entry)) {
        changed.put(entry.uuid(), factor(entry));
      }
    }
  }

  private static int factor(CollectionEntry entry) {
    return entry.config().params().replicationFactor();
  }

  /** Updates the liveness tracker and returns the current cluster state. */
  private synchronized Survey survey() {
    var state = dependencies.metadata().state();
    var known =
        state.peers().known().keySet().stream().map(PeerId::new).collect(Collectors.toSet());
    var mentioned = new HashSet<>(known);
    state.catalog().collections().values().stream()
        .flatMap(entry -> entry.shards().values().stream())
        .forEach(replicas -> replicas.keySet().forEach(peer -> mentioned.add(new PeerId(peer))));
    var here = known.stream().filter(dependencies.hears()).collect(Collectors.toSet());
    mentioned.removeAll(here);
    presence.follow(known, here, mentioned);
    return new Survey(
        state.catalog(),
        Agreed.of(state.catalog().keys()),
        known,
        here,
        presence.steady(),
        replaces() ? presence.lost(dependencies.settings().grace()) : Set.of(),
        weights);
  }

  /** Publishes this peer's zone and listener flag if the metadata differs. */
  private void introduce(Survey now) {
    var traits = new Agreed.Traits(dependencies.settings().zone(), dependencies.listener());
    if (now.known().contains(dependencies.self())
        && !now.agreed().traits(dependencies.self()).equals(traits)) {
      propose(
          Agreed.set(dependencies.self(), traits),
          "publish the zone and role of peer " + dependencies.self());
    }
  }

  /**
   * Runs one balancing round and completes once its commands are committed or rejected. Only one
   * peer should call this, but a second is harmless because its duplicate commands are rejected.
   */
  public CompletionStage<Void> act() {
    var now = survey();
    boolean spreads = auto(now) == Auto.ON;
    if (spreads) {
      measure();
    }
    if (now.equals(idle)) {
      return CompletableFuture.completedStage(null);
    }
    var orders = orders(now);
    if (!orders.isEmpty()) {
      return all(orders.stream().map(order -> propose(order, "update replica targets")).toList());
    }
    var plan = Planner.plan(now.layout(spreads), spreads, MOST_LOOKED_AT);
    idle = plan.isEmpty() ? now : null;
    return all(
        new Pace(now.transfers(), dependencies.settings().transfers())
            .next(plan).stream().map(step -> propose(command(step), describe(step, now))).toList());
  }

  private Auto auto(Survey now) {
    return now.agreed().auto().orElse(dependencies.settings().auto());
  }

  /**
   * Returns the state changes to commit before any step, so that a successor can resume after
   * failover.
   */
  private List<CatalogCommand> orders(Survey now) {
    var commands = new ArrayList<CatalogCommand>(now.agreed().leftOver(now.known()));
    now.carriedOut().forEach(name -> commands.add(Agreed.order(name, Map.of())));
    for (var entry : now.catalog().collections().values()) {
      var factor = changed.get(entry.uuid());
      if (factor != null) {
        var replicas = new HashMap<ReplicaId, Integer>();
        entry.shardIds().forEach(shard -> replicas.put(entry.replica(shard), factor));
        if (!replicas.isEmpty()) {
          commands.add(Agreed.order(entry.uuid().toString(), replicas));
        }
      }
    }
    for (var peer : now.lost()) {
      replacement(now, peer).ifPresent(commands::add);
    }
    return commands;
  }

  /**
   * Returns a command that sets the current replica count as the target for every shard on a lost
   * peer.
   */
  private static Optional<CatalogCommand> replacement(Survey now, PeerId peer) {
    var held = now.heldBy(peer);
    return held.keySet().stream().allMatch(shard -> now.agreed().ordered(shard).isPresent())
        ? Optional.empty()
        : Optional.of(Agreed.order(peer.toString(), held));
  }

  private void measure() {
    long now = dependencies.nanoTime().getAsLong();
    if (now - sizedNanos >= SIZES_LAST.toNanos()) {
      sizedNanos = now;
      dependencies.uses().get().thenAccept(this::weigh);
    }
  }

  private synchronized void weigh(List<ReplicaUse> told) {
    weights = weights.next(told, dependencies.nanoTime().getAsLong());
  }

  private CatalogCommand command(Step step) {
    return switch (step) {
      case Step.Replicate(var shard, var from, var to, _) -> transfer(shard, from, to, true);
      case Step.Move(var shard, var from, var to, _) -> transfer(shard, from, to, false);
      case Step.Drop(var shard, var peer, _) ->
          new CatalogCommand.DropReplica(shard.collection(), shard.shard(), peer);
      case Step.Remove(var peer, _) -> new CatalogCommand.RemovePeer(peer, false);
    };
  }

  private static String describe(Step step, Survey now) {
    var action =
        switch (step) {
          case Step.Replicate(var shard, var from, var to, _) ->
              "replicate %s from peer %s to peer %s".formatted(describe(shard, now), from, to);
          case Step.Move(var shard, var from, var to, _) ->
              "move %s from peer %s to peer %s".formatted(describe(shard, now), from, to);
          case Step.Drop(var shard, var peer, _) ->
              "drop %s from peer %s".formatted(describe(shard, now), peer);
          case Step.Remove(var peer, _) -> "remove peer " + peer;
        };
    return action + " (" + step.why() + ")";
  }

  private static String describe(ReplicaId shard, Survey now) {
    var collection = now.catalog().collection(shard.collection()).orElseThrow();
    return "shard %s of collection %s".formatted(shard.shard(), collection.name());
  }

  private CatalogCommand transfer(ReplicaId shard, PeerId from, PeerId to, boolean sync) {
    return new CatalogCommand.StartTransfer(
        shard.collection(), shard.shard(), from, to, sync, TransferMethod.SNAPSHOT);
  }

  /** Submits a command and never fails, because the next round plans a failed step again. */
  private CompletionStage<Void> propose(CatalogCommand command, String action) {
    return dependencies
        .propose()
        .apply(command)
        .handle(
            (_, failure) -> {
              if (failure == null) {
                LOG.info("Balancer: {}", action);
              } else {
                LOG.debug("Balancer could not {}: {}", action, failure.getMessage());
              }
              return null;
            });
  }

  private static CompletionStage<Void> all(List<CompletionStage<Void>> stages) {
    return CompletableFuture.allOf(
        stages.stream()
            .map(CompletionStage::toCompletableFuture)
            .toArray(CompletableFuture[]::new));
  }

  /** Fetches current shard sizes and returns the balancer's status and plan. */
  public CompletionStage<BalanceReport> report() {
    return dependencies.uses().get().thenAccept(this::weigh).thenApply(_ -> report(survey()));
  }

  private BalanceReport report(Survey now) {
    var auto = auto(now);
    var repairs = Planner.plan(now.layout(auto == Auto.ON), auto == Auto.ON, MOST_TOLD);
    var steps = new ArrayList<Planned>();
    repairs.forEach(step -> steps.add(new Planned(step, true)));
    if (auto == Auto.PLAN) {
      Planner.plan(now.layout(true), true, MOST_TOLD).stream()
          .filter(step -> !repairs.contains(step))
          .forEach(step -> steps.add(new Planned(step, false)));
    }
    var names = new HashMap<ReplicaId, String>();
    now.catalog()
        .collections()
        .values()
        .forEach(
            entry ->
                entry.shardIds().forEach(shard -> names.put(entry.replica(shard), entry.name())));
    var draining = new TreeMap<PeerId, Integer>(ReplicaSet.BY_ID);
    now.agreed().draining().stream()
        .filter(now.known()::contains)
        .forEach(peer -> draining.put(peer, now.heldBy(peer).size()));
    return new BalanceReport(auto, steps, names, now.transfers().size(), draining);
  }

  /** Sets the cluster-wide balancing mode; {@code null} restores each peer's configured mode. */
  public CompletionStage<Boolean> change(@Nullable Auto auto) {
    return dependencies.propose().apply(Agreed.set(auto));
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
    staying.removeAll(now.agreed().draining());
    staying.remove(peer);
    if (staying.isEmpty()) {
      return CompletableFuture.failedFuture(
          new RefusedException(
              new Refusal.BadRequest(
                  "Cannot empty peer " + peer + ": no other peer would stay in the cluster")));
    }
    var left = Objects.requireNonNullElse(timeout, USUAL_WAIT);
    long deadlineNanos = dependencies.nanoTime().getAsLong() + left.toNanos();
    var ordered =
        now.agreed().draining().contains(peer)
            ? CompletableFuture.completedStage(true)
            : dependencies.propose().apply(Agreed.drain(peer, true));
    return ordered.thenCompose(
        _ -> {
          var removed = new CompletableFuture<Boolean>();
          awaitRemoval(peer, deadlineNanos, removed);
          return removed;
        });
  }

  private boolean isGone(PeerId peer) {
    return dependencies.metadata().state().peers().of(peer).isEmpty()
        || (peer.equals(dependencies.self()) && dependencies.removed().getAsBoolean());
  }

  private void awaitRemoval(PeerId peer, long deadlineNanos, CompletableFuture<Boolean> removed) {
    boolean gone = isGone(peer);
    if (gone || dependencies.nanoTime().getAsLong() - deadlineNanos >= 0) {
      removed.complete(gone);
      return;
    }
    CompletableFuture.delayedExecutor(POLL.toMillis(), TimeUnit.MILLISECONDS)
        .execute(() -> awaitRemoval(peer, deadlineNanos, removed));
  }

  /** Cancels draining, so that the peer retains its replicas and can receive new ones. */
  public CompletionStage<Boolean> keep(PeerId peer) {
    return dependencies.propose().apply(endOfDrain(peer));
  }

  /** Returns the command that cancels draining a peer. */
  public static CatalogCommand endOfDrain(PeerId peer) {
    return Agreed.drain(peer, false);
  }

  /**
   * Returns the command to commit before a peer is removed with its replicas, so that they are
   * rebuilt elsewhere.
   */
  public Optional<CatalogCommand> replacement(PeerId peer) {
    var held = survey().heldBy(peer);
    return held.isEmpty() ? Optional.empty() : Optional.of(Agreed.order(peer.toString(), held));
  }

  /** Returns true if lost replicas are replaced automatically. */
  public boolean replaces() {
    return !dependencies.settings().grace().isZero();
  }

  /** Returns the peers being drained. */
  public static Set<PeerId> draining(CatalogState state) {
    return Agreed.of(state.keys()).draining();
  }

  /** Returns true if the metadata key belongs to the balancer. */
  public static boolean isOwn(String key) {
    return Agreed.isOwn(key);
  }
}
