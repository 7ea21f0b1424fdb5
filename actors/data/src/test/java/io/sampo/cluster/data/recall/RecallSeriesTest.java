package io.sampo.cluster.data.recall;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class RecallSeriesTest {
  @Test
  void takesNoSampleOfTheFirstSearches() {
    var series = new RecallSeries(0);

    assertThat(series.use(0)).isFalse();
    assertThat(series.use(Duration.ofSeconds(1).toNanos())).isFalse();
    assertThat(series.use(Duration.ofSeconds(2).toNanos())).isTrue();
  }
}
