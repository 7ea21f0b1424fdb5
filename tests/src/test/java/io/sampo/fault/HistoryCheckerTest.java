package io.sampo.fault;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.sampo.fault.ConsistencyViolation.Kind;
import io.sampo.fault.RecordedWrite.ObservedOutcome;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that the history checker finds real violations and reports no false ones. */
class HistoryCheckerTest {
  private static final long POINT = 7;
  private static final int WALKS = 200;

  private final History history = new History();

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # An acknowledged write is lost, even one that was only logged, or a key of a payload.
          LOST    | UPSERT 1 0 10, UPSERT 2 20 30, last 1
          LOST    | UPSERT 1 0 10 LOGGED, last 0
          LOST    | UPSERT 1 0 10, SET_A 2 20 30, last 1
          # A write that was only logged still comes before those after it.
          LOST    | UPSERT 1 0 10 LOGGED, UPSERT 2 20 30, last 1
          # A failed delete runs late.
          LOST    | DELETE_IF 1 0 10 FAILED, UPSERT 2 20 30, last 0
          # A deleted point is back, in the second case because a write was retried.
          BACK    | UPSERT 1 0 10, DELETE 2 20 30, last 1
          BACK    | UPSERT 1 0 100, read 1 10 20, DELETE 2 30 40, last 1
          STALE   | UPSERT 1 0 10, UPSERT 2 20 30, read 1 31 40
          # A value is from the future, nobody wrote it, or its write was never sent.
          MADE_UP | read 1 0 10, UPSERT 1 20 30
          MADE_UP | UPSERT 1 20 30, read 9 40 50
          MADE_UP | UPSERT 1 0 10 REJECTED, last 1
          """)
  void findsWhatNoOrderExplains(Kind violation, String operations) {
    play(operations);
    assertThat(found()).containsExactly(violation);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # What is unknown may happen at any time, or never.
          UPSERT 1 0 10 UNKNOWN, UPSERT 2 20 30, read 2 40 50, read 1 60 70, last 1
          # A write that has failed or is only logged may become visible late.
          UPSERT 1 0 10 FAILED, read 0 20 30, last 1
          UPSERT 1 0 10 LOGGED, read 0 20 30, last 1
          # Changes at the same time come in any order.
          UPSERT 1 0 20, DELETE 2 10 30, read 1 40 50, read 0 40 50
          # A read during a write sees either value.
          UPSERT 1 0 10, UPSERT 2 20 40, read 1 30 35, read 2 30 35, read 1 39 60
          # A payload that was only logged may have found no point.
          OVERWRITE 1 0 10 LOGGED, last 0
          """)
  void acceptsWhatSomeOrderExplains(String operations) {
    play(operations);
    assertThat(found()).isEmpty();
  }

  @Test
  void findsAPointThatGoesBackInTimeUnlessItsWritesOverlap() {
    play("UPSERT 1 0 10, UPSERT 2 20 30, UPSERT 3 25 35, DELETE 4 12 15");
    assertThat(regression(1, 0, 2)).isEmpty();
    assertThat(regression(2, 0)).as("no later deletion").isPresent();
    play("DELETE 5 40 50");
    assertThat(regression(1, 1, 3, 2, 0)).isEmpty();
    assertThat(regression(2, 1)).isPresent();
    assertThat(regression(2, 0, 1)).isPresent();
    assertThat(regression(2, 0, 2)).isPresent();
  }

  /** Checks a sequence of received versions, in which 0 is a deletion. */
  private Optional<ConsistencyViolation> regression(long... versions) {
    var states = LongStream.of(versions).mapToObj(HistoryCheckerTest::point);
    return history.findRegression(
        states.map(state -> new RecordedRead(POINT, state, 100, 110, false, "test")).toList());
  }

  @Test
  void findsAPointThatIsGoneAlthoughItWasChanged() {
    play("UPSERT 1 0 10, DELETE 2 20 30, OVERWRITE 3 40 50, last 0");
    assertThat(history.contradictions())
        .extracting(ConsistencyViolation::kind, ConsistencyViolation::changed)
        .containsExactly(tuple(Kind.GONE, 40L));
  }

  @Test
  void findsAReadThatIsStalerThanAPartitionAllows() { // The second write is 7 seconds old at
    // 7000000030.
    play("UPSERT 1 0 10, UPSERT 2 20 30, UPSERT 3 7000000010 7000000020");
    play(
        "read 1 7000000030 7000000040, read 2 7000000031 7000000040, read 1 7000000031 7000000040");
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
  void findsATornPoint() {
    play("UPSERT 1 0 30, UPSERT 2 0 30");
    var torn = Optional.of(new ExpectedPoint(2, Map.of("n", 1L)));
    history.add(new RecordedRead(POINT, torn, 1_000, 1_010, true, "test"));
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
        now = change(kind, value, now);
      }
      var heard = unheard ? ObservedOutcome.UNKNOWN : ObservedOutcome.APPLIED;
      var write = new PointWrite(kind, Set.of(POINT), value, 0);
      walked.add(write.recorded(begin, unheard ? begin : end, heard, "walk"));
    }
    walked.add(new RecordedRead(POINT, now, 10_000, 10_001, true, "walk"));
    return walked;
  }

  /** Returns a point after a write whose condition holds. */
  private static Optional<ExpectedPoint> change(
      RecordedWrite.Kind kind, long value, Optional<ExpectedPoint> before) {
    return switch (kind) {
      case UPSERT, UPSERT_IF, INSERT -> point(value);
      case OVERWRITE -> before.map(old -> new ExpectedPoint(old.vector(), Map.of("o", value)));
      case SET_A -> before.map(old -> with(old, "a", value));
      case SET_B -> before.map(old -> with(old, "b", value));
      case SET_N, SET_N_IF -> before.map(old -> with(old, "n", value));
      case DELETE, DELETE_IF -> Optional.empty();
    };
  }

  private static ExpectedPoint with(ExpectedPoint old, String key, long value) {
    var payload = new TreeMap<>(old.payload());
    payload.put(key, value);
    return new ExpectedPoint(old.vector(), payload);
  }

  /**
   * Adds operations to the history. Each has a kind, a value, a beginning, an end, and perhaps an
   * outcome other than {@code APPLIED}. The {@code last} read follows all others.
   */
  private void play(String operations) {
    for (var operation : operations.split(", ", -1)) {
      var words =
          (operation + (operation.startsWith("last") ? " 1000 1010" : " APPLIED")).split(" ", -1);
      long value = Long.parseLong(words[1]);
      long begin = Long.parseLong(words[2]);
      long end = Long.parseLong(words[3]);
      if (words[0].matches("read|last")) {
        history.add(
            new RecordedRead(POINT, point(value), begin, end, words[0].equals("last"), "test"));
      } else {
        var write = new PointWrite(RecordedWrite.Kind.valueOf(words[0]), Set.of(POINT), value, 0);
        history.add(write.recorded(begin, end, ObservedOutcome.valueOf(words[4]), "test"));
      }
    }
  }

  /** Returns an upserted point, or none for 0. */
  private static Optional<ExpectedPoint> point(long number) {
    return Optional.of(new ExpectedPoint(number, Map.of("n", number))).filter(_ -> number > 0);
  }

  private Iterable<Kind> found() {
    return history.contradictions().stream().map(ConsistencyViolation::kind).toList();
  }
}
