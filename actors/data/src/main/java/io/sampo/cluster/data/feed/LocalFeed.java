package io.sampo.cluster.data.feed;

import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.runtime.Scheduler;
import io.sampo.shard.handle.ReplicaHandle;
import io.sampo.shard.hosting.ReplicaRegistry;
import io.sampo.shard.model.ReplicaEvent.OperationLogged;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.VersionToWalOffsetIndex;
import io.sampo.shard.model.VersionVector;
import io.sampo.shard.port.RetainedWalReader;
import io.sampo.shard.wal.HistorySearch;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ShardReadRequest;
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
import java.util.function.Function;

/** Serves the feed from this peer's replicas and WAL. */
public final class LocalFeed implements FeedPeer {
  private final Catalog catalog;
  private final ReplicaRegistry replicas;
  private final HistorySearch search;
  private final Function<ReplicaId, CompletionStage<Void>> committed;
  private final Scheduler scheduler;
  private final Executor executor;

  /** The waiting readers by collection. No set is empty. */
  private final Map<UUID, Set<Waiter>> waiters = new ConcurrentHashMap<>();

  /** One waiting poll. It is no record, because equal polls must be separate entries of a set. */
  private static final class Waiter {
    final CompletableFuture<Void> woken = new CompletableFuture<>();
    final Optional<CollectionEntry> entry;
    final Map<ShardId, VersionVector> heads;

    Waiter(Optional<CollectionEntry> entry, Map<ShardId, VersionVector> heads) {
      this.entry = entry;
      this.heads = heads;
    }
  }

  /**
   * Creates the service.
   *
   * @param committed implements {@link #awaitCommitted}
   * @param executor runs tasks that block
   */
  public LocalFeed(
      Catalog catalog,
      ReplicaRegistry replicas,
      RetainedWalReader history,
      Function<ReplicaId, CompletionStage<Void>> committed,
      Scheduler scheduler,
      Executor executor) {
    this.catalog = catalog;
    this.replicas = replicas;
    this.search = new HistorySearch(history);
    this.committed = committed;
    this.scheduler = scheduler;
    this.executor = executor;
    replicas.onLogged(this::onLogged);
    catalog.listenToCollections(this::onCatalogChanged);
  }

  @Override
  public CompletionStage<Heads> heads(UUID collection, long index, List<ShardId> shards) {
    return catalog
        .await(index, CATALOG_TIMEOUT)
        .exceptionally(_ -> {
          throw unavailable("a peer lacks current metadata");
        })
        .thenApply(_ -> {
          var heads =
              shards.stream()
                  .flatMap(shard -> head(new ReplicaId(collection, shard)).stream())
                  .toList();
          return new Heads(heads, catalog.state().index());
        });
  }

  private Optional<Head> head(ReplicaId id) {
    return replicas
        .findOpen(id)
        .map(replica -> {
          var checkpoints = replica.log().checkpoints();
          var versions = replica.log().versionVector();
          return new Head(
              id.shard(), replica.leads(), versions, search.floor(id, checkpoints, versions));
        });
  }

  @Override
  public CompletionStage<Void> awaitChange(
      UUID collection, long index, Map<ShardId, VersionVector> heads) {
    var waiter = new Waiter(catalog.state().collection(collection), heads);
    waiters.compute(
        collection,
        (_, all) -> {
          var waiting = Objects.requireNonNullElseGet(all, ConcurrentHashMap::<Waiter>newKeySet);
          waiting.add(waiter);
          return waiting;
        });
    if (catalog.state().index() > index
        || heads.keySet().stream()
            .anyMatch(shard -> isAhead(new ReplicaId(collection, shard), waiter))) {
      waiter.woken.complete(null);
    }
    return scheduler
        .within(MAX_WAIT, waiter.woken)
        .exceptionally(_ -> null)
        .thenRunAsync(
            () ->
                waiters.computeIfPresent(
                    collection, (_, all) -> all.remove(waiter) && all.isEmpty() ? null : all),
            executor);
  }

  private boolean isAhead(ReplicaId id, Waiter waiter) {
    var head = waiter.heads.get(id.shard());
    return head != null
        && replicas
            .find(id)
            .filter(replica -> !head.covers(replica.log().versionVector()))
            .isPresent();
  }

  private void onLogged(ReplicaId id) {
    var waiting = waiters.get(id.collection());
    if (waiting != null) {
      waiting.stream()
          .filter(waiter -> isAhead(id, waiter))
          .forEach(waiter -> waiter.woken.complete(null));
    }
  }

  private void onCatalogChanged(CatalogState state) {
    waiters.forEach((collection, waiting) ->
        waiting.stream()
            .filter(waiter -> !waiter.entry.equals(state.collection(collection)))
            .forEach(waiter -> waiter.woken.complete(null)));
  }

  @Override
  public CompletionStage<Void> awaitCommitted(ReplicaId id) {
    return CompletableFuture.completedFuture(id).thenCompose(committed);
  }

  @Override
  public CompletionStage<List<OperationLogged>> history(ReplicaId id, HistorySearch.Query query) {
    var deadline = Deadline.in("Changes", READ_TIMEOUT);
    var checkpoints =
        replicas
            .find(id)
            .map(found -> found.log().checkpoints())
            .orElse(VersionToWalOffsetIndex.NONE);
    return CompletableFuture.supplyAsync(
        () -> search.find(id, checkpoints, query, deadline), executor);
  }

  @Override
  public CompletionStage<Points> points(ReplicaId id, PointQuery query, Reservation memory) {
    return read(id, query, request(query.selection()), memory)
        .thenCompose(points -> {
          var versions = requireServing(id, query).log().versionVector();
          return awaitCommitted(id).thenApply(_ -> new Points(points, versions));
        });
  }

  @Override
  public CompletionStage<List<ReplicatedPoint>> stamps(
      ReplicaId id, PointQuery query, Reservation memory) {
    return read(id, query, ShardReadRequest.ReadPointStates.of(query.selection().ids()), memory)
        .thenApply(states ->
            states.stream().map(state -> ReplicatedPoint.of(state.id(), state.stamps())).toList());
  }

  private <A> CompletionStage<A> read(
      ReplicaId id, PointQuery query, ShardReadRequest<A> request, Reservation memory) {
    var deadline = Deadline.in("Changes", READ_TIMEOUT).reserving(memory);
    return CompletableFuture.completedFuture(id)
        .thenCompose(_ -> requireServing(id, query).log().settled())
        .thenComposeAsync(
            _ -> requireServing(id, query).reads().data().stored().read(request, deadline),
            executor);
  }

  private static ShardReadRequest<List<PointRecord>> request(Selection selection) {
    return selection.ids().isEmpty()
        ? new ShardReadRequest.Scroll(
            selection.from(),
            selection.limit(),
            Filter.ALL,
            selection.payload(),
            selection.vectors())
        : new ShardReadRequest.Retrieve(selection.ids(), selection.payload(), selection.vectors());
  }

  /**
   * Returns the replica for a query, or throws unless it is in sync, has the required operations,
   * and still has the query's ring and incarnation. After a change of the ring, a point that has
   * moved away would look deleted.
   */
  private ReplicaHandle requireServing(ReplicaId id, PointQuery query) {
    boolean isOwner =
        catalog
            .state()
            .collection(id.collection())
            .filter(entry ->
                entry.hasShard(id.shard())
                    && entry.readRing() == query.ring()
                    && entry.epochsOf(id.shard()).incarnation() == query.incarnation())
            .isPresent();
    return replicas
        .find(id)
        .filter(replica ->
            isOwner && replica.leads() && replica.log().versionVector().covers(query.required()))
        .orElseThrow(() -> unavailable("the replicas of shard " + id.shard() + " are changing"));
  }

  static RejectedException unavailable(String cause) {
    return RejectedException.shardUnavailable(cause);
  }
}
