package io.sampo.cluster.coordinator;

import io.sampo.cluster.coordinator.Coordinator.Answer;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/** Sends requests to the coordinator, wherever it currently runs. */
public interface CoordinatorLocator {
  /** Sends a request once, and fails if no response arrives within the timeout. */
  CompletionStage<Answer> ask(CoordinatorRequest request, Duration limit);
}
