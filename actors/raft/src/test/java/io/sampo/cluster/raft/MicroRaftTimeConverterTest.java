package io.sampo.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class MicroRaftTimeConverterTest {
  private static long nanos(Duration duration) {
    return duration.toNanos();
  }

  @Test
  void heartbeatsAreFiveInTheSilenceLimitAndAtMostHalfASecondApart() {
    assertThat(MicroRaftTimeConverter.of(Duration.ofMillis(2_500)))
        .isEqualTo(new MicroRaftTimeConverter(5, nanos(Duration.ofMillis(500))));
    assertThat(MicroRaftTimeConverter.of(Duration.ofSeconds(1)))
        .isEqualTo(new MicroRaftTimeConverter(5, nanos(Duration.ofMillis(200))));
    assertThat(MicroRaftTimeConverter.of(Duration.ofSeconds(5)))
        .isEqualTo(new MicroRaftTimeConverter(10, nanos(Duration.ofMillis(500))));
  }

  @Test
  void aSecondOfTheLibraryIsAHeartbeat() {
    var pace = MicroRaftTimeConverter.of(Duration.ofMillis(2_500));

    assertThat(pace.realNanos(TimeUnit.SECONDS.toNanos(1)))
        .isEqualTo(nanos(Duration.ofMillis(500)));
    assertThat(pace.libraryMillis(nanos(Duration.ofMillis(2_500)))).isEqualTo(5_000);
    assertThat(pace.libraryMillis(nanos(Duration.ofDays(300))))
        .isEqualTo(Duration.ofDays(600).toMillis());
  }

  @Test
  void electionsTakeAPartOfTheSilenceLimit() {
    assertThat(MicroRaftTimeConverter.of(Duration.ofMillis(2_500)).electionMillis()).isEqualTo(300);
    assertThat(MicroRaftTimeConverter.of(Duration.ofMillis(800)).electionMillis()).isEqualTo(100);
  }

  @Test
  void settingsCheckThemselves() {
    assertThatThrownBy(() -> new RaftSettings(Duration.ofMillis(50), 128))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> new RaftSettings(Duration.ofSeconds(2), -1))
        .isInstanceOf(IllegalArgumentException.class);
  }
}
