package io.sampo.storage.segment;

import io.sampo.storage.filter.FilterPlan;
import io.sampo.storage.filter.FilterableSegment;
import io.sampo.storage.index.field.SegmentPayloadIndexes;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.PointId;
import io.sampo.storage.shard.Deadline;
import org.roaringbitmap.RoaringBitmap;

/** Presents a segment's payload updates as the rows of a segment, so filters can run on them. */
record PayloadUpdatesAsSegmentAdapter(SegmentView view, SegmentPayloadIndexes indexes)
    implements FilterableSegment {
  /**
   * Corrects an index's matches by evaluating the condition again on rows with updated payloads.
   */
  static RoaringBitmap correct(
      SegmentView view, Condition condition, RoaringBitmap original, Deadline deadline) {
    var versions = view.payloads();
    if (!isAffected(condition, versions)) {
      return original;
    }
    var rows = RoaringBitmap.andNot(original, versions.updatedRows());
    new PayloadUpdatesAsSegmentAdapter(view, view.segment().updates().indexes().covering(versions))
        .addMatches(condition, rows, deadline);
    return rows;
  }

  private static boolean isAffected(Condition condition, PointInTimePayloadReader versions) {
    return switch (condition) {
      case Condition.Field field -> versions.mayHaveChanged(field.key());
      case Condition.IsEmpty(var key) -> versions.mayHaveChanged(key);
      case Condition.IsNull(var key) -> versions.mayHaveChanged(key);
      case Condition.Nested nested -> versions.mayHaveChanged(nested.key());
      case Condition.Sub _ -> versions.count() > 0;
      case Condition.HasId _, Condition.HasVector _, Condition.Slice _, Condition.HashIn _ -> false;
    };
  }

  private void addMatches(Condition condition, RoaringBitmap rows, Deadline deadline) {
    deadline.check();
    var versions = view.payloads();
    var plan = FilterPlan.of(Filter.must(condition), this, deadline);
    var candidates = plan.candidates();
    boolean isExact = candidates != null && plan.exact();
    var updates =
        (candidates == null ? RoaringBitmap.bitmapOfRange(0, rows()) : candidates).getIntIterator();
    try (var tally = view.segment().place().usage().tally()) {
      var test = plan.newTest(update -> versions.ofUpdate(update).read(tally).payload());
      while (updates.hasNext()) {
        int update = updates.next();
        int row = versions.rowOf(update);
        if (row >= 0 && row < view.bound() && (isExact || test.test(update))) {
          rows.add(row);
        }
      }
    }
  }

  @Override
  public int rows() {
    return view.payloads().count();
  }

  @Override
  public PointId id(int update) {
    return view.id(view.payloads().targetOf(update));
  }

  @Override
  public boolean hasVector(int update, String name) {
    return view.hasVector(view.payloads().targetOf(update), name);
  }
}
