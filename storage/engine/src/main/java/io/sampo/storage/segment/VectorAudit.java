package io.sampo.storage.segment;

import io.sampo.storage.index.graph.GraphBuildParallelLoop;
import io.sampo.storage.index.graph.GraphIndex;
import io.sampo.storage.model.IndexCheck;
import io.sampo.storage.model.PointId;
import io.sampo.storage.shard.VectorRepair;
import io.sampo.storage.vector.VectorLimits;
import java.util.ArrayList;
import java.util.function.Consumer;

/**
 * Checks the vectors and vector indexes of a segment that an earlier release wrote. Those releases
 * accepted any number, let extreme ones spoil an index, and could link added rows badly.
 */
public final class VectorAudit {
  private VectorAudit() {}

  /**
   * Reads all vectors, and sets the segment's {@link Segment#indexCheck}.
   *
   * @param report is told of the points whose vectors are not finite
   * @throws java.util.concurrent.CancellationException if the workers are cancelled
   */
  public static void run(
      SegmentView view, GraphBuildParallelLoop workers, Consumer<VectorRepair> report) {
    var segment = view.segment();
    var sum = IndexCheck.NONE;
    for (int slot = 0; slot < segment.layout().slots().size(); slot++) {
      var vectors = segment.vectors(slot);
      var rows = segment.rowsWith(slot, view.bound());
      if (hasExtremeVectors(view, slot, rows, workers, report) && !vectors.indexFiles().isEmpty()) {
        vectors.graphs().forEach(GraphIndex::markUnreliable);
        sum = sum.plus(IndexCheck.FAILED);
      } else if (vectors instanceof GraphIndexedFieldStorage indexed) {
        sum = sum.plus(indexed.checkGraphs(view, rows, workers));
      }
    }
    segment.forgetVerified();
    segment.setIndexCheck(sum);
  }

  private static boolean hasExtremeVectors(
      SegmentView view,
      int slot,
      int[] rows,
      GraphBuildParallelLoop workers,
      Consumer<VectorRepair> report) {
    var vectors = view.segment().vectors(slot);
    boolean isFound = false;
    var notFinite = new ArrayList<PointId>();
    for (int row : rows) {
      workers.check();
      view.segment().readVectorsAhead(slot, row, 1);
      var vector = vectors.get(row);
      if (!VectorLimits.isIndexable(vector.numbers())) {
        vectors.verify(row);
        isFound = true;
        if (view.isAlive(row) && !VectorLimits.isFinite(vector)) {
          notFinite.add(view.id(row));
        }
      }
    }
    if (!notFinite.isEmpty()) {
      report.accept(
          new VectorRepair(vectors.field().name(), VectorRepair.Outcome.NOT_FINITE, notFinite));
    }
    return isFound;
  }
}
