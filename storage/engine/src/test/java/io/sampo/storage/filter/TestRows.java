package io.sampo.storage.filter;

import io.sampo.storage.index.field.InMemoryIndexFiles;
import io.sampo.storage.index.field.SegmentPayloadIndexes;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PointId;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.shard.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;

/** An in-memory segment for filter tests. Every row has the vectors {@code ""} and {@code "v"}. */
final class TestRows implements FilterableSegment {
  static final Deadline NO_TIMEOUT = Deadline.in("test", Duration.ofDays(1));

  private final List<PointId> ids = new ArrayList<>();
  private final List<Payload> payloads = new ArrayList<>();
  private SegmentPayloadIndexes indexes = SegmentPayloadIndexes.empty();

  /** Number of payload fetches so far. */
  int fetches;

  /**
   * Creates points with ids 1, 2, 3, … from JSON payloads in which {@code '} stands for a double
   * quote.
   */
  static TestRows of(String... payloads) {
    var rows = new TestRows();
    for (var payload : payloads) {
      rows.add(PointId.num(rows.ids.size() + 1L), FilterJson.payload(payload.replace('\'', '"')));
    }
    return rows;
  }

  TestRows add(PointId id, Payload payload) {
    indexes.add(ids.size(), payload);
    ids.add(id);
    payloads.add(payload);
    return this;
  }

  TestRows index(String field, FieldSchema schema) {
    indexes.create(JsonPath.of(field), schema, rows(), payloads::get);
    return this;
  }

  TestRows index(String field, String type) {
    return index(
        field, FieldSchema.of(FieldSchema.FieldType.valueOf(type.toUpperCase(Locale.ROOT))));
  }

  /** Returns these rows with their indexes in mapped form. No rows may be added afterwards. */
  TestRows mapped() {
    indexes = InMemoryIndexFiles.mapped(indexes);
    return this;
  }

  /** Returns the same rows with the same indexes declared but not loaded. */
  TestRows unloaded() {
    var copy = new TestRows();
    copy.ids.addAll(ids);
    copy.payloads.addAll(payloads);
    var failure = new SegmentPayloadIndexes.Failure(new IllegalStateException("no room"), 0);
    indexes.schemas().forEach((field, schema) -> copy.indexes.unload(field, schema, failure));
    return copy;
  }

  /**
   * Returns the ids of matching rows using the optimized plan, and checks the plan's consistency.
   */
  Set<PointId> matching(String filter) {
    var plan = FilterPlan.of(FilterJson.filter(filter), this, NO_TIMEOUT);
    var test = plan.newTest(this::payload);
    var candidates = plan.candidates();
    var found = new TreeSet<PointId>();
    long count = 0;
    for (int row = 0; row < rows(); row++) {
      boolean matches = test.test(row);
      boolean candidate = candidates == null || candidates.contains(row);
      if (matches && !candidate) {
        throw new AssertionError("row " + row + " matches but is no candidate of " + filter);
      }
      if (plan.exact() && candidate != matches) {
        throw new AssertionError("row " + row + " is a candidate but does not match " + filter);
      }
      if (plan.matchesAll() && !matches) {
        throw new AssertionError("row " + row + " does not match " + filter);
      }
      if (matches) {
        found.add(ids.get(row));
        count++;
      }
    }
    var estimate = plan.estimate();
    if (count < estimate.min() || count > estimate.max() || estimate.max() > rows()) {
      throw new AssertionError(count + " rows match, but " + estimate + " of " + filter);
    }
    if (candidates != null && !candidates.isEmpty() && candidates.last() >= rows()) {
      throw new AssertionError("a candidate that is no row of " + filter);
    }
    return found;
  }

  /** Returns the result of {@link #matching} as numeric ids. */
  List<Integer> numbers(String filter) {
    return matching(filter).stream().map(id -> (int) ((PointId.Num) id).value()).toList();
  }

  @Override
  public int rows() {
    return ids.size();
  }

  @Override
  public PointId id(int row) {
    return ids.get(row);
  }

  Payload payload(int row) {
    fetches++;
    return payloads.get(row);
  }

  @Override
  public boolean hasVector(int row, String name) {
    return name.isEmpty() || name.equals("v");
  }

  @Override
  public SegmentPayloadIndexes indexes() {
    return indexes;
  }
}
