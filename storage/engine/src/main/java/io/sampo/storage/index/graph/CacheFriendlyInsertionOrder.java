package io.sampo.storage.index.graph;

import io.sampo.storage.quantization.BinaryQuantizedQuery;
import java.util.Arrays;
import java.util.stream.IntStream;

/**
 * A cache-friendly insertion order in which close rows are adjacent: rows are sorted by nearest
 * entry point, and entry points by a greedy nearest-neighbor tour. Consecutive searches then reuse
 * cached data.
 */
final class CacheFriendlyInsertionOrder {
  private final Graph graph;

  /**
   * The sort key of each row: the position of its nearest entry point in a greedy nearest-neighbor
   * tour of all entry points.
   */
  private final int[] stops;

  /** Ranks the rows {@code order[done..end)}, so that close rows sort together. */
  CacheFriendlyInsertionOrder(
      Graph graph, int[] order, int done, int end, GraphBuildParallelLoop workers) {
    this.graph = graph;
    stops = new int[graph.rows().count()];
    enter();
    var visitors = IntStream.range(0, workers.threads()).mapToObj(_ -> new Visitor()).toList();
    workers.run(
        end - done,
        visitors,
        (visitor, from, to) -> {
          for (int i = from; i < to; i++) {
            visitor.visit(order[done + i]);
          }
        });
  }

  private void enter() {
    var left = EntryPoints.rows(graph.entries());
    for (int stop = 1; stop < left.length; stop++) {
      int nearest = stop;
      float best = Float.NEGATIVE_INFINITY;
      for (int i = stop; i < left.length; i++) {
        float score = graph.rows().between(left[stop - 1], left[i]);
        if (score > best) {
          best = score;
          nearest = i;
        }
      }
      int row = left[nearest];
      left[nearest] = left[stop];
      left[stop] = row;
      stops[row] = stop;
    }
  }

  /** Sorts {@code rows[from..to)} so that rows with close vectors are adjacent. */
  void sort(int[] rows, int from, int to) {
    var keys = new long[to - from];
    for (int i = 0; i < keys.length; i++) {
      int row = rows[from + i];
      keys[i] = ((long) stops[row] << Integer.SIZE) | row;
    }
    Arrays.sort(keys);
    for (int i = 0; i < keys.length; i++) {
      rows[from + i] = (int) keys[i];
    }
  }

  /** Assigns rows to their nearest entry point. Not thread-safe. */
  private final class Visitor {
    private final float[] vector = new float[graph.rows().dimension()];
    private final BinaryQuantizedQuery query = new BinaryQuantizedQuery(graph.space());
    private final BeamCandidateList beam = new BeamCandidateList();

    void visit(int row) {
      graph.rows().read(row, vector);
      query.set(vector);
      EntryPoints.choose(graph, query, 1, beam);
      stops[row] = stops[BeamCandidateList.row(beam.get(0))];
    }
  }
}
