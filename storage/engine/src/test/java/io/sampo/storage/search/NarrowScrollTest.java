package io.sampo.storage.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.engine.EngineHarness;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.HardwareUsageCounter.Counter;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.VectorSelector;
import io.sampo.storage.payload.Payloads;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.FieldSchema;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests scrolls whose filter has a narrow indexed condition and one that reads payloads. */
class NarrowScrollTest {
  private static final int POINTS = 10_000;
  private static final int OWNERS = 10;
  private static final int LIMIT = 5;
  private static final Filter FILTER =
      Filter.must(
          Condition.Field.match("owner", new Condition.Match.Int(0)),
          Condition.Field.match("stock", new Condition.Match.Int(0)));

  @TempDir Path folder;

  private static Point createPoint(int id) {
    return new Point(
        PointId.num(id),
        Map.of(),
        Payloads.encode(Map.of("owner", (long) id % OWNERS, "stock", id % 3L)));
  }

  @Test
  void readsOnlyPayloadsOfPointsThatWouldEnterThePage() {
    try (var rig = new EngineHarness(folder, EngineHarness.plain(2, Distance.DOT))) {
      rig.apply(
          new UpdateOperation.CreateFieldIndex(
              JsonPath.of("owner"), FieldSchema.of(FieldSchema.FieldType.INTEGER)));
      var points =
          new ArrayList<>(
              IntStream.range(0, POINTS).mapToObj(NarrowScrollTest::createPoint).toList());
      Collections.shuffle(points, new Random(3));
      rig.apply(new UpdateOperation.Upsert(points));
      rig.apply(new UpdateOperation.DeletePoints(List.of(PointId.num(150))));
      var view = rig.engine().view();

      long atStart = view.usage().total(Counter.PAYLOAD_IO_READ);
      var page =
          view.scroll(
              PointId.num(100),
              LIMIT,
              FILTER,
              PayloadSelector.NONE,
              VectorSelector.NONE,
              EngineHarness.LATE);
      long afterScroll = view.usage().total(Counter.PAYLOAD_IO_READ);
      view.count(FILTER, true, EngineHarness.LATE);
      long allCandidates = view.usage().total(Counter.PAYLOAD_IO_READ) - afterScroll;

      assertThat(page)
          .extracting(PointRecord::id)
          .isEqualTo(IntStream.of(120, 180, 210, 240, 270).mapToObj(PointId::num).toList());
      assertThat(afterScroll - atStart).isPositive().isLessThan(allCandidates / 5);
    }
  }
}
