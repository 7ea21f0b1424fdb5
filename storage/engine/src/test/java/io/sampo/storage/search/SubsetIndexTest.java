package io.sampo.storage.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.engine.EngineHarness;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.FacetHit;
import io.sampo.storage.model.FacetValue;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.HardwareUsageCounter.Counter;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.OrderBy;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.VectorSelector;
import io.sampo.storage.payload.Payloads;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.shard.ShardReadRequest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests {@code order_by} and facets under narrow filters, which index only the matching rows. */
class SubsetIndexTest {
  private static final int POINTS = 8_000;
  private static final JsonPath TIME = JsonPath.of("time");

  @TempDir Path folder;

  /** The times of the live points of owner 0, most of which are far from both ends. */
  private final Map<Integer, Long> times = new TreeMap<>();

  private EngineHarness createShard() {
    var rig = new EngineHarness(folder, EngineHarness.plain(2, Distance.DOT));
    for (var field : List.of(TIME, JsonPath.of("owner"))) {
      rig.apply(
          new UpdateOperation.CreateFieldIndex(
              field, FieldSchema.of(FieldSchema.FieldType.INTEGER)));
    }
    var points = new ArrayList<Point>();
    for (int id = 0; id < POINTS; id++) {
      boolean isOwned = id % 7_000 == 500 || (id > 4_000 && id < 4_005);
      long time = id / 3_000;
      if (isOwned) {
        times.put(id, time);
      }
      points.add(
          new Point(
              PointId.num(id),
              Map.of(),
              Payloads.encode(Map.of("owner", isOwned ? 0L : 1L, "time", time))));
    }
    rig.apply(new UpdateOperation.Upsert(points));
    rig.apply(new UpdateOperation.DeletePoints(List.of(PointId.num(4_001))));
    times.remove(4_001);
    rig.apply(
        new UpdateOperation.SetPayload(
            List.of(PointId.num(4_002)), Payloads.encode(Map.of("time", 4L)), null));
    times.put(4_002, 4L);
    return rig;
  }

  private static Filter owned() {
    return Filter.must(Condition.Field.match("owner", new Condition.Match.Int(0)));
  }

  @ParameterizedTest
  @EnumSource
  void ordersPointsWhereverTheScanSwitches(OrderBy.Direction direction) {
    try (var rig = createShard()) {
      var ascending =
          times.entrySet().stream()
              .sorted(Map.Entry.comparingByValue())
              .map(entry -> PointId.num(entry.getKey()))
              .toList();
      var expected = direction == OrderBy.Direction.ASC ? ascending : ascending.reversed();
      var view = rig.engine().view();
      var before = view.usage().total(Counter.PAYLOAD_IO_READ);
      for (int limit : List.of(1, 2, 3, 4, 10)) {
        assertThat(
                view.ordered(
                    new OrderBy(TIME, direction, null),
                    limit,
                    owned(),
                    PayloadSelector.NONE,
                    VectorSelector.NONE,
                    EngineHarness.LATE))
            .extracting(PointRecord::id)
            .isEqualTo(expected.stream().limit(limit).toList());
      }
      assertThat(view.usage().total(Counter.PAYLOAD_IO_READ))
          .as("payloads are read")
          .isNotEqualTo(before);
    }
  }

  @Test
  void countsCurrentValuesOfMatchingPoints() {
    try (var rig = createShard()) {
      var expected =
          times.values().stream()
              .distinct()
              .map(time ->
                  new FacetHit(
                      new FacetValue.Int(time), Collections.frequency(times.values(), time)))
              .sorted(FacetHit.ORDER)
              .toList();
      assertThat(
              rig.engine()
                  .view()
                  .readSync(new ShardReadRequest.Facet(TIME, owned(), 10), EngineHarness.LATE))
          .isEqualTo(expected);
    }
  }
}
