package io.sampo.storage.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.sampo.storage.model.HardwareUsageCounter.Counter;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.VectorParams;
import io.sampo.storage.schema.VectorsConfig;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AbsentVectorsTest {
  private static final int POINTS = 300;
  private static final int SIZE = 384;

  @Test
  void absentVectorsAreNotWrittenAndTheOthersKeepTheirRows(@TempDir Path folder) {
    var params = VectorParams.of(SIZE, Distance.DOT);
    var config =
        EngineHarness.config(
            new VectorsConfig(false, Map.of("a", params, "b", params, "c", params, "d", params)));
    var random = new Random(1);
    var points =
        IntStream.range(0, POINTS)
            .mapToObj(id -> point(id, String.valueOf("abcd".charAt(random.nextInt(4)))))
            .toList();
    try (var rig = new EngineHarness(folder, config)) {
      rig.apply(new UpdateOperation.Upsert(points));

      // Gaps of one or two vectors cannot hold a block, so they are written.
      assertThat(rig.engine().stats().usage().of(Counter.VECTOR_IO_WRITE))
          .isLessThan(2L * POINTS * SIZE * Float.BYTES);
      rig.flush();
      rig.reopen();
      assertThat(rig.all())
          .extracting(PointRecord::vectors)
          .isEqualTo(points.stream().map(Point::vectors).toList());
    }
  }

  @Test
  void aMergeMakesTheGapsOfSmallVectorsWholeBlocksAndKeepsTheIdOrderOfReads(@TempDir Path folder) {
    var params = VectorParams.of(SIZE, Distance.DOT);
    var config =
        EngineHarness.config(
            new VectorsConfig(false, Map.of("a", params, "b", params, "c", params)));
    var points =
        IntStream.range(0, POINTS)
            .mapToObj(id -> point(id, String.valueOf("abc".charAt(id % 3))))
            .toList();
    try (var rig = new EngineHarness(folder, config)) {
      rig.apply(new UpdateOperation.Upsert(points));
      for (int deleted = 0; deleted < 2; deleted++) { // the second merge has a grouped source
        long before = rig.engine().stats().usage().of(Counter.VECTOR_IO_WRITE);
        rig.apply(new UpdateOperation.DeletePoints(SegmentedShardTest.ids(deleted)));
        var _ = rig.engine().vacuum();
        rig.runBackground();

        long written = rig.engine().stats().usage().of(Counter.VECTOR_IO_WRITE) - before;
        assertThat(written).isCloseTo((long) POINTS * SIZE * Float.BYTES, withinPercentage(5));
      }
      rig.flush();
      rig.reopen();

      assertThat(rig.all())
          .extracting(PointRecord::vectors)
          .isEqualTo(points.stream().skip(2).map(Point::vectors).toList());
    }
  }

  private static Point point(int id, String name) {
    var values = new float[SIZE];
    Arrays.fill(values, id + 1);
    return new Point(PointId.num(id), Map.of(name, new VectorValue.Dense(values)), Payload.EMPTY);
  }
}
