package io.sampo.storage.index.graph;

import io.sampo.storage.quantization.CodeSpace;
import io.sampo.storage.quantization.SignKernels;
import io.sampo.storage.quantization.SignQuery;

/**
 * Walks a graph that has codes beside its links: their estimates say where to go, and only rows
 * whose links are followed are compared as they are. A row may be met several times with different
 * estimates and is judged by the best: marking it when it is first met would lose rows for good
 * that one code got wrong.
 */
final class CodeWalk implements Walk {
  private final SignQuery query;
  private final Comparison comparison;
  private final RowMarks expanded = new RowMarks();
  private final Beam beam = new Beam();

  private SignKernels codes = SignKernels.forWalk();

  /** Rows to be looked through. */
  private int[] between = new int[0];

  private int betweens;

  /** Keeps reads that only fetch memory from being optimised away. */
  private int fetched;

  CodeWalk(CodeSpace space, Comparison comparison) {
    this.comparison = comparison;
    query = new SignQuery(space);
  }

  int fetched() {
    return fetched;
  }

  @Override
  public void search(Graph graph, float[] vector, Reach reach, Scope scope, Beam found) {
    var links = graph.links();
    codes = SignKernels.forWalk();
    query.set(vector);
    comparison.set(vector, query);
    expanded.reset(graph.rows().count());
    Entrance.choose(graph, vector, query, scope, reach.rows(), beam);
    for (int row = beam.expand(); row >= 0; row = beam.expand()) {
      if (!expanded.add(row)) {
        continue;
      }
      float floor = reach.floor(graph.rows().distance(), found.floor());
      if (beam.lastScore() < floor) {
        break;
      }
      float score = compare(links, row);
      if (scope.has(row)) {
        found.offer(Beam.entry(score, row));
      }
      if (scope.skips()) {
        skip(links, row, score, scope);
      } else {
        follow(links, row, score, floor);
      }
    }
  }

  @Override
  public boolean canRank(Beam found, int count) {
    return comparison.canRank(found, count);
  }

  private float compare(Links links, int row) {
    fetched +=
        CacheLines.touch(links.memory(), links.offset(row), links.linkBytes())
            + comparison.touch(row);
    return comparison.score(row);
  }

  private void follow(Links links, int row, float score, float floor) {
    long end = links.offset(row) + links.linkBytes();
    for (long block = links.offset(row); block != end; block += links.blockBytes()) {
      float least = Math.max(floor, beam.floor());
      int above = codes.estimate(query, links.memory(), Links.codes(block), score, least);
      take(links, block, above);
    }
  }

  /** Follows links to accepted rows, and those to others at once to the accepted ones behind. */
  private void skip(Links links, int row, float score, Scope scope) {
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

  private void take(Links links, int row, float score, Scope scope, boolean isFirst) {
    var estimates = query.estimates();
    long end = links.offset(row) + links.linkBytes();
    for (long block = links.offset(row); block != end; block += links.blockBytes()) {
      int above = codes.estimate(query, links.memory(), Links.codes(block), score, beam.floor());
      for (int left = above; left != 0; left &= left - 1) {
        int place = Integer.numberOfTrailingZeros(left);
        int other = links.at(block, place);
        if (other == Links.FREE || expanded.contains(other)) {
          continue;
        }
        if (scope.has(other)) {
          beam.offer(Beam.entry(estimates[place], other));
        } else if (isFirst) {
          between[betweens++] = other;
        }
      }
    }
  }

  private void take(Links links, long block, int above) {
    var estimates = query.estimates();
    for (int left = above; left != 0; left &= left - 1) {
      int place = Integer.numberOfTrailingZeros(left);
      int other = links.at(block, place);
      if (other != Links.FREE && !expanded.contains(other)) {
        beam.offer(Beam.entry(estimates[place], other));
      }
    }
  }
}
