package io.sampo.cluster.socket;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ConnectionAgesTest {
  @Test
  void agesAreSpreadBelowTheMaximum() {
    var ages = new ConnectionAges(Duration.ofSeconds(400));

    var seconds = Stream.generate(() -> ages.next().orElseThrow().toSeconds()).limit(32).toList();

    assertThat(seconds).doesNotHaveDuplicates().allMatch(age -> age >= 300 && age <= 400);
  }

  @Test
  void zeroMeansNoMaximum() {
    assertThat(new ConnectionAges(Duration.ZERO).next()).isEmpty();
  }
}
