package io.sampo.cluster.data.admission;

import io.sampo.cluster.api.changes.ChangesApi;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.data.strict.StrictMode;
import io.sampo.storage.model.UpdateResult;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletionStage;

/**
 * One job in admitting a request. A step throws or fails with a {@code RejectedException}, or
 * passes the request to {@code next}. It overrides the methods for the requests that it acts on.
 */
public interface AdmissionStep {
  default <R, T> CompletionStage<T> read(IncomingRead<R, T> read, Admission next) {
    return next.read(read);
  }

  default CompletionStage<List<UpdateResult>> update(IncomingUpdate update, Admission next) {
    return next.update(update);
  }

  /** Returns a request for changes as it may run. Called only with strict mode. */
  default ChangesApi.Request changes(
      CollectionEntry entry, StrictMode strict, ChangesApi.Request request) {
    return request;
  }

  /** Frees the state of a deleted collection. */
  default void evict(UUID collection) {}
}
