package io.sampo.storage.index.graph;

import io.sampo.storage.quantization.FourBitPairScorer;
import io.sampo.storage.vector.VectorRows;

/** Scores a candidate against the neighbors selected so far. Not thread-safe. */
interface CandidateToNeighborScorer {
  void set(int row);

  /**
   * Stores the current candidate at index {@code number} of the selected neighbors, replacing any
   * neighbor at that index.
   */
  void keep(int number);

  /** Returns the similarity of the current candidate to a stored neighbor. */
  float similarity(int number);

  /** Returns the standard error of the similarities between a row and its neighbors. */
  default float standardError(int row) {
    return 0;
  }

  /** Creates a scorer for up to {@code most} neighbors that always uses the original vectors. */
  static CandidateToNeighborScorer exact(Graph graph, int most) {
    return new Exact(graph.rows(), most);
  }

  /** Scores pairs by their original vectors. */
  final class Exact implements CandidateToNeighborScorer {
    private final VectorRows rows;
    private final int[] selected;
    private int row;

    private Exact(VectorRows rows, int most) {
      this.rows = rows;
      selected = new int[most];
    }

    @Override
    public void set(int row) {
      this.row = row;
    }

    @Override
    public void keep(int number) {
      selected[number] = row;
    }

    @Override
    public float similarity(int number) {
      return rows.between(row, selected[number]);
    }
  }

  /** Scores pairs by their 4-bit vectors, which the search has just loaded into the CPU cache. */
  final class Quantized implements CandidateToNeighborScorer {
    private final FourBitPairScorer pairs;
    private int row;

    Quantized(FourBitPairScorer pairs) {
      this.pairs = pairs;
    }

    @Override
    public void set(int row) {
      this.row = row;
    }

    @Override
    public void keep(int number) {
      pairs.load(number, row);
    }

    @Override
    public float similarity(int number) {
      return pairs.similarity(number, row);
    }

    @Override
    public float standardError(int row) {
      return pairs.standardError(row);
    }
  }
}
