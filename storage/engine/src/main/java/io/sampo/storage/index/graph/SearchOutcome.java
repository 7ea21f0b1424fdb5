package io.sampo.storage.index.graph;

/** How a graph search ended. */
enum SearchOutcome {
  COMPLETE,
  /**
   * Many rejected rows are nearer than every hit. The nearest accepted rows then lie in all
   * directions around them, and only a wider beam finds them.
   */
  SHADOWED,
  /** The search reached too few accepted rows, so its hits may not be the nearest. */
  INCOMPLETE,
  /** Quantized scores are too coarse to rank the rows. There are no hits. */
  TOO_COARSE;

  private static final double MAX_SHADOW_SHARE = 0.2;

  /** Judges a search that expanded this many rows, of which {@code shadow} beat the best hit. */
  static SearchOutcome of(int shadow, int expanded) {
    return shadow > MAX_SHADOW_SHARE * expanded ? SHADOWED : COMPLETE;
  }
}
