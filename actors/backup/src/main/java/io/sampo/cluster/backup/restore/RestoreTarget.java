package io.sampo.cluster.backup.restore;

import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.ShardKeyEntry;
import io.sampo.cluster.control.ring.HashRing;
import io.sampo.cluster.data.incarnation.ShardIncarnations;
import io.sampo.cluster.data.points.RestoredPointWriter;
import io.sampo.shard.port.EngineFactory;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.shard.ShardEngine;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.Predicate;

/**
 * The collection into which one step of a restore writes points. Methods block.
 *
 * @param kept the shards that keep their points
 * @param engines opens a shard of the source for reading
 */
public record RestoreTarget(
    CollectionEntry entry,
    Set<ShardId> kept,
    RestoredPointWriter writer,
    ShardIncarnations incarnations,
    EngineFactory engines) {

  boolean keeps(ShardId shard) {
    return kept.contains(shard);
  }

  /** Starts the incarnation in which the shard's points are replaced. */
  void begin(ShardId shard) {
    incarnations.beginRestore(entry.replica(shard));
    writer.forgetKeys(entry.replica(shard));
  }

  /**
   * Writes the points of a shard's files. If its shard key has other shard ids in the collection,
   * the key's first shard distributes the points of all, and the others have nothing left to do.
   *
   * @param folders returns the local folder of a shard of the source
   */
  public void writeFrom(RestorePlan plan, int shard, IntFunction<Path> folders) {
    var key = plan.renumberedKey(entry, shard);
    var from =
        key.map(found -> found.shards().stream().filter(plan.shards()::contains).toList())
            .orElse(List.of(shard));
    var to = plan.targets(entry, shard);
    var replaced = to.stream().filter(target -> !keeps(target)).toList();
    if (from.getFirst() != shard || replaced.isEmpty()) {
      return;
    }
    var opened = new ArrayList<ShardEngine>();
    try {
      var points = new ArrayList<RestoredPointWriter.Source>();
      for (int source : from) {
        opened.add(engines.open(folders.apply(source), plan.content().config()));
        engines.watchRepairs(entry.uuid(), opened.getLast());
        points.add(
            new RestoredPointWriter.Source(
                opened.getLast().view(), plan.content().ownedBy(source)));
      }
      replaced.forEach(this::begin);
      writer.fill(
          entry, to, this::keeps, points, key.map(found -> ownedBy(found, from)).orElse(_ -> true));
      if (plan.keepsKeys()) {
        opened.forEach(source ->
            replaced.forEach(
                target -> writer.restoreKeys(entry.replica(target), source.replicaState())));
      }
    } finally {
      opened.forEach(ShardEngine::close);
    }
  }

  /**
   * Matches the ids that these shards own in the source's hash ring. The other points of the key
   * are left to the snapshots of other peers, which may come before or after this one.
   */
  private static Predicate<PointId> ownedBy(ShardKeyEntry key, List<Integer> shards) {
    var ring = HashRing.of(key.shardIds());
    var owners = Set.copyOf(shards);
    return id -> owners.contains(ring.owner(id).value());
  }
}
