package io.sampo.cluster.api.points;

import io.sampo.cluster.data.query.PointIdToVectorRewriter;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Rejects queries whose {@code lookup_from} or {@code with_lookup} names a forbidden collection.
 *
 * @param readable the collections that the client may read, or {@code null} for all
 */
public record LookupAccess(@Nullable Set<String> readable) {
  public void check(List<QueryRequest> queries) {
    if (readable != null) {
      queries.forEach(query -> PointIdToVectorRewriter.lookups(query).forEach(this::require));
    }
  }

  public void check(GroupRequest request) {
    check(List.of(request.query()));
    if (request.lookup() != null) {
      require(request.lookup().collection());
    }
  }

  private void require(String collection) {
    if (readable != null && !readable.contains(collection)) {
      throw new RejectedException(
          new Rejection.Forbidden("Access to collection " + collection + " is required"));
    }
  }
}
