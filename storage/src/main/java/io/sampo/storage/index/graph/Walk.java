package io.sampo.storage.index.graph;

/** A way through a graph to the nearest rows of a query. One thread; reused from query to query. */
interface Walk {
  /**
   * Looks for the rows that are most similar to a vector.
   *
   * @param vector prepared as rows are
   * @param found emptied by the caller; gets the best with their true scores
   */
  void search(Graph graph, float[] vector, Reach reach, Scope scope, Beam found);

  /** Whether the last search was precise enough to rank the first {@code count} rows it found. */
  boolean canRank(Beam found, int count);
}
