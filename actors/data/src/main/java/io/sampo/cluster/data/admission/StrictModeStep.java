package io.sampo.cluster.data.admission;

import io.sampo.cluster.api.changes.ChangesApi;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.data.strict.StrictMode;
import io.sampo.storage.model.UpdateResult;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Enforces the limits of strict mode that depend on nothing but the request. */
public final class StrictModeStep implements AdmissionStep {
  @Override
  public <R, T> CompletionStage<T> read(IncomingRead<R, T> read, Admission next) {
    var strict = read.strict();
    if (strict != null) {
      strict.check(read.options());
      strict.check(read.request());
    }
    return next.read(read);
  }

  @Override
  public CompletionStage<List<UpdateResult>> update(IncomingUpdate update, Admission next) {
    var strict = update.strict();
    if (strict == null) {
      return next.update(update);
    }
    return next.updateAfter(
        update,
        () -> {
          update.requests().forEach(strict::check);
          return Admission.PASSED;
        });
  }

  @Override
  public ChangesApi.Request changes(
      CollectionEntry entry, StrictMode strict, ChangesApi.Request request) {
    return new ChangesApi.Request(
        request.cursor(),
        request.start(),
        strict.limitPage(request.limit(), request.givenLimit() != null),
        strict.limitWait(request.timeout()),
        request.payload(),
        request.vectors(),
        request.keys());
  }
}
