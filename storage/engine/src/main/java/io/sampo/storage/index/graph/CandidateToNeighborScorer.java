package io.sampo.storage.index.graph;

import io.sampo.storage.vector.ByteVectors;
import io.sampo.storage.vector.VectorRows;

/** Scores a candidate against the neighbors selected so far. Not thread-safe. */
interface CandidateToNeighborScorer {
  void set(int row);

  /**
   * Stores the current candidate at index {@code number} of the selected neighbors, replacing any
   * neighbor at that index. There is then no current candidate.
   */
  void keep(int number);

  /** Returns the similarity of the current candidate to a stored neighbor. */
  float similarity(int number);

  /** Returns the standard error of the similarities between a row and its neighbors. */
  default float standardError(int row) {
    return 0;
  }

  /** Scores pairs by their original vectors. */
  final class Exact implements CandidateToNeighborScorer {
    private final VectorRows rows;
    private final int[] selected;
    private int row;

    Exact(VectorRows rows, int most) {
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

  /** Scores pairs by their one-byte codes. */
  final class Quantized implements CandidateToNeighborScorer {
    private final ByteVectors codes;
    private int[] code;
    private float scale;
    private float term;
    private final int[][] keptCodes;
    private final float[] keptScales;
    private final float[] keptTerms;

    Quantized(ByteVectors codes, int most) {
      this.codes = codes;
      code = new int[codes.pairs()];
      keptCodes = new int[most][codes.pairs()];
      keptScales = new float[most];
      keptTerms = new float[most];
    }

    @Override
    public void set(int row) {
      codes.read(row, code);
      scale = codes.scale(row);
      term = codes.term(row);
    }

    @Override
    public void keep(int number) {
      var replaced = keptCodes[number];
      keptCodes[number] = code;
      code = replaced;
      keptScales[number] = codes.weight() * scale;
      keptTerms[number] = term;
    }

    @Override
    public float similarity(int number) {
      return keptScales[number] * scale * ByteVectors.dot(code, keptCodes[number])
          + (keptTerms[number] + term);
    }

    @Override
    public float standardError(int row) {
      return codes.standardError(row);
    }
  }
}
