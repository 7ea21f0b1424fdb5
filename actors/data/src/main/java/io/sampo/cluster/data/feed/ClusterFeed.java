package io.sampo.cluster.data.feed;

import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.RestoreRules;
import io.sampo.cluster.data.routing.replica.CatalogGate;
import io.sampo.runtime.Scheduler;
import io.sampo.shard.model.VersionVector;
import io.sampo.storage.model.RejectedException;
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

/// The feed of a collection, read from the WALs of all peers. It keeps no state about its readers:
/// each holds its own {@link FeedCursor}, and may continue on any peer. Thread-safe. See
/// `docs/contributing/protocols.md#the-feed`.
///
/// ## Terms
///
/// - The *plan* of a round is the reader's cursor, brought up to one version of the catalog.
/// - A log is *live* if its shard exists and is not still being filled. The log of a removed shard
///   has an *end* instead, which the catalog has recorded.
/// - The *source* of a live log is the in-sync replica whose head sets how far the round reads it.
///   A live log without a source is *unavailable*.
/// - The *required* operations are those that a source must have. Only the change stream requires
///   any, because it reads points from its sources (see {@link StreamCursor}).
///
/// ## Steps of a round
///
/// 1. **Plan.** Wait for the cursor's catalog index, and derive the {@link FeedPlan}.
/// 2. **Choose.** Ask the peers for their heads, and choose the sources. If a peer's catalog is
///    later and changes the plan, repeat this step with the new plan.
/// 3. **Check.** Look for a gap in the plan, in the reshardings that have ended, and in the logs in
///    which the cursor has operations that the source lacks.
/// 4. **Fetch.** Read what the cursor lacks from any peer's WAL, or else from the archive.
/// 5. **Wait.** If there is nothing new, wait until a source or the catalog changes, and start
///    again.
///
/// The change stream shares steps 1 and 2 through {@link #begin}, and runs the others itself.
///
/// | State of a log | Result of the round |
/// |---|---|
/// | The cursor covers the head or end | Nothing to read |
/// | The cursor is behind, and a WAL or the archive has the next operations | Those operations |
/// | The cursor is behind, and all respond that they lack them | A {@link Gap} |
/// | The cursor has operations that the replicas on all peers lack | A {@link Gap}, perhaps with a rollback |
/// | It is live and has no source, or a peer that may have the next operations fails | The log is unavailable, and the others are read |
///
/// ## Invariants
///
/// - The plan is at least as new as the catalog of every source's peer.
/// - Every source has the required operations.
/// - A log is fetched only if the cursor is behind in it, and each fetch that succeeds returns at
///   least one operation. So a reader that gets operations makes progress.
/// - The next cursor has a position in exactly the plan's logs, and no position moves back.
/// - A peer that does not respond is never a reason for a gap.
/// - No step opens a closed replica.
public final class ClusterFeed implements OperationFeed {

  /**
   * The attempts to begin a round. One fails only if the collection's shards change while it runs.
   */
  private static final int MAX_ATTEMPTS = 5;

  /** The number of logs that a read fetches concurrently. */
  private static final int MAX_FETCHES = 16;

  private final Catalog catalog;
  private final CatalogBarrier barrier;
  private final CatalogGate gate;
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
    this.gate = new CatalogGate(peers.membership(), scheduler);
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
    var heads = peers.readHeads(plan);
    for (var log : plan.live()) {
      if (!heads.containsKey(log)) {
        throw LocalFeed.unavailable(describeNoReplica(log));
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
    var heads = peers.readHeads(plan);
    return plan.live().stream().allMatch(heads::containsKey)
        ? Optional.of(plan.cursor().with(heads).with(plan.ends()))
        : Optional.empty();
  }

  @Override
  public boolean syncCatalog(UUID collection) {
    var index = peers.askMajority(collection, catalog.state().index());
    return index.isPresent() && awaitIndex(catalog, index.getAsLong());
  }

  static String describeNoReplica(ShardLog log) {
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
      waiter.await(round, !page.unavailable().isEmpty(), deadline, new CompletableFuture<>());
    }
  }

  /**
   * Reads the operations of one round.
   *
   * @param from the reader's cursor. Unlike the plan's, it still has the removed shards that the
   *     reader has finished, which the {@link MigrationCheck} needs.
   */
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
              assert !read.operations().isEmpty() : "an empty fetch of " + read.log();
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
    assert next.positions().keySet().equals(cursor.positions().keySet())
        : "a log outside the plan was read";
    assert next.covers(cursor) : "a position has moved back";
    return new FeedResult.Page(
        round.plan().deletedKeys(),
        logs,
        next,
        round.pending(next),
        unavailable.stream().map(ShardLog::shard).toList());
  }

  /**
   * Looks for writes that the reader has, and that a rollback has taken from the cluster. Their gap
   * takes precedence over the one that was {@code found}, because a standby repairs any other gap
   * by a comparison, which would delete their last copy.
   */
  private Optional<Gap> findLostWrites(Gap found, FeedCursor from, FeedRound round) {
    var plan = round.plan();
    var heads = new HashMap<>(peers.readHeads(plan));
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
        throw LocalFeed.unavailable(describeNoReplica(log));
      }
    }
    // An incarnation that the cluster has lost also counts as lost writes, even if its log is
    // empty: a restore fills a shard without logging any operation.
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

  /**
   * Returns a gap if, for one of these logs, the replicas on all peers together lack operations
   * that the reader requires. Of several gaps, it returns the one with the most harmful rollback.
   */
  Optional<Gap> findLoss(
      FeedRound round, Collection<ShardLog> logs, Function<ShardLog, VersionVector> required) {
    return logs.stream()
        .flatMap(log -> peers.findLoss(round.plan(), log, required.apply(log)).stream())
        .max(Comparator.comparing(Gap::rollback));
  }

  LogResult fetch(FeedRound round, ShardLog log, long maxBytes, int maxPoints) {
    assert !round.plan().cursor().known(log).covers(round.end(log)) : "nothing to fetch of " + log;
    return fetcher.fetch(round, log, maxBytes, maxPoints);
  }

  /**
   * Plans a round, and chooses for each log a source that has the {@code required} operations. If a
   * source's peer has a later catalog, the collection's shards may have changed. The round is then
   * planned again with that catalog.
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
      var state = awaitState(sources.index());
      var latest = state.index() == plan.cursor().index() ? plan : plan(cursor, state);
      if (latest.equals(plan) || plan.matches(latest)) {
        assert latest.cursor().index() >= sources.index() : "the plan is older than a source";
        assert sources.byLog().entrySet().stream()
                .allMatch(source ->
                    source.getValue().head().versions().covers(required.apply(source.getKey())))
            : "a source lacks required operations";
        return new FeedRound(latest, sources);
      }
      plan = latest;
    }
    throw LocalFeed.unavailable("the shards of the collection are changing");
  }

  /**
   * Throws if this peer's points may be stale. Archives and standbys still get what a peer has that
   * is cut off, since it may be the last one.
   */
  void awaitContact() {
    gate.awaitContact(peers.self());
  }

  /** Throws if a client could not read the round's points by any other request either. */
  void requireReadable(FeedPlan plan) {
    for (var log : plan.live()) {
      RejectedException.throwIfPresent(RestoreRules.unfilled(plan.entry(), log.shard()));
    }
  }

  /**
   * Plans a round, once this peer has the cursor's catalog index or knows that the cluster has lost
   * it. In the second case, the plan has a gap.
   */
  private FeedPlan plan(FeedCursor cursor) {
    boolean _ = barrier.await(cursor.index());
    return plan(cursor, catalog.state());
  }

  private static FeedPlan plan(FeedCursor cursor, CatalogState state) {
    return FeedPlan.of(cursor, entry(state, cursor.collection()), state.index());
  }

  private CatalogState awaitState(long index) {
    if (!awaitIndex(catalog, index)) {
      throw LocalFeed.unavailable("this peer lacks current metadata");
    }
    return catalog.state();
  }

  /**
   * Waits for a catalog index, and returns false if this peer does not apply it in time. It waits
   * with a predicate, because {@link Catalog#await(long, Duration)} would keep an entry for a
   * cursor's index that never comes.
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
        .orElseThrow(() -> RejectedException.notFound("The collection was deleted"));
  }
}
