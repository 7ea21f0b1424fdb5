package io.sampo.cluster.data.admission;

import io.sampo.cluster.api.changes.ChangesApi;
import io.sampo.cluster.api.points.FacetRequest;
import io.sampo.cluster.api.points.GroupRequest;
import io.sampo.cluster.api.points.MatrixRequest;
import io.sampo.cluster.api.points.PointRead;
import io.sampo.cluster.api.points.QueryBatchRequest;
import io.sampo.cluster.api.points.QueryRequest;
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
      switch (read.request()) {
        case PointRead.Retrieve _ -> {}
        case PointRead.Scroll scroll -> strict.check(scroll);
        case PointRead.Count count -> strict.check(count);
        case FacetRequest facet -> strict.check(facet);
        case MatrixRequest matrix -> strict.check(matrix);
        case QueryRequest query -> strict.check(query);
        case GroupRequest groups -> strict.check(groups);
        case QueryBatchRequest batch -> strict.checkBatch(batch.queries());
      }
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
