package io.sampo.cluster.data.admission;

import io.sampo.cluster.api.points.FacetRequest;
import io.sampo.cluster.api.points.MatrixRequest;
import io.sampo.cluster.api.points.PointRead;
import io.sampo.cluster.api.points.QueryRequest;
import io.sampo.cluster.api.points.ReadOptions;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.data.strict.StrictMode;
import io.sampo.storage.model.Filter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A read on its way through the admission.
 *
 * @param strict {@code null} if strict mode is off
 * @param stages the filter of each query stage, or one per id of a retrieve
 * @param runner runs the admitted request
 * @param <T> the whole result or its first page
 */
public record IncomingRead<R, T>(
    CollectionEntry entry,
    @Nullable StrictMode strict,
    PointRead<R> request,
    ReadOptions options,
    List<Filter> stages,
    Function<PointRead<R>, CompletionStage<T>> runner) {

  static <R, T> IncomingRead<R, T> of(
      CollectionEntry entry,
      PointRead<R> request,
      ReadOptions options,
      Function<PointRead<R>, CompletionStage<T>> runner) {
    var strict = StrictMode.of(entry.config(), entry.indexes()).orElse(null);
    return new IncomingRead<>(entry, strict, request, options, stagesOf(request), runner);
  }

  IncomingRead<R, T> withEmbedded(PointRead<R> embedded) {
    return new IncomingRead<>(entry, strict, embedded, options, stages, runner);
  }

  private static List<Filter> stagesOf(PointRead<?> request) {
    return switch (request) {
      case PointRead.Retrieve retrieve -> Collections.nCopies(retrieve.ids().size(), Filter.ALL);
      case PointRead.Scroll scroll -> List.of(orAll(scroll.filter()));
      case PointRead.Count count -> List.of(orAll(count.filter()));
      case FacetRequest facet -> List.of(orAll(facet.filter()));
      case MatrixRequest matrix -> List.of(orAll(matrix.filter()));
      case PointRead.Search<?> search -> {
        var stages = new ArrayList<Filter>();
        search.queries().forEach(query -> addStages(query.filter(), query.prefetch(), stages));
        yield stages;
      }
    };
  }

  private static void addStages(
      @Nullable Filter filter, List<QueryRequest.Prefetch> prefetches, List<Filter> stages) {
    stages.add(orAll(filter));
    prefetches.forEach(inner -> addStages(inner.filter(), inner.prefetch(), stages));
  }

  private static Filter orAll(@Nullable Filter filter) {
    return filter == null ? Filter.ALL : filter;
  }
}
