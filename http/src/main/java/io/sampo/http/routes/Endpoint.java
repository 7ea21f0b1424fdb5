package io.sampo.http.routes;

import java.util.concurrent.CompletionStage;

/** Handles a REST request. {@code http.error} maps exceptions and failed stages to responses. */
@FunctionalInterface
public interface Endpoint {
  CompletionStage<RestResponse> handle(RestCall call);
}
