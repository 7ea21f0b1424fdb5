package io.sampo.cluster.data.remote.codec;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.sampo.cluster.data.routing.replica.ReplicaStatusAndCounts;
import io.sampo.storage.digest.Digest;
import io.sampo.storage.model.Expression;
import io.sampo.storage.model.FacetHit;
import io.sampo.storage.model.FacetPage;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.OrderBy;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.model.VectorSelector;
import io.sampo.storage.shard.ShardReadRequest;
import io.sampo.storage.shard.ShardRecommendRequest;
import io.sampo.storage.shard.ShardTextSearchRequest;
import io.sampo.storage.shard.ShardVectorSearchRequest;
import io.sampo.storage.shard.WriteVisibilityWatermark;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A request that reads a replica. Most mirror the {@link ShardReadRequest} of the same name. */
public sealed interface ReadRequest<R> extends ShardRequest<R> {
  /** A read that returns scored points. */
  sealed interface ForHits extends ReadRequest<List<ScoredPoint>> {}

  /** A read that returns points without scores. */
  sealed interface ForRecords extends ReadRequest<List<PointRecord>> {}

  record Retrieve(List<PointId> ids, PayloadSelector payload, VectorSelector vectors)
      implements ForRecords {}

  record Scroll(
      @Nullable PointId from,
      int limit,
      Filter filter,
      PayloadSelector payload,
      VectorSelector vectors)
      implements ForRecords {}

  record Ordered(
      OrderBy order, int limit, Filter filter, PayloadSelector payload, VectorSelector vectors)
      implements ForRecords {}

  /** A vector search that returns only ids and scores. */
  record Search(ShardVectorSearchRequest search) implements ForHits {}

  /** A vector search that also returns payloads or vectors. */
  record Find(ShardVectorSearchRequest search, PayloadSelector payload, VectorSelector vectors)
      implements ForHits {}

  /** Loads the payloads and vectors of hits from an earlier search. */
  record Complete(List<ScoredPoint> hits, PayloadSelector payload, VectorSelector vectors)
      implements ForHits {}

  record Sample(
      long seed,
      Filter filter,
      int limit,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean mayDraw)
      implements ForHits {}

  record ByExamples(ShardRecommendRequest search) implements ForHits {}

  record Ranked(ShardTextSearchRequest search) implements ForHits {}

  record Evaluate(
      Expression formula,
      Payload defaults,
      List<ShardReadRequest.Candidate> candidates,
      @Nullable Float scoreThreshold,
      int limit)
      implements ForHits {}

  record Facet(
      JsonPath key,
      Filter filter,
      int limit,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable FacetPage page)
      implements ReadRequest<List<FacetHit>> {}

  record Count(Filter filter, boolean exact) implements ReadRequest<Long> {}

  record Matching(Filter filter) implements ReadRequest<List<PointId>> {}

  /**
   * Requests a page of points with their version stamps, including tombstones.
   *
   * @param stampsOf if set, requests one state without content for each of these ids instead.
   */
  record States(
      @Nullable PointId after,
      int limit,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable List<PointId> stampsOf)
      implements ReadRequest<List<ReplicatedPoint>> {
    public States(@Nullable PointId after, int limit) {
      this(after, limit, null);
    }
  }

  /** Like {@link States}, for the points that match a filter on ids, from a replica that serves. */
  record StatesAmong(@Nullable PointId after, int limit, Filter among)
      implements ReadRequest<List<ReplicatedPoint>> {}

  /** Requests the digest of all points, to compare replicas. */
  record GetDigest() implements ReadRequest<Digest> {}

  /**
   * Requests the replica's status and counts.
   *
   * @param awaitsIndexing true if the caller is waiting for the replica's graphs, so that their
   *     build must not wait for more points.
   */
  record GetStats(@JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean awaitsIndexing)
      implements ReadRequest<ReplicaStatusAndCounts> {}

  /** Requests the operation number up to which all of the replica's writes are visible to reads. */
  record GetVisibility() implements ReadRequest<WriteVisibilityWatermark> {}

  /** Runs a read and also reports its hardware usage. */
  record Metered(ReadRequest<?> read) implements ReadRequest<ShardResponse.Metered> {}
}
