package io.sampo.storage.index.graph;

import io.sampo.storage.index.graph.ColdGraph.Estimates;
import io.sampo.storage.index.graph.GraphIndex.Collector;
import io.sampo.storage.index.graph.GraphIndex.Hits;
import io.sampo.storage.quantization.QuantizedQuery;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.IntPredicate;
import java.util.function.IntUnaryOperator;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Searches one graph with a fixed scoring method, reusing buffers between searches. Thread-safe.
 */
final class PooledGraphSearcher {
  /**
   * Error margin for rescoring, in standard errors of the quantized score. A candidate is rescored
   * if its score is within this margin of the worst hit.
   */
  private static final float ERROR_MARGIN = 3;

  /**
   * Number of additional candidates to rescore in a search on 4-bit vectors. It is added to twice a
   * small result limit.
   */
  private static final int EXTRA_CANDIDATES = 40;

  /** Above this limit, a smaller share of the hits is within the error margin of the last one. */
  private static final int MAX_DOUBLED = 100;

  private static final int RETRY_WIDENING = 3;

  /** Scores that are this many floats apart may be shown as equal. */
  private static final int TIE_ULPS = 4;

  private final Graph graph;
  private final Supplier<GraphTraversal> newWalk;
  private final boolean isRescored;

  /**
   * Scores the rows whose vector duplicates that of a graph node. If {@code null}, they get the
   * node's score.
   */
  private final @Nullable QuerySimilarityFunction similarity;

  /** Idle search states, at most as many as the peak number of concurrent searches. */
  private final ConcurrentLinkedQueue<Search> idle = new ConcurrentLinkedQueue<>();

  private PooledGraphSearcher(
      Graph graph,
      Supplier<GraphTraversal> newWalk,
      boolean isRescored,
      @Nullable QuerySimilarityFunction similarity) {
    this.graph = graph;
    this.newWalk = newWalk;
    this.isRescored = isRescored;
    this.similarity = similarity;
  }

  /** Creates a pool whose searches return the graph traversal's scores without rescoring. */
  static PooledGraphSearcher asFound(Graph graph, Supplier<GraphTraversal> newWalk) {
    return new PooledGraphSearcher(graph, newWalk, false, null);
  }

  /** Creates searches that rescore the traversal's results with the original vectors. */
  static PooledGraphSearcher rescored(Graph graph, Supplier<GraphTraversal> newWalk) {
    return new PooledGraphSearcher(graph, newWalk, true, null);
  }

  /**
   * Creates a search pool for a single query, which scores rows with a custom similarity function.
   */
  static PooledGraphSearcher by(Graph graph, QuerySimilarityFunction similarity) {
    return new PooledGraphSearcher(
        graph,
        () ->
            new StandardGraphSearch(
                graph.space(), new CustomSimilarityQueryScorer(similarity), null),
        false,
        similarity.scoresCopiesAlike() ? null : similarity);
  }

  /** Searches the graph and passes the top {@code most} rows to {@code hits}. */
  SearchOutcome search(
      float[] query, GraphSearchStopCriteria reach, GraphSearchFilter scope, int most, Hits hits) {
    var polled = idle.poll();
    var search = polled == null ? new Search() : polled;
    var outcome = search.run(query, reach, scope, most, hits);
    idle.add(search);
    return outcome;
  }

  /**
   * Passes on the rows that remain in the beam, however imprecise their scores are.
   *
   * @return false, without any rows, if the search is incomplete
   */
  boolean estimate(
      float[] query, GraphSearchStopCriteria reach, GraphSearchFilter scope, Estimates estimates) {
    var polled = idle.poll();
    var search = polled == null ? new Search() : polled;
    boolean isComplete = search.estimate(query, reach, scope, estimates);
    idle.add(search);
    return isComplete;
  }

  /** Keeps whichever rows of a tie come first. */
  private record AnyCopies(BeamCandidateList best) implements Collector {
    @Override
    public float floor() {
      return best.floor();
    }

    @Override
    public void take(int row, float score) {
      best.offer(BeamCandidateList.entry(score, row));
    }

    @Override
    public void takeEqual(float score, int count, IntUnaryOperator rowAt, IntPredicate accepted) {
      for (int i = 0; i < count && score > floor(); i++) {
        if (accepted.test(rowAt.applyAsInt(i))) {
          take(rowAt.applyAsInt(i), score);
        }
      }
    }
  }

  /** The reusable state of one search. */
  private final class Search {
    private final GraphTraversal walk = newWalk.get();
    private final BeamCandidateList found = new BeamCandidateList();
    private final BeamCandidateList withCopies = new BeamCandidateList();

    private int[] rows = new int[0];
    private float[] scores = new float[0];

    SearchOutcome run(
        float[] query,
        GraphSearchStopCriteria reach,
        GraphSearchFilter scope,
        int most,
        Hits hits) {
      int least = hits instanceof Collector ? most + 1 : most; // one more row reveals a tie
      int count = Math.max(isRescored ? widened(most) : least, GraphSearchStopCriteria.MIN_RESULTS);
      return run(query, reach, scope, most, count, hits);
    }

    private SearchOutcome run(
        float[] query,
        GraphSearchStopCriteria reach,
        GraphSearchFilter scope,
        int most,
        int count,
        Hits hits) {
      var outcome = traverse(query, reach, ofOriginals(scope), count);
      if (outcome == SearchOutcome.COMPLETE && !canRank(scope, count, hits)) {
        return SearchOutcome.TOO_COARSE;
      }
      if (isRescored) {
        rescore(query, most);
      }
      if (hits instanceof Collector collector) {
        if (isCutInTie(most, count)) {
          return count < wide(most)
              ? run(query, reach, scope, most, wide(most), hits)
              : SearchOutcome.INCOMPLETE;
        }
        graph.copies().collect(found, scope, similarity, collector);
        return outcome;
      }
      var best = addCopies(scope, most);
      for (int i = 0; i < Math.min(most, best.size()); i++) {
        hits.take(BeamCandidateList.row(best.get(i)), BeamCandidateList.score(best.get(i)));
      }
      return outcome;
    }

    /** Judges final estimates by the same rows as a scan does, which include copies. */
    private boolean canRank(GraphSearchFilter scope, int count, Hits hits) {
      int page = QuantizedQuery.FIRST_PAGE;
      assert count >= page;
      return hits.keepsEstimates()
          ? walk.scorer().canRank(addCopies(scope, page), page)
          : walk.scorer().canRank(found, count);
    }

    /** Returns true if rows that tie with the last hit take half of the spare candidates. */
    private boolean isCutInTie(int most, int count) {
      float last = found.scoreAt(Math.max(1, most));
      return found.scoreAt(most + Math.ceilDiv(count - most, 2)) > last - TIE_ULPS * Math.ulp(last);
    }

    boolean estimate(
        float[] query,
        GraphSearchStopCriteria reach,
        GraphSearchFilter scope,
        Estimates estimates) {
      if (traverse(query, reach, ofOriginals(scope), reach.rows()) != SearchOutcome.COMPLETE) {
        return false;
      }
      for (int i = 0; i < found.size(); i++) {
        int original = BeamCandidateList.row(found.get(i));
        float score = BeamCandidateList.score(found.get(i));
        float error = walk.scorer().standardError(original);
        graph.copies().forEach(original, scope, row -> estimates.take(row, score, error));
      }
      return true;
    }

    private GraphSearchFilter ofOriginals(GraphSearchFilter scope) {
      return graph.copies().count() > 0 ? graph.copies().ofOriginals(scope, graph.links()) : scope;
    }

    /** Returns the rows found, together with those that have the same vectors. */
    private BeamCandidateList addCopies(GraphSearchFilter scope, int most) {
      if (graph.copies().count() == 0) {
        return found;
      }
      withCopies.reset(most);
      graph.copies().collect(found, scope, similarity, new AnyCopies(withCopies));
      return withCopies;
    }

    /** Traverses the graph, and again with a wider beam while that is needed and affordable. */
    private SearchOutcome traverse(
        float[] query, GraphSearchStopCriteria reach, GraphSearchFilter scope, int count) {
      found.reset(count);
      var outcome = walk.search(graph, query, reach, scope, found);
      if (outcome != SearchOutcome.SHADOWED || scope.maxWidening() < 2 * RETRY_WIDENING) {
        return outcome;
      }
      return traverse(
          query,
          GraphSearchStopCriteria.of(RETRY_WIDENING * reach.rows()),
          new GraphSearchFilter(
              scope.accepted(),
              scope.first(),
              scope.skips(),
              scope.maxWidening() / RETRY_WIDENING,
              scope.hints()),
          count);
    }

    /**
     * Returns how many candidates to collect for {@code most} hits, given the quantization error.
     */
    private int widened(int most) {
      return graph.links().areCoded() ? most + Math.max(2, most / 8) : wide(most);
    }

    private static int wide(int most) {
      return most + Math.max(Math.min(most, MAX_DOUBLED), most / 4) + EXTRA_CANDIDATES;
    }

    private void rescore(float[] query, int most) {
      if (rows.length < found.size()) {
        rows = new int[found.size()];
        scores = new float[found.size()];
      }
      float worst = found.scoreAt(Math.max(1, most));
      int count = 0;
      for (int i = 0; i < found.size(); i++) {
        int row = BeamCandidateList.row(found.get(i));
        float margin = ERROR_MARGIN * walk.scorer().standardError(row);
        if (!(BeamCandidateList.score(found.get(i)) + margin < worst)) {
          rows[count++] = row;
        }
      }
      graph.rows().scores(query, rows, count, scores);
      found.reset(Math.max(1, count));
      for (int i = 0; i < count; i++) {
        found.offer(BeamCandidateList.entry(scores[i], rows[i]));
      }
    }
  }
}
