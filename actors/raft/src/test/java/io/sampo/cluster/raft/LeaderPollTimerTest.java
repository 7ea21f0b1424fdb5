package io.sampo.cluster.raft;

import static io.sampo.cluster.raft.FakeGroup.following;
import static io.sampo.cluster.raft.FakeGroup.leading;
import static io.sampo.cluster.raft.FakeGroup.member;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class LeaderPollTimerTest {
  private static final Duration PERIOD = Duration.ofDays(1);
  private static final RaftMemberStatus FOLLOWER = following(member(1), Optional.of(member(2)));

  private static LeaderPollTimer settled(RaftGroup group) {
    var timer = LeaderPollTimer.following(group);
    for (int i = 0; i < LeaderPollTimer.POLLS_AFTER_CHANGE; i++) {
      assertThat(timer.nextDelay(PERIOD, false)).isEqualTo(PERIOD);
    }
    return timer;
  }

  @Test
  void onlyAnIdleFollowerOfALeaderPollsRarely() {
    var follower = settled(new FakeGroup(FOLLOWER));
    var leaderless = settled(new FakeGroup(following(member(1), Optional.empty())));
    var leader = settled(new FakeGroup(leading(member(1))));

    assertThat(follower.nextDelay(PERIOD, false)).isEqualTo(LeaderPollTimer.FOLLOWER_PERIOD);
    assertThat(follower.nextDelay(PERIOD, true)).isEqualTo(PERIOD);
    assertThat(leaderless.nextDelay(PERIOD, false)).isEqualTo(PERIOD);
    assertThat(leader.nextDelay(PERIOD, false)).isEqualTo(PERIOD);
  }

  @Test
  void aChangeOfStatusEndsTheWaitAndRestoresThePeriod() throws InterruptedException {
    var group = new FakeGroup(FOLLOWER);
    var timer = settled(group);

    group.see(() -> following(member(1), Optional.of(member(3))));
    timer.await(PERIOD, true);

    assertThat(timer.nextDelay(PERIOD, false)).isEqualTo(PERIOD);
  }
}
