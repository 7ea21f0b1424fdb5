package io.sampo.storage.optimizer;

import java.util.List;

/**
 * A planned merge: segments to replace with one that holds their live rows.
 *
 * @param why the reason, for reports
 */
public record MergeTask(Reason why, List<Integer> segments) {
  public MergeTask {
    segments = List.copyOf(segments);
  }

  /** The reason for a merge. */
  public enum Reason {
    /** Too many rows or bytes are deleted. */
    VACUUM,
    /** Vectors need a graph index. */
    INDEX,
    /** A graph was built with outdated settings. */
    SETTINGS,
    /** There are too many segments. */
    MERGE
  }
}
