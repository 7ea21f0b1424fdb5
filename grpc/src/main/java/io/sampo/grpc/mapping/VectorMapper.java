package io.sampo.grpc.mapping;

import io.sampo.cluster.api.points.VectorInput;
import io.sampo.cluster.api.validation.RequestValidationLimits;
import io.sampo.grpc.error.InvalidArgumentException;
import io.sampo.proto.Points;
import io.sampo.proto.Points.DenseVector;
import io.sampo.storage.model.InferenceInput;
import io.sampo.storage.model.InferenceInput.Use;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.text.BuiltInModels;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Maps vectors between protobuf and the model. It accepts {@code dense}, {@code sparse} and {@code
 * multi_dense}, and the flat {@code data} of older clients with {@code indices} or {@code
 * vectors_count}.
 */
public final class VectorMapper {

  private VectorMapper() {}

  /** Returns a point's vectors by name. The unnamed vector has the name {@code ""}. */
  static Map<String, VectorValue> byName(Points.Vectors vectors) {
    return switch (vectors.getVectorsOptionsCase()) {
      case VECTOR -> Map.of("", value(vectors.getVector()));
      case VECTORS -> {
        var named = vectors.getVectors().getVectorsMap();
        var result = HashMap.<String, VectorValue>newHashMap(named.size());
        for (var entry : named.entrySet()) {
          result.put(entry.getKey(), value(entry.getValue()));
        }
        yield result;
      }
      case VECTORSOPTIONS_NOT_SET -> throw new InvalidArgumentException("Expected some vectors");
    };
  }

  static VectorValue value(Points.Vector vector) {
    return switch (vector.getVectorCase()) {
      case DENSE -> dense(vector.getDense());
      case SPARSE -> sparse(vector.getSparse());
      case MULTI_DENSE -> multi(vector.getMultiDense());
      case DOCUMENT -> inferred(vector.getDocument(), Use.POINT);
      case IMAGE -> inferred(vector.getImage(), Use.POINT);
      case OBJECT -> inferred(vector.getObject(), Use.POINT);
      case VECTOR_NOT_SET -> flat(vector);
    };
  }

  @SuppressWarnings("deprecation") // older clients still send flat vectors
  private static VectorValue flat(Points.Vector vector) {
    float[] data = new float[vector.getDataCount()];
    for (int i = 0; i < data.length; i++) {
      data[i] = vector.getData(i);
    }
    if (vector.hasIndices()) {
      return sparse(ints(vector.getIndices()), data);
    }
    if (!vector.hasVectorsCount()) {
      return new VectorValue.Dense(data);
    }
    int rows = vector.getVectorsCount();
    if (rows <= 0 || data.length == 0 || data.length % rows != 0) {
      throw new InvalidArgumentException(
          "cannot split %d values into %s vectors"
              .formatted(data.length, Integer.toUnsignedString(rows)));
    }
    return new VectorValue.Multi(data, data.length / rows);
  }

  static VectorInput input(Points.VectorInput input) {
    return switch (input.getVariantCase()) {
      case ID -> new VectorInput.OfPoint(PointIdMapper.id(input.getId()));
      case DENSE -> new VectorInput.Raw(dense(input.getDense()));
      case SPARSE -> new VectorInput.Raw(sparse(input.getSparse()));
      case MULTI_DENSE -> new VectorInput.Raw(multi(input.getMultiDense()));
      case DOCUMENT -> new VectorInput.Raw(inferred(input.getDocument(), Use.QUERY));
      case IMAGE -> new VectorInput.Raw(inferred(input.getImage(), Use.QUERY));
      case OBJECT -> new VectorInput.Raw(inferred(input.getObject(), Use.QUERY));
      case VARIANT_NOT_SET -> throw new InvalidArgumentException("VectorInput variant is missing");
    };
  }

  static List<VectorInput> inputs(List<Points.VectorInput> inputs) {
    return inputs.stream().map(VectorMapper::input).toList();
  }

  private static VectorValue dense(DenseVector vector) {
    float[] values = new float[vector.getDataCount()];
    for (int i = 0; i < values.length; i++) {
      values[i] = vector.getData(i);
    }
    return new VectorValue.Dense(values);
  }

  /** Returns the query vector of a legacy search: sparse if it has indices, otherwise dense. */
  static VectorValue queryVector(Points.SearchPoints search) {
    float[] values = new float[search.getVectorCount()];
    for (int i = 0; i < values.length; i++) {
      values[i] = search.getVector(i);
    }
    return search.hasSparseIndices()
        ? sparse(ints(search.getSparseIndices()), values)
        : new VectorValue.Dense(values);
  }

  private static int[] ints(Points.SparseIndices indices) {
    int[] values = new int[indices.getDataCount()];
    for (int i = 0; i < values.length; i++) {
      values[i] = indices.getData(i);
    }
    return values;
  }

  private static VectorValue sparse(Points.SparseVector vector) {
    int[] indices = new int[vector.getIndicesCount()];
    for (int i = 0; i < indices.length; i++) {
      indices[i] = vector.getIndices(i);
    }
    float[] values = new float[vector.getValuesCount()];
    for (int i = 0; i < values.length; i++) {
      values[i] = vector.getValues(i);
    }
    return sparse(indices, values);
  }

  private static VectorValue sparse(int[] indices, float[] values) {
    if (indices.length != values.length) {
      throw violation("values", "Validation error: must be the same length as indices [{}]");
    }
    if (RequestValidationLimits.hasDuplicates(indices)) {
      throw violation("indices", "Validation error: must be unique [{}]");
    }
    return new VectorValue.Sparse(indices, values);
  }

  private static VectorValue multi(Points.MultiDenseVector vector) {
    int rows = vector.getVectorsCount();
    if (rows == 0) {
      throw violation("data", "multi vector must not be empty");
    }
    var error =
        RequestValidationLimits.multivectorError(
            rows, row -> vector.getVectors(row).getDataCount());
    if (error.isPresent()) {
      throw violation("data", error.get());
    }
    int dimension = vector.getVectors(0).getDataCount();
    float[] flat = new float[rows * dimension];
    int at = 0;
    for (var row : vector.getVectorsList()) {
      for (int i = 0; i < dimension; i++) {
        flat[at++] = row.getData(i);
      }
    }
    return new VectorValue.Multi(flat, dimension);
  }

  private static InvalidArgumentException violation(String member, String text) {
    return PointRequestValidator.violation("vector." + member, text);
  }

  private static VectorValue inferred(Points.Document document, Use use) {
    var options = JsonValueMapper.toJava(document.getOptionsMap());
    return BuiltInModels.embed(
        InferenceInput.text(document.getText(), document.getModel(), options), use);
  }

  private static VectorValue inferred(Points.Image image, Use use) {
    return BuiltInModels.embed(
        new InferenceInput(
            InferenceInput.Kind.IMAGE,
            JsonValueMapper.toJava(image.getImage()),
            image.getModel(),
            JsonValueMapper.toJava(image.getOptionsMap())),
        use);
  }

  private static VectorValue inferred(Points.InferenceObject object, Use use) {
    return BuiltInModels.embed(
        new InferenceInput(
            InferenceInput.Kind.OBJECT,
            JsonValueMapper.toJava(object.getObject()),
            object.getModel(),
            JsonValueMapper.toJava(object.getOptionsMap())),
        use);
  }

  /** Maps a point's vectors to a message: a single unnamed vector directly, others as a map. */
  static Points.VectorsOutput output(Map<String, VectorValue> vectors, VectorOutputFormat form) {
    var result = Points.VectorsOutput.newBuilder();
    var unnamed = vectors.get("");
    if (vectors.size() == 1 && unnamed != null) {
      return result.setVector(output(unnamed, form)).build();
    }
    var named = result.getVectorsBuilder();
    vectors.forEach((name, value) -> named.putVectors(name, output(value, form)));
    return result.build();
  }

  @SuppressWarnings("deprecation") // some clients read only the flat field
  private static Points.VectorOutput output(VectorValue value, VectorOutputFormat form) {
    var result = Points.VectorOutput.newBuilder();
    return switch (value) {
      case VectorValue.Dense(var values) -> {
        if (form.hasDense()) {
          var dense = result.getDenseBuilder();
          for (float element : values) {
            dense.addData(element);
          }
        }
        if (form.hasFlat()) {
          for (float element : values) {
            result.addData(element);
          }
        }
        yield result.build();
      }
      case VectorValue.Sparse(var indices, var values) -> {
        var sparse = result.getSparseBuilder();
        for (int i = 0; i < indices.length; i++) {
          sparse.addIndices(indices[i]).addValues(values[i]);
        }
        yield result.build();
      }
      case VectorValue.Pending pending -> throw pending.unresolved();
      case VectorValue.Multi multi -> {
        var rows = result.getMultiDenseBuilder();
        for (int row = 0; row < multi.rows(); row++) {
          var dense = rows.addVectorsBuilder();
          for (int i = 0; i < multi.dimension(); i++) {
            dense.addData(multi.flat()[row * multi.dimension() + i]);
          }
        }
        yield result.build();
      }
    };
  }
}
