package io.sampo.storage.search;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class HnswSearchBeamWidthTest {
  @Test
  void oneOfSeveralGraphsIsSearchedLessWidelyAndNeverForLessThanIsWanted() {
    assertThat(HnswSearchBeamWidth.of(100, 10, 1)).isEqualTo(new HnswSearchBeamWidth(100, 100, 1));
    assertThat(HnswSearchBeamWidth.of(100, 10, 0.125).ef()).isEqualTo(50);
    assertThat(HnswSearchBeamWidth.of(100, 80, 0.125).ef()).isEqualTo(80);
    assertThat(HnswSearchBeamWidth.of(10, 80, 0.125).unscaledEf()).isEqualTo(80);
  }

  @Test
  void efGrowsToCompensateForFilteredOutRows() {
    assertThat(HnswSearchBeamWidth.among(50, 0.5, 150)).isEqualTo(100);
    assertThat(HnswSearchBeamWidth.among(100, 0.5, 150)).isEqualTo(150);
  }

  @Test
  void aSegmentWithUnexpectedlyManyHitsIsSearchedAgain() {
    var quarter = HnswSearchBeamWidth.of(100, 10, 0.25);
    assertThat(quarter.isTooNarrow(6, 10)).isFalse();
    assertThat(quarter.isTooNarrow(7, 10)).isTrue();
    assertThat(quarter.widest().isTooNarrow(10, 10)).isFalse();
    assertThat(HnswSearchBeamWidth.of(100, 10, 1).isTooNarrow(10, 10)).isFalse();
  }

  @Test
  void widensTheDefaultForLargeShardsAndLimits() {
    assertThat(HnswSearchBeamWidth.defaultEf(100, 1_000, 10)).isEqualTo(100);
    assertThat(HnswSearchBeamWidth.defaultEf(100, 125_000, 100)).isEqualTo(133);
    assertThat(HnswSearchBeamWidth.defaultEf(100, 500_000, 10)).isEqualTo(141);
    assertThat(HnswSearchBeamWidth.defaultEf(100, 5_000_000, 10)).isEqualTo(251);
    assertThat(HnswSearchBeamWidth.defaultEf(100, 100_000, 1_000)).isEqualTo(1_450);
  }

  @Test
  void onlySmallShardsGetANarrowerDefault() {
    assertThat(HnswSearchBeamWidth.defaultEf(100, 9_000, 5, 0.09, 9_000)).isEqualTo(30);
    assertThat(HnswSearchBeamWidth.defaultEf(100, 9_000, 5, 0.09, 64_000)).isEqualTo(80);
    assertThat(HnswSearchBeamWidth.defaultEf(100, 100_000, 5, 0.09, 100_000)).isEqualTo(100);
    assertThat(HnswSearchBeamWidth.defaultEf(100, 500, 3, 0.001, 500)).isEqualTo(25);
    assertThat(HnswSearchBeamWidth.defaultEf(100, 9_000, 40, 0.09, 9_000)).isEqualTo(70);
    assertThat(HnswSearchBeamWidth.defaultEf(100, 9_000, 100, 1, 9_000)).isEqualTo(133);
  }
}
