package io.sampo.cluster.peer;

import io.sampo.cluster.api.points.PointRead;
import io.sampo.cluster.api.points.PointsApi;
import io.sampo.cluster.api.points.ReadOptions;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.data.routing.replica.RemoteShardClient;
import io.sampo.shard.handle.ReplicaHandle;
import io.sampo.shard.hosting.ReplicaRegistry;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.NoOpHardwareUsageCounter;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.VectorSelector;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ShardReadRequest;
import io.sampo.storage.shard.ShardReader;
import io.sampo.storage.shard.ShardStats;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Gives the JIT warm-up a local replica to search. Warm-up reads do not count toward rate limits or
 * hardware usage. Thread-safe.
 */
public record JitWarmupDataSource(
    PeerId self, MetadataServices services, ReplicaRegistry replicas, CollectionAndPointApis apis) {
  /**
   * The minimum number of indexed vectors for the JIT warm-up to run. Searches on smaller indexes
   * are fast without a warm-up.
   */
  private static final int MIN_INDEXED_VECTORS = 2_000;

  /**
   * A dense vector field of a local replica.
   *
   * @param indexed false while most of its vectors still wait to be indexed
   */
  public record Target(
      String collection, ShardId shard, String vector, int dimensions, boolean indexed) {}

  /**
   * Selects a vector field of a local replica for the JIT warm-up to search. The field must have an
   * index; a field whose vectors are mostly indexed is preferred.
   */
  public Optional<Target> findTarget() {
    var building = Optional.<Target>empty();
    for (var replica : replicas.resident().entrySet()) {
      for (var target : targets(replica.getKey(), replica.getValue())) {
        if (target.indexed()) {
          return Optional.of(target);
        }
        building = Optional.of(target);
      }
    }
    return building;
  }

  private List<Target> targets(ReplicaId id, ReplicaHandle replica) {
    if (!replica.isOpen()
        || replica.damage().isPresent()
        || replica.stats().info().indexedVectors() < MIN_INDEXED_VECTORS) {
      return List.of();
    }
    var collection = services.metadata().catalog().state().collection(id.collection()).orElse(null);
    if (collection == null) {
      return List.of();
    }
    var targets = new ArrayList<Target>();
    var segments = replica.stats().engine().segments();
    for (var field : collection.config().params().vectors().byName().entrySet()) {
      var vectors =
          segments.stream()
              .flatMap(segment -> Stream.ofNullable(segment.vectors().get(field.getKey())))
              .toList();
      long stored = vectors.stream().mapToLong(ShardStats.VectorStats::stored).sum();
      long indexed = vectors.stream().mapToLong(ShardStats.VectorStats::indexed).sum();
      if (indexed >= MIN_INDEXED_VECTORS && !field.getValue().multivector()) {
        targets.add(
            new Target(
                collection.name(),
                id.shard(),
                field.getKey(),
                field.getValue().size(),
                2 * indexed > stored));
      }
    }
    return targets;
  }

  /** Reads up to {@code limit} stored vectors of the target. */
  public CompletionStage<List<float[]>> sample(Target target, int limit) {
    var scroll =
        new PointRead.Scroll(
            null,
            limit,
            Filter.must(new Condition.HasVector(target.vector())),
            PayloadSelector.NONE,
            new VectorSelector.Named(List.of(target.vector())),
            null,
            null);
    return points(target)
        .read(target.collection(), scroll, ReadOptions.DEFAULT)
        .thenApply(page ->
            page.points().stream()
                .flatMap(point -> Objects.requireNonNull(point.vectors()).values().stream())
                .map(vector -> ((VectorValue.Dense) vector).values())
                .toList());
  }

  /**
   * Returns a points API that reads only the local replica selected for the warm-up. Its reads
   * bypass strict mode and rate limits, and do not count as hardware usage of the collection.
   */
  public PointsApi points(Target target) {
    var catalog = services.metadata().catalog();
    var echo = services.peers().known().size() > 1 ? echo(target) : null;
    var replica = new ReadOptions.LocalShard(target.shard(), null, echo);
    InvocationHandler restricting =
        (_, method, arguments) -> {
          if (arguments != null && arguments[arguments.length - 1] instanceof ReadOptions options) {
            var uncounted = options.context().chargedTo(NoOpHardwareUsageCounter.INSTANCE);
            arguments[arguments.length - 1] =
                new ReadOptions(options.consistency(), options.timeout(), uncounted)
                    .restrictedTo(replica)
                    .partial(options.missing());
          }
          var limits = catalog.state().require(target.collection()).config().strictMode();
          boolean isStrict = limits != null && Boolean.TRUE.equals(limits.enabled());
          try {
            return method.invoke(isStrict ? apis.internalPoints() : apis.points(), arguments);
          } catch (InvocationTargetException e) {
            throw Objects.requireNonNullElse(e.getCause(), e);
          }
        };
    return (PointsApi)
        Proxy.newProxyInstance(
            PointsApi.class.getClassLoader(), new Class<?>[] {PointsApi.class}, restricting);
  }

  /** Returns views that are routed like those of a shard on other peers, but end at the target. */
  private Supplier<ShardReader> echo(Target target) {
    var entry = services.metadata().catalog().state().require(target.collection());
    var id = entry.replica(target.shard());
    var loopback =
        new Loopback(services.replicas().view(self, id), replicas.find(id).orElseThrow());
    var router =
        entry.shardIds().stream()
            .filter(shard -> entry.stateAt(self, shard).isEmpty())
            .findFirst()
            .map(shard -> apis.routes().router(entry.replica(shard)).redirectedTo(loopback));
    return () ->
        router
            .filter(other -> !other.readers().isEmpty())
            .map(other -> other.retryingView(ReadOptions.DEFAULT))
            .orElse(loopback);
  }

  /** Reads a replica through this peer's own port, or directly if that fails. */
  private record Loopback(ShardReader remote, ReplicaHandle replica) implements ShardReader {
    @Override
    public <A> CompletionStage<A> read(ShardReadRequest<A> request, Deadline deadline) {
      var own = Deadline.in(RemoteShardClient.WARM_UP, Duration.ofSeconds(1));
      return remote
          .read(
              request,
              own.reserving(deadline.memory())
                  .within(deadline.profile())
                  .loadingAtMost(deadline.maxContentBytes()))
          .exceptionallyCompose(_ -> replica.reads().data().read(request, deadline));
    }

    @Override
    public boolean isRemote() {
      return true;
    }
  }

  /**
   * Returns true while this peer recovers, sends or receives a replica, or points are resharded.
   */
  public boolean isMovingData() {
    return isMovingData(services.metadata().catalog().state(), self);
  }

  static boolean isMovingData(CatalogState catalog, PeerId peer) {
    long self = peer.value();
    return catalog.busyCollections().stream()
        .anyMatch(entry ->
            entry.resharding() != null
                || entry.peersWithDeadReplicas().contains(self)
                || entry.transfers().stream()
                    .anyMatch(transfer -> transfer.from() == self || transfer.to() == self));
  }

  /**
   * Tells the other peers whether this peer is still warming up. While it is, they prefer other
   * replicas for reads.
   */
  public void announceWarmingUp(boolean cold) {
    services.health().setCold(cold);
  }
}
