package io.sampo.cluster.standby;

import io.sampo.cluster.control.catalog.ShardKeyEntry;
import io.sampo.cluster.control.catalog.ShardKeyProperties;
import io.sampo.cluster.standby.remote.Remote;
import io.sampo.cluster.standby.remote.SourceRequest;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * The numbers of points that the two sites store of a collection. Comparing them needs no scan, and
 * reveals losses that the feed does not show, such as that of a replica which was restarted from an
 * older volume.
 */
record PointCounts(String collection, long own, long source) {
  /**
   * Stands for the count while a collection's shards are changing, or have not applied or indexed
   * all updates.
   */
  private static final long UNKNOWN = -1;

  /** Returns the counts if both are known and differ. Blocks. */
  static Optional<PointCounts> ifUnequal(Site site, Remote remote, UUID collection) {
    return site.role(collection)
        .map(role ->
            new PointCounts(
                site.entry(collection).name(),
                count(site, collection),
                remote.call(new SourceRequest.Count(role.source()))))
        .filter(both -> both.own != both.source && both.own != UNKNOWN && both.source != UNKNOWN);
  }

  /**
   * Counts the local points of a collection that a standby would copy: with the expired ones, and
   * without those of unfilled shard keys. Blocks.
   */
  static long count(Site site, UUID collection) {
    var entry = site.entry(collection);
    var filled =
        entry.keys().stream()
            .filter(key -> !ShardKeyProperties.awaitsPoints(entry, key))
            .map(ShardKeyEntry::key)
            .collect(Collectors.toSet());
    var collections = site.collections();
    var info =
        site.await(
            entry.isKeyed()
                ? collections.info(entry.name(), filled)
                : collections.info(entry.name()));
    return entry.resharding() != null
            || entry.movesPoints()
            || info.updateQueueLength() > 0
            || info.deferredPoints() > 0
        ? UNKNOWN
        : info.pointsCount();
  }

  Difference difference() {
    return new Difference(
        Difference.Kind.POINTS,
        collection,
        "Collection `%s` stores %d points here, but its source %d"
            .formatted(collection, own, source),
        Remedies.overwrite(collection));
  }
}
