package io.sampo.cluster.api.points;

import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks that legacy recommend and discover requests have examples. As in Qdrant, a forbidden
 * lookup is reported first. Each method returns its argument.
 *
 * @param readable the collections that the client may read, or {@code null} for all
 */
public record LegacyQueryValidator(@Nullable Set<String> readable) {
  public QueryRequest check(QueryRequest request) {
    return check(List.of(request)).getFirst();
  }

  public List<QueryRequest> check(List<QueryRequest> requests) {
    new LookupAccess(readable).check(requests);
    requests.forEach(request -> requireExamples(request.query()));
    return requests;
  }

  public GroupRequest check(GroupRequest request) {
    new LookupAccess(readable).check(request);
    requireExamples(request.query().query());
    return request;
  }

  private static void requireExamples(@Nullable Query query) {
    if (query instanceof Query.Recommend(var positive, var negative, var strategy)
        && positive.isEmpty()) {
      if (strategy == Query.Strategy.AVERAGE_VECTOR) {
        throw badRequest("At least one positive vector ID required with this strategy");
      }
      if (negative.isEmpty()) {
        throw badRequest("At least one positive or negative vector ID required with this strategy");
      }
    }
    if (query instanceof Query.Context(var pairs) && pairs.isEmpty()) {
      throw badRequest("target and/or context_pairs must be specified");
    }
  }

  private static RejectedException badRequest(String message) {
    return new RejectedException(new Rejection.BadRequest(message));
  }
}
