package io.sampo.storage.optimizer;

import java.util.List;

/**
 * Segments to be replaced by one with their living rows.
 *
 * @param why for reports
 */
public record Rewrite(Reason why, List<Integer> segments) {
  public Rewrite {
    segments = List.copyOf(segments);
  }

  /** What a rewrite is good for. */
  public enum Reason {
    /** Too many rows or bytes are dead. */
    VACUUM,
    /** Vectors lack a graph. */
    INDEX,
    /** Graphs were built with other settings than are wanted now. */
    SETTINGS,
    /** There are too many segments. */
    MERGE
  }
}
