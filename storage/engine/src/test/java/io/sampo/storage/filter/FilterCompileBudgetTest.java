package io.sampo.storage.filter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Condition.Match;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.GeoPoint;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.shard.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The timeout tests ask for hours of work, so they hang unless the filter checks its deadline. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class FilterCompileBudgetTest {
  private static final Condition ODD = Condition.Field.match("odd", new Match.Bool(true));
  private static final Condition ABSENT = Condition.Field.match("n", new Match.Int(-1));

  @Test
  void manyUnindexedConditionsTimeOut() {
    timesOut(anyOf(10_000, ABSENT), TestRows.of("{'n':1}", "{'n':2}"));
  }

  @Test
  void manyConditionsWithoutPayloadTimeOut() {
    timesOut(anyOf(10_000, new Condition.HasVector("none")), TestRows.of("{}", "{}"));
  }

  @Test
  void aNestedFilterTimesOutWithinOneRow() {
    var elements = String.join(",", Collections.nCopies(200_000, "{'n':1}"));
    var rows = TestRows.of("{'a':[" + elements + "]}");
    var nested = Filter.must(new Condition.Nested(JsonPath.of("a"), anyOf(100_000, ABSENT)));

    isRejected(
        Rejection.Timeout.class,
        () -> FilterPlan.of(nested, rows, soon()).newTest(rows::payload).test(0));
  }

  @Test
  void compilationChecksTheTimeout() {
    var rows = TestRows.of("{'odd':true}").index("odd", "bool");
    var expired = Deadline.in("test", Duration.ofSeconds(-1));

    isRejected(Rejection.Timeout.class, () -> FilterPlan.of(Filter.must(ODD), rows, expired));
  }

  @Test
  void bitmapsBeyondTheBudgetAreRejected() {
    var rows = everyOtherRowOdd();

    isRejected(Rejection.TooLarge.class, () -> FilterPlan.of(anyOf(5_000, ODD), rows, reserving()));
    isRejected(
        Rejection.TooLarge.class,
        () -> FilterPlan.ofEach(Collections.nCopies(5_000, ODD), rows, reserving()));
  }

  @Test
  void aFilterThatIndexesResolveReleasesItsMemory() {
    var deadline = reserving();
    var excluded = new Filter(null, null, Collections.nCopies(500, ODD), null);

    var plan = FilterPlan.of(excluded, everyOtherRowOdd(), deadline);

    assertThat(plan.estimate()).isEqualTo(Cardinality.exactly(10_000));
    assertThat(deadline.memory().bytes()).isZero();
  }

  @Test
  void aLargePolygonTakesCandidatesFromTheIndexAndTestsThemPerRow() {
    var ring = new ArrayList<GeoPoint>();
    for (int i = 0; i < 1_000; i++) {
      ring.add(new GeoPoint(Math.cos(i * Math.TAU / 1_000), Math.sin(i * Math.TAU / 1_000)));
    }
    ring.add(ring.getFirst());
    var circle = new Condition.GeoPolygon(ring, List.of());
    var inside =
        new Condition.Field(
            JsonPath.of("at"), null, null, null, null, null, circle, null, null, null);
    var rows =
        TestRows.of(
                "{'at':{'lon':0.5,'lat':0.5}}",
                "{'at':{'lon':0.9,'lat':0.9}}",
                "{'at':{'lon':2,'lat':0}}",
                "{'at':[{'lon':2,'lat':0},{'lon':0,'lat':0}]}")
            .index("at", "geo");

    var plan = FilterPlan.of(Filter.must(inside), rows, TestRows.NO_TIMEOUT);

    assertThat(plan.exact()).isFalse();
    assertThat(plan.candidates()).containsExactly(0, 1, 3);
    assertThat(IntStream.range(0, 4).filter(plan.newTest(rows::payload))).containsExactly(0, 3);
  }

  private static Filter anyOf(int copies, Condition condition) {
    return new Filter(Collections.nCopies(copies, condition), null, null, null);
  }

  private static TestRows everyOtherRowOdd() {
    var rows = new TestRows();
    var payloads =
        List.of(FilterJson.payload("{\"odd\":false}"), FilterJson.payload("{\"odd\":true}"));
    for (int i = 0; i < 20_000; i++) {
      rows.add(PointId.num(i), payloads.get(i % 2));
    }
    return rows.index("odd", "bool");
  }

  private static Deadline reserving() {
    var budget = new MemoryBudget(8 << 20, Duration.ZERO);
    return TestRows.NO_TIMEOUT.reserving(budget.open(MemoryBudget.Use.REQUEST));
  }

  private static Deadline soon() {
    return Deadline.in("test", Duration.ofMillis(300));
  }

  private static void timesOut(Filter filter, TestRows rows) {
    isRejected(
        Rejection.Timeout.class,
        () -> {
          var test = FilterPlan.of(filter, rows, soon()).newTest(rows::payload);
          for (int i = 0; i < Integer.MAX_VALUE; i++) {
            test.test(i % 2);
          }
        });
  }

  private static void isRejected(Class<? extends Rejection> kind, ThrowingCallable work) {
    assertThatThrownBy(work)
        .isInstanceOfSatisfying(
            RejectedException.class, e -> assertThat(e.rejection()).isInstanceOf(kind));
  }
}
