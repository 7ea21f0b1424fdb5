package io.sampo.storage.search;

import java.util.ArrayList;
import java.util.List;

/** A range of a searcher's work units, which one thread processes. */
record SearchTask(SegmentSearchStrategy searcher, int from, int to) {
  /** Splits the work of the searchers into tasks. */
  static List<SearchTask> of(List<SegmentSearchStrategy> searchers) {
    var tasks = new ArrayList<SearchTask>();
    for (var searcher : searchers) {
      for (int from = 0; from < searcher.size(); from += searcher.unitsPerTask()) {
        int to = (int) Math.min(searcher.size(), (long) from + searcher.unitsPerTask());
        tasks.add(new SearchTask(searcher, from, to));
      }
    }
    return tasks;
  }
}
