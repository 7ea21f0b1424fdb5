package io.sampo.storage.vector;

import static io.sampo.storage.vector.VectorApiMatrixKernels.LANES;
import static io.sampo.storage.vector.VectorApiMatrixKernels.TILE_COLUMNS;
import static io.sampo.storage.vector.VectorApiMatrixKernels.TILE_ROWS;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Finds the nearest neighbors of a block of vectors among a set of candidates, by Euclidean
 * distance. The candidates are the columns of a matrix product, which is several times faster than
 * scoring pair by pair. Distances that differ by less than 0.01% may tie. Reusable; not
 * thread-safe.
 */
public final class BlockNeighborFinder {
  public static final int MAX_COLUMNS = 1024;

  /** Maximum vectors per block. */
  public static final int BLOCK = 32;

  private final VectorRows vectors;
  private final float[] decoded;
  private final float[] origin;
  private final float[][] block;
  private final float[] blockNorms = new float[BLOCK];
  private final List<float[]> panels = new ArrayList<>();
  private final float[] columnNorms = new float[MAX_COLUMNS];
  private final float[][] products = new float[BLOCK][MAX_COLUMNS];
  private final int[] keys = new int[MAX_COLUMNS];
  private final float[] squares = new float[LANES];
  private int blockSize;
  private int columns;

  /** Creates an empty matrix. Requires {@link #isSupported}. */
  public BlockNeighborFinder(VectorRows vectors) {
    this.vectors = vectors;
    decoded = new float[vectors.dimension()];
    origin = new float[padded(vectors.dimension())];
    block = new float[BLOCK][origin.length];
  }

  /** Returns true if the processor has SIMD multiply-add instructions. */
  public static boolean isSupported() {
    return VectorApiAvailability.isUsable() && CpuFeatures.HAS_FMA;
  }

  private static int padded(int count) {
    return Math.ceilDiv(count, LANES) * LANES;
  }

  /**
   * Removes all column vectors, to start a new matrix.
   *
   * @param nearbyRow subtracted from all vectors, so that distances stay precise far from the
   *     origin
   */
  public void reset(int nearbyRow) {
    columns = 0;
    read(nearbyRow, origin);
  }

  /**
   * Loads the vectors of {@code rows[0..count)} as the current block. The block can then be
   * compared with the matrix columns, or added as new columns.
   */
  public void load(int[] rows, int count) {
    blockSize = count;
    for (int i = 0; i < count; i++) {
      read(rows[i], block[i]);
    }
    for (int i = 0; i < count; i++) {
      VectorApiMatrixKernels.subtract(block[i], origin, squares);
      // Sum the lanes in a loop, because the result of reduceLanes can change after JIT
      // compilation.
      float sum = 0;
      for (float square : squares) {
        sum += square;
      }
      blockNorms[i] = sum / 2;
    }
  }

  private void read(int row, float[] into) {
    if (into.length == decoded.length) {
      vectors.read(row, into);
    } else {
      vectors.read(row, decoded);
      System.arraycopy(decoded, 0, into, 0, decoded.length);
    }
  }

  /** Adds the loaded block of vectors as matrix columns. Only the last block may be partial. */
  public void addColumns() {
    for (int i = 0; i < blockSize; i += TILE_ROWS) {
      int column = columns + i;
      if (column / TILE_COLUMNS == panels.size()) {
        panels.add(new float[TILE_COLUMNS * origin.length]);
      }
      interleave(i, panels.get(column / TILE_COLUMNS), column % TILE_COLUMNS);
    }
    System.arraycopy(blockNorms, 0, columnNorms, columns, blockSize);
    columns += blockSize;
  }

  private void interleave(int first, float[] panel, int lane) {
    var a = block[first];
    var b = block[first + 1];
    var c = block[first + 2];
    var d = block[first + 3];
    for (int i = 0; i < a.length; i++) {
      int at = i * TILE_COLUMNS + lane;
      panel[at] = a[i];
      panel[at + 1] = b[i];
      panel[at + 2] = c[i];
      panel[at + 3] = d[i];
    }
  }

  /** Computes the dot products of the loaded block of vectors with all column vectors. */
  public void multiply() {
    for (int column = 0; column < columns; column += TILE_COLUMNS) {
      var panel = panels.get(column / TILE_COLUMNS);
      for (int row = 0; row < blockSize; row += TILE_ROWS) {
        VectorApiMatrixKernels.multiply(block, row, panel, column, products);
      }
    }
  }

  /**
   * Finds the columns closest to the vector at {@code index} in the loaded block, among the first
   * {@code bound} columns. Writes their indexes to {@code nearest}, closest first, and returns
   * their count. Call {@link #multiply} first.
   */
  public int nearest(int index, int bound, int[] nearest) {
    int end = padded(bound);
    VectorApiMatrixKernels.toKeys(products[index], blockNorms[index], columnNorms, end, keys);
    Arrays.fill(keys, bound, end, Integer.MAX_VALUE);
    int count = Math.min(bound, nearest.length);
    int key = -1;
    for (int i = 0; i < count; i++) {
      key = VectorApiMatrixKernels.ceiling(keys, end, key + 1);
      nearest[i] = key & VectorApiMatrixKernels.COLUMN_MASK;
    }
    return count;
  }
}
