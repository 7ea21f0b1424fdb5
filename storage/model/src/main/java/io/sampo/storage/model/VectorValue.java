package io.sampo.storage.model;

import java.util.Arrays;

/** A vector as exchanged with clients. The arrays are shared and must not be modified. */
public sealed interface VectorValue {
  /** Returns the components of all dense vectors, or the weights of a sparse one. */
  default float[] numbers() {
    return switch (this) {
      case Dense(var values) -> values;
      case Sparse(var _, var values) -> values;
      case Multi(var flat, var _) -> flat;
      case Pending pending -> throw pending.unresolved();
    };
  }

  record Dense(float[] values) implements VectorValue {
    @Override
    public boolean equals(Object other) {
      return other instanceof Dense(var others) && Arrays.equals(values, others);
    }

    @Override
    public int hashCode() {
      return Arrays.hashCode(values);
    }
  }

  /** A sparse vector. The {@code indices} are unsigned and unique, and sorted once stored. */
  record Sparse(int[] indices, float[] values) implements VectorValue {
    /** Returns this vector sorted by index. */
    public Sparse sorted() {
      if (isSorted()) {
        return this;
      }
      var places = new long[indices.length];
      for (int i = 0; i < places.length; i++) {
        places[i] = (long) (indices[i] ^ Integer.MIN_VALUE) << Integer.SIZE | i;
      }
      Arrays.sort(places);
      return select(places);
    }

    /**
     * Returns the {@code count} dimensions with the largest absolute weights, in their original
     * order. Earlier dimensions win ties.
     */
    public Sparse heaviest(long count) {
      if (count >= indices.length) {
        return this;
      }
      // The bit patterns of non-negative floats sort in the same order as their values.
      var ranked = new long[indices.length];
      Arrays.setAll(
          ranked, i -> (long) -Float.floatToIntBits(Math.abs(values[i])) << Integer.SIZE | i);
      Arrays.sort(ranked);
      return select(Arrays.stream(ranked, 0, (int) count).map(key -> (int) key).sorted().toArray());
    }

    /**
     * Returns a sparse vector of selected entries. The low 32 bits of each key are an index into
     * this vector's arrays.
     */
    private Sparse select(long[] keys) {
      var selected = new Sparse(new int[keys.length], new float[keys.length]);
      for (int i = 0; i < keys.length; i++) {
        selected.indices[i] = indices[(int) keys[i]];
        selected.values[i] = values[(int) keys[i]];
      }
      return selected;
    }

    private boolean isSorted() {
      for (int i = 1; i < indices.length; i++) {
        if (Integer.compareUnsigned(indices[i - 1], indices[i]) > 0) {
          return false;
        }
      }
      return true;
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Sparse(var otherIndices, var others)
          && Arrays.equals(indices, otherIndices)
          && Arrays.equals(values, others);
    }

    @Override
    public int hashCode() {
      return 31 * Arrays.hashCode(indices) + Arrays.hashCode(values);
    }
  }

  /** A multivector: concatenated vectors of {@code dimension} floats each. */
  record Multi(float[] flat, int dimension) implements VectorValue {
    public int rows() {
      return flat.length / dimension;
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Multi(var others, var otherDimension)
          && dimension == otherDimension
          && Arrays.equals(flat, others);
    }

    @Override
    public int hashCode() {
      return 31 * dimension + Arrays.hashCode(flat);
    }
  }

  /**
   * An input that a model provider has yet to embed. The receiving peer replaces it before routing,
   * so it never reaches a shard, the WAL or a response.
   */
  record Pending(InferenceInput input) implements VectorValue {
    /** Returns the error for code that needs the vector itself. */
    public RejectedException unresolved() {
      return RejectedException.internal("an input of model " + input.model() + " was not embedded");
    }
  }
}
