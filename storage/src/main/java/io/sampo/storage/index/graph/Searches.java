package io.sampo.storage.index.graph;

import io.sampo.storage.index.graph.GraphIndex.Hits;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Searches of one kind over one graph, which reuse what they need. Any thread. */
final class Searches {
  private final Graph graph;
  private final Supplier<Walk> newWalk;
  private final boolean isRescored;

  /** What copies are scored by; {@code null} if they have the scores of their originals. */
  private final @Nullable Similarity similarity;

  /** What no search uses at the moment: at most as many as there were searches at once. */
  private final ConcurrentLinkedQueue<Search> idle = new ConcurrentLinkedQueue<>();

  private Searches(
      Graph graph, Supplier<Walk> newWalk, boolean isRescored, @Nullable Similarity similarity) {
    this.graph = graph;
    this.newWalk = newWalk;
    this.isRescored = isRescored;
    this.similarity = similarity;
  }

  /** Those that tell scores as a walk finds them. */
  static Searches asFound(Graph graph, Supplier<Walk> newWalk) {
    return new Searches(graph, newWalk, false, null);
  }

  /** Those whose walk estimates scores, and which compare what it finds as it is. */
  static Searches rescored(Graph graph, Supplier<Walk> newWalk) {
    return new Searches(graph, newWalk, true, null);
  }

  /** Searches by the caller's similarity, for one query. */
  static Searches by(Graph graph, Similarity similarity) {
    return new Searches(
        graph,
        () -> new PlainWalk(graph.space(), new GivenComparison(similarity), null),
        false,
        similarity);
  }

  /**
   * Reports the best rows for a query, at most {@code most}; see {@link Walk#search}.
   *
   * @return {@code false}, with nothing reported, if the walk's codes cannot rank the best rows
   */
  boolean search(float[] query, Reach reach, Scope scope, int most, Hits hits) {
    var polled = idle.poll();
    var search = polled == null ? new Search() : polled;
    var found = search.find(query, reach, scope, most);
    for (int i = 0; found != null && i < Math.min(most, found.size()); i++) {
      long entry = found.get(i);
      hits.take(Beam.row(entry), Beam.score(entry));
    }
    idle.add(search);
    return found != null;
  }

  /** One search at a time. */
  private final class Search {
    private final Walk walk = newWalk.get();
    private final Beam found = new Beam();
    private final Beam withCopies = new Beam();
    private final RowMarks offered = new RowMarks();
    private int[] rows = new int[0];
    private float[] scores = new float[0];

    @Nullable Beam find(float[] query, Reach reach, Scope scope, int most) {
      var copies = graph.copies();
      boolean hasCopies = copies.count() > 0;
      int count = Math.max(isRescored ? widened(most) : most, Reach.FEWEST_FOUND);
      found.reset(count);
      walk.search(
          graph, query, reach, hasCopies ? copies.ofOriginals(scope, graph.links()) : scope, found);
      if (!walk.canRank(found, count)) {
        return null;
      }
      if (isRescored) {
        rescore(query, most);
      }
      if (!hasCopies) {
        return found;
      }
      withCopies.reset(most);
      offered.reset(graph.rows().count());
      copies.expand(found, scope, similarity, offered, withCopies);
      return withCopies;
    }

    /** Estimates are off by so little that hardly one of the best is further behind. */
    private static int widened(int most) {
      return most + Math.max(2, most / 8);
    }

    private void rescore(float[] query, int most) {
      int count = found.size();
      if (rows.length < count) {
        rows = new int[count];
        scores = new float[count];
      }
      for (int i = 0; i < count; i++) {
        rows[i] = Beam.row(found.get(i));
      }
      graph.rows().scores(query, rows, count, scores);
      found.reset(most);
      for (int i = 0; i < count; i++) {
        found.offer(Beam.entry(scores[i], rows[i]));
      }
    }
  }
}
