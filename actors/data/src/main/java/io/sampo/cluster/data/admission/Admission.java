package io.sampo.cluster.data.admission;

import io.sampo.cluster.api.changes.ChangesApi;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.data.strict.StrictMode;
import io.sampo.storage.model.UpdateResult;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The steps that admit a request to a collection. Their order is the order of errors. Thread-safe.
 */
public final class Admission {
  /** The result of a check that has passed. */
  static final CompletionStage<?> PASSED = CompletableFuture.completedStage(true);

  private final List<AdmissionStep> steps;

  /** The steps after the first, or {@code null} if there are no steps. */
  private final @Nullable Admission rest;

  public Admission(List<AdmissionStep> steps) {
    this.steps = List.copyOf(steps);
    this.rest = steps.isEmpty() ? null : new Admission(steps.subList(1, steps.size()));
  }

  /** Passes a read through the steps, and runs it. */
  <R, T> CompletionStage<T> read(IncomingRead<R, T> read) {
    return rest == null ? read.runner().apply(read.request()) : steps.getFirst().read(read, rest);
  }

  /** Passes an update through the steps, and runs it. */
  CompletionStage<List<UpdateResult>> update(IncomingUpdate update) {
    return rest == null
        ? update.writer().write(update.requests(), update.options())
        : steps.getFirst().update(update, rest);
  }

  /** Like {@link #update}, after a check that does not apply to the repetition of an update. */
  CompletionStage<List<UpdateResult>> updateAfter(
      IncomingUpdate update, Supplier<CompletionStage<?>> check) {
    return update.exemption().check(check).thenCompose(_ -> update(update));
  }

  /** Returns a request for changes within the collection's limits, or throws its error. */
  public ChangesApi.Request changes(CollectionEntry entry, ChangesApi.Request request) {
    var strict = StrictMode.of(entry.config(), entry.indexes()).orElse(null);
    var admitted = request;
    if (strict != null) {
      for (var step : steps) {
        admitted = step.changes(entry, strict, admitted);
      }
    }
    return admitted;
  }

  void evict(UUID collection) {
    steps.forEach(step -> step.evict(collection));
  }
}
