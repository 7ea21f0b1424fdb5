package io.sampo.cluster.data.feed;

import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.runtime.Scheduler;
import io.sampo.shard.model.VersionVector;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.operation.OperationSizeEstimator;
import io.sampo.storage.shard.Deadline;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The feed, on top of the catalog and the peers. Thread-safe. */
public final class ClusterFeed implements OperationFeed {

  /** Each further attempt at a round needs another change of the collection's shards. */
  private static final int MAX_ATTEMPTS = 5;

  /** The number of logs that a read fetches concurrently. */
  private static final int MAX_FETCHES = 16;

  private final Catalog catalog;
  private final CatalogBarrier barrier;
  private final FeedPeers peers;
  private final HistoryFetcher fetcher;
  private final FeedWaiter waiter;
  private final Executor executor;

  /** Creates the feed; {@code executor} runs tasks that block. */
  public ClusterFeed(
      Catalog catalog,
      CatalogBarrier barrier,
      FeedPeers peers,
      FeedArchive archive,
      InstantSource clock,
      Scheduler scheduler,
      Executor executor) {
    this.catalog = catalog;
    this.barrier = barrier;
    this.peers = peers;
    this.fetcher = new HistoryFetcher(peers, archive, clock);
    this.waiter = new FeedWaiter(peers, scheduler);
    this.executor = executor;
  }

  @Override
  public FeedCursor head(UUID collection, @Nullable Set<ShardKey> keys) {
    var state = catalog.state();
    var plan = FeedPlan.start(entry(state, collection), state.index(), keys);
    if (plan.entry().runningRestore().isPresent()) {
      throw LocalFeed.unavailable("the collection is being restored");
    }
    var heads = peers.union(plan);
    for (var log : plan.live()) {
      if (!heads.containsKey(log)) {
        throw LocalFeed.unavailable(noReplica(log));
      }
    }
    return plan.cursor().with(heads);
  }

  @Override
  public Optional<FeedCursor> end(FeedCursor cursor) {
    var plan = plan(cursor);
    if (plan.gap() != null) {
      return Optional.empty();
    }
    var heads = peers.union(plan);
    return plan.live().stream().allMatch(heads::containsKey)
        ? Optional.of(plan.cursor().with(heads).with(plan.ends()))
        : Optional.empty();
  }

  @Override
  public boolean syncCatalog(UUID collection) {
    var index = peers.askMajority(collection, catalog.state().index());
    return index.isPresent() && awaitIndex(catalog, index.getAsLong());
  }

  static String noReplica(ShardLog log) {
    return "no in-sync replica of shard %s responds".formatted(log.shard());
  }

  @Override
  public FeedResult read(FeedCursor cursor, long maxBytes, Duration wait) {
    var deadline = Deadline.in("Changes", wait);
    var from = cursor;
    while (true) {
      var round = begin(from, _ -> VersionVector.NONE);
      var result = read(round, from, maxBytes);
      if (!(result instanceof FeedResult.Page page)
          || !page.logs().isEmpty()
          || !page.deletedKeys().isEmpty()
          || deadline.remainingNanos() <= 0) {
        return result;
      }
      from = page.next();
      waiter.await(round, !page.unavailable().isEmpty(), deadline);
    }
  }

  /** Reads one round. Unlike its plan, {@code from} still has the removed shards that are read. */
  private FeedResult read(FeedRound round, FeedCursor from, long maxBytes) {
    var cursor = round.plan().cursor();
    var ahead =
        round.sources().byLog().keySet().stream()
            .filter(log -> !round.end(log).covers(cursor.known(log)))
            .toList();
    var gap =
        Optional.ofNullable(round.plan().gap())
            .or(() -> from.migration().findLoss(round.plan(), from::known))
            .map(found -> findLostWrites(found, from, round).orElse(found))
            .or(() -> findLoss(round, ahead, cursor::known));
    if (gap.isPresent()) {
      return gap.get();
    }
    var migration = from.migration().advance(round.plan(), from::known);
    var unavailable = new ArrayList<>(round.unavailable());
    var logs = new ArrayList<LogResult.Operations>();
    var advanced = new HashMap<ShardLog, VersionVector>();
    long left = maxBytes;
    for (var group : round.behind().stream().gather(Gatherers.windowFixed(MAX_FETCHES)).toList()) {
      long share = Math.max(1, left / group.size());
      var fetches =
          group.stream()
              .map(log ->
                  CompletableFuture.supplyAsync(
                      () -> fetch(round, log, share, Integer.MAX_VALUE), executor))
              .toList();
      for (int i = 0; i < group.size(); i++) {
        try {
          switch (FeedPeers.join(fetches.get(i))) {
            case Gap found -> {
              return found;
            }
            case LogResult.Operations read -> {
              var checked = migration.including(round.plan(), read);
              if (checked.isEmpty()) {
                return Gap.ofLoss(read.log());
              }
              migration = checked.get();
              logs.add(read);
              advanced.put(read.log(), read.known());
              left -=
                  read.operations().stream()
                      .mapToLong(
                          operation -> OperationSizeEstimator.estimateBytes(operation.update()))
                      .sum();
            }
          }
        } catch (RejectedException _) {
          unavailable.add(group.get(i));
        }
      }
      if (left <= 0) {
        break;
      }
    }
    var next = cursor.with(advanced).with(migration);
    return new FeedResult.Page(
        round.plan().deletedKeys(),
        logs,
        next,
        round.pending(next),
        unavailable.stream().map(ShardLog::shard).toList());
  }

  /** Returns the writes that a rollback has lost, which another gap must not hide. */
  private Optional<Gap> findLostWrites(Gap found, FeedCursor from, FeedRound round) {
    var plan = round.plan();
    var heads = new HashMap<>(peers.union(plan));
    heads.putAll(plan.ends());
    var ahead =
        from.positions().keySet().stream()
            .filter(log -> !heads.getOrDefault(log, VersionVector.NONE).covers(from.known(log)))
            .toList();
    if (found.rollback() != Gap.Rollback.METADATA) {
      return findLoss(round, ahead.stream().filter(heads::containsKey).toList(), from::known)
          .filter(loss -> loss.rollback() == Gap.Rollback.WRITES);
    }
    for (var log : plan.live()) {
      if (!heads.containsKey(log) && ahead.contains(log)) {
        throw LocalFeed.unavailable(noReplica(log));
      }
    }
    // A restore gives a new incarnation its points without any operation.
    var restored =
        from.positions().keySet().stream()
            .filter(log -> log.incarnation() > 0 && !plan.cursor().positions().containsKey(log));
    return Stream.concat(ahead.stream(), restored).findFirst().map(Gap::ofLostWrites);
  }

  FeedPeers peers() {
    return peers;
  }

  FeedWaiter waiter() {
    return waiter;
  }

  /** Returns the gap if no replica of one of these logs has the required operations any more. */
  Optional<Gap> findLoss(
      FeedRound round, Collection<ShardLog> logs, Function<ShardLog, VersionVector> required) {
    return logs.stream()
        .flatMap(log -> peers.findLoss(round.plan(), log, required.apply(log)).stream())
        .max(Comparator.comparing(Gap::rollback));
  }

  LogResult fetch(FeedRound round, ShardLog log, long maxBytes, int maxPoints) {
    return fetcher.fetch(round, log, maxBytes, maxPoints);
  }

  /**
   * Starts a round whose sources have the required operations. A source that knows a later catalog
   * may serve other logs, so the plan must hold there too.
   */
  FeedRound begin(FeedCursor cursor, Function<ShardLog, VersionVector> required) {
    if (peers.membership().isRemoved()) {
      throw LocalFeed.unavailable("this peer was removed from its cluster");
    }
    var plan = plan(cursor);
    for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
      if (plan.gap() != null) {
        return new FeedRound(plan, new FeedPeers.Sources(Map.of(), Set.of(), cursor.index()));
      }
      var sources = peers.choose(plan, required);
      var state = stateAt(sources.index());
      var latest = state.index() == plan.cursor().index() ? plan : plan(cursor, state);
      if (latest.equals(plan) || plan.matches(latest)) {
        return new FeedRound(latest, sources);
      }
      plan = latest;
    }
    throw LocalFeed.unavailable("the shards of the collection are changing");
  }

  /** The plan has a gap if the cursor's index is one that the cluster has lost. */
  private FeedPlan plan(FeedCursor cursor) {
    boolean _ = barrier.await(cursor.index());
    return plan(cursor, catalog.state());
  }

  private static FeedPlan plan(FeedCursor cursor, CatalogState state) {
    return FeedPlan.of(cursor, entry(state, cursor.collection()), state.index());
  }

  private CatalogState stateAt(long index) {
    if (!awaitIndex(catalog, index)) {
      throw LocalFeed.unavailable("this peer lacks current metadata");
    }
    return catalog.state();
  }

  /**
   * Returns false if this peer does not apply the index in time. A cursor's index may never come,
   * so it waits for a condition, which leaves nothing behind.
   */
  static boolean awaitIndex(Catalog catalog, long index) {
    return catalog.state().index() >= index
        || FeedPeers.join(
            catalog
                .await(state -> state.index() >= index, FeedPeer.CATALOG_TIMEOUT)
                .handle((_, failure) -> failure == null));
  }

  private static CollectionEntry entry(CatalogState state, UUID collection) {
    return state
        .collection(collection)
        .orElseThrow(
            () -> new RejectedException(new Rejection.NotFound("The collection was deleted")));
  }
}
