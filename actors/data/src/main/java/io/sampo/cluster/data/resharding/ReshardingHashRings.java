package io.sampo.cluster.data.resharding;

import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.ReshardingEntry;
import io.sampo.cluster.control.catalog.ReshardingRules;
import io.sampo.cluster.control.ring.HashRing;
import io.sampo.storage.filter.PointIdShardingHash;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.ShardId;
import java.util.List;
import java.util.Optional;

/** The immutable old and new hash rings of a collection or shard key during resharding. */
public final class ReshardingHashRings {
  private final ReshardingEntry change;
  private final List<ShardId> before;
  private final List<ShardId> after;
  private final HashRing old;
  private final HashRing newRing;

  private ReshardingHashRings(ReshardingEntry change, List<ShardId> all) {
    this.change = change;
    var others = all.stream().filter(shard -> !change.changes(shard.value())).toList();
    before = change.up() ? others : all;
    after = change.up() ? all : others;
    old = HashRing.of(before);
    newRing = HashRing.of(after);
  }

  /** Returns the rings of the collection's running resharding, if any. */
  public static Optional<ReshardingHashRings> of(CollectionEntry entry) {
    return Optional.ofNullable(entry.resharding())
        .map(
            change -> new ReshardingHashRings(change, ReshardingRules.shards(entry, change.key())));
  }

  public ReshardingEntry change() {
    return change;
  }

  /**
   * Returns the shards from which points migrate. These shards keep their copies of the points
   * until resharding ends.
   */
  public List<ShardId> sourceShards() {
    return change.up() ? before : change.shards();
  }

  /** Returns the shards that receive migrated points. */
  public List<ShardId> targetShards() {
    return change.up() ? change.shards() : after;
  }

  /** Returns true if the shard is in the old or the new ring. */
  public boolean concerns(ShardId shard) {
    return before.contains(shard) || after.contains(shard);
  }

  /** Returns the shards of the hash ring that currently routes reads. */
  public List<ShardId> readers() {
    return change.stage().readsUseNewRing() ? after : before;
  }

  /** Returns the shards of the hash ring that currently routes writes. */
  public List<ShardId> writers() {
    return writesUseNewRing() ? after : before;
  }

  private boolean writesUseNewRing() {
    return change.stage().readsUseNewRing() && !change.stage().blocksWrites();
  }

  /**
   * Returns true if reads must filter out points that a shard stores but does not own. This applies
   * to target shards before reads switch to the new hash ring, and to source shards afterwards.
   */
  public boolean hidesPoints() {
    return change.up() == change.stage().readsUseNewRing();
  }

  /** Returns true if the point's owner differs between the rings. */
  public boolean moves(PointId id) {
    return !old.owner(id).equals(newRing.owner(id));
  }

  /** Returns the point's owner in the old ring. */
  public ShardId previous(PointId id) {
    return old.owner(id);
  }

  /** Returns the point's owner in the new ring. */
  public ShardId next(PointId id) {
    return newRing.owner(id);
  }

  /** Returns a filter for the points that migrate out of a source shard. */
  public Filter leaving(ShardId giver) {
    var kept = newRing.owns(giver);
    var others = new Condition.HashIn(!kept.fromLowest(), kept.bounds());
    return Filter.must(PointIdShardingHash.both(old.owns(giver), others));
  }

  /**
   * Returns a filter for the points that belong to other shards, according to the hash ring that
   * currently routes reads.
   */
  public Filter foreign(ShardId shard) {
    return Filter.mustNot((change.stage().readsUseNewRing() ? newRing : old).owns(shard));
  }

  /** Returns the hash ranges that a shard serves, if it also stores points that others serve. */
  public Optional<Condition.HashIn> served(ShardId shard) {
    return hidesPoints() && readers().contains(shard)
        ? Optional.of((change.stage().readsUseNewRing() ? newRing : old).owns(shard))
        : Optional.empty();
  }

  /** Returns a filter for the points that stay in a shard, if it is in both rings. */
  public Optional<Filter> staying(ShardId shard) {
    return before.contains(shard) && after.contains(shard)
        ? Optional.of(Filter.must((change.up() ? newRing : old).owns(shard)))
        : Optional.empty();
  }
}
