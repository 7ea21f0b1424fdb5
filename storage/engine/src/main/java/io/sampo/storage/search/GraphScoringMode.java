package io.sampo.storage.search;

import io.sampo.storage.index.graph.GraphIndex;
import io.sampo.storage.index.graph.GraphSearchFilter;
import io.sampo.storage.index.graph.QuerySimilarityFunction;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.segment.scoring.SearchCostModel;
import io.sampo.storage.vector.MultivectorMeanPooling;
import io.sampo.storage.vector.VectorRows;
import java.lang.foreign.MemorySegment;
import java.util.Objects;

/** How a graph search scores rows: by original vectors, quantized vectors or MaxSim. */
public sealed interface GraphScoringMode {
  /** Returns the estimated single-thread nanoseconds of a graph search with this ef. */
  long costNanos(GraphIndex graph, int ef);

  /** Estimates the bytes of vectors that a graph search with this ef compares. */
  long comparedBytes(NearestQuery query, GraphIndex graph, int ef);

  /** Searches the graph like {@link GraphIndex#search}. */
  boolean walk(
      NearestQuery query,
      GraphIndex graph,
      int ef,
      GraphSearchFilter scope,
      int wanted,
      GraphIndex.Hits hits);

  /** Scores rows by their original vectors. */
  record Vectors() implements GraphScoringMode {
    @Override
    public long costNanos(GraphIndex graph, int ef) {
      return graph.costNanos(ef);
    }

    @Override
    public boolean walk(
        NearestQuery query,
        GraphIndex graph,
        int ef,
        GraphSearchFilter scope,
        int wanted,
        GraphIndex.Hits hits) {
      return graph.search(query.dense(), ef, scope, wanted, hits);
    }

    @Override
    public long comparedBytes(NearestQuery query, GraphIndex graph, int ef) {
      return Math.min(ef, graph.linked()) * VectorRows.plainBytes(query.dense().length);
    }
  }

  /** Scores rows approximately, by their quantized vectors. */
  record Quantized(boolean isRescored) implements GraphScoringMode {
    @Override
    public long costNanos(GraphIndex graph, int ef) {
      return graph.estimateNanos(ef);
    }

    @Override
    public boolean walk(
        NearestQuery query,
        GraphIndex graph,
        int ef,
        GraphSearchFilter scope,
        int wanted,
        GraphIndex.Hits hits) {
      return graph.estimate(query.dense(), ef, scope, wanted, hits);
    }

    @Override
    public long comparedBytes(NearestQuery query, GraphIndex graph, int ef) {
      return Math.min(ef, graph.linked()) * Objects.requireNonNull(graph.compact()).strideBytes();
    }
  }

  /** Scores rows by MaxSim, on a graph built from the points' mean vectors. */
  record Multivectors(MaxSimScoring scoring) implements GraphScoringMode {
    /**
     * The factor by which ef is raised for multivector searches. The graph is built from each
     * point's mean vector, which only approximates MaxSim, so the search needs more candidates.
     */
    private static final int EF_FACTOR = 2;

    /** Rows between deadline checks. */
    private static final int CHECK_EVERY = 32;

    private static int width(GraphIndex graph, int ef) {
      return (int) Math.min((long) EF_FACTOR * ef, graph.linked());
    }

    /**
     * Estimates how many rows a graph search scores. About half of a row's links lead to unvisited
     * rows.
     */
    private static long compared(GraphIndex graph, int ef) {
      return Math.min((long) width(graph, ef) * graph.settings().m(), graph.linked());
    }

    @Override
    public long costNanos(GraphIndex graph, int ef) {
      return compared(graph, ef) * (scoring.nanosPerRow() + SearchCostModel.RANDOM_ROW_NANOS);
    }

    @Override
    public boolean walk(
        NearestQuery query,
        GraphIndex graph,
        int ef,
        GraphSearchFilter scope,
        int wanted,
        GraphIndex.Hits hits) {
      var multi = (VectorValue.Multi) query.vector();
      var scorer = scoring.scorers().get();
      var maxSim =
          new QuerySimilarityFunction() {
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
              return scoring.memory().apply(row);
            }
          };
      var mean = MultivectorMeanPooling.of(multi.flat(), multi.dimension(), query.distance());
      return graph.searchBy(mean, maxSim, width(graph, ef), scope, wanted, hits);
    }

    @Override
    public long comparedBytes(NearestQuery query, GraphIndex graph, int ef) {
      return compared(graph, ef) * scoring.bytesPerRow();
    }
  }
}
