package io.sampo.storage.index.graph;

/** Validates graphs from a snapshot or another node. */
public final class GraphValidator {
  private GraphValidator() {}

  /** Returns true if all links, entry points and duplicates refer to existing rows. */
  public static boolean isValid(GraphIndex index) {
    var graph = index.graph();
    int rows = graph.rows().count();
    return index.linked() >= 0
        && index.linked() <= rows
        && graph.copies().areBelow(rows)
        && leadBelow(graph.links(), rows, rows)
        && leadBelow(graph.entries(), graph.entryBlocks(), rows);
  }

  private static boolean leadBelow(AdjacencyLists links, int records, int rows) {
    for (int record = 0; record < records; record++) {
      for (int place = 0; place < links.capacity(); place++) {
        int target = links.get(record, place);
        if (target < AdjacencyLists.FREE || target >= rows) {
          return false;
        }
      }
    }
    return true;
  }
}
