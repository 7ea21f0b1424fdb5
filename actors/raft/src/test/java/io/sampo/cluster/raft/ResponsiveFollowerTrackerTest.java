package io.sampo.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.model.PeerId;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ResponsiveFollowerTrackerTest {
  private static final MemberId A = MemberId.of(new PeerId(1), 0);
  private static final MemberId B = MemberId.of(new PeerId(2), 0);
  private static final int HEARTBEATS = 5;
  private static final long SECOND = 1_000;

  private final ResponsiveFollowerTracker steady = new ResponsiveFollowerTracker(HEARTBEATS);
  private long now;

  private void respondHeartbeats(int times, Map<MemberId, Long> agesMillis) {
    for (int i = 0; i < times; i++) {
      now += SECOND;
      var responses = new HashMap<MemberId, Long>();
      agesMillis.forEach((member, age) -> responses.put(member, now - age));
      steady.beat(responses, now);
    }
  }

  @Test
  void aFollowerRespondingForASilenceLimitIsStable() {
    respondHeartbeats(HEARTBEATS, Map.of(A, 0L, B, SECOND));
    assertThat(steady.members()).isEmpty();
    respondHeartbeats(1, Map.of(A, 0L, B, SECOND));
    assertThat(steady.members()).containsExactlyInAnyOrder(A, B);
  }

  @Test
  void silenceResetsAFollowersStability() {
    respondHeartbeats(HEARTBEATS + 1, Map.of(A, 0L, B, 0L));
    respondHeartbeats(1, Map.of(A, 0L, B, 3 * SECOND));
    assertThat(steady.members()).containsExactly(A);
    respondHeartbeats(HEARTBEATS, Map.of(A, 0L, B, 0L));
    assertThat(steady.members()).containsExactly(A);
    respondHeartbeats(1, Map.of(A, 0L, B, 0L));
    assertThat(steady.members()).containsExactlyInAnyOrder(A, B);
  }

  @Test
  void aFormerLeaderHasNoStableFollowers() {
    respondHeartbeats(HEARTBEATS + 1, Map.of(A, 0L));
    respondHeartbeats(1, Map.of());
    respondHeartbeats(1, Map.of(A, 0L));
    assertThat(steady.members()).isEmpty();
  }
}
