package io.sampo.cluster.standby;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.standby.PointComparison.Page;
import io.sampo.cluster.standby.PointComparison.Reading;
import io.sampo.cluster.standby.PointComparison.Version;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointWriteTimestamps;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.model.Stamp;
import io.sampo.storage.model.VectorValue;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests which points count as different, and when a shard key is read. */
class PointComparisonTest {
  private static final PointId ID = PointId.num(1);
  private static final List<ReplicatedPoint> ABSENT = List.of();
  private static final Version OLD = new Version(Map.of(), Map.of(), 1);
  private static final Version NEW = new Version(Map.of(), Map.of(), 2);
  private static final Page LAST = new Page(null, 16, null);
  private static final long REST = PointScan.REST.toNanos();

  private static List<ReplicatedPoint> point(float value, long time) {
    return List.of(
        new ReplicatedPoint(
            ID,
            PointWriteTimestamps.put(new Stamp(new PeerId(1), 1, time, time)),
            Payload.EMPTY,
            Map.of("v", new VectorValue.Dense(new float[] {value}))));
  }

  private static boolean differs(Reading first, Reading later) {
    return !PointComparison.findLasting(List.of(ID), first, later, Set.of("v")).isEmpty();
  }

  @Test
  void aWrongMissingOrExtraPointDiffers() {
    for (var reading :
        List.of(
            new Reading(point(1, 1), point(2, 1)),
            new Reading(ABSENT, point(2, 1)),
            new Reading(point(1, 1), ABSENT))) {
      assertThat(differs(reading, reading)).as("%s", reading).isTrue();
    }
  }

  @Test
  void stampsAndDeletedVectorsAreNoDifference() {
    var copied = new Reading(point(1, 9), point(1, 1));
    assertThat(differs(copied, copied)).isFalse();
    var other = new Reading(point(1, 1), point(2, 1));
    assertThat(PointComparison.findLasting(List.of(ID), other, other, Set.of())).isEmpty();
  }

  @Test
  void aPointThatIsWrittenBackAndForthDoesNotDiffer() {
    assertThat(
            differs(new Reading(point(1, 1), point(2, 2)), new Reading(point(1, 3), point(2, 4))))
        .isFalse();
    assertThat(differs(new Reading(point(1, 1), ABSENT), new Reading(point(1, 3), ABSENT)))
        .isFalse();
    assertThat(differs(new Reading(ABSENT, point(1, 1)), new Reading(ABSENT, point(1, 3))))
        .isFalse();
  }

  @Test
  void aKeyIsReadAgainOnlyAfterAChangeAndARest() {
    var scan = PointScan.start(OLD, 0).advance(LAST, OLD, 0);

    assertThat(scan.isBehind(OLD, 1000 * REST)).isFalse();
    assertThat(scan.isDue(NEW, REST - 1)).isFalse();
    assertThat(scan.isDue(NEW, REST)).isTrue();
    assertThat(scan.isBehind(NEW, 1)).isTrue();
  }

  @Test
  void aSwitchoverNeedsOnePassThatBeganAfterItsStart() {
    var straddling = PointScan.start(OLD, 0).resume(NEW, 5).advance(LAST, NEW, 6);
    var repeated = straddling.resume(NEW, 7).advance(LAST, NEW, 8);

    assertThat(straddling.isBehind(NEW, 5)).isTrue();
    assertThat(repeated.isBehind(new Version(Map.of(), Map.of(), 3), 5)).isFalse();
  }

  @Test
  void aChangeDuringAPassNeedsAnotherOne() {
    var begun = PointScan.start(OLD, 0).advance(new Page(ID, 16, null), OLD, 0).resume(NEW, 0);
    assertThat(begun.after()).isEqualTo(ID);

    var ended = begun.advance(LAST, NEW, 0);

    assertThat(ended.isDue(NEW, REST)).isTrue();
    assertThat(ended.resume(NEW, REST)).isEqualTo(PointScan.start(NEW, REST));
  }

  @Test
  void aDifferenceStaysUntilItsPageIsEqual() {
    var wrong = PointId.num(2);
    var found =
        PointScan.start(OLD, 0)
            .advance(new Page(ID, 16, null), OLD, 0)
            .advance(new Page(null, 16, wrong), OLD, 0);
    assertThat(found.isDue(OLD, 1000 * REST)).isFalse();
    assertThat(found.isBehind(OLD, 1)).isTrue();
    assertThat(found.isBehind(OLD, 0)).isFalse();

    var again = found.resume(NEW, REST);

    assertThat(again.after()).isEqualTo(ID);
    assertThat(again.differing()).isEqualTo(wrong);
    assertThat(again.advance(LAST, NEW, REST)).isEqualTo(PointScan.start(NEW, REST));
  }
}
