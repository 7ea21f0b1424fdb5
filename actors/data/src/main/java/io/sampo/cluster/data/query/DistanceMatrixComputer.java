package io.sampo.cluster.data.query;

import io.sampo.cluster.api.points.DistanceMatrix;
import io.sampo.cluster.api.points.DistanceMatrix.Cell;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.vector.SimilarityToScoreConverter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/**
 * Computes the distance matrix API's result: each sampled point's nearest neighbors among the
 * sample. Cells are numbered row by row and computed in blocks of rows, with only the latest block
 * in memory. A cell whose score is not finite comes last in its row, and is left out of the pages.
 * Not thread-safe.
 */
public final class DistanceMatrixComputer {
  /** Estimated heap for one {@link Cell} and its list slots. */
  public static final long CELL_BYTES = 32;

  /** The number of matrix cells computed and held in memory at a time. */
  private static final int BLOCK_CELLS = 1 << 20;

  private static final int PAGE_CELLS = 1 << 14;

  private final List<PointId> ids;
  private final List<ScoredPoint> sorted;
  private final String using;
  private final Distance distance;
  private final int cellsPerRow;
  private final int[] columns;
  private final float[] scores;

  /** The row-major index of the first cell held in memory, or -1 if none is computed yet. */
  private long blockStart = -1;

  /**
   * Prepares a matrix with up to {@code limit} neighbors per point. Fewer than two points give an
   * empty matrix.
   *
   * @param points the sample, with the vector {@code using} loaded; an id repeats for each shard
   *     key
   */
  public DistanceMatrixComputer(
      List<ScoredPoint> points, String using, Distance distance, int limit, Reservation memory) {
    sorted =
        points.size() < 2
            ? List.<ScoredPoint>of()
            : points.stream().sorted(Comparator.comparing(ScoredPoint::id)).toList();
    this.ids = List.copyOf(sorted.stream().map(ScoredPoint::id).toList());
    this.using = using;
    this.distance = distance;
    cellsPerRow = Math.max(1, Math.min(limit, ids.size() - 1));
    int blockCells = Math.min(ids.size(), Math.max(1, BLOCK_CELLS / cellsPerRow)) * cellsPerRow;
    memory.grow(
        (long) blockCells * (Integer.BYTES + Float.BYTES)
            + Math.min(blockCells, PAGE_CELLS) * CELL_BYTES);
    columns = new int[blockCells];
    scores = new float[blockCells];
  }

  public long size() {
    return (long) ids.size() * cellsPerRow;
  }

  /** Returns all point ids and one page of cells, starting at the row-major index {@code from}. */
  public DistanceMatrix page(long from, Deadline deadline) {
    var cells = new ArrayList<Cell>();
    if (from < size()) {
      long start = from - from % columns.length;
      if (start != blockStart) {
        compute(start, deadline);
      }
      long end = endOfPage(from);
      for (long cell = from; cell < end; cell++) {
        int at = (int) (cell - start);
        if (Float.isFinite(scores[at])) {
          cells.add(new Cell((int) (cell / cellsPerRow), columns[at], scores[at]));
        }
      }
    }
    return new DistanceMatrix(ids, cells);
  }

  /** Returns the row-major index at which the next page starts. */
  public long endOfPage(long from) {
    return from == size()
        ? from
        : Math.min(
            size(), Math.min(from + PAGE_CELLS, from - from % columns.length + columns.length));
  }

  private void compute(long start, Deadline deadline) {
    blockStart = -1;
    var similarities = new float[ids.size()];
    var keys = new long[ids.size()];
    try (var vectors = new PairwiseVectorScorer(distance, sorted, using)) {
      int at = 0;
      for (int row = (int) (start / cellsPerRow); row < ids.size() && at < columns.length; row++) {
        vectors.compare(row, similarities, deadline);
        for (int column = 0; column < keys.length; column++) {
          keys[column] = column == row ? Long.MAX_VALUE : sortKey(similarities[column], column);
        }
        Arrays.sort(keys);
        for (int i = 0; i < cellsPerRow; i++, at++) {
          columns[at] = (int) keys[i];
          scores[at] = SimilarityToScoreConverter.displayed(distance, similarities[columns[at]]);
        }
      }
    }
    blockStart = start;
  }

  /**
   * Packs a similarity and a column index into one long. Sorting these values orders by descending
   * similarity, then by column. The column is in the low 32 bits.
   */
  private static long sortKey(float similarity, int column) {
    int bits =
        Float.floatToIntBits(Float.isFinite(similarity) ? -similarity : Float.POSITIVE_INFINITY);
    bits ^= (bits >> 31) & Integer.MAX_VALUE;
    return ((long) bits << Integer.SIZE) | column;
  }
}
