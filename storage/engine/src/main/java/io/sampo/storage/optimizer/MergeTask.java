package io.sampo.storage.optimizer;

import java.util.List;

/** A planned merge: the segments to replace with one holding their live rows, and the reason. */
public record MergeTask(Reason reason, List<Integer> segments) {
  public MergeTask {
    segments = List.copyOf(segments);
  }

  /** Returns true if the merge is meant to free disk space. */
  public boolean reclaims() {
    return reason == Reason.VACUUM || reason == Reason.PAYLOADS;
  }

  public enum Reason {
    /** Too many rows or bytes are deleted. */
    VACUUM,
    /** Compacts a segment with many payload updates, without rewriting vectors or their indexes. */
    PAYLOADS,
    /** Vectors need a graph index. */
    INDEX,
    /** A graph was built with outdated settings. */
    SETTINGS,
    /** There are too many segments, by the settings or for the searches of a busy shard. */
    MERGE
  }
}
