package io.sampo.storage.segment;

import io.sampo.storage.index.graph.GraphIndex;
import io.sampo.storage.index.graph.Scope;
import io.sampo.storage.index.graph.Similarity;
import io.sampo.storage.vector.MeanVector;
import io.sampo.storage.vector.VectorRows;
import java.lang.foreign.MemorySegment;
import java.util.Objects;

/** What a walk along a graph compares its query with. */
sealed interface Steering {
  /** What a walk of that width takes on one thread, roughly. */
  long costNanos(NearestQuery query, GraphIndex graph, int ef);

  /** Tells the best rows, and returns about how many bytes were compared. */
  long walk(
      NearestQuery query, GraphIndex graph, int ef, Scope scope, int wanted, GraphIndex.Hits hits);

  /** Vectors as they are. */
  record Vectors() implements Steering {
    @Override
    public long costNanos(NearestQuery query, GraphIndex graph, int ef) {
      return graph.costNanos(ef);
    }

    @Override
    public long walk(
        NearestQuery query,
        GraphIndex graph,
        int ef,
        Scope scope,
        int wanted,
        GraphIndex.Hits hits) {
      graph.search(query.dense(), ef, scope, wanted, hits);
      return Math.min(ef, graph.linked()) * VectorRows.plainBytes(query.dense().length);
    }
  }

  /** The compact rows of quantized vectors: scores are estimates. */
  record Quantized() implements Steering {
    @Override
    public long costNanos(NearestQuery query, GraphIndex graph, int ef) {
      return graph.estimateNanos(ef);
    }

    @Override
    public long walk(
        NearestQuery query,
        GraphIndex graph,
        int ef,
        Scope scope,
        int wanted,
        GraphIndex.Hits hits) {
      graph.estimate(query.dense(), ef, scope, wanted, hits);
      return Math.min(ef, graph.linked()) * Objects.requireNonNull(graph.compact()).strideBytes();
    }
  }

  /** All vectors of a point (MaxSim), along links that were chosen by their means. */
  record Multivectors(MultiSlot vectors) implements Steering {
    /** Such links lead less straight to the best, so that a walk has to be wider. */
    private static final int WIDER = 2;

    /** Rows between two looks at the clock. */
    private static final int CHECK_EVERY = 32;

    private static int width(GraphIndex graph, int ef) {
      return (int) Math.min((long) WIDER * ef, graph.linked());
    }

    /** About half of a row's links lead to rows that the walk has not met. */
    private static long compared(GraphIndex graph, int ef) {
      return Math.min((long) width(graph, ef) * graph.settings().m(), graph.linked());
    }

    @Override
    public long costNanos(NearestQuery query, GraphIndex graph, int ef) {
      return compared(graph, ef) * (vectors.nanosOfOne(query.vector()) + SearchCost.ROW_APART);
    }

    @Override
    public long walk(
        NearestQuery query,
        GraphIndex graph,
        int ef,
        Scope scope,
        int wanted,
        GraphIndex.Hits hits) {
      var multi = VectorField.multi(query.vector());
      var scorer = vectors.scorer(multi);
      var maxSim =
          new Similarity() {
            private int scored;

            @Override
            public float score(int row) {
              if (++scored % CHECK_EVERY == 0) {
                query.deadline().check();
              }
              return scorer.score(row);
            }

            @Override
            public MemorySegment memory(int row) {
              return vectors.memory(row);
            }
          };
      var mean = MeanVector.of(multi.flat(), multi.dimension(), query.distance());
      graph.climb(mean, maxSim, width(graph, ef), scope, wanted, hits);
      return compared(graph, ef) * vectors.bytesOfOne();
    }
  }
}
