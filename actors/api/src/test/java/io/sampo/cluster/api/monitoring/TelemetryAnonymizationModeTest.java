package io.sampo.cluster.api.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TelemetryAnonymizationModeTest {
  @Test
  void namesBecomeNumbersThatAreAlwaysTheSame() {
    var name = TelemetryAnonymizationMode.FULL.name("customers");
    assertThat(name).matches("[0-9]+").isEqualTo(TelemetryAnonymizationMode.FULL.name("customers"));
    assertThat(name).isNotEqualTo(TelemetryAnonymizationMode.FULL.name("customer"));
    assertThat(TelemetryAnonymizationMode.NONE.name("customers")).isEqualTo("customers");
  }

  @Test
  void countsKeepTheirFirstDigit() {
    assertThat(TelemetryAnonymizationMode.FULL.count(0)).isZero();
    assertThat(TelemetryAnonymizationMode.FULL.count(8)).isEqualTo(8);
    assertThat(TelemetryAnonymizationMode.FULL.count(117_659)).isEqualTo(100_000);
    assertThat(TelemetryAnonymizationMode.FULL.count(19)).isEqualTo(20);
    assertThat(TelemetryAnonymizationMode.NONE.count(117_659)).isEqualTo(117_659);
  }
}
