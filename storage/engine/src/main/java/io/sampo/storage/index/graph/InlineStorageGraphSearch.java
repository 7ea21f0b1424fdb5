package io.sampo.storage.index.graph;

import io.sampo.storage.quantization.BinaryQuantizedKernels;
import io.sampo.storage.quantization.BinaryQuantizedQuery;
import io.sampo.storage.quantization.PreQuantizationVectorTransform;

/**
 * Searches a graph with {@code inline_storage}, where each neighbor list includes the neighbors'
 * binary-quantized vectors. Scores estimated from those vectors decide which row to visit next, and
 * only visited rows are scored precisely. A row may be queued several times, so that one bad
 * estimate cannot exclude it.
 */
final class InlineStorageGraphSearch implements GraphTraversal {
  /** Beam entries that one visited row uses up on average, as it is queued several times. */
  private static final int ENTRIES_PER_ROW = 4;

  /**
   * The least beam entries per wanted row with ACORN. It queues a row by nearly all of its incoming
   * links, and each of them only once, so a row that a full beam has turned away is lost.
   */
  private static final int ACORN_ENTRIES_PER_HIT = 16;

  /** Limits that widening, because an insertion moves a part of the beam. */
  private static final int MAX_ACORN_ENTRIES = 2048;

  private final BinaryQuantizedQuery query;
  private final GraphQueryScorer comparison;
  private final VisitedRows expanded = new VisitedRows();
  private final BeamCandidateList beam = new BeamCandidateList();

  private final BeamCandidateList rejected = new BeamCandidateList();
  private BinaryQuantizedKernels codes = BinaryQuantizedKernels.forEstimates();

  /** Filtered-out neighbors whose own neighbors are still to be visited (ACORN). */
  private int[] between = new int[0];

  private int betweens;

  /** Holds the values read by CPU cache prefetches, so that the JIT cannot drop those reads. */
  @SuppressWarnings("unused") // only the writes matter
  private int fetched;

  InlineStorageGraphSearch(PreQuantizationVectorTransform space, GraphQueryScorer comparison) {
    this.comparison = comparison;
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
    codes = BinaryQuantizedKernels.forEstimates();
    query.set(vector);
    comparison.set(vector, query);
    expanded.reset(graph.rows().count());
    EntryPoints.choose(graph, vector, query, scope, reach.rows(), beam);
    int wanted = found.capacity();
    if (scope.skips()) {
      long entries = Math.min((long) ACORN_ENTRIES_PER_HIT * wanted, MAX_ACORN_ENTRIES);
      beam.resize(Math.max(beam.capacity(), (int) entries));
    }
    boolean isFiltered = scope.accepted() != null && !reach.stopsEarly();
    if (isFiltered) {
      found.resize(Math.max(wanted, reach.rows() / 2));
    }
    rejected.reset(0);
    rejected.resize(1 + scope.maxWidth(reach.rows()) / 2);
    int visits = 0;
    for (int row = beam.expand(); row >= 0 && !isOverflowing(); row = beam.expand()) {
      if (!expanded.add(row)) {
        continue;
      }
      float floor =
          isFiltered && !scope.skips()
              ? found.floor()
              : reach.floor(graph.rows().distance(), found.floor());
      if (beam.lastScore() < floor) {
        break;
      }
      float score = compare(links, row);
      visits++;
      if (scope.has(row)) {
        found.offer(BeamCandidateList.entry(score, row));
      } else {
        // A rejected row must not take the place of an accepted one.
        beam.resize(beam.capacity() + ENTRIES_PER_ROW);
        rejected.offer(BeamCandidateList.entry(score, row));
      }
      if (scope.skips()) {
        skip(links, row, score, scope);
      } else {
        follow(links, row, score, floor);
      }
    }
    var outcome = isFiltered ? judge(found, reach.rows()) : judgeEarlyStop(found, visits);
    found.resize(wanted);
    return outcome;
  }

  private boolean isOverflowing() {
    return rejected.size() == rejected.capacity();
  }

  private SearchOutcome judge(BeamCandidateList found, int width) {
    return isOverflowing() || found.size() < width / (2 * ENTRIES_PER_ROW)
        ? SearchOutcome.INCOMPLETE
        : SearchOutcome.of(rejected.countAbove(found.scoreAt(1)), rejected.size() + found.size());
  }

  /** Few rows are rejected in all, but a deletion by filter may have taken those near the query. */
  private SearchOutcome judgeEarlyStop(BeamCandidateList found, int visits) {
    if (rejected.size() == 0) {
      return SearchOutcome.COMPLETE;
    }
    return isOverflowing() || found.size() < found.capacity()
        ? SearchOutcome.INCOMPLETE
        : SearchOutcome.of(rejected.countAbove(found.scoreAt(1)), visits);
  }

  @Override
  public GraphQueryScorer scorer() {
    return comparison;
  }

  private float compare(AdjacencyLists links, int row) {
    fetched +=
        CpuCachePrefetcher.touch(links.memory(), links.offset(row), links.linkBytes())
            + comparison.touch(row);
    return comparison.score(row);
  }

  private void follow(AdjacencyLists links, int row, float score, float floor) {
    long end = links.offset(row) + links.linkBytes();
    for (long block = links.offset(row); block != end; block += links.blockBytes()) {
      float least = Math.max(floor, beam.floor());
      int above = codes.estimate(query, links.memory(), AdjacencyLists.codes(block), score, least);
      take(links, block, above);
    }
  }

  /**
   * Enqueues a row's neighbors that pass the filter. For each neighbor that fails, enqueues that
   * neighbor's own matching neighbors instead (ACORN).
   */
  private void skip(AdjacencyLists links, int row, float score, GraphSearchFilter scope) {
    if (between.length < links.capacity()) {
      between = new int[links.capacity()];
    }
    betweens = 0;
    take(links, row, score, scope, true);
    for (int i = 0; i < betweens; i++) {
      if (expanded.add(between[i])) {
        take(links, between[i], compare(links, between[i]), scope, false);
      }
    }
  }

  private void take(
      AdjacencyLists links, int row, float score, GraphSearchFilter scope, boolean isFirst) {
    var estimates = query.estimates();
    long end = links.offset(row) + links.linkBytes();
    for (long block = links.offset(row); block != end; block += links.blockBytes()) {
      int above =
          codes.estimate(query, links.memory(), AdjacencyLists.codes(block), score, beam.floor());
      for (int left = above; left != 0; left &= left - 1) {
        int place = Integer.numberOfTrailingZeros(left);
        int other = links.at(block, place);
        if (other == AdjacencyLists.FREE || expanded.contains(other)) {
          continue;
        }
        if (scope.has(other)) {
          beam.offer(BeamCandidateList.entry(estimates[place], other));
        } else if (isFirst) {
          between[betweens++] = other;
        }
      }
    }
  }

  private void take(AdjacencyLists links, long block, int above) {
    var estimates = query.estimates();
    for (int left = above; left != 0; left &= left - 1) {
      int place = Integer.numberOfTrailingZeros(left);
      int other = links.at(block, place);
      if (other != AdjacencyLists.FREE && !expanded.contains(other)) {
        beam.offer(BeamCandidateList.entry(estimates[place], other));
      }
    }
  }
}
