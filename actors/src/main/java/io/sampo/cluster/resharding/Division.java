package io.sampo.cluster.resharding;

import io.sampo.cluster.catalog.CollectionEntry;
import io.sampo.cluster.catalog.ReshardingEntry;
import io.sampo.cluster.catalog.ReshardingRules;
import io.sampo.cluster.placement.HashRing;
import io.sampo.storage.filter.RingHash;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.ShardId;
import java.util.List;
import java.util.Optional;

/**
 * How the points of a collection, or of one of its shard keys, are divided among shards before and
 * after the resharding that goes on. Immutable.
 */
public final class Division {
  private final ReshardingEntry change;
  private final List<ShardId> before;
  private final List<ShardId> after;
  private final HashRing old;
  private final HashRing anew;

  private Division(ReshardingEntry change, List<ShardId> all) {
    this.change = change;
    var others = all.stream().filter(shard -> shard.value() != change.shard()).toList();
    before = change.up() ? others : all;
    after = change.up() ? all : others;
    old = new HashRing(before);
    anew = new HashRing(after);
  }

  /** That of a collection of which the number of shards changes. */
  public static Optional<Division> of(CollectionEntry entry) {
    return Optional.ofNullable(entry.resharding())
        .map(change -> new Division(change, ReshardingRules.shards(entry, change.key())));
  }

  public ReshardingEntry change() {
    return change;
  }

  /** Shards that give points away, which they keep until the end. */
  public List<ShardId> givers() {
    return change.up() ? before : List.of(new ShardId(change.shard()));
  }

  /** Shards that get points. */
  public List<ShardId> takers() {
    return change.up() ? List.of(new ShardId(change.shard())) : after;
  }

  /** Whether points of that shard may be under way, or come to it. */
  public boolean concerns(ShardId shard) {
    return before.contains(shard) || after.contains(shard);
  }

  /** The shards that answer reads now. */
  public List<ShardId> readers() {
    return change.stage().readsAnew() ? after : before;
  }

  /** The shards among which writes are divided now. */
  public List<ShardId> writers() {
    return writesAnew() ? after : before;
  }

  private boolean writesAnew() {
    return change.stage().readsAnew() && !change.stage().holdsWrites();
  }

  /**
   * Whether shards that answer now hold points that do not belong to them: those that gave them
   * away, or those that get them before they are to show them.
   */
  public boolean hidesPoints() {
    return change.up() == change.stage().readsAnew();
  }

  /** Whether a point changes its shard. */
  public boolean moves(PointId id) {
    return !old.owner(id).equals(anew.owner(id));
  }

  /** The shard that a point belongs to in the end. */
  public ShardId next(PointId id) {
    return anew.owner(id);
  }

  /** The points that a shard gives away. */
  public Filter leaving(ShardId giver) {
    return change.up()
        ? Filter.must(RingHash.both(old.owns(giver), anew.owns(new ShardId(change.shard()))))
        : Filter.must(old.owns(giver));
  }

  /** What a shard holds that belongs to others, as points are divided now. */
  public Filter foreign(ShardId shard) {
    return Filter.mustNot((change.stage().readsAnew() ? anew : old).owns(shard));
  }
}
