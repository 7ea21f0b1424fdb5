package io.sampo.cluster.standby;

import io.sampo.cluster.data.feed.FeedCursor;
import io.sampo.cluster.data.feed.ShardLog;
import io.sampo.cluster.standby.remote.Remote;
import io.sampo.cluster.standby.remote.SourceRequest;
import io.sampo.shard.model.VersionVector;
import io.sampo.storage.digest.DigestBuilder;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointWriteTimestamps;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.schema.NewVector;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Compares a followed collection's points with its source's while writes continue. Unlike a
 * follower's comparison, it only reports, and changes nothing. To rule out lag, it reads a suspect
 * point again after the follower has received all that the source had. The point differs if it is
 * still unequal, and neither site has written it in between. Methods block.
 */
record PointComparison(Site site, Remote remote, Follower follower) {
  /**
   * How often a suspect point is read again. Once is not enough, because the first reading may show
   * a running merge here that the source's replica does not have yet.
   */
  private static final int CONFIRMATIONS = 2;

  private static final Duration FOLLOWER_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration POLL = Duration.ofMillis(20);

  /**
   * A value that changes whenever either site writes to a shard key.
   *
   * @param own the heads of the key's local logs
   * @param source the follower's positions in the key's logs on the source
   * @param vectors the source's vector version
   */
  record Version(
      Map<ShardLog, VersionVector> own, Map<ShardLog, VersionVector> source, long vectors) {}

  /**
   * A compared range of ids.
   *
   * @param last its end; {@code null} after the shard key's last point
   * @param differing the first point that differs, or {@code null}
   */
  record Page(@Nullable PointId last, int nextLimit, @Nullable PointId differing) {}

  /** The points that exist on each site, of those that were read. */
  record Reading(List<ReplicatedPoint> own, List<ReplicatedPoint> source) {}

  private record State(PointWriteTimestamps stamps, long hash) {}

  /**
   * Returns the {@link Version} of each shard key. With automatic sharding, the map's only key is
   * empty.
   */
  Map<Optional<ShardKey>, Version> versions() {
    var source = FeedCursor.decode(known().cursor());
    var sourceLogs = byKey(source);
    var versions = new HashMap<Optional<ShardKey>, Version>();
    byKey(site.feed().head(follower.collection(), null))
        .forEach((key, own) ->
            versions.put(
                key,
                new Version(own, sourceLogs.getOrDefault(key, Map.of()), source.vectorVersion())));
    return versions;
  }

  private static Map<Optional<ShardKey>, Map<ShardLog, VersionVector>> byKey(FeedCursor cursor) {
    return cursor.positions().entrySet().stream()
        .collect(
            Collectors.groupingBy(
                position -> Optional.ofNullable(position.getKey().key()),
                Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue)));
  }

  /** Compares about {@code limit} points of a shard key, from the id after {@code after}. */
  Page compare(@Nullable ShardKey key, @Nullable PointId after, int limit) {
    var stored = new StoredPoints(site, follower.collection(), null, Reservation.UNLIMITED);
    var own = stored.page(key, after, limit);
    var hashes = own.alive().stream().map(SourceRequest.PointHash::of).toList();
    var response =
        remote.call(new SourceRequest.Compare(known(), key, after, own.last(), hashes, limit));
    var reading = new Reading(own.alive(), response.decode());
    var suspects =
        Stream.concat(
                reading.source().stream().map(ReplicatedPoint::id), response.absent().stream())
            .sorted()
            .limit(SourceRequest.MAX_PAGE_POINTS)
            .toList();
    for (int i = 0; i < CONFIRMATIONS && !suspects.isEmpty(); i++) {
      awaitFollower();
      var later =
          new Reading(
              stored.byId(key, suspects),
              remote.call(new SourceRequest.Fetch(known(), key, suspects)).decode());
      var vectors = NewVector.of(site.entry(follower.collection()).config().params()).keySet();
      suspects = findLasting(suspects, reading, later, vectors);
      reading = later;
    }
    return new Page(
        response.last(),
        Math.clamp(response.nextLimit(), 1, StoredPoints.nextLimit(limit, own.alive())),
        suspects.isEmpty() ? null : suspects.getFirst());
  }

  /**
   * Returns the points that differ, and that neither site has written between the readings.
   *
   * @param vectors the names of the collection's vectors. Others are ignored, because a replica may
   *     still have the values of a deleted one.
   */
  static List<PointId> findLasting(
      List<PointId> ids, Reading first, Reading later, Set<String> vectors) {
    var ownFirst = states(first.own(), vectors);
    var sourceFirst = states(first.source(), vectors);
    var own = states(later.own(), vectors);
    var source = states(later.source(), vectors);
    return ids.stream()
        .filter(id -> Objects.equals(ownFirst.get(id), own.get(id)))
        .filter(id -> Objects.equals(sourceFirst.get(id), source.get(id)))
        .filter(id -> !hash(own.get(id)).equals(hash(source.get(id))))
        .toList();
  }

  private static Map<PointId, State> states(List<ReplicatedPoint> points, Set<String> vectors) {
    var states = new HashMap<PointId, State>();
    for (var point : points) {
      var values = new HashMap<>(point.vectors());
      values.keySet().retainAll(vectors);
      states.put(
          point.id(),
          new State(point.stamps(), DigestBuilder.hashOf(point.id(), point.payload(), values)));
    }
    return states;
  }

  private static Optional<Long> hash(@Nullable State state) {
    return Optional.ofNullable(state).map(State::hash);
  }

  /**
   * Waits until the follower has all that the source has now. Its cursor must also reach the
   * source's catalog index, because restores and deletions of shard keys change points without
   * logging an operation.
   */
  private void awaitFollower() {
    var head = FeedCursor.decode(remote.call(new SourceRequest.Open(follower.sourceId())).cursor());
    if (!site.scheduler().pollUntil(FOLLOWER_TIMEOUT, POLL, () -> hasReached(head))) {
      throw RejectedException.shardUnavailable("the standby is behind its source");
    }
  }

  private boolean hasReached(FeedCursor head) {
    var cursor = FeedCursor.decode(known().cursor());
    return cursor.index() >= head.index() && cursor.covers(head);
  }

  private SourceRequest.Known known() {
    return follower
        .received()
        .orElseThrow(
            () -> RejectedException.shardUnavailable("the collection is not following its source"));
  }
}
