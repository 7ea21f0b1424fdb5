package io.sampo.storage.search;

import java.util.ArrayList;
import java.util.List;

/** The part of a segment search that one thread runs: a range of work units, such as rows. */
record SegmentSearchTask(SegmentSearchStrategy searcher, int from, int to) {
  /** Splits the work of the searchers into tasks. */
  static List<SegmentSearchTask> of(List<SegmentSearchStrategy> searchers) {
    var tasks = new ArrayList<SegmentSearchTask>();
    for (var searcher : searchers) {
      for (int from = 0; from < searcher.size(); from += searcher.unitsPerTask()) {
        int to = (int) Math.min(searcher.size(), (long) from + searcher.unitsPerTask());
        tasks.add(new SegmentSearchTask(searcher, from, to));
      }
    }
    return tasks;
  }
}
