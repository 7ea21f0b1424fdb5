package io.sampo.cluster.access;

import io.sampo.cluster.collection.api.PointsApi;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.ReadOptions;
import io.sampo.storage.model.ReadRequest;
import io.sampo.storage.model.VectorSelector;
import java.util.concurrent.CompletionStage;

/** Tells whether some point is there: a token may hold only as long as it is. */
@FunctionalInterface
public interface Existence {
  /** Whether a point of the collection matches; fails where there is no such collection. */
  CompletionStage<Boolean> isAny(String collection, Filter filter);

  /** Looks among these points, which should not be subject to strict mode. */
  static Existence among(PointsApi points) {
    return (collection, filter) ->
        points
            .scroll(
                collection,
                new ReadRequest.Scroll(
                    null, 1, filter, PayloadSelector.NONE, VectorSelector.NONE, null, null),
                ReadOptions.DEFAULT)
            .thenApply(page -> !page.points().isEmpty());
  }
}
