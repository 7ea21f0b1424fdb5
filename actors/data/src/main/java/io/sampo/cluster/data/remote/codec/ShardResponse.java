package io.sampo.cluster.data.remote.codec;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.sampo.cluster.data.routing.replica.ReplicaStatusAndCounts;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.digest.Digest;
import io.sampo.storage.model.FacetHit;
import io.sampo.storage.model.HardwareUsageCounter;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.UpdateResult;
import io.sampo.storage.shard.WriteVisibilityWatermark;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A response to a shard request, as sent on the wire. Callers get the typed result that {@link
 * ShardResponseMapper} decodes from it. Record component names are part of the wire format.
 */
public sealed interface ShardResponse {
  record Rejected(@JsonProperty("why") Rejection rejection) implements ShardResponse {}

  /** Nothing was written, because a resharding has moved the points to another shard. */
  record Moved() implements ShardResponse {}

  /** The replica no longer has the view of the request's {@link ViewLease}. */
  record ViewLost() implements ShardResponse {}

  record Stats(ReplicaStatusAndCounts figures) implements ShardResponse {}

  record Visible(WriteVisibilityWatermark visibility) implements ShardResponse {}

  record Amount(long value) implements ShardResponse {}

  record Records(List<PointRecord> points) implements ShardResponse {}

  record Ids(List<PointId> ids) implements ShardResponse {}

  record States(List<ReplicatedPoint> points) implements ShardResponse {}

  record Digested(Digest digest) implements ShardResponse {}

  record Hits(List<ScoredPoint> points) implements ShardResponse {}

  record Facets(List<FacetHit> values) implements ShardResponse {}

  /** The response to a read, with the read's hardware usage. */
  record Metered(ShardResponse answer, Map<HardwareUsageCounter.Counter, Long> usage)
      implements ShardResponse {}

  record Updated(UpdateResult result) implements ShardResponse {}

  /**
   * The operations that the requesting replica lacks.
   *
   * @param parcel a {@link ReplicationCodec} batch; {@code null} if the WAL has been truncated past
   *     them
   * @param more whether the size limit left operations out
   * @param yours the state of the requesting replica, as the responding peer sees it
   * @param index the catalog index that the responding peer had applied
   */
  record WalDelta(
      byte @Nullable [] parcel,
      boolean more,
      @Nullable ReplicaState yours,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) long index)
      implements ShardResponse {}

  /**
   * An acknowledgement. If the work is split over several requests, {@code all} is true once the
   * whole work is complete.
   */
  record Flag(boolean all) implements ShardResponse {}

  /** The progress of a file download; all zero if none is running. */
  record Downloaded(long bytes, long ofBytes, int failures, @Nullable String lastFailure)
      implements ShardResponse {}

  record Manifest(byte[] manifest) implements ShardResponse {}

  /**
   * A replica's encoded version vector and its latest hybrid logical timestamp.
   *
   * @param index the catalog index that its peer had applied
   */
  record Versions(
      byte[] knowledge, long latestHlt, @JsonInclude(JsonInclude.Include.NON_DEFAULT) long index)
      implements ShardResponse {}

  /** A replica's encoded receipts. */
  record Receipts(byte[] encoded) implements ShardResponse {}

  /** What a peer's replicas have logged, as in {@code FeedPeer.Heads}. */
  record Heads(List<Head> heads, long index) implements ShardResponse {
    /** One replica, with encoded version vectors. */
    public record Head(ShardId shard, boolean inSync, byte[] versions, byte[] floor) {}
  }

  /** Points, and the encoded version vector of their replica after the read. */
  record VersionedRecords(List<PointRecord> points, byte[] versions) implements ShardResponse {}
}
