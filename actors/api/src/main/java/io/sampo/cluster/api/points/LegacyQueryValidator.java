package io.sampo.cluster.api.points;

import io.sampo.cluster.api.access.Rights;
import io.sampo.storage.model.RejectedException;
import org.jspecify.annotations.Nullable;

/**
 * Checks that legacy recommend and discover requests have examples. As in Qdrant, a forbidden
 * lookup is reported first.
 */
public final class LegacyQueryValidator {
  private LegacyQueryValidator() {}

  /** Returns the request, or throws its error. */
  public static <S extends PointRead.Search<?>> S check(S request, Rights rights) {
    LookupAccess.check(request, rights);
    request.queries().forEach(query -> requireExamples(query.query()));
    return request;
  }

  private static void requireExamples(@Nullable Query query) {
    if (query instanceof Query.Recommend(var positive, var negative, var strategy)
        && positive.isEmpty()) {
      if (strategy == Query.Strategy.AVERAGE_VECTOR) {
        throw RejectedException.badRequest(
            "At least one positive vector ID required with this strategy");
      }
      if (negative.isEmpty()) {
        throw RejectedException.badRequest(
            "At least one positive or negative vector ID required with this strategy");
      }
    }
    if (query instanceof Query.Context(var pairs) && pairs.isEmpty()) {
      throw RejectedException.badRequest("target and/or context_pairs must be specified");
    }
  }
}
