package io.sampo.storage.vector;

import static io.sampo.storage.io.LittleEndian.FLOAT;
import static io.sampo.storage.vector.VectorApiMatrixKernels.TILE_COLUMNS;
import static io.sampo.storage.vector.VectorApiMatrixKernels.TILE_ROWS;

import io.sampo.storage.model.VectorValue;
import io.sampo.storage.schema.Distance;
import java.lang.foreign.MemorySegment;

/**
 * Compares a point's vectors with those of a query by a matrix product. Each query vector has a
 * SIMD lane of its own, so no lanes need to be summed. Not thread-safe.
 */
final class MaxSimMatrix {
  /** The values that are decoded at once. They share the L1 cache with a panel. */
  private static final int BATCH_VALUES = 4_096;

  /** The product with one panel costs as much as this many scans for a single query vector. */
  private static final int SCANS_PER_PANEL = 4;

  private final Distance distance;
  private final DenseVectorEncoding encoding;
  private final int dimension;
  private final int batchRows;

  /** The query vectors, interleaved by dimension. Zero vectors fill the last panel. */
  private final float[][] panels;

  private final float[] batch;

  MaxSimMatrix(Distance distance, DenseVectorEncoding encoding, VectorValue.Multi query) {
    this.distance = distance;
    this.encoding = encoding;
    dimension = query.dimension();
    panels = new float[columns(query) / TILE_COLUMNS][dimension * TILE_COLUMNS];
    for (int column = 0; column < query.rows(); column++) {
      var panel = panels[column / TILE_COLUMNS];
      for (int i = 0; i < dimension; i++) {
        panel[i * TILE_COLUMNS + column % TILE_COLUMNS] = query.flat()[column * dimension + i];
      }
    }
    batchRows = Math.ceilDiv(BATCH_VALUES, TILE_ROWS * dimension) * TILE_ROWS;
    batch = new float[batchRows * dimension];
  }

  /** Returns true if the query fills enough lanes to beat the kernels for single vectors. */
  static boolean suits(Distance distance, VectorValue.Multi query) {
    return (distance == Distance.COSINE || distance == Distance.DOT)
        && BlockNeighborFinder.isSupported()
        && 4 * query.rows() >= TILE_COLUMNS;
  }

  /** Returns the number of query vectors, rounded up to whole panels. */
  static int columns(VectorValue.Multi query) {
    return Math.ceilDiv(query.rows(), TILE_COLUMNS) * TILE_COLUMNS;
  }

  static int countScans(VectorValue.Multi query) {
    return Math.min(query.rows(), columns(query) / TILE_COLUMNS * SCANS_PER_PANEL);
  }

  /** Raises each of {@link #columns} values to the best dot product of its query vector. */
  void raise(MemorySegment rows, float[] best) {
    long strideBytes = encoding.bytes(dimension);
    for (long at = 0; at < rows.byteSize(); at += batchRows * strideBytes) {
      int count = (int) Math.min(batchRows, (rows.byteSize() - at) / strideBytes);
      decode(rows, at, count);
      for (int i = 0; i < panels.length; i++) {
        for (int row = 0; row < count; row += TILE_ROWS) {
          VectorApiMatrixKernels.raise(batch, row, count - 1, panels[i], best, i * TILE_COLUMNS);
        }
      }
    }
  }

  private void decode(MemorySegment rows, long offsetBytes, int count) {
    if (encoding instanceof Float32) {
      MemorySegment.copy(rows, FLOAT, offsetBytes, batch, 0, count * dimension);
      return;
    }
    var values = ScratchBuffers.own().values(dimension);
    for (int i = 0; i < count; i++) {
      encoding.decode(distance, rows, offsetBytes + i * encoding.bytes(dimension), values);
      System.arraycopy(values, 0, batch, i * dimension, dimension);
    }
  }
}
