package io.sampo.cluster.api.points;

import java.util.List;

/** Several queries on one collection. The results are in the same order. */
public record QueryBatchRequest(List<QueryRequest> queries, OnError onError)
    implements PointRead.Search<GroupOrBatchResultPage<QueryResult>> {
  /**
   * Selects whether the whole batch or only one query fails when that query is invalid or refers to
   * something that does not exist.
   */
  public enum OnError {
    FAIL_BATCH,
    FAIL_QUERY
  }

  /** Creates a batch in which an error in any query fails the whole batch. */
  public QueryBatchRequest(List<QueryRequest> queries) {
    this(queries, OnError.FAIL_BATCH);
  }

  @Override
  public QueryBatchRequest withQueries(List<QueryRequest> others) {
    return new QueryBatchRequest(others, onError);
  }
}
