package io.sampo.cluster.data.feed;

import io.sampo.cluster.control.catalog.MigratedShard;
import io.sampo.cluster.control.catalog.ReshardingRules;
import io.sampo.cluster.data.resharding.ReshardingHashRings;
import io.sampo.cluster.data.routing.key.ShardKeyHashRing;
import io.sampo.shard.core.UpdatedPointIdExtractor;
import io.sampo.shard.model.Origin;
import io.sampo.shard.model.SequenceNumberSet;
import io.sampo.shard.model.VersionVector;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.ShardId;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Finds out whether the reshardings have moved all writes that a reader has seen in their source
 * shards. A resharding misses the writes of a replica that was isolated and then dropped, and a
 * reader of that replica then has a gap. Pure.
 *
 * @param ring the number of the last resharding whose new ring the reader has used, or 0
 * @param unconfirmed by log of that resharding's source shards, the operations that the reader had
 *     seen when reads switched to the new ring. Later operations are added only if they write
 *     points that have left the shard. It is empty once the resharding has ended.
 */
public record MigrationCheck(long ring, Map<ShardLog, VersionVector> unconfirmed) {
  /** Returns the check of a reader that uses this ring, and has no unconfirmed operations. */
  static MigrationCheck after(long ring) {
    return new MigrationCheck(ring, Map.of());
  }

  /**
   * Returns a gap if a resharding has ended without moving an operation that the reader has seen.
   */
  Optional<Gap> findLoss(FeedPlan plan, Function<ShardLog, VersionVector> seen) {
    for (var first : FeedPlan.firstLogs(plan.entry(), plan.cursor().keys())) {
      var sources = plan.entry().epochsOf(first.shard()).migrated();
      if (sources.size() == MigratedShard.MAX_REMEMBERED && isOpen(sources.getFirst())) {
        return Optional.of(new Gap(first, "more shards were resharded than the catalog remembers"));
      }
      for (var source : sources.reversed()) {
        if (!isOpen(source)) {
          break;
        }
        var log = new ShardLog(new ShardId(source.shard()), source.incarnation(), first.key());
        if (source.versions().isEmpty()) {
          return Optional.of(
              new Gap(
                  log,
                  "shard %s was resharded while sampo_changes was off".formatted(log.shard())));
        }
        var before =
            source.resharding() > ring
                ? seen.apply(log)
                : unconfirmed.getOrDefault(log, VersionVector.NONE);
        var migrated = FeedPlan.decodeVersions(source.versions());
        if (!migrated.covers(before)) {
          return Optional.of(RollbackRules.ofUnmigrated(plan.entry(), log, before, migrated));
        }
      }
    }
    return Optional.empty();
  }

  private boolean isOpen(MigratedShard source) {
    return source.resharding() > ring || (source.resharding() == ring && !unconfirmed.isEmpty());
  }

  /**
   * Returns the check for the next round, after {@link #findLoss} has found nothing in this one.
   */
  MigrationCheck advance(FeedPlan plan, Function<ShardLog, VersionVector> seen) {
    var entry = plan.entry();
    long next = Math.max(ring, entry.readRing());
    var change = entry.resharding();
    if (change == null || change.number() != next || !change.stage().readsUseNewRing()) {
      return after(next);
    }
    if (next == ring) {
      return this;
    }
    var sources =
        ReshardingHashRings.of(entry).orElseThrow().sourceShards().stream()
            .map(shard -> FeedPlan.logOf(entry, shard))
            .filter(log -> seen.apply(log).size() > 0)
            .collect(Collectors.toMap(log -> log, seen));
    return new MigrationCheck(next, sources);
  }

  /**
   * Returns the check after the reader has applied these operations. A dropped replica can at any
   * time deliver writes to points that have left its shard. Such a write becomes unconfirmed while
   * the resharding runs. After that it is lost, and the result is empty.
   */
  Optional<MigrationCheck> including(FeedPlan plan, LogResult.Operations read) {
    if (ring == 0) {
      return Optional.of(this);
    }
    var log = read.log();
    var moved = findMovedWrites(plan, read);
    if (moved.size() == 0) {
      return Optional.of(this);
    }
    return plan.reshardingOf(log.key())
        .filter(
            rings -> rings.change().number() == ring && rings.sourceShards().contains(log.shard()))
        .map(_ -> {
          var all = new HashMap<>(unconfirmed);
          all.merge(log, moved, VersionVector::with);
          return new MigrationCheck(ring, all);
        });
  }

  /**
   * Returns those of the operations that write points which have left their shard, unless a
   * finished resharding has moved them. The result includes the reader's earlier operations of the
   * same writers, so that it has no more holes than the cursor.
   */
  private static VersionVector findMovedWrites(FeedPlan plan, LogResult.Operations read) {
    var log = read.log();
    var migrated = migrated(plan, log);
    var owners = ShardKeyHashRing.of(log.key(), plan.readers(log.key()));
    var resharding = plan.reshardingOf(log.key());
    // A point that the next ring gives to this shard has not left it: a replica may log a write
    // that was routed by that ring before this peer knows it.
    Predicate<PointId> hasLeft =
        id ->
            !owners.owner(id).equals(log.shard())
                && resharding.filter(rings -> rings.next(id).equals(log.shard())).isEmpty();
    var known = plan.cursor().known(log);
    var moved = new HashMap<VersionVector.Clock, SequenceNumberSet>();
    for (var operation : read.operations()) {
      var stamp = operation.stamp();
      known = known.with(stamp);
      if (operation.origin() == Origin.CLIENT
          && !migrated.has(stamp)
          && UpdatedPointIdExtractor.of(operation.update()).stream().anyMatch(hasLeft)) {
        var writer = new VersionVector.Clock(stamp.peer(), stamp.clock());
        moved.put(writer, known.of(writer));
      }
    }
    return new VersionVector(moved);
  }

  private static VersionVector migrated(FeedPlan plan, ShardLog log) {
    var first = ReshardingRules.shards(plan.entry(), log.key()).getFirst();
    return plan.entry().epochsOf(first).migrated().reversed().stream()
        .filter(source ->
            source.shard() == log.shard().value() && source.incarnation() == log.incarnation())
        .findFirst()
        .map(source -> FeedPlan.decodeVersions(source.versions()))
        .orElse(VersionVector.NONE);
  }
}
