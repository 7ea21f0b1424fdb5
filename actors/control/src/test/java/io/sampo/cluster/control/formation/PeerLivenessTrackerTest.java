package io.sampo.cluster.control.formation;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.raft.MemberId;
import io.sampo.shard.core.HealthPolicy;
import io.sampo.shard.model.Fitness;
import io.sampo.shard.model.PeerHealth;
import io.sampo.shard.model.PeerUse;
import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PeerLivenessTrackerTest {
  private static final PeerId PEER = new PeerId(1);
  private static final MemberId A = MemberId.of(PEER, 0);
  private static final MemberId B = MemberId.of(new PeerId(2), 0);
  private static final Duration LIMIT = Duration.ofMillis(2500);

  private final PeerLivenessTracker liveness = new PeerLivenessTracker(LIMIT);
  private long now;

  private void pass(long millis) {
    now += Duration.ofMillis(millis).toNanos();
  }

  /** Advances the clock by {@code millis}, ticking the failure detector every 100 ms. */
  private void beat(long millis) {
    for (long passed = 0; passed < millis; passed += 100) {
      pass(100);
      liveness.tick(now);
    }
  }

  private boolean allows(PeerUse use, MemberId member) {
    return HealthPolicy.fitness(use, liveness.health(member, now), () -> true) != Fitness.UNFIT;
  }

  private boolean isLost(MemberId member) {
    return liveness.canJudge(member, now) && !allows(PeerUse.COORDINATE, member);
  }

  private void hear(MemberId member) {
    hear(member, 0, Optional.empty());
  }

  private void hear(MemberId member, long logAgeMillis, Optional<Heartbeat.Control> control) {
    liveness.recordHeartbeat(
        new Heartbeat(member, 0, logAgeMillis, true, 0, control, PeerHealth.Report.NORMAL), now, 0);
  }

  /**
   * Delivers a heartbeat sent at {@code itsMillis} on the sender's clock and received at {@code
   * ownMillis} on the local clock.
   */
  private void hear(MemberId member, long itsMillis, long ownMillis) {
    liveness.recordHeartbeat(
        new Heartbeat(member, itsMillis, 0, true, 0, Optional.empty(), PeerHealth.Report.NORMAL),
        now,
        ownMillis);
  }

  private void hearFor(long millis) {
    for (long passed = 0; passed < millis; passed += 100) {
      beat(100);
      hear(A);
    }
  }

  @Test
  void failuresWhileHeartbeatsArriveShowALinkThatWorksOneWay() {
    hearFor(5000);
    long firstFailure = now;
    hearFor(500);
    assertThat(liveness.wasHeardDuring(A, firstFailure, now)).isFalse();
    hearFor(500);
    assertThat(liveness.wasHeardDuring(A, firstFailure, now)).isTrue();
  }

  @Test
  void failuresAroundARestartDoNotShowALinkThatWorksOneWay() {
    hearFor(5000);
    long firstFailure = now;
    beat(2000);
    assertThat(liveness.wasHeardDuring(A, firstFailure, now)).isFalse();
    beat(2000);
    long lastFailure = now;
    hearFor(2000);
    assertThat(liveness.wasHeardDuring(A, firstFailure, now)).isFalse();
    hearFor(3000);
    assertThat(liveness.wasHeardDuring(A, firstFailure, lastFailure)).isFalse();
    assertThat(liveness.wasHeardDuring(A, firstFailure, now)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 1L << 60, -(1L << 60), Long.MAX_VALUE - 1_000_000_000, Long.MIN_VALUE})
  void silenceIsLossWhereverTheClockBegins(long start) {
    now = start;
    hear(A);
    assertThat(allows(PeerUse.CALL, A)).isTrue();
    assertThat(isLost(A)).isFalse();

    beat(2400);
    assertThat(allows(PeerUse.CALL, A)).isTrue();
    assertThat(isLost(A)).isFalse();

    beat(100);
    assertThat(allows(PeerUse.CALL, A)).isFalse();
    assertThat(isLost(A)).isTrue();
    assertThat(liveness.heartbeat(A, now)).isEmpty();
    assertThat(liveness.age(A, now)).contains(LIMIT);

    hear(A);
    assertThat(allows(PeerUse.CALL, A)).isTrue();
    assertThat(isLost(A)).isFalse();
  }

  @Test
  void whoLeavesItsShardsClosedIsAliveAndOpensNone() {
    assertThat(allows(PeerUse.HOLD, A)).isFalse();
    liveness.recordHeartbeat(
        new Heartbeat(
            A,
            0,
            0,
            true,
            0,
            Optional.empty(),
            PeerHealth.Report.NORMAL.with(PeerHealth.Mode.RECOVERY)),
        now,
        0);
    assertThat(allows(PeerUse.CALL, A)).isTrue();
    assertThat(allows(PeerUse.HOLD, A)).isFalse();
    hear(A);
    assertThat(allows(PeerUse.HOLD, A)).isTrue();
  }

  @Test
  void aPeerWithoutHeartbeatsIsNeitherAliveNorLost() {
    beat(10_000);
    assertThat(allows(PeerUse.CALL, A)).isFalse();
    assertThat(isLost(A)).isFalse();
    assertThat(liveness.age(A, now)).isEmpty();
  }

  @Test
  void aPeerLeaderlessForSeveralElectionsIsLostDespiteHeartbeats() {
    for (int beats = 0; beats < 74; beats++) {
      hear(A);
      liveness.recordHeartbeat(
          new Heartbeat(B, 0, 0, false, 0, Optional.empty(), PeerHealth.Report.NORMAL), now, 0);
      beat(100);
    }
    assertThat(isLost(B)).isFalse();
    for (int beats = 0; beats < 2; beats++) {
      hear(A);
      liveness.recordHeartbeat(
          new Heartbeat(B, 0, 0, false, 0, Optional.empty(), PeerHealth.Report.NORMAL), now, 0);
      beat(100);
    }
    assertThat(isLost(A)).isFalse();
    assertThat(isLost(B)).isTrue();
    hear(B);
    assertThat(isLost(B)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(longs = {0, -(1L << 60)})
  void afterAPauseOfItsOwnNobodyIsLostUntilTheGraceIsOver(long start) {
    now = start;
    liveness.tick(now);
    hear(A);
    hear(B);
    beat(100);

    pass(60_000);
    liveness.tick(now);

    assertThat(isLost(A)).isFalse();
    assertThat(allows(PeerUse.CALL, A)).isTrue();
    assertThat(liveness.stalls()).isEqualTo(1);
    hear(B);
    beat(2500);
    assertThat(isLost(A)).isTrue();
  }

  @Test
  void silenceBeforeAPauseIsForgivenForTheGraceOnly() {
    liveness.tick(now);
    hear(A);
    beat(2400);
    pass(600);
    liveness.tick(now);

    assertThat(isLost(A)).isFalse();
    beat(600);
    assertThat(isLost(A)).isFalse();
    beat(100);
    assertThat(isLost(A)).isTrue();
  }

  @Test
  void aPauseDoesNotBringTheDeadBack() {
    liveness.tick(now);
    hear(A);
    beat(60_000);
    pass(600);
    liveness.tick(now);

    assertThat(allows(PeerUse.CALL, A)).isFalse();
    assertThat(liveness.heartbeat(A, now)).isEmpty();
    beat(700);
    assertThat(isLost(A)).isTrue();
  }

  @Test
  void aSignThatCameJustBeforeTheLateBeatIsNotFromTheFuture() {
    liveness.tick(now);
    pass(5_000);
    hear(A);
    liveness.tick(now);

    assertThat(liveness.age(A, now)).contains(Duration.ZERO);
  }

  @Test
  void aBeatThatIsALittleLateIsNoPause() {
    liveness.tick(now);
    hear(A);
    pass(500);
    liveness.tick(now);
    assertThat(liveness.stalls()).isZero();
  }

  @Test
  void whoWasPausedIsAwakeOnlyWhenAllThatListenKnow() {
    assertThat(liveness.isAwake(now)).as("before the first beat").isTrue();
    beat(1_000);
    pass(500);
    assertThat(liveness.isAwake(now)).isTrue();
    pass(1);
    assertThat(liveness.isAwake(now)).isFalse();

    var awakeMeanwhile = new ArrayList<Boolean>();
    liveness.onStall(Runnable::run, () -> awakeMeanwhile.add(liveness.isAwake(now)));
    liveness.tick(now);

    assertThat(awakeMeanwhile).containsExactly(false);
    assertThat(liveness.isAwake(now)).isTrue();
  }

  @Test
  void slowListenerDelaysWakingButCausesNoFurtherPause() {
    var tasks = new ArrayList<Runnable>();
    liveness.onStall(tasks::add, () -> {});
    beat(1_000);
    pass(501);
    liveness.tick(now);

    beat(2_000);
    assertThat(liveness.stalls()).isOne();
    assertThat(liveness.isAwake(now)).isFalse();

    tasks.forEach(Runnable::run);
    assertThat(liveness.isAwake(now)).isTrue();
  }

  @Test
  void theAgeOfAHealthBeginsWithItsReportOrWithTheSilence() {
    var full = PeerHealth.Report.NORMAL.with(PeerHealth.Disk.FULL);
    hear(A);
    for (int beats = 0; beats < 3; beats++) {
      beat(1000);
      liveness.recordHeartbeat(new Heartbeat(A, 0, 0, true, 0, Optional.empty(), full), now, 0);
    }
    assertThat(liveness.health(A, now))
        .isEqualTo(new PeerHealth(PeerHealth.Contact.HEARD, full, Duration.ofSeconds(2)));

    beat(5000);
    assertThat(liveness.health(A, now))
        .isEqualTo(
            new PeerHealth(
                PeerHealth.Contact.SILENT, PeerHealth.Report.NORMAL, Duration.ofSeconds(5)));
  }

  @Test
  void aWedgedLogThreadIsALoss() {
    hear(A, 7_999, Optional.empty());
    assertThat(isLost(A)).isFalse();
    hear(A, 8_000, Optional.empty());
    assertThat(isLost(A)).isTrue();
    assertThat(allows(PeerUse.CALL, A)).isTrue(); // the peer can still serve reads
  }

  @Test
  void theOffsetIsThatOfTheFastestMessage() {
    hear(A, 1_000, 4_050);
    hear(A, 2_000, 5_003);
    hear(A, 3_000, 6_200);
    assertThat(liveness.onOwnClock(Instant.ofEpochMilli(10_000), PEER))
        .isEqualTo(Instant.ofEpochMilli(13_003));
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 1L << 60, -(1L << 60)})
  void aClockThatIsSetBackIsFollowedAfterTwoWindows(long start) {
    now = start;
    long own = 0;
    for (; own < 6_000; own += 100) {
      hear(A, own, own);
      pass(100);
    }
    for (; own < 17_000; own += 100) {
      hear(A, own - 3_600_000, own);
      pass(100);
    }
    assertThat(liveness.onOwnClock(Instant.EPOCH, PEER)).isEqualTo(Instant.ofEpochSecond(3600));
  }

  @Test
  void aClockThatIsSetForwardIsFollowedAtOnce() {
    hear(A, 0, 0);
    pass(100);
    hear(A, 3_600_100, 100);
    assertThat(liveness.onOwnClock(Instant.ofEpochSecond(3600), PEER)).isEqualTo(Instant.EPOCH);
  }

  @Test
  void theClockOfAPeerIsThatOfItsLatestLife() {
    for (int life = 0; life < 20; life++) {
      hear(MemberId.of(PEER, life), 0, 1_000L * life);
      pass(100);
    }
    assertThat(liveness.onOwnClock(Instant.EPOCH, PEER)).isEqualTo(Instant.ofEpochSecond(19));
  }

  @Test
  void aPeerWithoutHeartbeatsHasNoClockOffset() {
    assertThat(liveness.onOwnClock(Instant.EPOCH, PEER)).isEqualTo(Instant.EPOCH);
  }

  @Test
  void actorSystemsHaveOwnersAlsoWhenTheyAreGone() {
    hear(A, 0, Optional.of(new Heartbeat.Control("pekko://a", 7, 1, true)));
    hear(B, 0, Optional.of(new Heartbeat.Control("pekko://b", 8, 1, true)));
    hear(A, 0, Optional.of(new Heartbeat.Control("pekko://a", 9, 0, false)));
    beat(60_000);

    assertThat(liveness.owner(7)).contains(A);
    assertThat(liveness.owner(8)).contains(B);
    assertThat(liveness.owner(9)).contains(A);
    assertThat(liveness.owner(10)).isEmpty();
  }

  @Test
  void heartbeatsThatWaitedDuringAPauseAreNoNews() {
    beat(4000);
    hear(A, 4000, 4000);
    assertThat(liveness.hasJustResumed(now)).isFalse();

    pass(2000);
    liveness.tick(now);
    hear(A, 4250, 6000);
    assertThat(liveness.hasJustResumed(now)).isTrue();
    assertThat(liveness.hasFreshHeartbeatsSinceResume(now, 6000)).isFalse();

    beat(100);
    hear(A, 6100, 6100);
    assertThat(liveness.hasFreshHeartbeatsSinceResume(now, 6100)).isTrue();
  }
}
