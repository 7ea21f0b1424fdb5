package io.sampo.cluster.api.points;

import io.sampo.storage.model.Filter;
import io.sampo.storage.model.OrderBy;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.ShardKeySelector;
import io.sampo.storage.model.VectorSelector;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A client's read of points.
 *
 * @param <R> its result, or one page of it
 */
public sealed interface PointRead<R>
    permits PointRead.Retrieve,
        PointRead.Scroll,
        PointRead.Count,
        PointRead.Search,
        FacetRequest,
        MatrixRequest {
  /** A read that runs queries. */
  sealed interface Search<R> extends PointRead<R>
      permits QueryRequest, GroupRequest, QueryBatchRequest {
    List<QueryRequest> queries();

    /** Returns the same read with each of its queries replaced by the one at its index. */
    Search<R> withQueries(List<QueryRequest> queries);
  }

  /** Fetches points by id in request order, omitting duplicates and missing points. */
  record Retrieve(
      List<PointId> ids,
      PayloadSelector payload,
      VectorSelector vectors,
      @Nullable ShardKeySelector shardKey)
      implements PointRead<List<PointRecord>> {}

  /**
   * Fetches a page of points ordered by id or by a payload field.
   *
   * @param offset first id of the page, inclusive; cannot be combined with {@code orderBy}
   * @param givenLimit the client's page size, or {@code null} for the default
   */
  record Scroll(
      @Nullable PointId offset,
      @Nullable Integer givenLimit,
      @Nullable Filter filter,
      PayloadSelector payload,
      VectorSelector vectors,
      @Nullable OrderBy orderBy,
      @Nullable ShardKeySelector shardKey)
      implements PointRead<ScrollPage> {
    private static final int DEFAULT_LIMIT = 10;

    public Scroll from(@Nullable PointId next, int limit) {
      return new Scroll(next, limit, filter, payload, vectors, orderBy, shardKey);
    }

    /** Returns the effective page size. */
    public int limit() {
      return givenLimit == null ? DEFAULT_LIMIT : givenLimit;
    }
  }

  /** Counts the matching points. */
  record Count(@Nullable Filter filter, boolean exact, @Nullable ShardKeySelector shardKey)
      implements PointRead<Long> {}
}
