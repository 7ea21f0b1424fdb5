package io.sampo.storage.index.graph;

import io.sampo.storage.quantization.BinaryQuantizedQuery;
import io.sampo.storage.quantization.PreQuantizationVectorTransform;
import org.jspecify.annotations.Nullable;

/**
 * Beam search on a graph whose links hold only row numbers. Each visited row is scored once, unless
 * its binary-quantized vector shows that it is too distant.
 *
 * <p>Rows that the filter rejects are traversed but do not count towards the beam's width, so a
 * search looks past them if they surround the query.
 */
final class StandardGraphSearch implements GraphTraversal {
  /** Rows expanded together, so that their cache misses overlap. */
  private static final int BATCH = 4;

  /** The least margin of early termination, in standard errors of a score. */
  private static final float MIN_MARGIN_ERRORS = 2;

  private final BinaryQuantizedQuery query;
  private final GraphQueryScorer comparison;
  private final @Nullable BinaryQuantizedPrefilter prefilter;
  private final VisitedRows visited = new VisitedRows();
  private final BeamCandidateList beam = new BeamCandidateList();
  private final int[] expanding = new int[BATCH];
  private int[] slots = new int[0];
  private int[] near = new int[64];
  private float[] scores = new float[64];
  private long[] fresh = new long[64];

  /** The score below which no row is expanded. It only rises during a search. */
  private float expansionFloor;

  /** Holds the values read by CPU cache prefetches, so that the JIT cannot drop those reads. */
  @SuppressWarnings("unused") // only the writes matter
  private int fetched;

  /**
   * Creates a graph search. {@code prefilter} is null if the graph has no binary-quantized vectors.
   */
  StandardGraphSearch(
      PreQuantizationVectorTransform space,
      GraphQueryScorer comparison,
      @Nullable BinaryQuantizedPrefilter prefilter) {
    this.comparison = comparison;
    this.prefilter = prefilter;
    query = new BinaryQuantizedQuery(space);
  }

  @Override
  public SearchOutcome search(
      Graph graph,
      float[] vector,
      GraphSearchStopCriteria reach,
      GraphSearchFilter scope,
      BeamCandidateList found) {
    var links = graph.links();
    if (slots.length != links.capacity()) {
      slots = new int[links.capacity()];
    }
    int batch = scope.skips() ? 1 : BATCH;
    int most = slots.length * (scope.skips() ? slots.length + 1 : BATCH);
    if (near.length < most) {
      near = new int[most];
      scores = new float[most];
      fresh = new long[most];
    }
    visited.reset(graph.rows().count());
    query.set(vector);
    comparison.set(vector, query);
    if (prefilter != null) {
      prefilter.set(query);
    }
    EntryPoints.choose(graph, vector, query, scope, reach.rows(), beam);
    int entered = 0;
    for (int i = 0; i < beam.size(); i++) {
      near[entered] = BeamCandidateList.row(beam.get(i));
      entered += visited.add(near[entered]) ? 1 : 0;
    }
    int width = reach.rows();
    int wanted = found.capacity();
    beam.reset(width);
    beam.resize(scope.maxWidth(width));
    // Without a filter, the best candidates are the results, so one sorted list serves for both.
    var results = scope.accepted() == null ? beam : found;
    results.resize(Math.max(wanted, width));
    expansionFloor = Float.NEGATIVE_INFINITY;
    scoreAndOffer(entered, width, wanted, scope, results);
    for (int rows = next(graph, reach, results, batch);
        rows > 0 && !isOverflowing(results, width);
        rows = next(graph, reach, results, batch)) {
      int count = 0;
      for (int i = 0; i < rows; i++) {
        links.read(expanding[i], slots);
        count =
            scope.skips()
                ? addAccepted(links, scope, count)
                : visited.addAll(slots, expanding[i], near, count);
      }
      if (prefilter != null) {
        count = prefilter.keep(near, count, results.floor());
      }
      scoreAndOffer(count, width, wanted, scope, results);
    }
    if (results == beam) {
      found.copyBest(beam);
      return SearchOutcome.COMPLETE;
    }
    var outcome = judge(found, width);
    found.resize(wanted);
    return outcome;
  }

  private SearchOutcome judge(BeamCandidateList found, int width) {
    return found.size() < width || isOverflowing(found, width)
        ? SearchOutcome.INCOMPLETE
        : SearchOutcome.of(
            beam.countAbove(found.scoreAt(1)), beam.countAbove(found.scoreAt(width)));
  }

  /** Returns true if the beam is full and has fewer than {@code width} accepted rows. */
  private boolean isOverflowing(BeamCandidateList found, int width) {
    return beam.floor() > found.scoreAt(width);
  }

  @Override
  public GraphQueryScorer scorer() {
    return comparison;
  }

  /** Picks the next rows to expand and prefetches their links. Returns their count. */
  private int next(Graph graph, GraphSearchStopCriteria reach, BeamCandidateList found, int batch) {
    var links = graph.links();
    expansionFloor = Math.max(found.scoreAt(reach.rows()), earlyFloor(graph, reach, found));
    int count = 0;
    while (count < batch) {
      int row = beam.expand();
      if (row < 0 || beam.lastScore() < expansionFloor) {
        break;
      }
      fetched += CpuCachePrefetcher.touch(links.memory(), links.offset(row), links.linkBytes());
      expanding[count++] = row;
    }
    return count;
  }

  /**
   * Returns the score at which the search terminates early. That margin is relative to the hits'
   * distance, which in a tight cluster is less than the error of the scores.
   */
  private float earlyFloor(Graph graph, GraphSearchStopCriteria reach, BeamCandidateList found) {
    float worst = found.scoreAt(reach.rank());
    float floor = reach.floor(graph.rows().distance(), worst);
    if (floor == Float.NEGATIVE_INFINITY) {
      return floor;
    }
    float error = comparison.standardError(BeamCandidateList.row(found.get(reach.rank() - 1)));
    return Math.min(floor, worst - MIN_MARGIN_ERRORS * error);
  }

  /**
   * Queues the matching rows within two hops of the current row (ACORN); returns the queue size.
   */
  private int addAccepted(AdjacencyLists links, GraphSearchFilter scope, int count) {
    int all = count;
    for (int other : slots) {
      if (other != AdjacencyLists.FREE && visited.add(other)) {
        if (scope.has(other)) {
          near[all++] = other;
        } else {
          all = skip(links, other, scope, all);
        }
      }
    }
    return all;
  }

  /**
   * Queues the unvisited neighbors of a rejected row that pass the filter, as ACORN does. Returns
   * the new queue size.
   */
  private int skip(AdjacencyLists links, int row, GraphSearchFilter scope, int count) {
    int all = count;
    for (int place = 0; place < links.places(); place++) {
      int other = links.get(row, place);
      if (other != AdjacencyLists.FREE && !visited.contains(other) && scope.has(other)) {
        visited.add(other);
        near[all++] = other;
      }
    }
    return all;
  }

  private void scoreAndOffer(
      int count, int width, int wanted, GraphSearchFilter scope, BeamCandidateList found) {
    comparison.scores(near, count, scores);
    if (found == beam) {
      // A row that would be neither expanded nor returned is not worth an insertion.
      offerAbove(Math.min(expansionFloor, beam.scoreAt(wanted)), count);
      return;
    }
    for (int i = 0; i < count; i++) {
      if (scores[i] > found.scoreAt(width)) {
        beam.offer(BeamCandidateList.entry(scores[i], near[i]));
      }
      if (scores[i] > found.floor() && scope.has(near[i])) {
        found.offer(BeamCandidateList.entry(scores[i], near[i]));
      }
    }
  }

  private void offerAbove(float floor, int count) {
    int kept = 0;
    for (int i = 0; i < count; i++) {
      fresh[kept] = BeamCandidateList.entry(scores[i], near[i]);
      // The sign of the difference avoids a branch that the CPU cannot predict.
      int isAbove = Float.floatToRawIntBits(floor - scores[i]) >>> (Integer.SIZE - 1);
      kept += scores[i] > Float.NEGATIVE_INFINITY ? isAbove : 0;
    }
    beam.offerAll(fresh, kept);
  }
}
