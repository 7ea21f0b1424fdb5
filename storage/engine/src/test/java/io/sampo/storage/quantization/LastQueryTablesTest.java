package io.sampo.storage.quantization;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.schema.Distance;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class LastQueryTablesTest {
  private static BinaryQuantizedQuery prepare(float[] vector, float centre, boolean isCentred) {
    var centroid = new float[vector.length];
    Arrays.fill(centroid, centre);
    var query =
        new BinaryQuantizedQuery(
            new PreQuantizationVectorTransform(Distance.DOT, centroid, isCentred, 9));
    query.set(vector);
    return query;
  }

  @Test
  void aQueryIsPreparedAsOnAThreadThatHasSeenNoOther() {
    var random = new Random(1);
    var vectors = List.of(new float[60], new float[64], new float[100]);
    for (int i = 0; i < 200; i++) {
      // Callers reuse their arrays, also for other values.
      var vector = vectors.get(i / 8 % vectors.size());
      vector[random.nextInt(vector.length)] += random.nextInt(3) == 0 ? 1 : 0;
      float centre = random.nextFloat();
      boolean isCentred = random.nextInt(4) == 0;

      var expected =
          CompletableFuture.supplyAsync(
                  () -> prepare(vector, centre, isCentred), Thread::startVirtualThread)
              .join();
      var query = prepare(vector, centre, isCentred);

      assertThat(query.rotated).isEqualTo(expected.rotated);
      assertThat(query.tables).isEqualTo(expected.tables);
      assertThat(List.of(query.step, query.offset, query.centroidDistance()))
          .isEqualTo(List.of(expected.step, expected.offset, expected.centroidDistance()));
    }
  }
}
