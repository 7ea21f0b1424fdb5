package io.sampo.storage.model;

import java.util.Arrays;

/** A vector as exchanged with clients. The arrays are shared and must not be modified. */
public sealed interface VectorValue {
  /** A dense vector. */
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
      var sorted = new Sparse(new int[places.length], new float[places.length]);
      for (int i = 0; i < places.length; i++) {
        sorted.indices[i] = indices[(int) places[i]];
        sorted.values[i] = values[(int) places[i]];
      }
      return sorted;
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
}
