package io.sampo.storage.index.graph;

import io.sampo.storage.schema.Distance;
import java.util.BitSet;

/**
 * Chooses to which of its nearest rows one is linked: to those that are nearer to it than to any
 * chosen before, so that links lead into different directions (HNSW, Malkov 2018, algorithm 4). One
 * thread.
 *
 * <p>A hub is near to all candidates and would displace them all. By the dot product every long
 * vector is a hub, so a chosen row is compared as if it were no longer than the row itself. By
 * distance a zero vector is one, so the choice is repeated among the rest if it yields few links.
 */
final class Choice {
  private final Distance distance;
  private final Pairs pairs;

  /** By row; empty unless the similarity is the dot product. */
  private final float[] lengths;

  /** Half of {@code m}. */
  private final int minLinks;

  private final long[] kept;

  /** By chosen row: the factor of its similarities. */
  private final float[] scales;

  /** Numbers of those that were chosen, first what the last rejected ones were nearer to. */
  private final int[] likely;

  /** Indexes of the candidates that were chosen. */
  private final BitSet taken = new BitSet();

  private int count;

  Choice(Graph graph, Pairs pairs, float[] lengths) {
    int most = graph.links().places();
    distance = graph.rows().distance();
    this.pairs = pairs;
    this.lengths = lengths;
    minLinks = most / 4;
    kept = new long[most];
    scales = new float[most];
    likely = new int[most];
  }

  /** Returns a choice that compares vectors and not their codes. */
  static Choice exact(Graph graph, float[] lengths) {
    return new Choice(graph, Pairs.exact(graph, graph.links().places()), lengths);
  }

  /** How many were chosen. */
  int count() {
    return count;
  }

  /** An entry that was chosen, as in a {@link Beam}. */
  long get(int index) {
    return kept[index];
  }

  boolean contains(int row) {
    for (int i = 0; i < count; i++) {
      if (Beam.row(kept[i]) == row) {
        return true;
      }
    }
    return false;
  }

  /** Compares a row with others, into {@code scores}; forgets what was chosen. */
  void compare(int row, int[] others, int size, float[] scores) {
    count = 0;
    pairs.set(row);
    pairs.keep(0);
    for (int i = 0; i < size; i++) {
      pairs.set(others[i]);
      scores[i] = pairs.similarity(0);
    }
  }

  /** Chooses at most {@code most} of a row's candidates. */
  void make(int row, Beam candidates, int most) {
    make(row, candidates, most, 1);
  }

  /**
   * Chooses also rows that are not much nearer to a chosen one.
   *
   * @param share of the distance to the row itself below which they are
   */
  void make(int row, Beam candidates, int most, float share) {
    count = 0;
    taken.clear();
    do {
      addRound(row, candidates, most, share);
    } while (count < Math.min(Math.min(most, minLinks), candidates.size()));
  }

  /** Adds at least one row, unless none is left. Rows of earlier rounds displace none. */
  private void addRound(int row, Beam candidates, int most, float share) {
    int first = count;
    for (int i = taken.nextClearBit(0);
        i < candidates.size() && count < most;
        i = taken.nextClearBit(i + 1)) {
      long candidate = candidates.get(i);
      int other = Beam.row(candidate);
      pairs.set(other);
      if (isApart(first, Stretch.of(distance, Beam.score(candidate), share))) {
        taken.set(i);
        pairs.keep(count);
        scales[count] =
            lengths.length > 0 && lengths[other] > lengths[row] ? lengths[row] / lengths[other] : 1;
        likely[count] = count;
        kept[count++] = candidate;
      }
    }
  }

  private boolean isApart(int first, float score) {
    for (int i = first; i < count; i++) {
      int number = likely[i];
      if (scales[number] * pairs.similarity(number) > score) {
        System.arraycopy(likely, first, likely, first + 1, i - first);
        likely[first] = number;
        return false;
      }
    }
    return true;
  }
}
