package io.sampo.storage.segment;

import io.sampo.storage.model.Refusal;
import io.sampo.storage.model.RefusedException;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.schema.CollectionParams;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.Modifier;
import io.sampo.storage.schema.NewVector;
import io.sampo.storage.vector.Cosine;
import io.sampo.storage.vector.RowEncoding;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * A named vector of a shard.
 *
 * @param number tells it from an earlier vector of the same name that was dropped
 */
record VectorField(int number, String name, NewVector definition) {

  /** The vectors of a new collection. */
  static List<VectorField> of(CollectionParams params) {
    var fields = new ArrayList<VectorField>();
    NewVector.of(params)
        .forEach((name, vector) -> fields.add(new VectorField(fields.size(), name, vector)));
    return List.copyOf(fields);
  }

  /** Dimensions of a vector; 0 where any index may have a weight. */
  int size() {
    return switch (definition) {
      case NewVector.Dense(var size, var _, var _, var _) -> size;
      case NewVector.Sparse _ -> 0;
    };
  }

  /** How vectors are compared. */
  Distance distance() {
    return switch (definition) {
      case NewVector.Dense(var _, var distance, var _, var _) -> distance;
      case NewVector.Sparse _ -> Distance.DOT;
    };
  }

  /** Whether points have one dense vector each. */
  boolean isPlain() {
    return definition instanceof NewVector.Dense && !isMulti();
  }

  /** Whether queries count by {@link InverseFrequency}. */
  boolean hasInverseFrequency() {
    return definition instanceof NewVector.Sparse(var modifier, var _) && modifier == Modifier.IDF;
  }

  /** This field with the modifier that the collection has now; a PATCH may have changed it. */
  VectorField withModifierOf(CollectionParams params) {
    var configured = params.sparseVectors().get(name);
    return configured != null && definition instanceof NewVector.Sparse(var _, var datatype)
        ? new VectorField(number, name, new NewVector.Sparse(configured.modifier(), datatype))
        : this;
  }

  /** Refuses a value that cannot be written to this vector. */
  void checkWritten(VectorValue value) {
    check(value, name.isEmpty() ? "" : " for vector '" + name + "'");
  }

  /** Refuses a value that cannot be compared with this vector. */
  void checkQueried(VectorValue value) {
    check(value, "");
  }

  private void check(VectorValue value, String suffix) {
    switch (definition) {
      case NewVector.Sparse _ -> {
        if (!(value instanceof VectorValue.Sparse)) {
          throw conversion(value instanceof VectorValue.Multi ? "multi" : "sparse");
        }
      }
      case NewVector.Dense(var size, var _, var multivector, var _) -> {
        var given =
            switch (value) {
              case VectorValue.Sparse _ -> throw conversion("sparse");
              case VectorValue.Dense(var values) -> values.length;
              case VectorValue.Multi(var _, var dimension) -> {
                if (!multivector) {
                  throw conversion("multi");
                }
                yield dimension;
              }
            };
        if (given != size) {
          throw new RefusedException(
              new Refusal.BadInput(
                  "Vector dimension error: expected dim: " + size + ", got " + given + suffix));
        }
      }
    }
  }

  private static RefusedException conversion(String kind) {
    return new RefusedException(
        new Refusal.BadInput("Conversion between " + kind + " and regular vectors failed"));
  }

  /** How numbers lie in files; those of sparse vectors always as they are. */
  RowEncoding encoding() {
    return RowEncoding.of(
        definition instanceof NewVector.Dense(var _, var _, var _, var datatype) ? datatype : null);
  }

  /** A checked value as it is kept and given back. */
  VectorValue kept(VectorValue value) {
    var encoding = encoding();
    boolean normalises = distance() == Distance.COSINE && !encoding.keepsLengths();
    return changed(value, row -> encoding.rounded(normalises ? Cosine.normalised(row) : row));
  }

  /** A checked value as it is compared with those that are kept. */
  VectorValue compared(VectorValue value) {
    var encoding = encoding();
    if (distance() != Distance.COSINE) {
      return changed(value, encoding::ofQuery);
    }
    return encoding.keepsLengths()
        ? changed(value, row -> Cosine.normalised(encoding.ofQuery(row)))
        : changed(value, row -> encoding.ofQuery(Cosine.normalised(row)));
  }

  /** With each row of a dense vector or multivector changed, and sparse weights in order. */
  private VectorValue changed(VectorValue value, UnaryOperator<float[]> change) {
    return switch (value) {
      case VectorValue.Dense(var values) when isMulti() ->
          new VectorValue.Multi(change.apply(values), values.length);
      case VectorValue.Dense(var values) -> new VectorValue.Dense(change.apply(values));
      case VectorValue.Sparse sparse -> sparse.sorted();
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
    return definition instanceof NewVector.Dense(var _, var _, var multivector, var _)
        && multivector;
  }

  /** The numbers of a checked dense vector. */
  static float[] dense(VectorValue checked) {
    if (checked instanceof VectorValue.Dense(var values)) {
      return values;
    }
    throw new IllegalStateException("not checked: " + checked);
  }

  /** A checked multivector as it is kept. */
  static VectorValue.Multi multi(VectorValue checked) {
    if (checked instanceof VectorValue.Multi multi) {
      return multi;
    }
    throw new IllegalStateException("not checked: " + checked);
  }

  /** A checked sparse vector. */
  static VectorValue.Sparse sparse(VectorValue checked) {
    if (checked instanceof VectorValue.Sparse sparse) {
      return sparse;
    }
    throw new IllegalStateException("not checked: " + checked);
  }
}
