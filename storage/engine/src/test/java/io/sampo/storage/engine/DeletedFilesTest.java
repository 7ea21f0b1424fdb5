package io.sampo.storage.engine;

import static io.sampo.storage.engine.EngineHarness.LATE;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.Unmapper;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.VectorSelector;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.payload.Payloads;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.search.ShardSearcher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests that deleted files are unmapped after their last reader, with no garbage collection. */
@EnabledOnOs(OS.LINUX)
class DeletedFilesTest {
  private static final JsonPath NOTE = JsonPath.of("note");

  private EngineHarness rig;

  @BeforeEach
  void open(@TempDir Path folder) {
    rig = new EngineHarness(folder, EngineHarness.plain(2, Distance.DOT));
    overwrite("first");
    overwrite("second");
    rig.sweep();
  }

  @AfterEach
  void close() {
    rig.close();
  }

  /** Replaces all points, and all segments that had any. */
  private void overwrite(String note) {
    var vectors = Map.<String, VectorValue>of("", new VectorValue.Dense(new float[] {1, 2}));
    rig.apply(
        new UpdateOperation.Upsert(
            IntStream.range(0, 50)
                .mapToObj(id ->
                    new Point(PointId.num(id), vectors, Payloads.encode(Map.of("note", note + id))))
                .toList()));
    var _ = rig.engine().vacuum();
    rig.runBackground();
    rig.flush();
    rig.runBackground();
  }

  /** Returns the deleted files of a shard that are still mapped. */
  private List<String> deletedMappings() throws IOException {
    return Files.readAllLines(Path.of("/proc/self/maps")).stream()
        .filter(line -> line.contains(rig.folder().toString()) && line.endsWith("(deleted)"))
        .map(line -> line.substring(line.indexOf('/')))
        .toList();
  }

  private static List<PointRecord> read(ShardSearcher view) {
    return view.scroll(null, 100, Filter.ALL, PayloadSelector.ALL, VectorSelector.ALL, LATE);
  }

  @Test
  void aKeptViewStaysReadableAndDelaysOnlyItsOwnSegments() throws IOException {
    var old = rig.engine().view();
    var expected = read(old);
    var folders =
        old.segments().stream().map(view -> view.segment().place().folder() + "/").toList();
    var kept = requireNonNull(old.tryKeep());
    overwrite("third");
    var between = rig.engine().view();
    overwrite("fourth");
    rig.sweep();

    assertThat(read(old)).usingRecursiveComparison().isEqualTo(expected);
    assertThat(between.tryEnter()).isNull();
    assertThat(deletedMappings())
        .isNotEmpty()
        .allMatch(file -> folders.stream().anyMatch(file::startsWith));
    assertThat(Unmapper.totalRetiredBytes()).isPositive();

    kept.close();
    rig.sweep();

    assertThat(deletedMappings()).isEmpty();
    assertThat(old.tryEnter()).isNull();
    assertThat(old.tryKeep()).isNull();
    assertThatThrownBy(() -> read(old)).isInstanceOf(IllegalStateException.class);
    assertThat(rig.all()).hasSize(50);
  }

  @Test
  void filesWaitForEarlierReadsButNotForLaterOnes() throws IOException {
    var old = rig.engine().view();
    var earlier = requireNonNull(old.tryEnter());
    overwrite("third");
    rig.sweep();
    assertThat(read(old)).hasSize(50);

    try (var _ = requireNonNull(rig.engine().view().tryEnter())) {
      earlier.close();
      rig.sweep();

      assertThat(deletedMappings()).isEmpty();
    }
    assertThat(old.tryEnter()).isNull();
  }

  @Test
  void aDroppedPayloadIndexIsUnmappedWhileItsSegmentLives() throws IOException {
    var params = new FieldSchema.Params(null, null, null, null, null, null, null, null, null, null);
    var schema = new FieldSchema(FieldSchema.FieldType.KEYWORD, true, params);
    for (int round = 0; round < 40; round++) {
      rig.apply(new UpdateOperation.CreateFieldIndex(NOTE, schema));
      rig.apply(new UpdateOperation.DeleteFieldIndex(NOTE));
    }
    rig.flush();
    assertThat(deletedMappings()).hasSize(40);

    rig.sweep();

    // Small files share an arena, here with the segment's own.
    assertThat(deletedMappings()).hasSizeLessThan(16);
    assertThat(rig.all()).hasSize(50);
  }

  @Test
  void aClosedShardStaysReadableUntilItIsRetired() throws IOException {
    var view = rig.engine().view();
    rig.close();
    LocalDisk.INSTANCE.delete(rig.folder());
    rig.sweep();
    assertThat(read(view)).hasSize(50);

    rig.engine().retire();
    rig.sweep();

    assertThat(deletedMappings()).isEmpty();
    assertThat(view.tryEnter()).isNull();
  }

  @Test
  void retiringAClosedEngineSparesTheNextOneInItsFolder() {
    var closed = rig.engine();
    rig.reopen();

    closed.retire();
    var unmapper = closed.view().segments().getFirst().segment().place().unmapper();
    IntStream.range(0, 5).forEach(_ -> unmapper.sweep());

    assertThat(closed.view().tryEnter()).isNull();
    assertThat(rig.all()).hasSize(50);
  }
}
