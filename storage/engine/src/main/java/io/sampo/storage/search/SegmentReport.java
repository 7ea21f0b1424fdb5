package io.sampo.storage.search;

import io.sampo.storage.filter.FilterPlan;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.ProfileDetail;
import io.sampo.storage.model.ProfileStep;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.segment.GraphIndexedFieldStorage;
import io.sampo.storage.segment.SegmentView;
import io.sampo.storage.segment.ShardIoUsageMeter;
import io.sampo.storage.segment.field.VectorField;
import io.sampo.storage.shard.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Adds a step for each searched segment to a replica's step in a profile. Not thread-safe. */
public final class SegmentReport {
  /** Counting the actual rows may test every payload, so it ends after this time. */
  private static final long MAX_COUNT_NANOS = 1_000_000_000;

  private record Entry(int segment, FilterPlan filter, ProfileStep step) {}

  private final List<SegmentView> views;
  private final Deadline deadline;
  private final List<Entry> entries = new ArrayList<>();
  private long startNanos;
  private long endNanos;

  SegmentReport(List<SegmentView> views, Deadline deadline) {
    this.views = views;
    this.deadline = deadline;
  }

  /** Reports a read that handles its segments together, so that they have no times of their own. */
  static void describeRows(List<SegmentView> views, Filter filter, Deadline deadline) {
    var report = new SegmentReport(views, deadline);
    report.startNanos = System.nanoTime();
    report.endNanos = report.startNanos;
    for (int i = 0; i < views.size(); i++) {
      if (views.get(i).bound() > 0) {
        report.addRows(i, FilterPlan.of(filter, views.get(i), deadline));
      }
    }
    report.countRows();
  }

  /** Reports the segments of a search that ran between the given times. */
  void describe(SegmentSearchStrategy searcher, long fromNanos, long toNanos, long workNanos) {
    startNanos = fromNanos;
    endNanos = toNanos;
    int first = entries.size();
    searcher.describe(this);
    var added = entries.subList(first, entries.size());
    for (var entry : added) {
      entry.step().set(ProfileDetail.ESTIMATED_NANOS, searcher.costNanos());
      entry.step().set(ProfileDetail.WORK_NANOS, workNanos);
      if (added.size() > 1) {
        entry.step().set(ProfileDetail.SHARED_BY, added.size());
      }
    }
  }

  /**
   * Adds a segment, and returns its step for further details.
   *
   * @param method the name of the search method, as the manual lists it
   */
  ProfileStep add(String method, SearchedSegment segment) {
    var filter = segment.plan();
    var step = addRows(segment.index(), filter).put(ProfileDetail.METHOD, method);
    if (!filter.matchesAll()) {
      var tested = filter.candidates() == null ? "row_tests" : "index_and_row_tests";
      step.put(ProfileDetail.FILTER, filter.exact() ? "index" : tested);
    }
    return step;
  }

  /** Returns the step that was added last, for the details of a search that wraps another. */
  ProfileStep last() {
    return entries.getLast().step();
  }

  private ProfileStep addRows(int segment, FilterPlan filter) {
    var view = views.get(segment);
    double liveShare = (double) view.live() / view.bound();
    var step =
        deadline
            .profile()
            .add("segment", startNanos, endNanos)
            .set(ProfileDetail.SEGMENT, view.segment().number())
            .set(ProfileDetail.ROWS, view.live())
            .set(
                ProfileDetail.ESTIMATED_ROWS, Math.round(filter.estimate().expected() * liveShare));
    if (filter.matchesAll()) {
      step.set(ProfileDetail.ACTUAL_ROWS, view.live());
    }
    entries.add(new Entry(segment, filter, step));
    return step;
  }

  /** Reports which segments have a graph of this field. */
  void describeGraphs(VectorField field) {
    for (var entry : entries) {
      var view = views.get(entry.segment());
      if (view.segment().vectors(view.slot(field)) instanceof GraphIndexedFieldStorage vectors) {
        entry.step().put(ProfileDetail.HAS_GRAPH, !vectors.graphs().isEmpty());
      }
    }
  }

  /** Reports how many of the replica's hits each segment supplied. */
  void countHits(TopHits best) {
    entries.forEach(entry -> entry.step().set(ProfileDetail.HITS, best.countOf(entry.segment())));
  }

  /** Counts the rows that match the filter, if the client asked for an explanation. */
  void countRows() {
    var filtered = entries.stream().filter(entry -> !entry.filter().matchesAll()).toList();
    if (deadline.profile().level() != ProfileStep.Level.EXPLAINED || filtered.isEmpty()) {
      return;
    }
    var step = deadline.profile().begin("count_rows");
    var limit = Duration.ofNanos(Math.min(MAX_COUNT_NANOS, deadline.remainingNanos() / 4));
    var counting = Deadline.in(deadline.operation(), limit);
    try (var unreported = new ShardIoUsageMeter().tally()) {
      for (var entry : filtered) {
        var count = new long[1];
        new FilterMatchingRows(views.get(entry.segment()), entry.filter(), unreported)
            .forEach(counting, _ -> count[0]++);
        entry.step().set(ProfileDetail.ACTUAL_ROWS, count[0]);
      }
      step.end(null);
    } catch (RejectedException e) {
      step.end(e); // the result is valid without the counts
    }
  }
}
