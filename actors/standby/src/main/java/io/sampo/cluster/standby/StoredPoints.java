package io.sampo.cluster.standby;

import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.ShardKeyProperties;
import io.sampo.cluster.control.ring.HashRing;
import io.sampo.cluster.data.feed.FeedCursor;
import io.sampo.cluster.data.feed.ShardLog;
import io.sampo.cluster.data.routing.CollectionRouting;
import io.sampo.cluster.standby.remote.SourceRequest;
import io.sampo.shard.model.VersionVector;
import io.sampo.storage.digest.Digest;
import io.sampo.storage.digest.DigestBuilder;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.operation.OperationSizeEstimator;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ShardReadRequest;
import io.sampo.storage.shard.ShardReader;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads a collection's points with their stamps, by shard key and id, so that the two sites may
 * have different shards. Methods block.
 *
 * @param covered if set, only replicas that have applied the operations of this cursor are read
 */
record StoredPoints(Site site, UUID collection, @Nullable FeedCursor covered, Reservation memory) {
  /** The number of points in a first page, when their size is not known yet. */
  static final int FIRST_PAGE_POINTS = 16;

  static final long PAGE_BYTES = 2 << 20;

  private static final int PAGE_GROWTH = 8;
  private static final Duration PAGE_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration DIGEST_TIMEOUT = Duration.ofMinutes(25);

  /** All points in a range of ids, which has no end if {@code last} is {@code null}. */
  record Page(List<ReplicatedPoint> alive, @Nullable PointId last) {}

  /** Reads about {@code limit} points of a shard key, from the id after {@code after}. */
  Page page(@Nullable ShardKey key, @Nullable PointId after, int limit) {
    var routes = routes();
    var shards = routes.writer(key).shards();
    var ring = new HashRing(shards);
    int perShard = Math.ceilDiv(limit, shards.size());
    var pages =
        read(
            routes,
            shards,
            shard ->
                new ShardReadRequest.ReadPointStates(
                    after, perShard, Filter.must(ring.owns(shard))),
            PAGE_TIMEOUT);
    var last =
        pages.stream()
            .filter(page -> page.size() >= perShard)
            .map(page -> page.getLast().id())
            .min(Comparator.naturalOrder())
            .orElse(null);
    return new Page(alive(pages).filter(point -> isWithin(point.id(), last)).toList(), last);
  }

  /** Reads those of the points that exist. */
  List<ReplicatedPoint> byId(@Nullable ShardKey key, List<PointId> ids) {
    var routes = routes();
    var ring = new HashRing(routes.writer(key).shards());
    var byShard = ids.stream().collect(Collectors.groupingBy(ring::owner, Collectors.toSet()));
    return alive(
            read(
                routes,
                byShard.keySet(),
                shard -> {
                  var own = Objects.requireNonNull(byShard.get(shard));
                  return new ShardReadRequest.ReadPointStates(
                      null,
                      own.size(),
                      Filter.must(new Condition.HasId(own)).and(Filter.must(ring.owns(shard))));
                },
                PAGE_TIMEOUT))
        .toList();
  }

  Digest digest() {
    var routes = routes();
    if (routes.entry().resharding() != null) {
      throw shardsAreChanging(routes.entry());
    }
    return read(
            routes,
            routes.entry().shardIds(),
            _ -> new ShardReadRequest.ComputeDigest(),
            DIGEST_TIMEOUT)
        .stream()
        .reduce(new DigestBuilder().digest(), Digest::plus);
  }

  static boolean isWithin(PointId id, @Nullable PointId last) {
    return last == null || id.compareTo(last) <= 0;
  }

  /**
   * Returns how many points the next page may have, judging by the size of these. It aims at {@link
   * #PAGE_BYTES}, and grows by at most {@link #PAGE_GROWTH}.
   */
  static int nextLimit(int limit, List<ReplicatedPoint> points) {
    long bytes = OperationSizeEstimator.estimateBytes(new UpdateOperation.MergePoints(points));
    long fitting = points.isEmpty() ? Long.MAX_VALUE : PAGE_BYTES * points.size() / bytes;
    return Math.clamp(fitting, 1, Math.min(SourceRequest.MAX_PAGE_POINTS, PAGE_GROWTH * limit));
  }

  private static Stream<ReplicatedPoint> alive(List<List<ReplicatedPoint>> pages) {
    return pages.stream().flatMap(List::stream).filter(point -> point.stamps().alive());
  }

  /**
   * Returns the collection's routes. It fails in the last stages of a resharding, when reads use
   * the new shards, because writes to the old ones may still be on their way there.
   */
  private CollectionRouting routes() {
    var routes = site.routes().of(site.entry(collection).name());
    var change = routes.entry().resharding();
    if (!routes.entry().uuid().equals(collection)
        || (change != null && change.stage().readsUseNewRing())) {
      throw shardsAreChanging(routes.entry());
    }
    return routes;
  }

  private <A> List<A> read(
      CollectionRouting routes,
      Collection<ShardId> shards,
      Function<ShardId, ShardReadRequest<A>> request,
      Duration timeout) {
    var deadline = Deadline.in("Reading points for a standby", timeout).reserving(memory);
    var found =
        shards.stream()
            .filter(shard -> !isUnfilled(routes.entry(), shard))
            .gather(
                Gatherers.<ShardId, A>mapConcurrent(
                    ReplicaVersions.MAX_CONCURRENT_SHARDS,
                    shard ->
                        site.await(reader(routes, shard).read(request.apply(shard), deadline))))
            .toList();
    if (routes().entry().ring() != routes.entry().ring()) {
      throw shardsAreChanging(routes.entry());
    }
    return found;
  }

  /**
   * Returns true for a shard of an unfilled key, which may stay unfilled for any time. It is read
   * as empty. That loses nothing, because the feed delivers all of its operations once it serves.
   */
  private boolean isUnfilled(CollectionEntry entry, ShardId shard) {
    return entry.isKeyed()
        && ShardKeyProperties.awaitsPoints(entry, shard)
        && required(entry, shard).size() == 0
        && entry.transfers().stream().noneMatch(transfer -> transfer.target() == shard.value());
  }

  private VersionVector required(CollectionEntry entry, ShardId shard) {
    var log =
        new ShardLog(shard, entry.epochsOf(shard).incarnation(), entry.keyOf(shard).orElse(null));
    return covered == null
        ? VersionVector.NONE
        : covered.positions().getOrDefault(log, VersionVector.NONE);
  }

  private ShardReader reader(CollectionRouting routes, ShardId shard) {
    var entry = routes.entry();
    var wanted = required(entry, shard);
    var router = routes.router(shard);
    var versions = new ReplicaVersions(site);
    return router.readers().stream()
        .sorted(Comparator.comparing(peer -> !peer.equals(site.self())))
        .filter(peer -> versions.of(entry.replica(shard), peer).versionVector().covers(wanted))
        .findFirst()
        .map(router::viewOn)
        .orElseThrow(() ->
            RejectedException.shardUnavailable(
                "no live replica of shard %s of collection `%s` is up to date"
                    .formatted(shard, entry.name())));
  }

  private static RejectedException shardsAreChanging(CollectionEntry entry) {
    return RejectedException.shardUnavailable(
        "the shards of collection `%s` are changing".formatted(entry.name()));
  }
}
