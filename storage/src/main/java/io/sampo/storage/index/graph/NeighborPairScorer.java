package io.sampo.storage.index.graph;

import io.sampo.storage.quantization.QuantizedRows;
import io.sampo.storage.vector.VectorRows;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/** Scores a candidate against the neighbors selected so far. Not thread-safe. */
interface NeighborPairScorer {
  void set(int row);

  /** Stores the current candidate as selected neighbor {@code number}, replacing any other. */
  void keep(int number);

  /** Returns the similarity of the current candidate to a stored neighbor. */
  float similarity(int number);

  /**
   * Creates a scorer for up to {@code most} neighbors, using 8-bit vectors if the graph has them.
   */
  static NeighborPairScorer of(Graph graph, BuildArena workspace, int most) {
    var own = InlineQuantizedVectors.of(graph);
    return own == null ? new Exact(graph.rows(), most) : new Decoded(own, workspace, most);
  }

  /** Creates a scorer for up to {@code most} neighbors that always uses the original vectors. */
  static NeighborPairScorer exact(Graph graph, int most) {
    return new Exact(graph.rows(), most);
  }

  /** Scores pairs by their original vectors. */
  final class Exact implements NeighborPairScorer {
    private final VectorRows rows;
    private final int[] kept;
    private int row;

    private Exact(VectorRows rows, int most) {
      this.rows = rows;
      kept = new int[most];
    }

    @Override
    public void set(int row) {
      this.row = row;
    }

    @Override
    public void keep(int number) {
      kept[number] = row;
    }

    @Override
    public float similarity(int number) {
      return rows.between(row, kept[number]);
    }
  }

  /**
   * Scores pairs by their decoded 8-bit quantized vectors. The search has just loaded these into
   * the cache, whereas fetching the originals would cost several times more than scoring them.
   */
  final class Decoded implements NeighborPairScorer {
    private final QuantizedRows rows;
    private final VectorRows kept;
    private final float[] vector;
    private final float[] keptTerms;
    private float term;

    private Decoded(QuantizedRows rows, BuildArena workspace, int most) {
      this.rows = rows;
      vector = new float[rows.space().size()];
      keptTerms = new float[most];
      kept =
          new VectorRows(
              workspace.allocate(most * VectorRows.plainBytes(vector.length)),
              vector.length,
              rows.space().distance());
    }

    @Override
    public void set(int row) {
      rows.read(row, vector);
      term = rows.centringTerm(row);
    }

    @Override
    public void keep(int number) {
      keptTerms[number] = term;
      MemorySegment.copy(
          vector,
          0,
          kept.memory(),
          ValueLayout.JAVA_FLOAT_UNALIGNED,
          kept.offset(number),
          vector.length);
    }

    @Override
    public float similarity(int number) {
      return kept.score(vector, number) + term + keptTerms[number];
    }
  }
}
