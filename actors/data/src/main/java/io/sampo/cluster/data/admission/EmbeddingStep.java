package io.sampo.cluster.data.admission;

import io.sampo.cluster.api.points.InferenceApi;
import io.sampo.cluster.api.points.PointRead;
import io.sampo.storage.model.UpdateResult;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Replaces the texts, images and objects of a request with their vectors. */
public record EmbeddingStep(InferenceApi inference) implements AdmissionStep {
  @Override
  public <R, T> CompletionStage<T> read(IncomingRead<R, T> read, Admission next) {
    if (!(read.request() instanceof PointRead.Search<R> search)) {
      return next.read(read);
    }
    var embedding = inference.resolveQueries(read.entry().name(), search.queries(), read.options());
    return embedding.isEmpty()
        ? next.read(read)
        : embedding
            .get()
            .thenCompose(queries -> next.read(read.withEmbedded(search.withQueries(queries))));
  }

  @Override
  public CompletionStage<List<UpdateResult>> update(IncomingUpdate update, Admission next) {
    var params = update.entry().config().params();
    var embedding =
        inference.resolveUpdates(
            update.entry().name(), params, update.requests(), update.options());
    return embedding.isEmpty()
        ? next.update(update)
        : embedding.get().thenCompose(requests -> next.update(update.withEmbedded(requests)));
  }
}
