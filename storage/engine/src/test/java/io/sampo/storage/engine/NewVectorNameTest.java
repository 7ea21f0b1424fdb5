package io.sampo.storage.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.model.Filter;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.NewVector;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NewVectorNameTest {
  private static final float[] VALUES = {1, 0};
  private static final VectorValue DENSE = new VectorValue.Dense(VALUES);
  private static final VectorValue SPARSE = new VectorValue.Sparse(new int[] {1, 2}, VALUES);

  @TempDir Path folder;

  private static Point point(long id, Map<String, VectorValue> vectors) {
    return new Point(PointId.num(id), vectors, Payload.EMPTY);
  }

  private static void addNames(EngineHarness harness, int suffix) {
    harness.apply(
        new UpdateOperation.CreateVectorName(
            "dense" + suffix, new NewVector.Dense(2, Distance.DOT, false, null)));
    harness.apply(
        new UpdateOperation.CreateVectorName("sparse" + suffix, new NewVector.Sparse(null, null)));
  }

  @Test
  void startsNoOptimizationWhileNoPointHasTheVector() {
    try (var harness = new EngineHarness(folder, EngineHarness.plain(2, Distance.DOT))) {
      for (int i = 0; i < 5; i++) {
        harness.apply(new UpdateOperation.Upsert(List.of(point(i, Map.of("", DENSE)))));
        addNames(harness, i);
      }
      harness.runBackground();
      assertThat(harness.engine().stats().optimizations().count()).isZero();

      harness.flush();
      harness.reopen();
      assertThat(harness.engine().stats().segments()).hasSize(1);
      assertThat(harness.search("dense0", VALUES, 10)).isEmpty();
      assertThat(harness.search("sparse0", SPARSE, Filter.ALL, 10)).isEmpty();
    }
  }

  @Test
  void storesAVectorThatFirstAppearsInTheMiddleOfABatch() {
    try (var harness = new EngineHarness(folder, EngineHarness.plain(2, Distance.DOT))) {
      var plain = point(1, Map.of("", DENSE));
      harness.apply(new UpdateOperation.Upsert(List.of(plain, point(2, Map.of("", DENSE)))));
      addNames(harness, 0);
      harness.apply(
          new UpdateOperation.Upsert(
              List.of(
                  plain, point(2, Map.of("dense0", DENSE)), point(3, Map.of("sparse0", SPARSE)))));
      harness.flush();
      harness.reopen();

      assertThat(harness.search("", VALUES, 10))
          .extracting(ScoredPoint::id)
          .containsExactly(PointId.num(1));
      assertThat(harness.search("dense0", VALUES, 10))
          .extracting(ScoredPoint::id)
          .containsExactly(PointId.num(2));
      assertThat(harness.search("sparse0", SPARSE, Filter.ALL, 10))
          .extracting(ScoredPoint::id)
          .containsExactly(PointId.num(3));
    }
  }
}
