package io.sampo.cluster.standby;

import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.RestoreRules;
import io.sampo.cluster.control.catalog.StandbyKey;
import io.sampo.cluster.control.catalog.StandbyRules;
import io.sampo.cluster.control.catalog.model.Checkpoint;
import io.sampo.cluster.data.feed.CatalogBarrier;
import io.sampo.cluster.data.feed.FeedCursor;
import io.sampo.cluster.data.feed.FeedResult;
import io.sampo.cluster.data.feed.Gap;
import io.sampo.cluster.standby.core.Floor;
import io.sampo.cluster.standby.remote.Definition;
import io.sampo.cluster.standby.remote.Listing;
import io.sampo.cluster.standby.remote.SourceRequest;
import io.sampo.cluster.standby.remote.SourceResponse;
import io.sampo.shard.model.Origin;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.operation.OperationCodec;
import io.sampo.storage.operation.OperationSizeEstimator;
import io.sampo.storage.schema.CollectionDiff;
import io.sampo.storage.schema.CollectionSetting;
import io.sampo.storage.schema.VectorVersions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/// Responds to the requests of standby clusters. It keeps no state about them: each request carries
/// what its standby has, so any peer can serve it, and it can be repeated. Methods block.
/// Thread-safe. See `docs/contributing/protocols.md#standby-clusters`.
///
/// ## Terms
///
/// - {@link SourceRequest.Known} is what a standby has of a collection: a cursor, the last catalog
///   index that it has seen here, and the *fingerprint* (a hash) of the definition that it has
///   applied.
/// - This peer is *current* if it reaches a majority, and has not missed changes of the catalog.
///   While it is not, it serves only `Read`, and marks the page as incomplete.
///
/// ## Requests
///
/// | Request | Sent to | Response |
/// |---|---|---|
/// | `ListCollections` | Find what to follow, and the outcome of a switchover | The {@link Listing} |
/// | `Describe` | Create or check a collection | Its definition |
/// | `Open` | Start a comparison | A cursor at the end of the feed, and a time that no stamp in it is after |
/// | `Read` | Follow the feed | A definition, a gap or operations |
/// | `Fetch` | Copy the points of late operations | Those points |
/// | `Compare` | Compare a range of ids | The points whose hashes differ |
/// | `Count`, `GetDigest` | Check that the sites are equal | The number or digest of the points |
/// | `GetHistory` | Follow this cluster as its former primary | The cursors at the promotion |
/// | `Retain` | Have operations kept | Sets `sampo_changes` |
/// | `Fence` | Start a switchover | A listing, once this cluster is read-only |
///
/// ## Steps of a read
///
/// 1. Wait for the standby's catalog index. If this cluster has lost it, respond with a rollback.
/// 2. If the standby has another definition, respond with the current one.
/// 3. If a vector was deleted and created again since the cursor, respond with a gap, because the
///    standby may have its old values.
/// 4. Read the feed, and wait a while if it has nothing new.
/// 5. If the definition has changed meanwhile, respond with the new one, because the operations may
///    need it. Otherwise respond with the operations, or with the feed's gap.
///
/// Steps 1 to 3 and 5 first look for a rollback, which takes precedence over their response.
///
/// ## Invariants
///
/// - Only `Retain` and `Fence` change this cluster.
/// - A response to a read has exactly one of a definition, a gap and operations.
/// - No definition is older than the catalog index that the standby has seen, so a lagging peer
///   cannot undo a change there. The index that comes with a new cursor is at least the cursor's
///   own.
/// - Points are read from replicas that have applied the standby's cursor, and only under the
///   standby's definition. Otherwise a copy could lack a write that the feed will not repeat.
/// - A comparison covers the requested range or a first part of it, and reports no point as both
///   differing and absent.
record SourceServer(Site site, PrimaryFence fence, CatalogBarrier barrier) {
  private static final Duration MAX_WAIT = Duration.ofSeconds(5);

  /**
   * The heap to reserve for each byte of a page. It covers the objects, their encoding, and the
   * JSON.
   */
  private static final int HEAP_PER_BYTE = 5;

  /** The {@code sampo_changes} that a collection without one gets at a standby's request. */
  private static final Map<String, Object> DEFAULT_CHANGES =
      Map.of("retain_sec", Duration.ofDays(1).toSeconds());

  Object respond(SourceRequest<?> request, Reservation memory) {
    // A peer without a majority still accepts writes, so it keeps serving reads of the feed, which
    // it marks as incomplete. It refuses all other requests, because its catalog and its replicas
    // may be outdated.
    if (!isCurrent() && !(request instanceof SourceRequest.Read)) {
      throw RejectedException.shardUnavailable(
          "this peer does not reach a majority of its cluster");
    }
    return switch (request) {
      case SourceRequest.ListCollections(var known) -> Listing.of(site.state(), known);
      case SourceRequest.Describe(var collection) -> readDefinition(collection);
      case SourceRequest.Open(var collection) -> open(collection);
      case SourceRequest.Read read -> read(read, memory);
      case SourceRequest.Fetch fetch -> fetch(fetch, memory);
      case SourceRequest.Compare compare -> compare(compare, memory);
      case SourceRequest.GetDigest(var collection) ->
          new StoredPoints(site, collection, null, memory).digest();
      case SourceRequest.Count(var collection) -> PointCounts.count(site, collection);
      case SourceRequest.GetHistory(var collection) -> readHistory(collection);
      case SourceRequest.Retain(var collection) -> enableRetention(site.entry(collection));
      case SourceRequest.Fence wanted -> fence.raise(wanted);
    };
  }

  private boolean isCurrent() {
    return site.membership().hasQuorum() && !site.membership().mayHaveMissedMetadata();
  }

  /**
   * Returns a collection's definition, or fails during a restore. The catalog index is read first,
   * so that the definition is at least as new as the index that it carries.
   */
  private Definition readDefinition(UUID collection) {
    long index = site.state().index();
    var entry = site.entry(collection);
    if (RestoreRules.unfinished(entry).isPresent()) {
      throw RejectedException.shardUnavailable(
          "collection `%s` is being restored, or its restore has failed".formatted(entry.name()));
    }
    return Definition.of(index, entry);
  }

  private SourceResponse.Head open(UUID collection) {
    var head = site.feed().head(collection, null);
    long latestHlt = new ReplicaVersions(site).awaitLevel(site.entry(collection));
    long index = site.state().index();
    assert index >= head.index() : "the catalog is older than the cursor";
    return new SourceResponse.Head(
        head.encode(), Math.max(latestHlt, Floor.hlt(site.clock().millis())), index);
  }

  private SourceResponse.Next read(SourceRequest.Read read, Reservation memory) {
    var next = readNext(read, memory);
    assert Stream.of(next.definition(), next.gap(), next.operations())
                .filter(Objects::nonNull)
                .count()
            == 1
        : "not exactly one of a definition, a gap and operations";
    return next;
  }

  private SourceResponse.Next readNext(SourceRequest.Read read, Reservation memory) {
    long startNanos = site.scheduler().nanoTime();
    var cursor = FeedCursor.decode(read.known().cursor());
    if (!barrier.await(read.known().index())) {
      return unlessRolledBack(
          cursor, SourceResponse.Next.ofGap(Gap.LOST_METADATA, Gap.Rollback.METADATA));
    }
    var collection = cursor.collection();
    var definition = readDefinition(collection);
    assert definition.index() >= read.known().index() : "the barrier has passed too early";
    if (!definition.fingerprint().equals(read.known().definition())) {
      return unlessRolledBack(cursor, SourceResponse.Next.of(definition));
    }
    if (!definition.config().versions().recreatedAfter(cursor.index()).isEmpty()) {
      return unlessRolledBack(
          cursor,
          SourceResponse.Next.ofGap(
              "a vector name was deleted and created again", Gap.Rollback.NONE));
    }
    var switchover = fence.findSwitchover(collection);
    var wait = Duration.ofMillis(Math.clamp(read.waitMillis(), 0, MAX_WAIT.toMillis()));
    var result = site.feed().read(cursor, StoredPoints.PAGE_BYTES, wait);
    long waitedMillis = site.elapsedSince(startNanos).toMillis();
    var after = readDefinition(collection);
    if (after.index() != definition.index()
        && !after.fingerprint().equals(read.known().definition())) {
      return findRollback(result).orElseGet(() -> SourceResponse.Next.of(after));
    }
    return switch (result) {
      case Gap gap -> SourceResponse.Next.ofGap(gap.reason(), gap.rollback());
      case FeedResult.Page page ->
          SourceResponse.Next.of(
              new SourceResponse.Operations(
                  page.deletedKeys(),
                  encode(page, after.config().versions(), memory),
                  page.next().encode(),
                  page.unavailable().isEmpty() && isCurrent(),
                  page.pending() > 0 || isBeingCopied(collection),
                  switchover.orElse(null),
                  site.clock().millis(),
                  waitedMillis));
    };
  }

  /**
   * Returns {@code response}, unless the cursor shows that this cluster was rolled back; then it
   * returns that gap. On a definition or an ordinary gap, the standby would make itself equal to
   * this cluster. After a rollback, that would delete vectors, shard keys or points of which it has
   * the only copy.
   */
  private SourceResponse.Next unlessRolledBack(FeedCursor cursor, SourceResponse.Next response) {
    return findRollback(site.feed().read(cursor, 1, Duration.ZERO)).orElse(response);
  }

  private static Optional<SourceResponse.Next> findRollback(FeedResult result) {
    return result instanceof Gap gap && gap.rollback() != Gap.Rollback.NONE
        ? Optional.of(SourceResponse.Next.ofGap(gap.reason(), gap.rollback()))
        : Optional.empty();
  }

  /**
   * Returns true if this cluster is itself a standby, and is still comparing the collection with
   * its own source. A follower of this cluster must not count as caught up before that has ended.
   */
  private boolean isBeingCopied(UUID collection) {
    var state = site.state();
    return StandbyRules.writerTerm(state, collection) != 0
        && StandbyKey.checkpoint(collection)
            .get(state)
            .filter(checkpoint -> checkpoint.comparison() != null)
            .isPresent();
  }

  /**
   * Encodes a page's operations, without those of reshardings, which change no point. Two kinds are
   * marked so that the standby copies their points instead of merging them: repairs, which may lack
   * purged stamps, and operations that may have values of a vector that was since deleted and
   * created again.
   */
  private static List<SourceResponse.Operation> encode(
      FeedResult.Page page, VectorVersions versions, Reservation memory) {
    var operations = new ArrayList<SourceResponse.Operation>();
    for (var log : page.logs()) {
      for (var operation : log.operations()) {
        if (operation.origin() != Origin.MIGRATION) {
          memory.grow(HEAP_PER_BYTE * OperationSizeEstimator.estimateBytes(operation.update()));
          operations.add(
              new SourceResponse.Operation(
                  log.log().key(),
                  operation.origin() == Origin.REPAIR
                      || !versions.recreatedAfter(operation.vectorVersion()).isEmpty(),
                  OperationCodec.toBytes(operation.update(), operation.stamp(), 0)));
        }
      }
    }
    return operations;
  }

  /**
   * Returns a reader for replicas that have the standby's cursor, or fails unless the standby has
   * the current definition.
   */
  private StoredPoints openPoints(SourceRequest.Known known, Reservation memory) {
    var cursor = FeedCursor.decode(known.cursor());
    if (!barrier.await(known.index())) {
      throw RejectedException.shardUnavailable(Gap.LOST_METADATA);
    }
    checkDefinition(cursor.collection(), known);
    memory.grow(HEAP_PER_BYTE * StoredPoints.PAGE_BYTES);
    return new StoredPoints(site, cursor.collection(), cursor, memory);
  }

  private void checkDefinition(UUID collection, SourceRequest.Known known) {
    if (!readDefinition(collection).fingerprint().equals(known.definition())) {
      throw RejectedException.shardUnavailable("the collection's definition has just changed");
    }
  }

  private SourceResponse.Points fetch(SourceRequest.Fetch fetch, Reservation memory) {
    var points = openPoints(fetch.known(), memory);
    var alive = points.byId(fetch.key(), fetch.ids());
    checkDefinition(points.collection(), fetch.known());
    var absent = new LinkedHashSet<>(fetch.ids());
    alive.forEach(point -> absent.remove(point.id()));
    return SourceResponse.Points.of(
        alive, List.copyOf(absent), null, StoredPoints.nextLimit(fetch.ids().size(), alive));
  }

  private SourceResponse.Points compare(SourceRequest.Compare compare, Reservation memory) {
    var points = openPoints(compare.known(), memory);
    var page = points.page(compare.key(), compare.after(), compare.limit());
    checkDefinition(points.collection(), compare.known());
    var last =
        page.last() != null && StoredPoints.isWithin(page.last(), compare.last())
            ? page.last()
            : compare.last();
    var theirs = new HashMap<PointId, SourceRequest.PointHash>();
    compare.points().stream()
        .filter(point -> StoredPoints.isWithin(point.id(), last))
        .forEach(point -> theirs.put(point.id(), point));
    var differing = new ArrayList<ReplicatedPoint>();
    for (var point : page.alive()) {
      var copy = theirs.remove(point.id());
      if (StoredPoints.isWithin(point.id(), last)
          && (copy == null || !copy.equals(SourceRequest.PointHash.of(point)))) {
        differing.add(point);
      }
    }
    assert last == null ? compare.last() == null : StoredPoints.isWithin(last, compare.last())
        : "the comparison has gone beyond its range";
    assert differing.stream().noneMatch(point -> theirs.containsKey(point.id()))
        : "a point is both differing and absent";
    return SourceResponse.Points.of(
        differing,
        List.copyOf(theirs.keySet()),
        last,
        StoredPoints.nextLimit(compare.limit(), page.alive()));
  }

  private SourceResponse.History readHistory(UUID collection) {
    var state = site.state();
    return new SourceResponse.History(
        StandbyKey.checkpoint(collection)
            .get(state)
            .filter(checkpoint -> checkpoint.comparison() == null)
            .map(Checkpoint::cursor)
            .orElse(null),
        StandbyKey.switchover(collection).get(state).orElse(null));
  }

  /**
   * Sets {@code sampo_changes} on a collection that lacks it, so that the WALs keep its operations
   * for the standby.
   */
  private boolean enableRetention(CollectionEntry entry) {
    if (entry.config().settings().changeRetention().isPresent()) {
      return true;
    }
    if (site.role(entry.uuid()).isPresent()) {
      throw RejectedException.badRequest(
          "collection `%s` is itself a read-only copy; set sampo_changes on its primary"
              .formatted(entry.name()));
    }
    var diff = CollectionDiff.ofMetadata(Map.of(CollectionSetting.CHANGES.key(), DEFAULT_CHANGES));
    site.commit(site.link().orElse(null), new CatalogCommand.UpdateCollection(entry.name(), diff));
    site.awaitPropagation();
    return true;
  }
}
