package io.sampo.storage.vector;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.model.VectorValue;
import io.sampo.storage.schema.Datatype;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.VectorShape;
import io.sampo.storage.segment.field.VectorField;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.DoubleSupplier;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class CosinePreimageTest {
  private final SplittableRandom random = new SplittableRandom(1);

  @ParameterizedTest
  @EnumSource(Datatype.class)
  void aWriteOfThePreimageStoresTheSameBits(Datatype datatype) {
    var field = new VectorField(0, "v", new VectorShape.Dense(1, Distance.COSINE, false, datatype));
    List<DoubleSupplier> kinds =
        List.of(
            random::nextGaussian,
            () -> random.nextInt(256),
            () -> random.nextInt(10) == 0 ? random.nextInt(4) : 0,
            () -> random.nextBoolean() ? 1 : -1,
            () -> 0.37 * (1 + random.nextInt(2)),
            () -> Math.pow(random.nextGaussian(), 9),
            () -> random.nextGaussian() * 4e-5);
    for (int size : List.of(1, 2, 3, 7, 64, 65, 100, 384, 1536, 3000, 4095)) {
      for (int round = 0; round < 20 * kinds.size(); round++) {
        var values = new float[size + random.nextInt(1 + size / 10)];
        for (int i = 0; i < values.length; i++) {
          values[i] = (float) kinds.get(round % kinds.size()).getAsDouble();
        }
        var stored = field.toStored(new VectorValue.Dense(values));

        var again = field.toStored(CosinePreimage.of(stored, field.encoding()));

        assertThat(Arrays.mismatch(VectorField.dense(again), VectorField.dense(stored)))
            .as("%d values of kind %d", values.length, round % kinds.size())
            .isEqualTo(-1);
        assertThat(field.encoding().rounded(VectorField.dense(stored)))
            .as("what a copy between replicas stores")
            .isEqualTo(VectorField.dense(stored));
      }
    }
  }

  @ParameterizedTest
  @EnumSource(Datatype.class)
  void leavesAVectorThatNoWriteStores(Datatype datatype) {
    for (var values : List.of(new float[] {3, 4}, new float[] {0.5f, 0}, new float[] {0, 0})) {
      assertThat(CosinePreimage.of(values, DenseVectorEncoding.of(datatype))).isSameAs(values);
    }
  }
}
