package io.sampo.storage.segment.field;

import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.schema.CollectionParams;
import io.sampo.storage.schema.Datatype;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.VectorShape;
import io.sampo.storage.vector.CosineNormalizer;
import io.sampo.storage.vector.DenseVectorEncoding;
import io.sampo.storage.vector.VectorLimits;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * A named vector in a shard's schema.
 *
 * @param number a unique id that distinguishes it from a dropped vector of the same name
 */
public record VectorField(int number, String name, VectorShape shape) {
  /** The least magnitude that float16 rounds to infinity. */
  private static final float FLOAT16_OVERFLOW = 65_520;

  /** Returns the vector fields of a new collection. */
  public static List<VectorField> of(CollectionParams params) {
    return of(VectorShape.of(params));
  }

  public static List<VectorField> of(Map<String, VectorShape> shapes) {
    var fields = new ArrayList<VectorField>();
    shapes.forEach((name, vector) -> fields.add(new VectorField(fields.size(), name, vector)));
    return List.copyOf(fields);
  }

  /** Returns the dimension, or 0 for a sparse vector. */
  public int size() {
    return switch (shape) {
      case VectorShape.Dense(var size, var _, var _, var _) -> size;
      case VectorShape.Sparse _ -> 0;
    };
  }

  /** Returns the distance metric; sparse vectors use the dot product. */
  public Distance distance() {
    return switch (shape) {
      case VectorShape.Dense(var _, var distance, var _, var _) -> distance;
      case VectorShape.Sparse _ -> Distance.DOT;
    };
  }

  /** Returns true for a dense field that is not a multivector. */
  public boolean isPlain() {
    return shape instanceof VectorShape.Dense && !isMulti();
  }

  /** Rejects a value whose type or dimension does not fit this field, for a write. */
  public void checkWritten(VectorValue value) {
    check(value, name.isEmpty() ? "" : " for vector '" + name + "'");
  }

  /** Rejects a value whose type or dimension does not fit this field, for a query. */
  public void checkQueried(VectorValue value) {
    check(value, "");
  }

  /**
   * Rejects a client's value that would not be finite in this field's datatype. Shards do not,
   * since they must apply whatever an earlier release has acknowledged.
   *
   * @param subject names the value in the error
   */
  public void checkFinite(VectorValue value, Supplier<String> subject) {
    boolean isHalf =
        shape instanceof VectorShape.Dense(var _, var distance, var _, var datatype)
            && datatype == Datatype.FLOAT16
            && distance != Distance.COSINE;
    if (!VectorLimits.isWithin(value, isHalf ? FLOAT16_OVERFLOW : Float.POSITIVE_INFINITY)) {
      throw new RejectedException(
          new Rejection.BadInput(
              "%s has a number that is NaN, infinite or too large for %s"
                  .formatted(subject.get(), isHalf ? "float16" : "float32")));
    }
  }

  private void check(VectorValue value, String suffix) {
    switch (shape) {
      case VectorShape.Sparse _ -> {
        if (!(value instanceof VectorValue.Sparse)) {
          throw conversion(value instanceof VectorValue.Multi ? "multi" : "sparse");
        }
      }
      case VectorShape.Dense(var size, var _, var multivector, var _) -> {
        var given =
            switch (value) {
              case VectorValue.Sparse _ -> throw conversion("sparse");
              case VectorValue.Dense(var values) -> values.length;
              case VectorValue.Pending pending -> throw pending.unresolved();
              case VectorValue.Multi(var _, var dimension) -> {
                if (!multivector) {
                  throw conversion("multi");
                }
                yield dimension;
              }
            };
        if (given != size) {
          throw new RejectedException(
              new Rejection.BadInput(
                  "Vector dimension error: expected dim: " + size + ", got " + given + suffix));
        }
      }
    }
  }

  private static RejectedException conversion(String kind) {
    return new RejectedException(
        new Rejection.BadInput("Conversion between " + kind + " and regular vectors failed"));
  }

  /** Returns the on-disk number encoding. Sparse vectors always use float32. */
  public DenseVectorEncoding encoding() {
    return DenseVectorEncoding.of(
        shape instanceof VectorShape.Dense(var _, var _, var _, var datatype) ? datatype : null);
  }

  /** Converts a validated value to its stored representation: normalized and rounded as needed. */
  public VectorValue toStored(VectorValue value) {
    var encoding = encoding();
    boolean normalises = distance() == Distance.COSINE && !encoding.keepsLengths();
    return changed(
        value, row -> encoding.rounded(normalises ? CosineNormalizer.normalised(row) : row));
  }

  /** Preprocesses a validated query vector for scoring against stored vectors. */
  public VectorValue toQuery(VectorValue value) {
    var encoding = encoding();
    if (distance() != Distance.COSINE) {
      return changed(value, encoding::ofQuery);
    }
    return encoding.keepsLengths()
        ? changed(value, row -> CosineNormalizer.normalised(encoding.ofQuery(row)))
        : changed(value, row -> encoding.ofQuery(CosineNormalizer.normalised(row)));
  }

  /** Applies {@code change} to each dense vector of a value. Sparse vectors are sorted by index. */
  private VectorValue changed(VectorValue value, UnaryOperator<float[]> change) {
    return switch (value) {
      case VectorValue.Dense(var values) when isMulti() ->
          new VectorValue.Multi(change.apply(values), values.length);
      case VectorValue.Dense(var values) -> new VectorValue.Dense(change.apply(values));
      case VectorValue.Sparse sparse -> sparse.sorted();
      case VectorValue.Pending pending -> throw pending.unresolved();
      case VectorValue.Multi(var flat, var dimension) -> {
        var changed = new float[flat.length];
        for (int from = 0; from < flat.length; from += dimension) {
          var row = change.apply(Arrays.copyOfRange(flat, from, from + dimension));
          System.arraycopy(row, 0, changed, from, dimension);
        }
        yield new VectorValue.Multi(changed, dimension);
      }
    };
  }

  private boolean isMulti() {
    return shape instanceof VectorShape.Dense(var _, var _, var multivector, var _) && multivector;
  }

  /** Unwraps a value that was validated as dense. */
  public static float[] dense(VectorValue checked) {
    return ((VectorValue.Dense) checked).values();
  }
}
