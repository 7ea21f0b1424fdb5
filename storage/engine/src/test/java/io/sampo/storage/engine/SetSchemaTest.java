package io.sampo.storage.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.model.Payload;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.ShardSchema;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.operation.SchemaOperations;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.NewVector;
import io.sampo.storage.schema.VectorShape;
import io.sampo.storage.schema.VectorVersions;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SetSchemaTest {
  private static final VectorShape SHAPE = new VectorShape.Dense(2, Distance.DOT, false, null);
  private static final VectorValue VALUE = new VectorValue.Dense(new float[] {1, 2});
  private static final PointId ID = PointId.num(1);
  private static final UpdateOperation UPSERT =
      new UpdateOperation.Upsert(
          List.of(new Point(ID, Map.of("", VALUE, "v", VALUE), Payload.EMPTY)));

  @TempDir Path folder;

  private EngineHarness open() {
    return new EngineHarness(folder, EngineHarness.plain(2, Distance.DOT));
  }

  private static ShardSchema createdAt(long version) {
    return new ShardSchema(
        Map.of("", SHAPE, "v", SHAPE),
        new VectorVersions(version, version - 1, Map.of("v", version)),
        Map.of());
  }

  private static ShardSchema without(VectorVersions versions) {
    return new ShardSchema(Map.of("", SHAPE), versions, Map.of());
  }

  private static void set(EngineHarness rig, ShardSchema schema) {
    assertThat(rig.apply(new UpdateOperation.SetSchema(schema))).isEmpty();
  }

  @Test
  void keepsValuesUntilTheVectorIsCreatedAgain() {
    try (var rig = open()) {
      set(rig, createdAt(5));
      rig.apply(UPSERT);
      rig.flush();
      rig.reopen();

      set(rig, createdAt(5));
      assertThat(rig.all().getFirst().vectors()).containsOnlyKeys("", "v");
      set(rig, createdAt(9));
      assertThat(rig.all().getFirst().vectors()).containsOnlyKeys("");
      assertThat(rig.engine().schema()).isEqualTo(createdAt(9));
    }
  }

  @Test
  void ignoresVectorsOfAnOlderCatalog() {
    try (var rig = open()) {
      set(rig, createdAt(5));
      rig.apply(UPSERT);

      set(rig, without(VectorVersions.INITIAL));

      assertThat(rig.all().getFirst().vectors()).containsOnlyKeys("", "v");
      assertThat(without(VectorVersions.INITIAL).isMetBy(rig.engine().schema())).isTrue();
    }
  }

  @Test
  void keepsAVectorThatAPeerOfRelease03HasWrittenAheadOfTheCatalog() {
    try (var rig = open()) {
      rig.apply(new UpdateOperation.CreateVectorName("v", NewVector.of(SHAPE)));
      rig.apply(UPSERT);

      set(rig, without(VectorVersions.NONE));

      assertThat(rig.all().getFirst().vectors()).containsOnlyKeys("", "v");
    }
  }

  @Test
  void lateOperationsLeaveRecreatedVectorAlone() {
    try (var rig = open()) {
      var now = createdAt(9);
      set(rig, now);

      assertThat(rig.apply(SchemaOperations.migrate(UPSERT, 5, now))).isEmpty();
      assertThat(rig.all().getFirst().vectors()).containsOnlyKeys("");

      rig.apply(SchemaOperations.migrate(UPSERT, 9, now));
      rig.apply(
          SchemaOperations.migrate(
              new UpdateOperation.DeleteVectors(List.of(ID), List.of("v")), 5, now));
      rig.apply(SchemaOperations.migrate(new UpdateOperation.DeleteVectorName("v"), 0, now));
      assertThat(rig.all().getFirst().vectors()).containsOnlyKeys("", "v");
    }
  }
}
