package io.sampo.shard.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.shard.model.VersionVector;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Stamp;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class DigestComparisonScheduleTest {
  private final DigestComparisonSchedule schedule = new DigestComparisonSchedule(0);
  private VersionVector has = VersionVector.NONE;

  /**
   * Polls the schedule every five seconds and returns the seconds at which replicas are compared.
   */
  private List<Integer> comparisons(int writingSeconds, int allSeconds, boolean areEqual) {
    var compared = new ArrayList<Integer>();
    for (int second = 0; second <= allSeconds; second += 5) {
      long nanos = TimeUnit.SECONDS.toNanos(second);
      if (second <= writingSeconds) {
        has = has.with(new Stamp(new PeerId(1), 1, second + 1, second + 1));
      }
      if (schedule.isDue(has, nanos)) {
        schedule.compared(areEqual, nanos);
        compared.add(second);
      }
    }
    return compared;
  }

  @Test
  void anUploadIsComparedAfterItsEndAndThenOnceADay() {
    assertThat(comparisons(15, 100_000, true)).containsExactly(20, 86_420);
  }

  @Test
  void steadyWritesPutAComparisonOffForHalfAMinute() {
    assertThat(comparisons(100, 100, true)).containsExactly(30, 60, 90);
  }

  @Test
  void replicasThatDifferAreComparedAgain() {
    assertThat(comparisons(0, 15, false)).containsExactly(5, 10, 15);
  }
}
