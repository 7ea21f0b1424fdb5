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
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Responds to standbys. It keeps no state about them. Methods block. Thread-safe. */
record SourceServer(Site site, PrimaryFence fence, CatalogBarrier barrier) {
  private static final Duration MAX_WAIT = Duration.ofSeconds(5);

  /** The heap for each byte of a page: its objects, their encoding, and the JSON. */
  private static final int HEAP_PER_BYTE = 5;

  /** What a standby asks to be retained, unless the collection has a setting of its own. */
  private static final Map<String, Object> DEFAULT_CHANGES =
      Map.of("retain_sec", Duration.ofDays(1).toSeconds());

  SourceServer(Site site, PrimaryFence fence) {
    this(site, fence, new CatalogBarrier(site.catalog(), site.metadata()));
  }

  Object respond(SourceRequest<?> request, Reservation memory) {
    // A minority still accepts writes, so it passes them on, but claims nothing about the rest.
    if (!isCurrent() && !(request instanceof SourceRequest.Read)) {
      throw StandbyErrors.unavailable("this peer does not reach a majority of its cluster");
    }
    return switch (request) {
      case SourceRequest.ListCollections(var known) -> Listing.of(site.state(), known);
      case SourceRequest.Describe(var collection) -> definition(collection);
      case SourceRequest.Open(var collection) -> open(collection);
      case SourceRequest.Read read -> read(read, memory);
      case SourceRequest.Fetch fetch -> fetch(fetch, memory);
      case SourceRequest.Compare compare -> compare(compare, memory);
      case SourceRequest.GetDigest(var collection) ->
          new StoredPoints(site, collection, null, memory).digest();
      case SourceRequest.Count(var collection) -> PointCounts.count(site, collection);
      case SourceRequest.GetHistory(var collection) -> history(collection);
      case SourceRequest.Retain(var collection) -> retain(site.entry(collection));
      case SourceRequest.Fence wanted -> fence.raise(wanted);
    };
  }

  private boolean isCurrent() {
    return site.peers().hasQuorum() && !site.peers().mayHaveMissedMetadata();
  }

  /** The index is read first, so that the entry is at least as new. */
  private Definition definition(UUID collection) {
    long index = site.state().index();
    var entry = site.entry(collection);
    RestoreRules.unfinished(entry)
        .ifPresent(_ -> {
          throw StandbyErrors.unavailable(
              "collection `%s` is being restored, or its restore has failed"
                  .formatted(entry.name()));
        });
    return Definition.of(index, entry);
  }

  private SourceResponse.Head open(UUID collection) {
    var head = site.feed().head(collection, null);
    long latestHlt = new ReplicaVersions(site).awaitLevel(site.entry(collection));
    return new SourceResponse.Head(
        head.encode(), Math.max(latestHlt, Floor.hlt(site.clock().millis())), site.state().index());
  }

  private SourceResponse.Next read(SourceRequest.Read read, Reservation memory) {
    var next = readNext(read, memory);
    if (next.rollback() != null && next.rollback() != Gap.Rollback.NONE && !read.knowsRollbacks()) {
      throw StandbyErrors.unavailable(
          next.gap()
              + ". The standby keeps its points: promote it, upgrade it, or overwrite the collection");
    }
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
    var definition = definition(collection);
    if (!definition.fingerprint().equals(read.known().definition())) {
      return unlessRolledBack(cursor, SourceResponse.Next.of(definition));
    }
    if (!definition.config().versions().recreatedAfter(cursor.index()).isEmpty()) {
      return unlessRolledBack(
          cursor,
          SourceResponse.Next.ofGap(
              "a vector name was deleted and created again", Gap.Rollback.NONE));
    }
    var switchover = fence.of(collection);
    var wait = Duration.ofMillis(Math.clamp(read.waitMillis(), 0, MAX_WAIT.toMillis()));
    var result = site.feed().read(cursor, StoredPoints.PAGE_BYTES, wait);
    long waitedMillis = site.elapsedSince(startNanos).toMillis();
    var after = definition(collection);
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

  /** An older definition, or a comparison, would delete what only the standby still has. */
  private SourceResponse.Next unlessRolledBack(FeedCursor cursor, SourceResponse.Next response) {
    return findRollback(site.feed().read(cursor, 1, Duration.ZERO)).orElse(response);
  }

  private static Optional<SourceResponse.Next> findRollback(FeedResult result) {
    return result instanceof Gap gap && gap.rollback() != Gap.Rollback.NONE
        ? Optional.of(SourceResponse.Next.ofGap(gap.reason(), gap.rollback()))
        : Optional.empty();
  }

  /** A standby of a standby must not count as complete before its source is. */
  private boolean isBeingCopied(UUID collection) {
    var state = site.state();
    return StandbyRules.writerTerm(state, collection) != 0
        && StandbyKey.checkpoint(collection)
            .get(state)
            .filter(checkpoint -> checkpoint.comparison() != null)
            .isPresent();
  }

  /** The standby copies the points of an operation that may have values of a deleted vector. */
  private static List<SourceResponse.Operation> encode(
      FeedResult.Page page, VectorVersions versions, Reservation memory) {
    var operations = new ArrayList<SourceResponse.Operation>();
    for (var log : page.logs()) {
      for (var one : log.operations()) {
        if (one.origin() != Origin.MIGRATION) {
          memory.grow(HEAP_PER_BYTE * OperationSizeEstimator.estimateBytes(one.update()));
          operations.add(
              new SourceResponse.Operation(
                  log.log().key(),
                  one.origin() == Origin.REPAIR
                      || !versions.recreatedAfter(one.vectorVersion()).isEmpty(),
                  OperationCodec.toBytes(one.update(), one.stamp(), 0)));
        }
      }
    }
    return operations;
  }

  private StoredPoints points(SourceRequest.Known known, Reservation memory) {
    var cursor = FeedCursor.decode(known.cursor());
    if (!barrier.await(known.index())) {
      throw StandbyErrors.unavailable(Gap.LOST_METADATA);
    }
    checkDefinition(cursor.collection(), known);
    memory.grow(HEAP_PER_BYTE * StoredPoints.PAGE_BYTES);
    return new StoredPoints(site, cursor.collection(), cursor, memory);
  }

  private void checkDefinition(UUID collection, SourceRequest.Known known) {
    if (!definition(collection).fingerprint().equals(known.definition())) {
      throw StandbyErrors.unavailable("the collection's definition has just changed");
    }
  }

  private SourceResponse.Points fetch(SourceRequest.Fetch fetch, Reservation memory) {
    var points = points(fetch.known(), memory);
    var alive = points.byId(fetch.key(), fetch.ids());
    checkDefinition(points.collection(), fetch.known());
    var absent = new LinkedHashSet<>(fetch.ids());
    alive.forEach(point -> absent.remove(point.id()));
    return SourceResponse.Points.of(
        alive, List.copyOf(absent), null, StoredPoints.nextLimit(fetch.ids().size(), alive));
  }

  private SourceResponse.Points compare(SourceRequest.Compare compare, Reservation memory) {
    var points = points(compare.known(), memory);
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
    return SourceResponse.Points.of(
        differing,
        List.copyOf(theirs.keySet()),
        last,
        StoredPoints.nextLimit(compare.limit(), page.alive()));
  }

  private SourceResponse.History history(UUID collection) {
    var state = site.state();
    return new SourceResponse.History(
        StandbyKey.checkpoint(collection)
            .get(state)
            .filter(checkpoint -> checkpoint.comparison() == null)
            .map(Checkpoint::cursor)
            .orElse(null),
        StandbyKey.switchover(collection).get(state).orElse(null));
  }

  private boolean retain(CollectionEntry entry) {
    if (entry.config().settings().changeRetention().isPresent()) {
      return true;
    }
    if (StandbyRules.role(site.state(), entry.uuid()).isPresent()) {
      throw StandbyErrors.rejected(
          "collection `%s` is itself a read-only copy; set sampo_changes on its primary"
              .formatted(entry.name()));
    }
    var metadata = new HashMap<String, @Nullable Object>();
    metadata.put(CollectionSetting.CHANGES.key(), DEFAULT_CHANGES);
    var diff = CollectionDiff.ofMetadata(metadata);
    site.commit(site.link().orElse(null), new CatalogCommand.UpdateCollection(entry.name(), diff));
    site.awaitPropagation();
    return true;
  }
}
