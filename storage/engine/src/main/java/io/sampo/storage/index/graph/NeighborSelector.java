package io.sampo.storage.index.graph;

import io.sampo.storage.schema.Distance;
import java.util.BitSet;

/**
 * The HNSW neighbor selection heuristic (Malkov 2018, algorithm 4): links a row only to candidates
 * that are closer to it than to any neighbor already selected, so that links point in diverse
 * directions. Not thread-safe.
 *
 * <p>A hub is close to all candidates and would prune them all. Under the dot product every long
 * vector is a hub, so selected neighbors are scaled down to the row's own length. Under a distance
 * the zero vector is a hub, so selection is repeated on the remaining candidates if it yields too
 * few links.
 */
final class NeighborSelector {
  private final Distance distance;
  private final CandidateToNeighborScorer pairs;

  /** Vector length per row; empty unless the similarity is the dot product. */
  private final float[] lengths;

  /** Minimum number of links to select: half of {@code m}. */
  private final int minLinks;

  private final int[] selected;

  /**
   * For each selected neighbor, the factor by which its dot products are scaled down. Without
   * scaling, one long vector would prune all other candidates.
   */
  private final float[] scales;

  /**
   * The order in which selected neighbors are compared with a candidate. The neighbor that most
   * recently pruned a candidate comes first.
   */
  private final int[] likely;

  /** Indexes of the selected candidates. */
  private final BitSet taken = new BitSet();

  private int count;

  NeighborSelector(Graph graph, CandidateToNeighborScorer pairs, float[] lengths) {
    int most = graph.links().places();
    distance = graph.rows().distance();
    this.pairs = pairs;
    this.lengths = lengths;
    minLinks = most / 4;
    selected = new int[most];
    scales = new float[most];
    likely = new int[most];
  }

  /** Returns a selector that compares original rather than quantized vectors. */
  static NeighborSelector exact(Graph graph, float[] lengths) {
    return new NeighborSelector(
        graph, new CandidateToNeighborScorer.Exact(graph.rows(), graph.links().places()), lengths);
  }

  int count() {
    return count;
  }

  /** Returns an array whose first {@link #count} rows are the selected neighbors. */
  int[] selected() {
    return selected;
  }

  boolean contains(int row) {
    for (int i = 0; i < count; i++) {
      if (selected[i] == row) {
        return true;
      }
    }
    return false;
  }

  /** Scores {@code others} against a row into {@code scores}. Clears the current selection. */
  void compare(int row, int[] others, int size, float[] scores) {
    count = 0;
    pairs.set(row);
    pairs.keep(0);
    for (int i = 0; i < size; i++) {
      pairs.set(others[i]);
      scores[i] = pairs.similarity(0);
    }
  }

  /**
   * Returns true if the scores are precise enough to rank a row's candidates. The scores in the
   * better half must be spread over at least two standard errors.
   */
  boolean canRank(int row, BeamCandidateList candidates) {
    float spread =
        candidates.scoreAt(1 + candidates.size() / 8)
            - candidates.scoreAt(1 + candidates.size() / 2);
    return !(spread < 2 * pairs.standardError(row));
  }

  /** Selects at most {@code most} neighbors for a row from its candidates. */
  void make(int row, BeamCandidateList candidates, int most) {
    make(row, candidates, most, 1);
  }

  /**
   * Selects neighbors with relaxed pruning.
   *
   * @param share a candidate is pruned only if its distance to a selected neighbor is below this
   *     fraction of its distance to the row
   */
  void make(int row, BeamCandidateList candidates, int most, float share) {
    count = 0;
    taken.clear();
    do {
      addRound(row, candidates, most, share);
    } while (count < Math.min(Math.min(most, minLinks), candidates.size()));
  }

  /**
   * Runs one pass of neighbor selection, which selects at least one of the remaining candidates.
   * Candidates are compared only with the neighbors selected in this pass.
   */
  private void addRound(int row, BeamCandidateList candidates, int most, float share) {
    int first = count;
    for (int i = taken.nextClearBit(0);
        i < candidates.size() && count < most;
        i = taken.nextClearBit(i + 1)) {
      long candidate = candidates.get(i);
      int other = BeamCandidateList.row(candidate);
      pairs.set(other);
      if (isDiverse(
          first,
          ScaledDistanceScoreConverter.of(distance, BeamCandidateList.score(candidate), share))) {
        taken.set(i);
        pairs.keep(count);
        scales[count] =
            lengths.length > 0 && lengths[other] > lengths[row] ? lengths[row] / lengths[other] : 1;
        likely[count] = count;
        selected[count++] = other;
      }
    }
  }

  private boolean isDiverse(int first, float score) {
    for (int i = first; i < count; i++) {
      int number = likely[i];
      if (scales[number] * pairs.similarity(number) > score) {
        likely[i] = likely[first];
        likely[first] = number;
        return false;
      }
    }
    return true;
  }
}
