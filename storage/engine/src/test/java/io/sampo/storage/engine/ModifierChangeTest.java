package io.sampo.storage.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.model.Filter;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointVectors;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.Modifier;
import io.sampo.storage.schema.NewVector;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.SparseVectorParams;
import io.sampo.storage.schema.VectorsConfig;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ModifierChangeTest {
  private static final VectorValue WORD = new VectorValue.Sparse(new int[] {1}, new float[] {1});

  @TempDir Path folder;

  private static CollectionConfig config(Modifier modifier) {
    return EngineHarness.config(
        new VectorsConfig(false, Map.of()),
        Map.of("t", new SparseVectorParams(null, modifier)),
        OptimizersConfig.DEFAULTS);
  }

  private static void upsert(EngineHarness rig) {
    rig.apply(
        new UpdateOperation.Upsert(
            List.of(new Point(PointId.num(1), Map.of("t", WORD), Payload.EMPTY))));
  }

  private static float score(EngineHarness rig) {
    return rig.search("t", WORD, Filter.ALL, 1).getFirst().score();
  }

  @Test
  void searchesFollowTheConfiguredModifier() {
    try (var rig = new EngineHarness(folder, config(Modifier.IDF))) {
      upsert(rig);
      float weighted = score(rig);
      assertThat(weighted).isLessThan(1);
      rig.flush();

      rig.engine().configure(config(Modifier.NONE));
      assertThat(score(rig)).isEqualTo(1);
      rig.engine().configure(config(Modifier.IDF));
      assertThat(score(rig)).isEqualTo(weighted);
    }
    try (var rig = new EngineHarness(folder, config(Modifier.NONE))) {
      assertThat(score(rig)).as("the manifest has the earlier modifier").isEqualTo(1);
    }
  }

  @Test
  void replacesAndDeletesOlderVectorsAfterAChange() {
    var other = new VectorValue.Sparse(new int[] {7}, new float[] {2});
    var first = PointId.num(1);
    try (var rig = new EngineHarness(folder, config(Modifier.NONE))) {
      upsert(rig);
      rig.engine().configure(config(Modifier.IDF));

      rig.apply(
          new UpdateOperation.UpdateVectors(List.of(new PointVectors(first, Map.of("t", other)))));
      assertThat(rig.all().getFirst().vectors())
          .usingRecursiveComparison()
          .isEqualTo(Map.of("t", other));

      rig.apply(new UpdateOperation.DeleteVectors(List.of(first), List.of("t")));
      assertThat(rig.all().getFirst().vectors()).isEmpty();
    }
  }

  @Test
  void aReplayedCreationDoesNotUndoALaterChange() {
    try (var rig = new EngineHarness(folder, config(Modifier.NONE))) {
      rig.apply(new UpdateOperation.DeleteVectorName("t"));
      rig.apply(
          new UpdateOperation.CreateVectorName("t", new NewVector.Sparse(Modifier.IDF, null)));
      upsert(rig);

      assertThat(score(rig)).isEqualTo(1);
    }
  }
}
