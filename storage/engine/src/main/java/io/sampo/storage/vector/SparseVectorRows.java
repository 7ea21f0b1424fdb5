package io.sampo.storage.vector;

import static io.sampo.storage.io.LittleEndian.FLOAT;
import static io.sampo.storage.io.LittleEndian.INT;

import io.sampo.storage.model.VectorValue;
import java.lang.foreign.MemorySegment;

/**
 * One named sparse vector of a segment. Each row holds its indices in unsigned ascending order,
 * then their weights, 4 bytes each. Thread-safe.
 */
public record SparseVectorRows(VariableLengthRows rows) {
  private static final int WEIGHT_BYTES = Integer.BYTES + Float.BYTES;

  /** Returns a sparse vector's stored bytes: its indices, then its weights. */
  public MemorySegment memory(int row) {
    return rows.get(row);
  }

  /** Returns the number of entries in a row. */
  public static int size(MemorySegment row) {
    return (int) (row.byteSize() / WEIGHT_BYTES);
  }

  /** Returns the dimension index of entry {@code i}. */
  public static int index(MemorySegment row, int i) {
    return row.get(INT, (long) i * Integer.BYTES);
  }

  /** Returns the weight of entry {@code i}. */
  public static float weight(MemorySegment row, int i) {
    return row.get(FLOAT, (long) (size(row) + i) * Integer.BYTES);
  }

  /** Returns the first entry whose index is at least {@code index}, or the size of the row. */
  public static int seek(MemorySegment row, int index) {
    int low = 0;
    int high = size(row);
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (Integer.compareUnsigned(index(row, middle), index) < 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /** Returns true if the indices of a row strictly ascend. */
  public static boolean isOrdered(MemorySegment row) {
    for (int i = size(row) - 1; i > 0; i--) {
      if (Integer.compareUnsigned(index(row, i - 1), index(row, i)) >= 0) {
        return false;
      }
    }
    return true;
  }

  public VectorValue.Sparse get(int row) {
    var memory = memory(row);
    int size = size(memory);
    var indices = new int[size];
    var weights = new float[size];
    MemorySegment.copy(memory, INT, 0, indices, 0, size);
    MemorySegment.copy(memory, FLOAT, (long) size * Integer.BYTES, weights, 0, size);
    return new VectorValue.Sparse(indices, weights);
  }

  /** Returns the dot product of a row and a query with sorted indices, summed in index order. */
  public float dot(int row, VectorValue.Sparse query) {
    var memory = memory(row);
    int size = size(memory);
    var indices = query.indices();
    float sum = 0;
    int i = 0;
    int j = 0;
    while (i < indices.length && j < size) {
      int order = Integer.compareUnsigned(indices[i], index(memory, j));
      if (order == 0) {
        sum += query.values()[i++] * weight(memory, j++);
      } else if (order < 0) {
        i++;
      } else {
        j++;
      }
    }
    return sum;
  }
}
