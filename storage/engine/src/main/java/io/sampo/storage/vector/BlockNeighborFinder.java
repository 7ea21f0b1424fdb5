package io.sampo.storage.vector;

import static io.sampo.storage.vector.VectorApiMatrixKernels.LANES;
import static io.sampo.storage.vector.VectorApiMatrixKernels.TILE_COLUMNS;
import static io.sampo.storage.vector.VectorApiMatrixKernels.TILE_ROWS;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the nearest neighbors of a block of vectors among a set of candidates, by Euclidean
 * distance. The candidates are the columns of a matrix product, which is several times faster than
 * scoring pair by pair. Reusable; not thread-safe.
 *
 * <p>A matrix starts with the codes of {@link ByteVectors}. Once a row has more candidates within
 * their error than it wants, as in a tight cluster, the rest of that matrix is <em>exact</em>: it
 * uses the original vectors, whose distances tie only if they differ by less than 0.01%. Both kinds
 * share the buffers, where an {@code int} is two dimensions of a code or the bits of one float.
 */
public final class BlockNeighborFinder {
  public static final int MAX_COLUMNS = 1024;

  /** Maximum vectors per block. */
  public static final int BLOCK = 32;

  private final VectorRows vectors;
  private final @Nullable ByteVectors allCodes;
  private final float[] decoded;
  private final float[] padded;
  private final float[] origin;
  private final int[] blockRows = new int[BLOCK];
  private final int[][] block;
  private final float[] blockNorms = new float[BLOCK];
  private final float[] blockScales = new float[BLOCK];
  private final List<int[]> panels = new ArrayList<>();
  private final int[] columnRows = new int[MAX_COLUMNS];
  private final float[] columnNorms = new float[MAX_COLUMNS];
  private final float[] columnScales = new float[MAX_COLUMNS];
  private final int[][] products = new int[BLOCK][MAX_COLUMNS];
  private final int[] keys = new int[MAX_COLUMNS];
  private final float[] squares = new float[LANES];

  /** The codes that the matrix uses, or {@code null} if it is exact. */
  private @Nullable ByteVectors codes;

  private int originRow;
  private int blockSize;
  private int columns;

  /** Creates a finder, which must be {@link #reset} first. Requires {@link #isSupported}. */
  public BlockNeighborFinder(VectorRows vectors, @Nullable ByteVectors codes) {
    this.vectors = vectors;
    allCodes = codes;
    decoded = new float[vectors.dimension()];
    padded = new float[padded(vectors.dimension())];
    origin = new float[padded.length];
    block = new int[BLOCK][Math.max(origin.length, codes == null ? 0 : codes.pairs())];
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
   * @param nearbyRow subtracted from the original vectors, so that distances stay precise far from
   *     the origin
   */
  public void reset(int nearbyRow) {
    columns = 0;
    originRow = nearbyRow;
    codes = allCodes;
    if (codes == null) {
      read(originRow, origin);
    }
  }

  /** Repeats all work on this matrix with the original vectors. */
  private void makeExact() {
    codes = null;
    read(originRow, origin);
    var rows = Arrays.copyOf(blockRows, blockSize);
    int end = columns;
    columns = 0;
    while (columns < end) {
      load(Arrays.copyOfRange(columnRows, columns, end), Math.min(BLOCK, end - columns));
      addColumns();
    }
    load(rows, rows.length);
    multiply();
  }

  /** Returns the number of {@code int}s that a vector has in the buffers. */
  private int length() {
    return codes == null ? origin.length : codes.pairs();
  }

  /**
   * Loads the vectors of {@code rows[0..count)} as the current block. The block can then be
   * compared with the matrix columns, or added as new columns.
   */
  public void load(int[] rows, int count) {
    blockSize = count;
    System.arraycopy(rows, 0, blockRows, 0, count);
    for (int i = 0; i < count; i++) {
      if (codes == null) {
        blockNorms[i] = loadOriginal(rows[i], block[i]);
      } else {
        codes.read(rows[i], block[i]);
        blockNorms[i] = codes.halfNorm(rows[i]);
        blockScales[i] = codes.scale(rows[i]);
      }
    }
  }

  /** Loads a vector relative to the origin, and returns half its squared length. */
  private float loadOriginal(int row, int[] into) {
    read(row, padded);
    VectorApiMatrixKernels.subtract(padded, origin, into, squares);
    // Sum the lanes in a loop, because the result of reduceLanes can change after JIT compilation.
    float sum = 0;
    for (float square : squares) {
      sum += square;
    }
    return sum / 2;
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
        panels.add(new int[TILE_COLUMNS * block[0].length]);
      }
      interleave(i, panels.get(column / TILE_COLUMNS), column % TILE_COLUMNS);
    }
    System.arraycopy(blockNorms, 0, columnNorms, columns, blockSize);
    System.arraycopy(blockScales, 0, columnScales, columns, blockSize);
    System.arraycopy(blockRows, 0, columnRows, columns, blockSize);
    columns += blockSize;
  }

  private void interleave(int first, int[] panel, int lane) {
    var a = block[first];
    var b = block[first + 1];
    var c = block[first + 2];
    var d = block[first + 3];
    int length = length();
    for (int i = 0; i < length; i++) {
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
        if (codes == null) {
          VectorApiMatrixKernels.multiply(block, row, panel, length(), column, products);
        } else {
          VectorApiByteKernels.multiply(block, row, panel, length(), column, products);
        }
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
    float norm = blockNorms[index];
    float scale = blockScales[index];
    if (codes == null) {
      VectorApiMatrixKernels.toKeys(products[index], norm, columnNorms, end, keys);
    } else {
      VectorApiByteKernels.toKeys(
          products[index], scale, norm, columnScales, columnNorms, end, keys);
    }
    Arrays.fill(keys, bound, end, Integer.MAX_VALUE);
    int count = Math.min(bound, nearest.length);
    int key = -1;
    for (int i = 0; i < count; i++) {
      key = VectorApiMatrixKernels.ceiling(keys, end, key + 1);
      nearest[i] = key & VectorApiMatrixKernels.COLUMN_MASK;
    }
    int resolved = codes == null ? 0 : Float.floatToRawIntBits(codes.resolution(scale) / 2);
    if (count < bound
        && key < resolved
        && VectorApiMatrixKernels.ceiling(keys, end, key + 1) < resolved) {
      makeExact();
      return nearest(index, bound, nearest);
    }
    return count;
  }
}
