package io.sampo.cluster.operations.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class AnonymizationTest {
  @Test
  void namesBecomeNumbersThatAreAlwaysTheSame() {
    var name = Anonymization.FULL.name("customers");
    assertThat(name).matches("[0-9]+").isEqualTo(Anonymization.FULL.name("customers"));
    assertThat(name).isNotEqualTo(Anonymization.FULL.name("customer"));
    assertThat(Anonymization.NONE.name("customers")).isEqualTo("customers");
  }

  @Test
  void countsKeepTheirFirstDigit() {
    assertThat(Anonymization.FULL.count(0)).isZero();
    assertThat(Anonymization.FULL.count(8)).isEqualTo(8);
    assertThat(Anonymization.FULL.count(117_659)).isEqualTo(100_000);
    assertThat(Anonymization.FULL.count(19)).isEqualTo(20);
    assertThat(Anonymization.NONE.count(117_659)).isEqualTo(117_659);
  }
}
