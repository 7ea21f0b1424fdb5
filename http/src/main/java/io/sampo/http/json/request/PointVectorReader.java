package io.sampo.http.json.request;

import static io.sampo.http.json.JsonFormatException.readMember;

import io.sampo.http.json.FieldValidationContext;
import io.sampo.http.json.JsonFormatException;
import io.sampo.http.json.JsonHeapSizeEstimates;
import io.sampo.http.json.JsonReader;
import io.sampo.http.json.JsonValueConverters;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.schema.VectorsConfig;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Streams the vectors of points directly into float arrays, without a JSON tree. One instance reads
 * one body, and sizes each array like the previous dense vector.
 */
public final class PointVectorReader {
  private static final int INITIAL_CAPACITY = 128;
  private static final VectorValue NOTHING = new VectorValue.Dense(new float[0]);

  private final JsonReader in;
  private int expectedLength = INITIAL_CAPACITY;

  PointVectorReader(JsonReader in) {
    this.in = in;
  }

  /** Parses the {@code vector} field of one point. Returns empty if it is invalid. */
  public static Optional<Map<String, VectorValue>> parse(byte[] json) {
    var at = FieldValidationContext.root();
    try {
      var vectors = new PointVectorReader(JsonReader.of(json)).vectors(at);
      return at.violations().isEmpty() ? Optional.of(vectors) : Optional.empty();
    } catch (JsonFormatException | RejectedException _) {
      return Optional.empty();
    }
  }

  /** Reads the vectors of one point: either one unnamed vector or a map of named ones. */
  Map<String, VectorValue> vectors(FieldValidationContext at) {
    return switch (in.peek()) {
      case ARRAY -> Map.of(VectorsConfig.UNNAMED, array(at));
      case OBJECT -> named(at);
      case STRING, NUMBER, BOOLEAN, NULL ->
          throw new JsonFormatException(JsonValueConverters.noVariantOf("VectorStruct"));
    };
  }

  private Map<String, VectorValue> named(FieldValidationContext at) {
    var start = in.mark();
    var each = at.member("?");
    try {
      var vectors = new LinkedHashMap<String, VectorValue>();
      in.beginObject();
      for (var name = in.nextName(); name != null; name = in.nextName()) {
        vectors.put(name, readMember(name, () -> vector(each)));
      }
      return vectors;
    } catch (JsonFormatException e) {
      in.reset(start);
      var members = in.value();
      if (JsonValueConverters.object(members).containsKey("model")) {
        return Map.of(VectorsConfig.UNNAMED, InferenceInputReader.point(members, at));
      }
      throw e;
    }
  }

  /** Reads a dense, sparse or multi-vector, or an inference object. */
  VectorValue vector(FieldValidationContext at) {
    return switch (in.peek()) {
      case ARRAY -> array(at);
      case OBJECT ->
          in.convert(value ->
              JsonValueConverters.object(value).containsKey("model")
                  ? InferenceInputReader.point(value, at)
                  : VectorReader.sparse(value, at));
      case STRING, NUMBER, BOOLEAN, NULL ->
          throw new JsonFormatException(JsonValueConverters.noVariantOf("Vector"));
    };
  }

  /** Reads a dense vector or a multivector; validation errors go to {@code at}. */
  VectorValue array(FieldValidationContext at) {
    in.beginArray();
    if (!in.nextElement()) {
      at.member("vector").report("dense vector must not be empty");
      return NOTHING;
    }
    if (in.peek() != JsonReader.Kind.ARRAY) {
      var values = in.floats(expectedLength);
      expectedLength = values.length;
      return new VectorValue.Dense(values);
    }
    boolean integers = firstRowHasOnlyIndices();
    var rows = new ArrayList<float[]>();
    do {
      rows.add(row());
    } while (in.nextElement());
    return VectorReader.multi(rows, rows.size() == 2 && integers, at);
  }

  private float[] row() {
    in.charge(JsonHeapSizeEstimates.LITERAL);
    in.beginArray();
    return in.nextElement() ? in.floats(expectedLength) : new float[0];
  }

  private boolean firstRowHasOnlyIndices() {
    var start = in.mark();
    boolean indices = in.convert(VectorReader::areIndices);
    in.reset(start);
    return indices;
  }
}
