package io.sampo.storage.filter;

import io.sampo.storage.index.field.FieldIndexes;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.schema.FieldSchema;
import java.util.Map;

/**
 * Presents one row as a segment. If an index is unloaded, each row is indexed on its own, so that a
 * condition matches exactly the rows that it would with the index.
 */
record SingleRowSegment(CurrentRow row, FieldIndexes indexes) implements SegmentRows {
  static boolean matches(Condition condition, CurrentRow row, Map<JsonPath, FieldSchema> schemas) {
    var payload = new Payload(row.payload());
    var alone = new SingleRowSegment(row, FieldIndexes.ofOneRow(schemas, payload));
    // The plan is garbage after this row, so it must not add to the request's reservation.
    var deadline = row.deadline().reserving(Reservation.UNLIMITED);
    return FilterPlan.of(Filter.must(condition), alone, deadline).newTest(_ -> payload).test(0);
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
