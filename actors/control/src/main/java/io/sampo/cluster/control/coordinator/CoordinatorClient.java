package io.sampo.cluster.control.coordinator;

import io.sampo.cluster.control.coordinator.Coordinator.Response;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/** Sends requests to the coordinator singleton on whichever peer currently hosts it. */
public interface CoordinatorClient {
  /** Sends a request once, and fails if no response arrives within the timeout. */
  CompletionStage<Response> ask(CoordinatorRequest request, Duration limit);
}
