package io.sampo.fault;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.sampo.fault.ConsistencyViolation.Kind;
import io.sampo.fault.RecordedWrite.ObservedOutcome;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Tests that the history checker finds real violations and reports no false ones. */
class HistoryCheckerTest {
  private static final long POINT = 7;
  private static final int WALKS = 200;

  private final History history = new History();

  @Test
  void findsAnAcknowledgedWriteThatIsLost() {
    write(RecordedWrite.Kind.UPSERT, 1, 0, 10, ObservedOutcome.APPLIED);
    write(RecordedWrite.Kind.UPSERT, 2, 20, 30, ObservedOutcome.APPLIED);
    last(point(1));

    assertThat(found()).containsExactly(Kind.LOST);
  }

  @Test
  void findsAPointThatGoesBackInTimeUnlessItsWritesOverlap() {
    write(RecordedWrite.Kind.UPSERT, 1, 0, 10, ObservedOutcome.APPLIED);
    write(RecordedWrite.Kind.UPSERT, 2, 20, 30, ObservedOutcome.APPLIED);
    write(RecordedWrite.Kind.UPSERT, 3, 25, 35, ObservedOutcome.APPLIED);

    write(RecordedWrite.Kind.DELETE, 4, 12, 15, ObservedOutcome.APPLIED);
    assertThat(regression(1, 0, 2)).isEmpty();
    assertThat(regression(2, 0)).as("no later deletion").isPresent();

    write(RecordedWrite.Kind.DELETE, 5, 40, 50, ObservedOutcome.APPLIED);
    assertThat(regression(1, 1, 3, 2, 0)).isEmpty();
    assertThat(regression(2, 1)).isPresent();
    assertThat(regression(2, 0, 1)).isPresent();
    assertThat(regression(2, 0, 2)).isPresent();
  }

  /** Checks a sequence of received versions, in which 0 is a deletion. */
  private Optional<ConsistencyViolation> regression(long... versions) {
    return history.findRegression(
        LongStream.of(versions)
            .mapToObj(version ->
                new RecordedRead(
                    POINT, point(version).filter(_ -> version > 0), 100, 110, false, "test"))
            .toList());
  }

  @Test
  void findsThatAWriteThatWasOnlyLoggedIsLost() {
    write(RecordedWrite.Kind.UPSERT, 1, 0, 10, ObservedOutcome.LOGGED);
    last(Optional.empty());

    assertThat(found()).containsExactly(Kind.LOST);
  }

  @Test
  void findsALostKeyOfThePayload() {
    write(RecordedWrite.Kind.UPSERT, 1, 0, 10, ObservedOutcome.APPLIED);
    write(RecordedWrite.Kind.SET_A, 2, 20, 30, ObservedOutcome.APPLIED);
    last(point(1));

    assertThat(found()).containsExactly(Kind.LOST);
  }

  @Test
  void findsAPointThatIsGoneAlthoughItWasChanged() {
    write(RecordedWrite.Kind.UPSERT, 1, 0, 10, ObservedOutcome.APPLIED);
    write(RecordedWrite.Kind.DELETE, 2, 20, 30, ObservedOutcome.APPLIED);
    write(RecordedWrite.Kind.OVERWRITE, 3, 40, 50, ObservedOutcome.APPLIED);
    last(Optional.empty());

    assertThat(history.contradictions())
        .extracting(ConsistencyViolation::kind, ConsistencyViolation::changed)
        .containsExactly(tuple(Kind.GONE, 40L));
  }

  @Test
  void findsADeletedPointThatIsBack() {
    write(RecordedWrite.Kind.UPSERT, 1, 0, 10, ObservedOutcome.APPLIED);
    write(RecordedWrite.Kind.DELETE, 2, 20, 30, ObservedOutcome.APPLIED);
    last(point(1));

    assertThat(found()).containsExactly(Kind.BACK);
  }

  @Test
  void findsAStaleRead() {
    write(RecordedWrite.Kind.UPSERT, 1, 0, 10, ObservedOutcome.APPLIED);
    write(RecordedWrite.Kind.UPSERT, 2, 20, 30, ObservedOutcome.APPLIED);
    read(point(1), 31, 40);

    assertThat(found()).containsExactly(Kind.STALE);
  }

  @Test
  void findsAReadThatIsStalerThanAPartitionAllows() {
    long bound = 30 + Duration.ofSeconds(7).toNanos();
    write(RecordedWrite.Kind.UPSERT, 1, 0, 10, ObservedOutcome.APPLIED);
    write(RecordedWrite.Kind.UPSERT, 2, 20, 30, ObservedOutcome.APPLIED);
    write(RecordedWrite.Kind.UPSERT, 3, bound - 20, bound - 10, ObservedOutcome.APPLIED);
    read(point(1), bound, bound + 10);
    read(point(2), bound + 1, bound + 10);
    read(point(1), bound + 1, bound + 10);

    assertThat(found()).containsExactlyInAnyOrder(Kind.STALE, Kind.STALE, Kind.OUTDATED);
  }

  @Test
  void findsASecondWinnerAndALoserThatHasChangedItsJob() {
    var open = Map.of("n", 0L);
    var won = new Claims.Claim(1, 1, 200, 0);
    var lost = new Claims.Claim(1, 2, 409, 0);
    var unknown = new Claims.Claim(1, 3, 503, 0);
    var mixed = Map.of("n", 1L, "by1", 1L, "by3", 3L);

    assertThat(Claims.isExplained(won.payload(), List.of(won, lost, unknown))).isTrue();
    assertThat(Claims.isExplained(unknown.payload(), List.of(lost, unknown))).isTrue();
    assertThat(Claims.isExplained(open, List.of(unknown))).isTrue();
    assertThat(Claims.isExplained(won.payload(), List.of(won, new Claims.Claim(1, 4, 200, 1))))
        .isFalse();
    assertThat(Claims.isExplained(mixed, List.of(won, unknown))).isFalse();
    assertThat(Claims.isExplained(unknown.payload(), List.of(won, unknown))).isFalse();
    assertThat(Claims.isExplained(lost.payload(), List.of(lost, unknown))).isFalse();
    assertThat(Claims.isExplained(open, List.of(lost))).isFalse();
  }

  @Test
  void findsAValueThatNobodyWroteAndOneFromTheFuture() {
    read(point(1), 0, 10);
    write(RecordedWrite.Kind.UPSERT, 1, 20, 30, ObservedOutcome.APPLIED);
    read(point(9), 40, 50);

    assertThat(found()).containsExactly(Kind.MADE_UP, Kind.MADE_UP);
  }

  @Test
  void findsAWriteThatWasNeverSent() {
    write(RecordedWrite.Kind.UPSERT, 1, 0, 10, ObservedOutcome.REJECTED);
    last(point(1));

    assertThat(found()).containsExactly(Kind.MADE_UP);
  }

  @Test
  void findsATornPoint() {
    write(RecordedWrite.Kind.UPSERT, 1, 0, 30, ObservedOutcome.APPLIED);
    write(RecordedWrite.Kind.UPSERT, 2, 0, 30, ObservedOutcome.APPLIED);
    last(Optional.of(new ExpectedPoint(2, Map.of("n", 1L))));

    assertThat(found()).containsExactly(Kind.TORN);
  }

  @Test
  void findsReplicasThatDifferAndMissingOnes() {
    var same = Map.of(0, Map.of("peer 0", "3 points a", "peer 1", "3 points a"));
    var different = Map.of(0, Map.of("peer 0", "3 points a", "peer 1", "3 points b"));
    var alone = Map.of(0, Map.of("peer 0", "3 points a"));

    assertThat(ReplicatedCollection.areEqual(same, 1, 2)).isTrue();
    assertThat(ReplicatedCollection.areEqual(different, 1, 2)).isFalse();
    assertThat(ReplicatedCollection.areEqual(alone, 1, 2)).isFalse();
    assertThat(ReplicatedCollection.areEqual(same, 2, 2)).isFalse();
  }

  @Test
  void whatIsUnknownMayHappenAtAnyTimeOrNever() {
    write(RecordedWrite.Kind.UPSERT, 1, 0, 10, ObservedOutcome.UNKNOWN);
    write(RecordedWrite.Kind.UPSERT, 2, 20, 30, ObservedOutcome.APPLIED);
    read(point(2), 40, 50);
    read(point(1), 60, 70);
    last(point(1));

    assertThat(found()).isEmpty();
  }

  @Test
  void findsAFailedDeleteThatRunsLate() {
    write(RecordedWrite.Kind.DELETE_IF, 1, 0, 10, ObservedOutcome.FAILED);
    write(RecordedWrite.Kind.UPSERT, 2, 20, 30, ObservedOutcome.APPLIED);
    last(Optional.empty());

    assertThat(found()).containsExactly(Kind.LOST);
  }

  @Test
  void aFailedWriteMayBecomeVisibleLate() {
    write(RecordedWrite.Kind.UPSERT, 1, 0, 10, ObservedOutcome.FAILED);
    read(Optional.empty(), 20, 30);
    last(point(1));

    assertThat(found()).isEmpty();
  }

  @Test
  void findsARetriedWriteThatRevivesAPoint() {
    write(RecordedWrite.Kind.UPSERT, 1, 0, 100, ObservedOutcome.APPLIED);
    read(point(1), 10, 20);
    write(RecordedWrite.Kind.DELETE, 2, 30, 40, ObservedOutcome.APPLIED);
    last(point(1));

    assertThat(found()).containsExactly(Kind.BACK);
  }

  @Test
  void changesAtTheSameTimeComeInAnyOrder() {
    write(RecordedWrite.Kind.UPSERT, 1, 0, 20, ObservedOutcome.APPLIED);
    write(RecordedWrite.Kind.DELETE, 2, 10, 30, ObservedOutcome.APPLIED);
    read(point(1), 40, 50);
    read(Optional.empty(), 40, 50);

    assertThat(found()).isEmpty();
  }

  @Test
  void aReadDuringAWriteSeesEither() {
    write(RecordedWrite.Kind.UPSERT, 1, 0, 10, ObservedOutcome.APPLIED);
    write(RecordedWrite.Kind.UPSERT, 2, 20, 40, ObservedOutcome.APPLIED);
    read(point(1), 30, 35);
    read(point(2), 30, 35);
    read(point(1), 39, 60);

    assertThat(found()).isEmpty();
  }

  @Test
  void whatIsOnlyLoggedMayBeSeenLate() {
    write(RecordedWrite.Kind.UPSERT, 1, 0, 10, ObservedOutcome.LOGGED);
    read(Optional.empty(), 20, 30);
    last(point(1));

    assertThat(found()).isEmpty();
  }

  @Test
  void aWriteThatWasOnlyLoggedStillComesBeforeThoseAfterIt() {
    write(RecordedWrite.Kind.UPSERT, 1, 0, 10, ObservedOutcome.LOGGED);
    write(RecordedWrite.Kind.UPSERT, 2, 20, 30, ObservedOutcome.APPLIED);
    last(point(1));

    assertThat(found()).containsExactly(Kind.LOST);
  }

  @Test
  void aPayloadThatWasOnlyLoggedMayHaveFoundNoPoint() {
    write(RecordedWrite.Kind.OVERWRITE, 1, 0, 10, ObservedOutcome.LOGGED);
    last(Optional.empty());

    assertThat(found()).isEmpty();
  }

  @Test
  void reportsNoViolationForASequentialStore() {
    for (long seed = 0; seed < WALKS; seed++) {
      var walked = walk(new Random(seed));
      assertThat(walked.contradictions()).as("seed %d", seed).isEmpty();
    }
  }

  /**
   * Generates a random history in which each write takes effect atomically between its start and
   * end, or never.
   */
  private static History walk(Random random) {
    var walked = new History();
    Optional<ExpectedPoint> now = Optional.empty();
    for (int value = 1; value < 60; value++) {
      long at = value * 10L;
      long begin = at - random.nextInt(40);
      long end = at + random.nextInt(40);
      if (random.nextInt(3) == 0) {
        walked.add(new RecordedRead(POINT, now, begin, end, false, "walk"));
        continue;
      }
      var kinds = List.of(RecordedWrite.Kind.values());
      var kind = kinds.get(random.nextInt(kinds.size()));
      boolean missing = now.isEmpty() && !kind.isUnconditional();
      boolean lost = random.nextInt(8) == 0;
      boolean unheard = lost || missing || random.nextInt(8) == 0;
      if (!lost) {
        now = change(kind, value).apply(now);
      }
      walked.add(
          new RecordedWrite(
              kind,
              value,
              0,
              Set.of(POINT),
              begin,
              unheard ? begin : end,
              unheard ? ObservedOutcome.UNKNOWN : ObservedOutcome.APPLIED,
              "walk"));
    }
    walked.add(new RecordedRead(POINT, now, 10_000, 10_001, true, "walk"));
    return walked;
  }

  private static ExpectedPoint.Change change(RecordedWrite.Kind kind, long value) {
    return switch (kind) {
      case UPSERT, UPSERT_IF, INSERT -> ExpectedPoint.upsert(value);
      case OVERWRITE -> ExpectedPoint.overwritePayload(value);
      case SET_A -> ExpectedPoint.setPayload("a", value);
      case SET_B -> ExpectedPoint.setPayload("b", value);
      case SET_N, SET_N_IF -> ExpectedPoint.setPayload("n", value);
      case DELETE, DELETE_IF -> ExpectedPoint.delete();
    };
  }

  private void write(
      RecordedWrite.Kind kind, long value, long begin, long end, ObservedOutcome heard) {
    history.add(new RecordedWrite(kind, value, 0, Set.of(POINT), begin, end, heard, "test"));
  }

  private void read(Optional<ExpectedPoint> found, long begin, long end) {
    history.add(new RecordedRead(POINT, found, begin, end, false, "test"));
  }

  private void last(Optional<ExpectedPoint> found) {
    history.add(new RecordedRead(POINT, found, 1_000, 1_010, true, "test"));
  }

  private static Optional<ExpectedPoint> point(long number) {
    return ExpectedPoint.upsert(number).apply(Optional.empty());
  }

  private Iterable<Kind> found() {
    return history.contradictions().stream().map(ConsistencyViolation::kind).toList();
  }
}
