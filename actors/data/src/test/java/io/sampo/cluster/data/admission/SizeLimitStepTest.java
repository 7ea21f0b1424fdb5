package io.sampo.cluster.data.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.data.strict.PointCountAndBytes;
import io.sampo.cluster.data.strict.StrictMode;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.CollectionParams;
import io.sampo.storage.schema.HnswConfig;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.StrictModeConfig;
import io.sampo.storage.schema.VectorsConfig;
import io.sampo.storage.schema.WalConfig;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class SizeLimitStepTest {
  private static final PointCountAndBytes ONE = new PointCountAndBytes(1, 0, 0);

  private final CollectionEntry entry =
      new CollectionEntry(
          "c", new UUID(0, 1), config(), Map.of(), new TreeMap<>(), List.of(), List.of(), 0);
  private final StrictMode mode = StrictMode.of(entry.config(), Map.of()).orElseThrow();
  private PointCountAndBytes held = PointCountAndBytes.NONE;
  private int requests;
  private final SizeLimitStep sizes =
      new SizeLimitStep(_ -> {
        requests++;
        return CompletableFuture.completedStage(held);
      });

  private static CollectionConfig config() {
    var tenPoints =
        new StrictModeConfig(
            true, null, null, null, null, null, null, null, null, null, null, null, 10L, null, null,
            null, null, null, null, null, null, null);
    return new CollectionConfig(
        new CollectionParams(
            VectorsConfig.NONE, Map.of(), 1, null, 1, 1, null, null, true, null, null, null, null),
        HnswConfig.DEFAULTS,
        OptimizersConfig.DEFAULTS,
        WalConfig.DEFAULTS,
        null,
        tenPoints,
        null,
        null);
  }

  private boolean admitted(PointCountAndBytes growth) {
    return !sizes.admit(entry, mode, growth).toCompletableFuture().isCompletedExceptionally();
  }

  @Test
  void shardsAreAskedOnlyWhenTheLimitMayBeReached() {
    for (int point = 0; point < 10; point++) {
      assertThat(admitted(ONE)).isTrue();
    }
    assertThat(requests).isEqualTo(1);
    held = new PointCountAndBytes(10, 0, 0);
    assertThat(admitted(ONE)).isFalse();
    assertThat(requests).isEqualTo(2);
  }

  @Test
  void aStaleSizeNeverRejectsAWrite() {
    held = new PointCountAndBytes(10, 0, 0);
    assertThat(admitted(ONE)).isFalse();
    held = new PointCountAndBytes(3, 0, 0);
    assertThat(admitted(ONE)).isTrue();
  }

  @Test
  void shardsThatCannotBeAskedHoldNothingUp() {
    var silent =
        new SizeLimitStep(_ -> CompletableFuture.failedStage(new IllegalStateException("away")));
    assertThat(silent.admit(entry, mode, ONE).toCompletableFuture()).isCompleted();
  }

  @Test
  void writesThroughOtherPeersAreEventuallyCounted() {
    assertThat(admitted(PointCountAndBytes.NONE)).isTrue();
    held = new PointCountAndBytes(10, 0, 0);
    int admitted = 0;
    while (admitted(PointCountAndBytes.NONE)) {
      admitted++;
    }
    assertThat(admitted).isEqualTo(SizeLimitStep.MAX_WRITES_PER_ESTIMATE);
  }
}
