package io.sampo.cluster.control.formation;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PeerClockSkewTrackerTest {
  private static final long NOW = 1_800_000_000_000L;
  private static final long YEAR = Duration.ofDays(365).toMillis();
  private static final PeerId B = new PeerId(2);
  private static final PeerId C = new PeerId(3);

  private final PeerClockSkewTracker clocks = new PeerClockSkewTracker();

  private static long nanos(long millis) {
    return Duration.ofMillis(millis).toNanos();
  }

  @Test
  void theLocalClockCountsUntilAPeerIsHeardAndWhileTheSkewIsSmall() {
    assertThat(clocks.bounded(NOW + YEAR, 0)).isEqualTo(NOW + YEAR);

    clocks.recordHeartbeat(B, NOW - 9_000, NOW, 0);

    assertThat(clocks.bounded(NOW, 0)).isEqualTo(NOW);
    assertThat(clocks.skews(NOW, 0)).isEmpty();
  }

  @Test
  void twoPeersBothUseTheEarlierClock() {
    var ahead = new PeerClockSkewTracker();
    ahead.recordHeartbeat(C, NOW, NOW + YEAR, 0);
    clocks.recordHeartbeat(B, NOW + YEAR, NOW, 0);

    assertThat(ahead.bounded(NOW + YEAR + 7, nanos(7))).isEqualTo(NOW + 7);
    assertThat(clocks.bounded(NOW + 7, nanos(7))).isEqualTo(NOW + 7);
    assertThat(ahead.skews(NOW + YEAR, 0)).isEqualTo(Map.of(C, Duration.ofMillis(-YEAR)));
    assertThat(clocks.skews(NOW, 0)).isEqualTo(Map.of(B, Duration.ofMillis(YEAR)));
  }

  @Test
  void twoOfThreePeersOutvoteAClockThatIsBehind() {
    clocks.recordHeartbeat(B, NOW, NOW - YEAR, 0);
    clocks.recordHeartbeat(C, NOW, NOW - YEAR, 0);

    assertThat(clocks.bounded(NOW - YEAR, 0)).isEqualTo(NOW);
  }

  @Test
  void aJumpOfTheLocalClockIsBoundedWithoutAnotherHeartbeat() {
    long hour = Duration.ofHours(1).toMillis();
    clocks.recordHeartbeat(B, NOW, NOW, 0);

    assertThat(clocks.bounded(NOW + hour + YEAR, nanos(hour))).isEqualTo(NOW + hour);
  }

  @Test
  void aHeartbeatThatWaitedInASocketIsNoSkew() {
    clocks.recordHeartbeat(B, NOW, NOW, 0);
    clocks.recordHeartbeat(B, NOW + 250, NOW + 60_000, nanos(60_000));

    assertThat(clocks.bounded(NOW + 60_000, nanos(60_000))).isEqualTo(NOW + 60_000);
    assertThat(clocks.skews(NOW + 60_000, nanos(60_000))).isEmpty();
  }

  @Test
  void aClockThatWonATieStopsCountingWithItsPeer() {
    clocks.recordHeartbeat(B, NOW - YEAR, NOW, 0);

    assertThat(clocks.bounded(NOW + 1_000, nanos(1_000))).isEqualTo(NOW + 1_000 - YEAR);
    assertThat(clocks.bounded(NOW + 6_000, nanos(6_000))).isEqualTo(NOW + 6_000);
  }

  @Test
  void aPeerThatIsLeftAloneKeepsTheTimeOnWhichBothAgreed() {
    clocks.recordHeartbeat(B, NOW, NOW, 0);
    clocks.recordHeartbeat(B, NOW + 250 - YEAR, NOW + 250 + YEAR, nanos(250));

    assertThat(clocks.bounded(NOW + 6_000 + YEAR, nanos(6_000))).isEqualTo(NOW + 6_000);
  }

  @Test
  void deadlinesFromBeforeAndAfterAStepBackBothKeepTheirLength() {
    clocks.recordHeartbeat(B, NOW, NOW, 0);
    clocks.recordHeartbeat(B, NOW + 250 - YEAR, NOW + 250, nanos(250));

    for (long deadline : new long[] {NOW + 300, NOW + 300 - YEAR}) {
      assertThat(clocks.hasPassed(B, deadline, nanos(290))).contains(false);
      assertThat(clocks.hasPassed(B, deadline, nanos(310))).contains(true);
    }
    assertThat(clocks.hasPassed(C, NOW, 0)).isEmpty();
  }

  @Test
  void aStepBackOfTheLocalClockIsKnownUntilAllPeersFollowIt() {
    clocks.recordHeartbeat(B, NOW, NOW, 0);

    assertThat(clocks.hasSteppedBack(NOW + 100, nanos(100))).isFalse();
    assertThat(clocks.hasSteppedBack(NOW - 3_000, nanos(200))).isTrue();
    assertThat(clocks.hasSteppedBack(NOW + 6_800, nanos(10_000))).isTrue();
    assertThat(clocks.hasSteppedBack(NOW + 16_800, nanos(20_000))).isFalse();
  }

  @Test
  void aCorrectedClockEndsTheSkew() {
    clocks.recordHeartbeat(B, NOW + YEAR, NOW, 0);
    for (long millis = 250; millis <= 11_000; millis += 250) {
      clocks.recordHeartbeat(B, NOW + millis, NOW + millis, nanos(millis));
    }

    assertThat(clocks.skews(NOW + 11_000, nanos(11_000))).isEmpty();
  }
}
