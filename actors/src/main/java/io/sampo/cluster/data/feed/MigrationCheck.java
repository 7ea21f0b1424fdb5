package io.sampo.cluster.data.feed;

import io.sampo.cluster.control.catalog.MigratedShard;
import io.sampo.cluster.data.resharding.ReshardingHashRings;
import io.sampo.shard.model.VersionVector;
import io.sampo.storage.model.ShardId;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Finds out whether the reshardings have moved all writes that a reader has seen in their sources.
 * They miss those of a replica that was dropped while it was isolated. Pure.
 *
 * @param ring the last resharding whose switch of reads the reader has passed, or 0
 * @param unconfirmed what it had seen in the sources at that switch, until that resharding ends.
 *     What it sees there later are writes to points that stay.
 */
record MigrationCheck(long ring, Map<ShardLog, VersionVector> unconfirmed) {
  /** Returns the check of a reader that has seen nothing before a resharding or catalog index. */
  static MigrationCheck after(long ring) {
    return new MigrationCheck(ring, Map.of());
  }

  /** Returns the gap if a resharding has ended without an operation that the reader has seen. */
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
        var before =
            source.resharding() > ring
                ? seen.apply(log)
                : unconfirmed.getOrDefault(log, VersionVector.NONE);
        if (!FeedPlan.decodeVersions(source.versions()).covers(before)) {
          return Optional.of(
              source.versions().isEmpty()
                  ? new Gap(
                      log,
                      "the catalog lacks the operations that shard %s has migrated"
                          .formatted(log.shard()))
                  : Gap.ofLoss(log));
        }
      }
    }
    return Optional.empty();
  }

  private boolean isOpen(MigratedShard source) {
    return source.resharding() > ring || (source.resharding() == ring && !unconfirmed.isEmpty());
  }

  /** Returns the check for the rounds after one with this plan, in which no loss was found. */
  MigrationCheck advance(FeedPlan plan, Function<ShardLog, VersionVector> seen) {
    var entry = plan.entry();
    long next = Math.max(ring, FeedPlan.readRing(entry));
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
}
