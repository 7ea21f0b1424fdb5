package io.sampo.cluster.control.catalog;

/**
 * A shard out of which a resharding has moved points. A write to them that it did not have by then
 * is lost, even if a dropped replica delivers it later.
 *
 * @param resharding the number of that resharding
 * @param versions the operations whose effects were moved, in Base64; empty if that is unknown
 */
public record MigratedShard(int shard, long incarnation, long resharding, String versions) {
  /** The most that a hash ring remembers, which is enough for one resharding of any size. */
  public static final int MAX_REMEMBERED = ReshardingRules.MAX_SHARDS;
}
