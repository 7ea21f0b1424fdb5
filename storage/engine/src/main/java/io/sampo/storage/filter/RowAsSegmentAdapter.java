package io.sampo.storage.filter;

import io.sampo.storage.index.field.SegmentPayloadIndexes;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.schema.FieldSchema;
import java.util.Map;

/**
 * A one-row segment with temporary payload indexes. While a real index is not in memory, a filter
 * wraps each row in such a segment to test it. The filter then matches the same rows as it would
 * with the real index.
 */
record RowAsSegmentAdapter(FilterRowCursor row, SegmentPayloadIndexes indexes)
    implements FilterableSegment {
  static boolean matches(
      Condition condition, FilterRowCursor row, Map<JsonPath, FieldSchema> schemas) {
    var payload = new Payload(row.payload());
    var alone = new RowAsSegmentAdapter(row, SegmentPayloadIndexes.ofOneRow(schemas, payload));
    // This plan is discarded after one row, so it is not charged to the request's memory.
    var deadline = row.deadline().reserving(Reservation.UNLIMITED);
    // A plan that may prefer tests to lookups could come back here without end.
    var plan = FilterPlan.of(Filter.must(condition), alone, FilterAccess.INDEX_ONLY, deadline);
    return plan.newTest(_ -> payload).test(0);
  }

  @Override
  public int rows() {
    return 1;
  }

  @Override
  public PointId id(int number) {
    return row.id();
  }

  @Override
  public boolean hasVector(int number, String name) {
    return row.hasVector(name);
  }
}
