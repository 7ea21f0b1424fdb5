package io.sampo.storage.index.graph;

/** A graph traversal that finds a query's nearest rows. Reusable, but not thread-safe. */
interface GraphTraversal {
  /**
   * Searches for the rows most similar to a vector.
   *
   * @param vector preprocessed like the stored vectors
   * @param found an empty beam that receives the best rows and their scores
   */
  SearchOutcome search(
      Graph graph,
      float[] vector,
      GraphSearchStopCriteria reach,
      GraphSearchFilter scope,
      BeamCandidateList found);

  /** Returns the scorer, which is set to the query of the last search. */
  GraphQueryScorer scorer();
}
