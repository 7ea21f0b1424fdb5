package io.sampo.cluster.api.points;

import io.sampo.storage.model.HardwareUsageCounter;
import io.sampo.storage.model.ProfileStep;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.model.ShardId;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The consistency level, timeout and context of a read. A {@code null} timeout means the server's
 * default.
 *
 * @param affinity reads with the same value use the same replica of a shard while it is available
 * @param readable the collections that the client may read, or {@code null} for all
 * @param usage the account to charge for I/O, or {@code null}
 * @param memory the request's reservation, for scratch space and the response
 * @param local restricts a retrieve, scroll, count or query to one local replica, or {@code null}
 * @param missing collects the unavailable shards; if {@code null}, such a shard fails the read
 * @param byId true for a client's read of points by id, which a collection can make linearizable
 * @param profile the step below which the read records its work
 * @param inference the context for embedding and reranking, or {@code null}
 */
public record ReadOptions(
    @Nullable Consistency consistency,
    @Nullable Duration timeout,
    @Nullable String affinity,
    @Nullable Set<String> readable,
    @Nullable HardwareUsageCounter usage,
    Reservation memory,
    @Nullable LocalShard local,
    @Nullable MissingShards missing,
    boolean byId,
    ProfileStep profile,
    @Nullable InferenceContext inference) {
  /** The REST and gRPC header that carries the affinity value. */
  public static final String AFFINITY_HEADER = "x-qdrant-route-affinity";

  public static final ReadOptions DEFAULT = new ReadOptions(null, null);

  public ReadOptions(@Nullable Consistency consistency, @Nullable Duration timeout) {
    this(consistency, timeout, null, null);
  }

  public ReadOptions(
      @Nullable Consistency consistency,
      @Nullable Duration timeout,
      @Nullable String affinity,
      @Nullable Set<String> readable) {
    this(
        consistency,
        timeout,
        affinity,
        readable,
        null,
        Reservation.UNLIMITED,
        null,
        null,
        false,
        ProfileStep.NONE,
        null);
  }

  /** Returns a copy that charges I/O to {@code account}, or this if it is {@code null}. */
  public ReadOptions chargedTo(@Nullable HardwareUsageCounter account) {
    return account == null
        ? this
        : new ReadOptions(
            consistency,
            timeout,
            affinity,
            readable,
            account.open(),
            memory,
            local,
            missing,
            byId,
            profile,
            inference);
  }

  /** Returns these options with the reservation to which the read charges its memory use. */
  public ReadOptions reserving(Reservation reservation) {
    return new ReadOptions(
        consistency,
        timeout,
        affinity,
        readable,
        usage,
        reservation,
        local,
        missing,
        byId,
        profile,
        inference);
  }

  /** Returns a copy that reads only this peer's replica of a shard. */
  public ReadOptions restrictedTo(LocalShard shard) {
    return new ReadOptions(
        consistency,
        timeout,
        affinity,
        readable,
        usage,
        memory,
        shard,
        missing,
        byId,
        profile,
        inference);
  }

  /**
   * Returns options for a read that skips unavailable shards and records them in {@code collector}.
   * If that is null, an unavailable shard fails the read.
   */
  public ReadOptions partial(@Nullable MissingShards collector) {
    return Objects.equals(collector, missing)
        ? this
        : new ReadOptions(
            consistency,
            timeout,
            affinity,
            readable,
            usage,
            memory,
            local,
            collector,
            byId,
            profile,
            inference);
  }

  /** Returns a copy for a client's read of points by id. */
  public ReadOptions forReadById() {
    return new ReadOptions(
        consistency,
        timeout,
        affinity,
        readable,
        usage,
        memory,
        local,
        missing,
        true,
        profile,
        inference);
  }

  public ReadOptions within(ProfileStep step) {
    return new ReadOptions(
        consistency,
        timeout,
        affinity,
        readable,
        usage,
        memory,
        local,
        missing,
        byId,
        step,
        inference);
  }

  public ReadOptions withInference(@Nullable InferenceContext context) {
    return new ReadOptions(
        consistency,
        timeout,
        affinity,
        readable,
        usage,
        memory,
        local,
        missing,
        byId,
        profile,
        context);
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
   */
  public record LocalShard(ShardId shard, @Nullable ShardId owner) {}
}
