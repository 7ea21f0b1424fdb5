package io.sampo.cluster.data.routing;

import io.sampo.cluster.api.points.ReadOptions;
import io.sampo.cluster.data.routing.read.BestEffortShardReader;
import io.sampo.cluster.data.routing.read.FailoverShardReader;
import io.sampo.cluster.data.routing.read.InitializingReplicaReader;
import io.sampo.cluster.data.routing.read.LocalFirstReader;
import io.sampo.cluster.data.routing.read.PeerReadLatencyReport;
import io.sampo.cluster.data.routing.read.PinnedShardReader;
import io.sampo.cluster.data.routing.read.QuorumShardReader;
import io.sampo.cluster.data.routing.read.ReadQuorum;
import io.sampo.cluster.data.routing.read.ReadScope;
import io.sampo.cluster.data.routing.read.ReplicaPin;
import io.sampo.cluster.data.routing.read.ReplicaSelector;
import io.sampo.cluster.data.routing.replica.CatalogGate;
import io.sampo.cluster.data.routing.replica.Handover;
import io.sampo.cluster.data.routing.replica.ShardWriteRequest;
import io.sampo.cluster.data.routing.write.HungDiskTimeout;
import io.sampo.cluster.data.routing.write.LeaderWriteRouter;
import io.sampo.cluster.data.routing.write.RouterDependencies;
import io.sampo.shard.core.ReplicaRoutingAndConsistencyRules;
import io.sampo.shard.model.Fitness;
import io.sampo.shard.model.PeerHealth;
import io.sampo.shard.model.PeerUse;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaSet;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.model.WriteOptions;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.UpdateResult;
import io.sampo.storage.shard.LocalShardReader;
import io.sampo.storage.shard.ShardReader;
import io.sampo.storage.shard.WriteVisibilityWatermark;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Routes reads and writes for one shard to its local or remote replicas. */
public final class ShardRouter {

  private final ReplicaId id;
  private final RouterDependencies dependencies;
  private final ReplicaSelector selector;
  private final HungDiskTimeout hungDisk;
  private @Nullable Rejection closure;

  public ShardRouter(ReplicaId id, RouterDependencies dependencies) {
    this(id, dependencies, peer -> dependencies.others().view(peer, id));
  }

  private ShardRouter(
      ReplicaId id, RouterDependencies dependencies, Function<PeerId, ShardReader> views) {
    this.id = id;
    this.dependencies = dependencies;
    selector = new ReplicaSelector(views, dependencies.scheduler()::nanoTime);
    hungDisk = new HungDiskTimeout(id, dependencies);
  }

  /** Returns a router with its own latencies, which reads {@code view} in place of other peers. */
  public ShardRouter redirectedTo(ShardReader view) {
    return new ShardRouter(id, dependencies, _ -> view);
  }

  /** Returns a router that answers the reads and writes of clients with an error. */
  ShardRouter closed(Rejection error) {
    var router = new ShardRouter(id, dependencies);
    router.closure = error;
    return router;
  }

  /** Returns a view for reading the shard from any one replica. Fails if none serves reads. */
  public ShardReader view() {
    return view(ReadOptions.DEFAULT);
  }

  /**
   * Returns a reader of the shard with the requested read consistency. Fails if too few replicas
   * are available.
   */
  public ShardReader view(ReadOptions options) {
    return view(options, null, true);
  }

  /**
   * Chooses replicas for a read.
   *
   * @param pin holds the snapshots of a read of several steps; {@code null} to read current data
   * @param mayBeLocal false if the local replica must be only one of the candidates
   */
  private ShardReader view(ReadOptions options, @Nullable ReplicaPin pin, boolean mayBeLocal) {
    requireInService();
    var consistency = options.consistency();
    var affinity = options.context().headers().affinity();
    var spread = dependencies.sets().spread(id);
    var set = dependencies.sets().of(id);
    var own = dependencies.here().apply(id).filter(_ -> mayServe(set));
    var local = own.flatMap(found -> found.reads().view());
    if (mayBeLocal
        && consistency == null
        && affinity == null
        && spread.more() == 0
        && local.isPresent()) {
      return local.get();
    }
    var need = ReadQuorum.of(consistency, set.regular().size());
    var views = new ArrayList<ShardReader>();
    var peers =
        new ArrayList<>(
            ReplicaRoutingAndConsistencyRules.readers(
                set, order(set, affinity), this::fitness, affinity == null));
    if (pin != null) {
      peers.sort(Comparator.comparing(pin::avoids));
    }
    for (var peer : peers) {
      if (peer.equals(set.self())) {
        local
            .<ShardReader>map(view -> view)
            .or(() ->
                own.filter(replica -> replica.damage().isEmpty())
                    .map(InitializingReplicaReader::new))
            .map(view -> pin == null ? view : pin.snapshot(peer, () -> view))
            .ifPresent(views::add);
      } else {
        views.add(pin == null ? selector.view(peer) : snapshot(peer, pin));
      }
    }
    if (views.isEmpty()) {
      var damaged = dependencies.here().apply(id).filter(replica -> replica.damage().isPresent());
      if (damaged.isPresent()) {
        return damaged.get().reads().data();
      }
    }
    long coming = set.states().values().stream().filter(ReplicaState.INITIALIZING::equals).count();
    if (views.isEmpty() && servesOrIsNew(set) && need.responses() <= Math.max(1, coming)) {
      throw RejectedException.shardUnavailable(
          "shard " + id.shard() + " cannot answer: no peer that holds it can be asked");
    }
    if (views.size() + coming < need.responses()) {
      dependencies.lacksReplicas().accept(id);
      throw RejectedException.unavailable(
          "The replica set for shard %s on peer %s does not have enough active replicas"
              .formatted(id.shard(), set.self()));
    }
    return new QuorumShardReader(
        views,
        new ReadQuorum(Math.min(need.responses(), views.size()), need.majority()),
        spread,
        pin);
  }

  private ShardReader snapshot(PeerId peer, ReplicaPin pin) {
    return pin.snapshot(
        peer,
        () -> selector.measure(peer, dependencies.others().snapshot(peer, id, pin::hasEnded)));
  }

  /**
   * Returns a view for a client's read, which retries briefly during a failover or the shard's
   * creation. If the options allow partial results, an unavailable shard appears empty.
   */
  public ShardReader retryingView(ReadOptions options) {
    return clientView(options, () -> requiredView(options, null));
  }

  /**
   * Like {@link #retryingView}, for a read of several steps that must all see the same version of
   * each point.
   */
  public ShardReader pinnedView(ReadOptions options, ReadScope scope) {
    return clientView(
        options, () -> PinnedShardReader.open(pin -> requiredView(options, pin), scope));
  }

  /** Restarts the idle time of the local replica, if there is one. */
  public void touch() {
    dependencies.here().apply(id).ifPresent(replica -> replica.reads().touch());
  }

  private ShardReader clientView(ReadOptions options, Supplier<ShardReader> required) {
    var missing = options.missing();
    if (closure != null && missing != null) {
      return BestEffortShardReader.skip(id.shard(), missing);
    }
    requireInService();
    if (options.local() != null) {
      return localView();
    }
    if (missing == null) {
      new CatalogGate(dependencies.peers(), dependencies.scheduler())
          .requireContact(dependencies.sets().self());
    }
    if (options.byId() && dependencies.sets().of(id).settings().isLinearizable()) {
      return new LinearizableReader(id, this, dependencies);
    }
    if (missing == null) {
      return required.get();
    }
    return readers().isEmpty()
        ? BestEffortShardReader.skip(id.shard(), missing)
        : BestEffortShardReader.open(id.shard(), required, missing, dependencies.scheduler());
  }

  private void requireInService() {
    RejectedException.throwIfPresent(
        closure == null ? dependencies.outOfService() : Optional.of(closure));
  }

  private ShardReader requiredView(ReadOptions options, @Nullable ReplicaPin pin) {
    if (!servesOrIsNew(dependencies.sets().of(id))) {
      return view(options, pin, true);
    }
    Supplier<ShardReader> next = () -> withFallback(view(options, pin, pin == null), options, pin);
    try {
      var now = view(options, pin, pin == null || !pin.avoids(dependencies.sets().self()));
      return now instanceof LocalShardReader
          ? withFallback(now, options, pin)
          : retrying(() -> now, next, options);
    } catch (RejectedException e) {
      if (e.rejection() instanceof Rejection.ShardUnavailable) {
        return retrying(next, next, options);
      }
      throw e;
    }
  }

  /** Lets other replicas take over from a local view that turns out to be damaged. */
  private ShardReader withFallback(
      ShardReader view, ReadOptions options, @Nullable ReplicaPin pin) {
    if (!(view instanceof LocalShardReader) || !dependencies.sets().hasOthers(id)) {
      return view;
    }
    if (pin != null && pin.avoids(dependencies.sets().self())) {
      return view; // no other replica can be asked, so the client must learn of the damage
    }
    Supplier<ShardReader> any = () -> view(options, null, false);
    return pin == null
        ? new LocalFirstReader(view, retrying(any, any, options))
        : LocalFirstReader.pinned(view, pin, dependencies.sets().self());
  }

  /** Returns true if a replica serves reads, or will as soon as it has been created. */
  private static boolean servesOrIsNew(ReplicaSet set) {
    for (var state : set.states().values()) {
      if (state.servesReads() || state == ReplicaState.INITIALIZING) {
        return true;
      }
    }
    return false;
  }

  /** Returns the local replica's data, even if its state forbids ordinary reads. */
  private ShardReader localView() {
    var set = dependencies.sets().of(id);
    if (!set.states().containsKey(set.self())) {
      throw RejectedException.internal(
          "peer %s has no replica of shard %s".formatted(set.self(), id.shard()));
    }
    return dependencies
        .here()
        .apply(id)
        .filter(replica -> replica.isOpen() || replica.damage().isPresent())
        .map(replica -> replica.reads().hideExpired(replica.reads().data()))
        .orElseThrow(() ->
            RejectedException.shardUnavailable(
                "the local replica of shard " + id.shard() + " is not open yet"));
  }

  private ShardReader retrying(
      Supplier<ShardReader> first, Supplier<ShardReader> next, ReadOptions options) {
    return new FailoverShardReader(
        first, next, options.missing() == null, dependencies.scheduler());
  }

  /**
   * Returns true if the catalog lets the local replica serve reads. The replica's own state can be
   * stale, for example if a full disk prevents it from persisting a change.
   */
  private static boolean mayServe(ReplicaSet set) {
    var own = set.states().get(set.self());
    return own != null && own.servesReads();
  }

  /**
   * Orders replicas by latency and zone. Reads with the same affinity key always get the same
   * order.
   */
  private List<PeerId> order(ReplicaSet set, @Nullable String affinity) {
    var peers = new ArrayList<>(set.states().keySet());
    if (affinity != null) {
      peers.sort(Comparator.comparingInt(peer -> (peer + "/" + affinity).hashCode()));
    } else {
      var remote = readers(set).stream().filter(peer -> !peer.equals(set.self())).toList();
      peers.removeAll(remote);
      peers.addAll(0, selector.order(remote, this::tier));
    }
    return peers;
  }

  private Fitness fitness(PeerId peer) {
    return dependencies.peers().fitness(PeerUse.READ, peer);
  }

  private ReplicaSelector.Tier tier(PeerId peer) {
    if (dependencies.peers().health(peer).mode() == PeerHealth.Mode.COLD) {
      return ReplicaSelector.Tier.WARMING_UP;
    }
    if (dependencies.sets().recovering(id).contains(peer)) {
      return ReplicaSelector.Tier.RECOVERING;
    }
    return dependencies.inOwnZone().test(peer)
        ? ReplicaSelector.Tier.OWN_ZONE
        : ReplicaSelector.Tier.OTHER_ZONE;
  }

  /** Returns the peers that can serve a read, best first. */
  List<PeerId> rankedReaders() {
    var set = dependencies.sets().of(id);
    return ReplicaRoutingAndConsistencyRules.readers(set, order(set, null), this::fitness, true);
  }

  /** Returns the reader of one peer's replica. Fails if that is local and does not serve. */
  public ShardReader viewOn(PeerId peer) {
    if (!peer.equals(dependencies.sets().self())) {
      return selector.view(peer);
    }
    return dependencies
        .here()
        .apply(id)
        .flatMap(
            found -> found.reads().view().or(() -> found.damage().map(_ -> found.reads().data())))
        .orElseThrow(() ->
            RejectedException.shardUnavailable(
                "the local replica of shard " + id.shard() + " does not serve"));
  }

  List<PeerReadLatencyReport> latencies() {
    return selector.latencies();
  }

  /** Returns the live peers whose replicas serve reads. */
  public List<PeerId> readers() {
    return readers(dependencies.sets().of(id));
  }

  private List<PeerId> readers(ReplicaSet set) {
    return set.states().entrySet().stream()
        .filter(replica -> replica.getValue().servesReads())
        .map(Map.Entry::getKey)
        .filter(set::isEnabled)
        .filter(peer -> dependencies.peers().allows(PeerUse.READ, peer))
        .toList();
  }

  /**
   * Fetches the sequence number up to which writes are visible to reads on the replica of {@code
   * peer}.
   */
  public CompletionStage<WriteVisibilityWatermark> visibility(PeerId peer) {
    if (!peer.equals(dependencies.sets().self())) {
      return dependencies.others().visibility(peer, id);
    }
    return CompletableFuture.completedStage(
        dependencies
            .here()
            .apply(id)
            .map(own -> own.reads().data().visibility())
            .orElse(WriteVisibilityWatermark.ALL));
  }

  /** Fails if the shard is closed, or {@code sampo_min_in_sync} would reject a write. */
  public void checkMinInSync() {
    if (closure != null) {
      throw new RejectedException(closure);
    }
    var set = dependencies.sets().of(id);
    if (!ReplicaRoutingAndConsistencyRules.hasMinInSync(set, _ -> true)) {
      dependencies.lacksReplicas().accept(id);
      throw new RejectedException(ReplicaRoutingAndConsistencyRules.tooFewInSync(id, set));
    }
  }

  /**
   * Completes when all operations of the local replica are committed, at once unless the shard is
   * linearizable. Fails if that cannot be shown now.
   */
  public CompletionStage<Void> awaitCommitted() {
    return dependencies.sets().of(id).settings().isLinearizable()
        ? new LinearizableReader(id, this, dependencies).verifyLocal()
        : CompletableFuture.completedFuture(null);
  }

  /** Routes a write to a leader replica, which replicates it to the others. */
  public CompletableFuture<UpdateResult> write(ShardWriteRequest write, WriteOptions options) {
    return write(write, options, Optional.empty());
  }

  /** Routes a write again, whose earlier attempt may have run on this shard or on another one. */
  public CompletableFuture<UpdateResult> retry(ShardWriteRequest write, WriteOptions options) {
    return new LeaderWriteRouter(id, dependencies, hungDisk, write, options, Optional.empty())
        .retry()
        .toCompletableFuture();
  }

  /** Leads a write that has a {@code handover}, and routes any other to a leader replica. */
  public CompletableFuture<UpdateResult> write(
      ShardWriteRequest write, WriteOptions options, Optional<Handover> handover) {
    return new LeaderWriteRouter(id, dependencies, hungDisk, write, options, handover)
        .run()
        .toCompletableFuture();
  }
}
