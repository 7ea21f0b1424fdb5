package io.sampo.http.routes;

import java.util.concurrent.CompletionStage;

/**
 * Handles a REST request. Errors are thrown or fail the stage; {@code http.error} maps them to
 * responses.
 */
@FunctionalInterface
public interface Endpoint {
  CompletionStage<RestResponse> handle(RestCall call);
}
