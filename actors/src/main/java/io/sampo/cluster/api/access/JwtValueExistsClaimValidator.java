package io.sampo.cluster.api.access;

import io.sampo.cluster.api.points.PointRead;
import io.sampo.cluster.api.points.PointsApi;
import io.sampo.cluster.api.points.ReadOptions;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.VectorSelector;
import java.util.concurrent.CompletionStage;

/** Checks the {@code value_exists} claim: a JWT is valid only while a matching point exists. */
@FunctionalInterface
public interface JwtValueExistsClaimValidator {
  /** Completes with true if a point matches the filter. Fails if the collection does not exist. */
  CompletionStage<Boolean> exists(String collection, Filter filter);

  /**
   * Returns an implementation that queries {@code points}. Pass an API instance that does not
   * enforce strict mode.
   */
  static JwtValueExistsClaimValidator among(PointsApi points) {
    return (collection, filter) ->
        points
            .scroll(
                collection,
                new PointRead.Scroll(
                    null, 1, filter, PayloadSelector.NONE, VectorSelector.NONE, null, null),
                ReadOptions.DEFAULT)
            .thenApply(page -> !page.points().isEmpty());
  }
}
