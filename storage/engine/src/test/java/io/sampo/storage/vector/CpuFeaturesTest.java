package io.sampo.storage.vector;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import org.junit.jupiter.api.Test;

class CpuFeaturesTest {
  @Test
  void emulatedFmaHasTheBitsOfTheInstruction() {
    var random = new Random(1);
    for (int i = 0; i < 20_000; i++) {
      // Short mantissas put many sums on or next to the midpoint between two floats.
      float value = Math.scalb((float) random.nextInt(1 << 13), random.nextInt(-90, 60));
      float sum = Math.scalb(random.nextFloat(-1, 1), random.nextInt(-149, 127));
      assertThat(CpuFeatures.emulatedFma(value, value, sum)).isEqualTo(Math.fma(value, value, sum));
    }
  }

  @Test
  void emulatedFmaDoesNotRoundTwice() {
    float value = 4097; // its square is the midpoint between two floats

    assertThat(CpuFeatures.emulatedFma(value, value, 0x1p-60f))
        .isEqualTo(Math.fma(value, value, 0x1p-60f))
        .isNotEqualTo((float) ((double) value * value + 0x1p-60));
  }
}
