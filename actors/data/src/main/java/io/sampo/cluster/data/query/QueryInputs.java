package io.sampo.cluster.data.query;

import io.sampo.cluster.api.points.Query;
import io.sampo.cluster.api.points.Query.ContextPair;
import io.sampo.cluster.api.points.Query.Feedback;
import io.sampo.cluster.api.points.QueryRequest;
import io.sampo.cluster.api.points.QueryRequest.LookupLocation;
import io.sampo.cluster.api.points.VectorInput;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.VectorValue;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Lists and replaces the vector inputs of a query. An input that gives a point id in place of a
 * vector is replaced with the point's stored vector.
 */
public final class QueryInputs {
  private QueryInputs() {}

  /**
   * The collection and vector name in which input ids are looked up.
   *
   * @param lookup the {@code lookup_from} location, or {@code null} for the queried collection
   */
  public record LookupTarget(@Nullable LookupLocation lookup, String vector) {}

  /** Returns the point ids to look up, grouped by location. */
  public static Map<LookupTarget, Set<PointId>> lookups(QueryRequest request) {
    var points = new LinkedHashMap<LookupTarget, Set<PointId>>();
    changed(
        request,
        (place, input) -> {
          if (input instanceof VectorInput.OfPoint(var id)) {
            points.computeIfAbsent(place, _ -> new LinkedHashSet<>()).add(id);
          }
          return input;
        });
    return points;
  }

  /** Returns the query with every input id replaced by its vector. */
  public static QueryRequest resolved(
      QueryRequest request, Map<LookupTarget, Map<PointId, VectorValue>> found) {
    return changed(
        request,
        (place, input) ->
            switch (input) {
              case VectorInput.Raw raw -> raw;
              case VectorInput.OfPoint(var id) ->
                  new VectorInput.Raw(
                      Objects.requireNonNull(found.getOrDefault(place, Map.of()).get(id)));
            });
  }

  private static QueryRequest changed(
      QueryRequest request, BiFunction<LookupTarget, VectorInput, VectorInput> change) {
    return request.mapStages(stage -> {
      var place = place(stage.lookupFrom(), stage.using());
      return map(stage.query(), input -> change.apply(place, input));
    });
  }

  private static LookupTarget place(@Nullable LookupLocation lookup, String using) {
    var vector = lookup == null ? null : lookup.vector();
    return new LookupTarget(lookup, vector == null ? using : vector);
  }

  /** Returns the inputs of one stage. */
  public static List<VectorInput> of(@Nullable Query query) {
    var inputs = new ArrayList<VectorInput>();
    map(
        query,
        input -> {
          inputs.add(input);
          return input;
        });
    return inputs;
  }

  public static @Nullable Query map(@Nullable Query query, UnaryOperator<VectorInput> change) {
    return switch (query) {
      case null -> null;
      case Query.Nearest(var input, var mmr) -> new Query.Nearest(change.apply(input), mmr);
      case Query.Recommend(var positive, var negative, var strategy) ->
          new Query.Recommend(
              positive.stream().map(change).toList(),
              negative.stream().map(change).toList(),
              strategy);
      case Query.Discover(var target, var context) ->
          new Query.Discover(change.apply(target), map(context, change));
      case Query.Context(var pairs) -> new Query.Context(map(pairs, change));
      case Query.RelevanceFeedback(var target, var feedback, var a, var b, var c) ->
          new Query.RelevanceFeedback(
              change.apply(target),
              feedback.stream()
                  .map(item -> new Feedback(change.apply(item.example()), item.score()))
                  .toList(),
              a,
              b,
              c);
      case Query.Ordered _,
          Query.Fuse _,
          Query.Rrf _,
          Query.Dbsf _,
          Query.Formula _,
          Query.Text _,
          Query.Rerank _,
          Query.Sample _ ->
          query;
    };
  }

  private static List<ContextPair> map(List<ContextPair> pairs, UnaryOperator<VectorInput> change) {
    return pairs.stream()
        .map(pair -> new ContextPair(change.apply(pair.positive()), change.apply(pair.negative())))
        .toList();
  }
}
