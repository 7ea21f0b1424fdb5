package io.sampo.node.jvm;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.node.jvm.PeriodicGcPolicy.Sample;
import java.util.List;
import org.junit.jupiter.api.Test;

class PeriodicGcPolicyTest {
  private static final Sample QUIET = new Sample(100, 12, 5);

  private static PeriodicGcPolicy paused() {
    var policy = new PeriodicGcPolicy();
    for (long collections : new long[] {7, 7, 8, 9, 10, 11}) {
      assertThat(policy.shouldCollect(new Sample(100, collections, 5))).isTrue();
    }
    assertThat(policy.shouldCollect(QUIET)).isFalse();
    return policy;
  }

  @Test
  void staysPausedAfterAnOccasionalYoungCollection() {
    assertThat(paused().shouldCollect(new Sample(100, 13, 5))).isFalse();
  }

  @Test
  void resumesWhenTheHeapChangesOrFilesAreReleasedOrRequestsAllocate() {
    for (var sample :
        List.of(
            new Sample(200, 12, 5),
            new Sample(90, 12, 5),
            new Sample(100, 12, 6),
            new Sample(100, 14, 5))) {
      assertThat(paused().shouldCollect(sample)).as("%s", sample).isTrue();
    }
  }

  @Test
  void resumesAfterALongPause() {
    var policy = paused();
    for (int i = 1; i < PeriodicGcPolicy.MAX_PAUSED_INTERVALS; i++) {
      assertThat(policy.shouldCollect(QUIET)).isFalse();
    }
    assertThat(policy.shouldCollect(QUIET)).isTrue();
  }
}
