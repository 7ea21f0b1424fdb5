package io.sampo.cluster.api.points;

import io.sampo.cluster.api.access.JwtValueExistsClaimValidator;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.VectorSelector;
import java.util.concurrent.CompletionStage;

/**
 * Checks a token's {@code value_exists} claim with a scroll.
 *
 * @param points an API that does not enforce strict mode
 */
public record ValueExistsLookup(PointsApi points) implements JwtValueExistsClaimValidator {
  @Override
  public CompletionStage<Boolean> exists(String collection, Filter filter) {
    var first =
        new PointRead.Scroll(
            null, 1, filter, PayloadSelector.NONE, VectorSelector.NONE, null, null);
    return points
        .read(collection, first, ReadOptions.DEFAULT)
        .thenApply(page -> !page.points().isEmpty());
  }
}
