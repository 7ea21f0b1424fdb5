package io.sampo.http.json.request;

import io.sampo.cluster.api.points.VectorInput;
import io.sampo.cluster.api.validation.RequestValidationLimits;
import io.sampo.http.json.FieldValidationContext;
import io.sampo.http.json.Json;
import io.sampo.http.json.JsonObjectAccessor;
import io.sampo.http.json.JsonValueConverters;
import io.sampo.storage.model.VectorValue;
import java.util.List;
import java.util.Map;

/** Reads query vectors from a JSON tree. {@link PointVectorReader} streams point vectors. */
final class VectorReader {
  private VectorReader() {}

  /** Reads a vector, or the id of a point whose vector is to be used. */
  static VectorInput input(Json json, FieldValidationContext at) {
    return switch (json) {
      case Json.Arr _ -> new VectorInput.Raw(array(json, at));
      case Json.Obj object -> new VectorInput.Raw(object(json, object.members(), at));
      case Json.Int _, Json.UnsignedInt _, Json.Text _, Json.Real _, Json.Bool _, Json.Null _ ->
          new VectorInput.OfPoint(IdReader.id(json));
    };
  }

  private static VectorValue object(
      Json json, Map<String, Json> members, FieldValidationContext at) {
    if (members.containsKey("indices")) {
      return sparse(json, at);
    }
    return InferenceInputReader.query(json, at);
  }

  /** Reads a dense vector or a multivector; validation errors go to {@code at}. */
  static VectorValue array(Json json, FieldValidationContext at) {
    var elements = JsonValueConverters.array(json);
    return !elements.isEmpty() && elements.getFirst() instanceof Json.Arr
        ? rows(elements, at)
        : new VectorValue.Dense(JsonValueConverters.floats(json));
  }

  private static VectorValue rows(List<Json> elements, FieldValidationContext at) {
    var rows = JsonValueConverters.list(new Json.Arr(elements), JsonValueConverters::floats);
    boolean maybeSparse = elements.size() == 2 && areIndices(elements.getFirst());
    return multi(rows, maybeSparse, at);
  }

  static boolean areIndices(Json row) {
    return JsonValueConverters.array(row).stream()
        .allMatch(e -> e instanceof Json.Int(var value) && value >= 0);
  }

  static VectorValue.Sparse sparse(Json json, FieldValidationContext at) {
    var fields = JsonObjectAccessor.of(json, "SparseVector");
    var indices = fields.required("indices", VectorReader::indices);
    var values = fields.required("values", JsonValueConverters::floats);
    if (indices.length != values.length) {
      at.member("values").reportCustom("must be the same length as indices");
    }
    if (RequestValidationLimits.hasDuplicates(indices)) {
      at.member("indices").reportCustom("must be unique");
    }
    return new VectorValue.Sparse(indices, values);
  }

  private static int[] indices(Json json) {
    return JsonValueConverters.array(json).stream().mapToInt(VectorReader::index).toArray();
  }

  private static int index(Json json) {
    if (json instanceof Json.Int(var value) && value >= 0 && value <= 0xFFFF_FFFFL) {
      return (int) value;
    }
    throw json.typeMismatch("u32");
  }

  /**
   * Validates the rows and flattens them into a multivector.
   *
   * @param maybeSparse true if there are two rows and the first holds only non-negative integers,
   *     so that the client may have meant a sparse vector. Rows of unequal length then get the
   *     error message for sparse vectors.
   */
  static VectorValue.Multi multi(
      List<float[]> rows, boolean maybeSparse, FieldValidationContext at) {
    int dimension = rows.getFirst().length;
    long total = 0;
    for (var row : rows) {
      total += row.length;
    }
    if (maybeSparse && dimension > 0 && rows.getLast().length != dimension) {
      at.member("values").reportCustom("must be the same length as indices");
    } else {
      RequestValidationLimits.multivectorError(rows.size(), row -> rows.get(row).length)
          .ifPresent(error -> at.member("data").report(error));
    }
    var flat = new float[(int) total];
    int end = 0;
    for (var row : rows) {
      System.arraycopy(row, 0, flat, end, row.length);
      end += row.length;
    }
    return new VectorValue.Multi(flat, dimension);
  }
}
