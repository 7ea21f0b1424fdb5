package io.sampo.cluster.api.access;

import io.sampo.storage.model.Filter;
import java.util.concurrent.CompletionStage;

/** Checks the {@code value_exists} claim: a JWT is valid only while a matching point exists. */
@FunctionalInterface
public interface JwtValueExistsClaimValidator {
  /** Completes with true if a point matches the filter. Fails if the collection does not exist. */
  CompletionStage<Boolean> exists(String collection, Filter filter);
}
