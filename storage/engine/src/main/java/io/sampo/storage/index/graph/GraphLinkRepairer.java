package io.sampo.storage.index.graph;

/**
 * Copies links from an older graph and replaces those that point to deleted rows. An affected row
 * selects new neighbors among its remaining neighbors and the neighbors of the deleted rows (as in
 * "FreshDiskANN", 2021). Not thread-safe.
 */
final class GraphLinkRepairer {
  private final Graph graph;
  private final SegmentMergeInputGraph reusableLinks;

  private final NeighborSelector selector;
  private final VisitedRows visited = new VisitedRows();
  private final BeamCandidateList candidates = new BeamCandidateList();
  private final float[] vector;

  private final int[] near;
  private final float[] scores;

  GraphLinkRepairer(Graph graph, SegmentMergeInputGraph reusableLinks, float[] lengths) {
    this.graph = graph;
    this.reusableLinks = reusableLinks;

    selector = NeighborSelector.exact(graph, lengths);
    vector = new float[graph.rows().dimension()];

    int places = graph.links().capacity();
    near = new int[places * (places + 1)];
    scores = new float[near.length];
  }

  /** Copies and repairs the links of one row. */
  void take(int row) {
    var links = graph.links();
    var old = reusableLinks.links();
    int origin = reusableLinks.origin(row);

    boolean isWhole = true;
    int count = 0;
    for (int place = 0; place < links.capacity(); place++) {
      int linked = old.get(origin, place);
      if (linked != AdjacencyLists.FREE) {
        int now = reusableLinks.moved(linked);
        isWhole &= now >= 0;
        if (now >= 0 && count < links.places()) {
          links.set(row, count++, now);
        }
      }
    }

    if (!isWhole) {
      repair(row, origin);
    }
  }

  private void repair(int row, int origin) {
    var links = graph.links();
    var old = reusableLinks.links();
    visited.reset(graph.rows().count());
    visited.add(row);
    int count = 0;
    for (int place = 0; place < links.capacity(); place++) {
      int linked = old.get(origin, place);
      if (linked == AdjacencyLists.FREE) {
        continue;
      }
      count = addCandidate(reusableLinks.moved(linked), count);
      if (reusableLinks.moved(linked) < 0) {
        for (int next = 0; next < links.capacity(); next++) {
          int further = old.get(linked, next);
          count =
              further == AdjacencyLists.FREE
                  ? count
                  : addCandidate(reusableLinks.moved(further), count);
        }
      }
    }
    graph.rows().read(row, vector);
    graph.rows().scores(vector, near, count, scores);
    candidates.reset(count);
    for (int i = 0; i < count; i++) {
      candidates.offer(BeamCandidateList.entry(scores[i], near[i]));
    }
    selector.make(row, candidates, links.places());
    for (int place = 0; place < links.capacity(); place++) {
      int linked = links.get(row, place);
      if (linked != AdjacencyLists.FREE && !selector.contains(linked)) {
        links.free(row, place);
      }
    }
    add(row);
  }

  /**
   * Adds a row to the neighbor candidates, unless it is deleted or was already seen. Returns the
   * new number of candidates.
   */
  private int addCandidate(int row, int count) {
    if (row < 0 || !visited.add(row)) {
      return count;
    }
    near[count] = row;
    return count + 1;
  }

  /** Links the row to each selected neighbor that it does not link to yet. */
  private void add(int row) {
    var links = graph.links();

    int place = 0;
    for (int i = 0; i < selector.count(); i++) {
      int linked = selector.selected()[i];
      if (links.hasLink(row, linked)) {
        continue;
      }
      while (links.get(row, place) != AdjacencyLists.FREE) {
        place++;
      }

      links.set(row, place, linked);
    }
  }
}
