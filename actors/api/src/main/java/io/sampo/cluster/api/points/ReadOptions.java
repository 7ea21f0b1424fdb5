package io.sampo.cluster.api.points;

import io.sampo.storage.model.ShardId;
import io.sampo.storage.shard.ShardReader;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * How a read chooses its replicas, and how long it may take.
 *
 * @param timeout {@code null} for the server's default
 * @param local restricts a retrieve, scroll, count or query to one local replica, or {@code null}
 * @param missing collects the unavailable shards; if {@code null}, such a shard fails the read
 * @param byId true for a client's read of points by id, which a collection can make linearizable
 */
public record ReadOptions(
    @Nullable Consistency consistency,
    @Nullable Duration timeout,
    RequestContext context,
    @Nullable LocalShard local,
    @Nullable MissingShards missing,
    boolean byId) {
  /** The options of the node's own reads. */
  public static final ReadOptions DEFAULT = new ReadOptions(null, null, RequestContext.INTERNAL);

  public ReadOptions(
      @Nullable Consistency consistency, @Nullable Duration timeout, RequestContext context) {
    this(consistency, timeout, context, null, null, false);
  }

  /** Returns a copy that reads only this peer's replica of a shard. */
  public ReadOptions restrictedTo(LocalShard shard) {
    return new ReadOptions(consistency, timeout, context, shard, missing, byId);
  }

  /**
   * Returns options for a read that skips unavailable shards and records them in {@code collector}.
   * If that is null, an unavailable shard fails the read.
   */
  public ReadOptions partial(@Nullable MissingShards collector) {
    return new ReadOptions(consistency, timeout, context, local, collector, byId);
  }

  /** Returns a copy for a client's read of points by id. */
  public ReadOptions forReadById() {
    return new ReadOptions(consistency, timeout, context, local, missing, true);
  }

  /** The read consistency: how many replicas are queried and compared. */
  public sealed interface Consistency {
    /** A fixed number of replicas. */
    record Factor(long replicas) implements Consistency {}

    /** A named consistency level. */
    record Level(Name name) implements Consistency {}

    /** The named consistency levels. */
    enum Name {
      MAJORITY,
      QUORUM,
      ALL
    }
  }

  /**
   * Selects this peer's replica of a shard for a read, regardless of the replica's state.
   *
   * @param owner restricts the read to points that the hash ring assigns to the shard with this id;
   *     if null, all points that the replica stores are read
   * @param echo opens a second view of the replica, which the warm-up reads like another shard
   */
  public record LocalShard(
      ShardId shard, @Nullable ShardId owner, @Nullable Supplier<ShardReader> echo) {}
}
