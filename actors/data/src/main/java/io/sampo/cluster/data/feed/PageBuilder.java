package io.sampo.cluster.data.feed;

import io.sampo.cluster.api.changes.Change;
import io.sampo.cluster.api.changes.ChangesApi;
import io.sampo.shard.core.UpdatedPointIdExtractor;
import io.sampo.shard.model.Origin;
import io.sampo.shard.model.VersionVector;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.VectorSelector;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ResultHeapSizeEstimator;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Turns the operations of one round into a page of changes. Blocks; not thread-safe. */
final class PageBuilder {
  /** A page ends once its points take this much heap. */
  private static final long MAX_PAGE_BYTES = 8L << 20;

  private static final long FETCH_BYTES = 2L << 20;

  /**
   * The number of points in a page's first read, when their size is unknown. Later reads grow by
   * {@link #READ_GROWTH} while the points are small.
   */
  private static final int FIRST_READ_POINTS = 16;

  private static final int READ_GROWTH = 4;

  /**
   * The fewest changes that one log may add to a page with room for them. Fewer would not be worth
   * the requests to its source.
   */
  private static final int MIN_SHARE = 64;

  /** The time after which a page takes no further log or part of the scan. */
  private static final Duration MAX_TIME = Duration.ofSeconds(5);

  private record Delivered(@Nullable ShardKey key, PointId id) {}

  private final ClusterFeed feed;
  private final FeedRound round;
  private final ChangesApi.Request request;
  private final Reservation memory;
  private final StreamCursor cursor;
  private final MigrationCheck migration;
  private final CurrentPoints points;
  private final Deadline deadline = Deadline.in("Changes", MAX_TIME);
  private final List<Change> changes = new ArrayList<>();
  private final Set<Delivered> delivered = new HashSet<>();
  private final Map<ShardLog, VersionVector> advanced = new HashMap<>();
  private final Map<ShardLog, List<StreamCursor.Cut>> cuts;
  private StreamCursor.@Nullable Scan scan;
  private long bytes;
  private long largestPointBytes = 1;
  private @Nullable Rejection failure;

  /**
   * The result of a round.
   *
   * @param failure why some changes could not be read, or {@code null}
   */
  record Result(
      List<Change> changes, StreamCursor next, long pending, @Nullable Rejection failure) {
    boolean hasMore() {
      return pending > 0 || next.scan() != null || failure != null;
    }
  }

  PageBuilder(
      ClusterFeed feed,
      FeedRound round,
      StreamCursor cursor,
      ChangesApi.Request request,
      Reservation memory) {
    this.feed = feed;
    this.round = round;
    this.request = request;
    this.memory = memory;
    this.cursor = cursor;
    this.migration = cursor.feed().migration().advance(round.plan(), cursor::required);
    this.points = new CurrentPoints(feed.peers(), round, cursor.seen(), memory);
    this.cuts = new HashMap<>(cursor.cuts());
    // Deleting a vector changes all points, but no operation lists them. The scan starts again to
    // deliver them.
    this.scan = hasLostVector(cursor.feed().index()) ? StreamCursor.Scan.START : cursor.scan();
  }

  /**
   * Builds the page from the shards that are available. After a gap, it fails with {@link
   * Rejection.Gone}.
   */
  Result build() {
    round.plan().deletedKeys().forEach(key -> changes.add(new Change.DeleteShardKey(key)));
    round.unavailable().stream()
        .findFirst()
        .ifPresent(log -> failure = new Rejection.ShardUnavailable(round.describeUnavailable(log)));
    // While a scan runs, the logs get only half of the page, so that both advance.
    int limit = scan == null ? request.limit() : Math.ceilDiv(request.limit(), 2);
    var logs = round.behind();
    for (int i = 0; i < logs.size() && hasRoom(limit); i++) {
      var log = logs.get(i);
      int room = limit - changes.size();
      int share = Math.min(room, Math.max(MIN_SHARE, room / (logs.size() - i)));
      attempt(() -> readLog(log, share));
    }
    boolean scans = true;
    while (scans && scan != null && hasRoom(request.limit())) {
      var from = scan;
      scans = attempt(() -> scan(from));
    }
    var next = round.plan().cursor().with(advanced).with(migration);
    return new Result(
        changes, cursor.advance(next, points.seen(), cuts, scan), round.pending(next), failure);
  }

  private boolean hasRoom(int limit) {
    return changes.size() < limit && bytes < MAX_PAGE_BYTES && deadline.remainingNanos() > 0;
  }

  /**
   * Runs a step. If it fails in a way that a later round may not, this records the failure and
   * returns false. It throws any other failure.
   */
  private boolean attempt(Runnable step) {
    try {
      step.run();
      return true;
    } catch (RejectedException e) {
      // A read that is too large only ends a page that has changes, because the next page starts
      // with a smaller read.
      boolean endsPage = e.rejection() instanceof Rejection.TooLarge && !changes.isEmpty();
      if (!e.rejection().isTransient() && !endsPage) {
        throw e;
      }
      failure = e.rejection();
      return false;
    }
  }

  private void readLog(ShardLog log, int share) {
    memory.grow(FETCH_BYTES);
    try {
      switch (feed.fetch(round, log, FETCH_BYTES, share)) {
        case Gap gap -> throw ChangeStream.gone(gap.reason());
        case LogResult.Operations read -> {
          var operations = read.operations();
          var ids = operations.stream().map(operation -> undelivered(log, operation)).toList();
          int taken = deliver(log.key(), ids.stream().flatMap(List::stream).toList(), share, true);
          advance(log, operations, ids, taken);
        }
      }
    } finally {
      memory.shrink(FETCH_BYTES);
    }
  }

  private List<PointId> undelivered(ShardLog log, FeedOperation operation) {
    var ids =
        operation.origin() == Origin.MIGRATION
            ? List.<PointId>of()
            : UpdatedPointIdExtractor.of(operation.update());
    return ids.subList(Math.min(ids.size(), countDelivered(log, operation)), ids.size());
  }

  private int countDelivered(ShardLog log, FeedOperation operation) {
    return cuts.getOrDefault(log, List.of()).stream()
        .filter(cut -> cut.stamp().equals(operation.stamp()))
        .mapToInt(StreamCursor.Cut::points)
        .max()
        .orElse(0);
  }

  /**
   * Moves a log's position past the operations whose points are all delivered, and records a cut
   * for the one that is delivered in part.
   *
   * @param ids for each operation, its points that earlier pages have not delivered
   * @param taken how many of those, in order, this page has delivered
   */
  private void advance(
      ShardLog log, List<FeedOperation> operations, List<List<PointId>> ids, int taken) {
    var known = round.plan().cursor().known(log);
    var begun = new ArrayList<>(cuts.getOrDefault(log, List.of()));
    int left = taken;
    for (int i = 0; i < operations.size(); i++) {
      var operation = operations.get(i);
      int count = countDelivered(log, operation) + left;
      begun.removeIf(cut -> cut.stamp().equals(operation.stamp()));
      if (ids.get(i).size() > left) {
        if (count > 0) {
          begun.addFirst(new StreamCursor.Cut(operation.stamp(), count));
        }
        break;
      }
      left -= ids.get(i).size();
      known = known.with(operation.stamp());
      if (operation.update() instanceof UpdateOperation.DeleteVectorName(var vector)
          && selects(vector)) {
        // Shards logged the deletions of vectors while a peer ran 0.3.0.
        scan = StreamCursor.Scan.START;
      }
    }
    cuts.put(log, begun.stream().limit(StreamCursor.MAX_CUTS).toList());
    advanced.put(log, known);
  }

  /** Returns true if a selected vector may have been deleted after a catalog index. */
  private boolean hasLostVector(long index) {
    var versions = round.plan().entry().config().versions();
    return switch (request.vectors()) {
      case VectorSelector.All _ -> versions.lastDrop() > index;
      case VectorSelector.None _ -> false;
      case VectorSelector.Named(var names) ->
          versions.lastDrop() > index
              && names.stream()
                  .anyMatch(
                      vector -> !points.hasVector(vector) || versions.createdAt(vector) > index);
    };
  }

  private boolean selects(String vector) {
    return switch (request.vectors()) {
      case VectorSelector.All _ -> true;
      case VectorSelector.None _ -> false;
      case VectorSelector.Named(var names) -> names.contains(vector);
    };
  }

  /**
   * Reads the points with these ids in order, and adds up to {@code max} changes for them. Returns
   * how many of the ids are done, including those that the page already had.
   *
   * @param reportsMissing true to report a point that does not exist as deleted
   */
  private int deliver(@Nullable ShardKey key, List<PointId> ids, int max, boolean reportsMissing) {
    int limit = changes.size() + max;
    int passed = 0;
    while (passed < ids.size() && changes.size() < limit && bytes < MAX_PAGE_BYTES) {
      long fitting =
          Math.min(
              1 + (MAX_PAGE_BYTES - bytes) / largestPointBytes,
              Math.max(FIRST_READ_POINTS, (long) READ_GROWTH * delivered.size()));
      long wanted = Math.min(fitting, limit - changes.size());
      var batch = new LinkedHashSet<PointId>();
      int end = passed;
      while (end < ids.size() && batch.size() < wanted) {
        var id = ids.get(end++);
        if (!delivered.contains(new Delivered(key, id))) {
          batch.add(id);
        }
      }
      var found = new HashMap<PointId, PointRecord>();
      if (!attempt(() -> found.putAll(points.read(key, batch, request)))) {
        break;
      }
      for (; passed < end && bytes < MAX_PAGE_BYTES; passed++) {
        var id = ids.get(passed);
        if (delivered.add(new Delivered(key, id))) {
          add(key, id, found.get(id), reportsMissing);
        }
      }
    }
    return passed;
  }

  private void add(
      @Nullable ShardKey key, PointId id, @Nullable PointRecord point, boolean reportsMissing) {
    if (point != null) {
      changes.add(new Change.Upsert(point));
    } else if (reportsMissing) {
      changes.add(new Change.Delete(id, key));
    }
    long size =
        point == null ? ResultHeapSizeEstimator.HIT_BYTES : ResultHeapSizeEstimator.of(point);
    bytes += size;
    largestPointBytes = Math.max(largestPointBytes, size);
  }

  /**
   * Delivers the next points of the scan. It goes through one ring at a time, in the order of the
   * ids across all of its shards, so that a resharding does not affect its position.
   */
  private void scan(StreamCursor.Scan from) {
    var first = round.plan().nextRing(from.firstShard()).orElse(null);
    if (first == null) {
      scan = null;
      return;
    }
    int ring = first.shard().value();
    var after = ring == from.firstShard() ? from.after() : null;
    var shards = round.plan().readers(first.key());
    int room = request.limit() - changes.size();
    int perShard = room / shards.size() + 2;
    var ids = new TreeSet<PointId>();
    PointId bound = null;
    for (var shard : shards) {
      var listed = points.list(shard, after, perShard);
      ids.addAll(listed);
      if (listed.size() == perShard && (bound == null || listed.getLast().compareTo(bound) < 0)) {
        bound = listed.getLast();
      }
    }
    if (after != null) {
      ids.remove(after);
    }
    var next = List.copyOf(bound == null ? ids : ids.headSet(bound, true));
    int passed = deliver(first.key(), next, room, false);
    if (passed == next.size() && bound == null) {
      scan =
          round.plan().nextRing(ring + 1).isEmpty() ? null : new StreamCursor.Scan(ring + 1, null);
    } else if (passed > 0) {
      scan = new StreamCursor.Scan(ring, next.get(passed - 1));
    } else {
      throw new RejectedException(Objects.requireNonNull(failure));
    }
  }
}
