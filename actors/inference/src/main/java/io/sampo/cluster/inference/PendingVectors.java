package io.sampo.cluster.inference;

import io.sampo.cluster.api.points.Query;
import io.sampo.cluster.api.points.QueryRequest;
import io.sampo.cluster.api.points.QueryRequest.Prefetch;
import io.sampo.cluster.api.points.VectorInput;
import io.sampo.cluster.data.query.QueryInputs;
import io.sampo.storage.model.InferenceInput;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointVectors;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.VectorValue;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Finds and replaces the pending vectors of requests, as pure functions. */
final class PendingVectors {
  private PendingVectors() {}

  /** Visits each pending vector of an update, with its name. */
  static void forEach(UpdateRequest update, BiConsumer<String, InferenceInput> visitor) {
    BiConsumer<String, VectorValue> pending =
        (name, vector) -> {
          if (vector instanceof VectorValue.Pending(var input)) {
            visitor.accept(name, input);
          }
        };
    if (update instanceof UpdateRequest.Upsert upsert) {
      upsert.points().forEach(point -> point.vectors().forEach(pending));
    } else if (update instanceof UpdateRequest.UpdateVectors vectors) {
      vectors.points().forEach(point -> point.vectors().forEach(pending));
    }
  }

  static UpdateRequest replace(
      UpdateRequest update, BiFunction<String, InferenceInput, VectorValue> embedding) {
    return switch (update) {
      case UpdateRequest.Upsert(var points, var mode, var filter, var shardKey) ->
          new UpdateRequest.Upsert(
              points.stream()
                  .map(point ->
                      new Point(point.id(), replace(point.vectors(), embedding), point.payload()))
                  .toList(),
              mode,
              filter,
              shardKey);
      case UpdateRequest.UpdateVectors(var points, var filter, var shardKey) ->
          new UpdateRequest.UpdateVectors(
              points.stream()
                  .map(point -> new PointVectors(point.id(), replace(point.vectors(), embedding)))
                  .toList(),
              filter,
              shardKey);
      case UpdateRequest.Delete _,
          UpdateRequest.DeleteVectors _,
          UpdateRequest.SetPayload _,
          UpdateRequest.OverwritePayload _,
          UpdateRequest.DeletePayload _,
          UpdateRequest.ClearPayload _ ->
          update;
    };
  }

  private static Map<String, VectorValue> replace(
      Map<String, VectorValue> vectors, BiFunction<String, InferenceInput, VectorValue> embedding) {
    var result = new LinkedHashMap<>(vectors);
    result.replaceAll((name, vector) ->
        vector instanceof VectorValue.Pending(var input) ? embedding.apply(name, input) : vector);
    return result;
  }

  /** Returns the inputs of the pending vectors in all stages of the queries. */
  static List<InferenceInput> of(List<QueryRequest> queries) {
    var inputs = new ArrayList<InferenceInput>();
    for (var query : queries) {
      collect(query.query(), query.prefetch(), inputs);
    }
    return inputs;
  }

  private static void collect(
      @Nullable Query query, List<Prefetch> prefetches, List<InferenceInput> inputs) {
    for (var given : QueryInputs.of(query)) {
      if (given instanceof VectorInput.Raw(VectorValue.Pending(var input))) {
        inputs.add(input);
      }
    }
    for (var inner : prefetches) {
      collect(inner.query(), inner.prefetch(), inputs);
    }
  }

  static QueryRequest replace(
      QueryRequest request, Function<InferenceInput, VectorValue> embedding) {
    UnaryOperator<VectorInput> change =
        given ->
            given instanceof VectorInput.Raw(VectorValue.Pending(var input))
                ? new VectorInput.Raw(embedding.apply(input))
                : given;
    return request.mapStages(stage -> QueryInputs.map(stage.query(), change));
  }
}
