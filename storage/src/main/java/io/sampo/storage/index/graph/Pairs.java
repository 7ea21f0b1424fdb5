package io.sampo.storage.index.graph;

import io.sampo.storage.quantization.CompactRows;
import io.sampo.storage.vector.VectorRows;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/** Compares one row after the other with those that were kept before. One thread. */
interface Pairs {
  /** Takes the next row. */
  void set(int row);

  /** Keeps that row under a number from 0 on, in the place of what was there. */
  void keep(int number);

  /** The similarity of the row and one that was kept. */
  float similarity(int number);

  /** For {@code most} rows to be kept. */
  static Pairs of(Graph graph, Workspace workspace, int most) {
    var own = OwnCodes.of(graph);
    return own == null ? new Exact(graph.rows(), most) : new Decoded(own, workspace, most);
  }

  /** The same, always by the vectors. */
  static Pairs exact(Graph graph, int most) {
    return new Exact(graph.rows(), most);
  }

  /** Vectors as they are. */
  final class Exact implements Pairs {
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
   * What rows' own codes say of them. A walk has just read these, while the vectors would have to
   * come from memory: that takes several times as long as to compare them.
   */
  final class Decoded implements Pairs {
    private final CompactRows rows;
    private final VectorRows kept;
    private final float[] vector;
    private final float[] keptTerms;
    private float term;

    private Decoded(CompactRows rows, Workspace workspace, int most) {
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
