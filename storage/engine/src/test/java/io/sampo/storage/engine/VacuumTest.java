package io.sampo.storage.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.ScriptedDisk;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.payload.Payloads;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.NewVector;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that space is reclaimed from segments with few but large rows. The timeout catches endless
 * merging.
 */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class VacuumTest {
  private static final int MB = 1 << 20;

  @TempDir Path folder;

  private EngineHarness rig() {
    return new EngineHarness(
        folder, EngineHarness.plain(2, Distance.DOT), new ScriptedDisk(), 256L * MB);
  }

  private static UpdateOperation upsert(
      long from, long to, Map<String, VectorValue> vectors, int payloadBytes) {
    var payload = Payloads.encode(Map.of("text", "x".repeat(payloadBytes)));
    return new UpdateOperation.Upsert(
        LongStream.range(from, to)
            .mapToObj(id -> new Point(PointId.num(id), vectors, payload))
            .toList());
  }

  private static UpdateOperation delete(long from, long to) {
    return new UpdateOperation.DeletePoints(
        LongStream.range(from, to).mapToObj(PointId::num).toList());
  }

  private static long bytesAfterMerges(EngineHarness rig) {
    rig.runBackground();
    return rig.engine().view().segments().stream().mapToLong(view -> view.segment().bytes()).sum();
  }

  private static void createMultivector(EngineHarness rig) {
    rig.apply(
        new UpdateOperation.CreateVectorName(
            "m", new NewVector.Dense(256, Distance.DOT, true, null)));
    rig.apply(upsert(0, 6, Map.of("m", new VectorValue.Multi(new float[MB / 4], 256)), 1));
  }

  @Test
  void aMergeThatWasQueuedBeforeTheShardClosedReadsNoFile() {
    var rig =
        new EngineHarness(
            folder, EngineHarness.plain(2, Distance.DOT), LocalDisk.INSTANCE, 256L * MB);
    rig.apply(upsert(0, 20, Map.of(), MB));
    rig.apply(delete(0, 10));
    rig.apply(delete(10, 11)); // not counted yet, since a merge is already queued

    rig.engine().unload();

    assertThat(rig.background()).isNotEmpty();
    assertThatCode(rig::runBackground).doesNotThrowAnyException();
  }

  @Test
  void overwritingOneLargePayloadKeepsTheShardSmall() {
    try (var rig = rig()) {
      for (int i = 0; i < 20; i++) {
        rig.apply(upsert(0, 1, Map.of(), MB));
        assertThat(bytesAfterMerges(rig)).isLessThan(8L * MB);
      }
      assertThat(rig.all()).hasSize(1);
    }
  }

  @Test
  void aFewLargeRowsAmongManySmallOnesAreReclaimedAfterARestart() {
    try (var rig = rig()) {
      rig.apply(upsert(0, 5, Map.of(), MB));
      rig.apply(upsert(5, 2000, Map.of(), 1));
      rig.apply(delete(0, 5));
      rig.flush();
      rig.reopen();

      assertThat(bytesAfterMerges(rig)).isLessThan(MB);
      assertThat(rig.all()).hasSize(1995);
    }
  }

  @Test
  void manySmallRowsAmongLargeOnesAreNotWorthAMerge() {
    try (var rig = rig()) {
      rig.apply(upsert(0, 6, Map.of(), MB));
      rig.apply(upsert(6, 500, Map.of(), 1));
      rig.apply(delete(6, 500));

      assertThat(rig.background()).isEmpty();
    }
  }

  @Test
  void deletedMultivectorsAreReclaimed() {
    try (var rig = rig()) {
      createMultivector(rig);
      rig.apply(delete(1, 6));

      assertThat(bytesAfterMerges(rig)).isBetween((long) MB, 2L * MB);
    }
  }

  @Test
  void theVectorsOfADeletedNameAreReclaimed() {
    try (var rig = rig()) {
      createMultivector(rig);
      rig.apply(new UpdateOperation.DeleteVectorName("m"));

      assertThat(bytesAfterMerges(rig)).isLessThan(MB);
      assertThat(rig.all()).hasSize(6);
    }
  }
}
