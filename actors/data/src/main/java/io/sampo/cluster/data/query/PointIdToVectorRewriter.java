package io.sampo.cluster.data.query;

import io.sampo.cluster.api.points.QueryRequest;
import io.sampo.cluster.api.points.QueryRequest.LookupLocation;
import io.sampo.cluster.api.points.VectorInput;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.VectorValue;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Handles queries that give a point id in place of a vector. Collects these ids from all query
 * stages, and replaces each with the point's stored vector.
 */
public final class PointIdToVectorRewriter {
  private PointIdToVectorRewriter() {}

  /**
   * The collection and vector name in which input ids are looked up.
   *
   * @param lookup the {@code lookup_from} location, or {@code null} for the queried collection
   */
  public record LookupTarget(@Nullable LookupLocation lookup, String vector) {}

  /** Visits one vector input and returns its replacement. */
  private interface InputMapper {
    VectorInput apply(LookupTarget place, VectorInput input);
  }

  /** Returns the point ids to look up, grouped by location. */
  public static Map<LookupTarget, Set<PointId>> of(QueryRequest request) {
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

  private static QueryRequest changed(QueryRequest request, InputMapper change) {
    return request.mapStages(stage -> {
      var place = place(stage.lookupFrom(), stage.using());
      return QueryInputs.map(stage.query(), input -> change.apply(place, input));
    });
  }

  private static LookupTarget place(@Nullable LookupLocation lookup, String using) {
    var vector = lookup == null ? null : lookup.vector();
    return new LookupTarget(lookup, vector == null ? using : vector);
  }
}
