package io.sampo.cluster.api.points;

import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.VectorSelector;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A query whose hits are grouped by a payload field.
 *
 * @param query the underlying query; its limit is the number of groups, and it has no offset
 */
public record GroupRequest(
    QueryRequest query, JsonPath groupBy, int groupSize, @Nullable WithLookup lookup)
    implements PointRead.Search<GroupOrBatchResultPage<PointGroup>> {
  @Override
  public List<QueryRequest> queries() {
    return List.of(query);
  }

  @Override
  public GroupRequest withQueries(List<QueryRequest> queries) {
    return new GroupRequest(queries.getFirst(), groupBy, groupSize, lookup);
  }

  /** The collection in which each group's id is looked up as a point id. */
  public record WithLookup(String collection, PayloadSelector payload, VectorSelector vectors) {}
}
