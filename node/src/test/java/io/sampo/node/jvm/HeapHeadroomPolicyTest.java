package io.sampo.node.jvm;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HeapHeadroomPolicyTest {
  private static final long MIB = 1 << 20;

  @Test
  void keepsHeadroomFromFrequentCollectionsUntilAPeriodicOne() {
    var policy = new HeapHeadroomPolicy(4096 * MIB);

    assertThat(policy.onCollection(Duration.ofSeconds(5), false, 32 * MIB)).isEqualTo(20);
    assertThat(policy.onCollection(Duration.ofSeconds(8), false, 32 * MIB)).isEqualTo(80);
    assertThat(policy.onCollection(Duration.ofSeconds(28), false, 32 * MIB)).isEqualTo(80);
    assertThat(policy.onCollection(Duration.ofSeconds(53), true, 32 * MIB)).isEqualTo(20);
  }

  @ParameterizedTest
  @CsvSource({"4096, 2048, 20", "192, 48, 50", "4096, 1, 85"})
  void boundsTheHeadroom(long maxMib, long usedMib, int freePercent) {
    var policy = new HeapHeadroomPolicy(maxMib * MIB);
    policy.onCollection(Duration.ofSeconds(1), false, usedMib * MIB);

    assertThat(policy.onCollection(Duration.ofSeconds(2), false, usedMib * MIB))
        .isEqualTo(freePercent);
  }
}
