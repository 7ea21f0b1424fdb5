package io.sampo.storage.index.graph;

import io.sampo.storage.quantization.BinaryQuantizedQuery;
import io.sampo.storage.quantization.QuantizationTransform;
import org.jspecify.annotations.Nullable;

/**
 * Beam search on a graph whose links hold only row numbers. Each visited row is scored once, unless
 * its binary-quantized vector shows that it is too distant.
 */
final class PlainBeamSearch implements GraphTraversal {
  private final BinaryQuantizedQuery query;
  private final GraphQueryScorer comparison;
  private final @Nullable BinaryQuantizedPrefilter outlook;
  private final VisitedRows met = new VisitedRows();
  private final BeamCandidateList beam = new BeamCandidateList();
  private int[] near = new int[64];
  private float[] scores = new float[64];

  /** Creates a search; {@code outlook} is the 1-bit prefilter, or null if rows have no codes. */
  PlainBeamSearch(
      QuantizationTransform space,
      GraphQueryScorer comparison,
      @Nullable BinaryQuantizedPrefilter outlook) {
    this.comparison = comparison;
    this.outlook = outlook;
    query = new BinaryQuantizedQuery(space);
  }

  @Override
  public void search(
      Graph graph,
      float[] vector,
      StopCriteria reach,
      GraphSearchFilter scope,
      BeamCandidateList found) {
    var links = graph.links();
    int most = scope.skips() ? links.capacity() * (links.capacity() + 1) : links.capacity();
    if (near.length < most) {
      near = new int[most];
      scores = new float[most];
    }
    met.reset(graph.rows().count());
    query.set(vector);
    comparison.set(vector, query);
    if (outlook != null) {
      outlook.set(query);
    }
    EntryPointSelector.choose(graph, vector, query, scope, reach.rows(), beam);
    int entered = beam.size();
    for (int i = 0; i < entered; i++) {
      near[i] = BeamCandidateList.row(beam.get(i));
      met.add(near[i]);
    }
    beam.reset(reach.rows());
    meet(entered, scope, found);
    for (int row = beam.expand(); row >= 0; row = beam.expand()) {
      if (beam.lastScore() < reach.floor(graph.rows().distance(), found.floor())) {
        break;
      }
      int count = 0;
      for (int place = 0; place < links.places(); place++) {
        int other = links.get(row, place);
        if (other != AdjacencyLists.FREE && met.add(other)) {
          if (scope.skips() && !scope.has(other)) {
            count = skip(links, other, scope, count);
          } else {
            near[count++] = other;
          }
        }
      }
      if (outlook != null) {
        count = outlook.keep(near, count, Math.min(beam.floor(), found.floor()));
      }
      meet(count, scope, found);
    }
  }

  @Override
  public boolean canRank(BeamCandidateList found, int count) {
    return comparison.canRank(found, count);
  }

  /** Queues a filtered-out row's unvisited matching neighbors (ACORN); returns the queue size. */
  private int skip(AdjacencyLists links, int row, GraphSearchFilter scope, int count) {
    int all = count;
    for (int place = 0; place < links.places(); place++) {
      int other = links.get(row, place);
      if (other != AdjacencyLists.FREE && !met.contains(other) && scope.has(other)) {
        met.add(other);
        near[all++] = other;
      }
    }
    return all;
  }

  private void meet(int count, GraphSearchFilter scope, BeamCandidateList found) {
    comparison.scores(near, count, scores);
    for (int i = 0; i < count; i++) {
      if (scores[i] > beam.floor()) {
        beam.offer(BeamCandidateList.entry(scores[i], near[i]));
      }
      if (scores[i] > found.floor() && scope.has(near[i])) {
        found.offer(BeamCandidateList.entry(scores[i], near[i]));
      }
    }
  }
}
