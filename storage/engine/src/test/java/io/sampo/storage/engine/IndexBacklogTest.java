package io.sampo.storage.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.payload.Payloads;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.FieldSchema;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class IndexBacklogTest {
  private static final int POINTS = IndexBacklog.MAX_INLINE_ROWS + 1;
  private static final JsonPath TENANT = JsonPath.of("tenant");
  private static final JsonPath TEXT = JsonPath.of("text");
  private static final FieldSchema WORDS = FieldSchema.of(FieldSchema.FieldType.TEXT);

  private final Queue<Runnable> builds = new ArrayDeque<>();
  private EngineHarness rig;

  @BeforeEach
  void fill(@TempDir Path folder) {
    rig = new EngineHarness(folder, EngineHarness.plain(2, Distance.DOT));
    rig.engine().buildIndexesOn(builds::add);
    rig.apply(
        new UpdateOperation.CreateFieldIndex(
            TENANT,
            new FieldSchema(
                FieldSchema.FieldType.KEYWORD,
                true,
                new FieldSchema.Params(
                    null, null, null, true, null, null, null, null, null, null))));
    upsert(0, POINTS);
  }

  @AfterEach
  void close() {
    rig.close();
  }

  private void upsert(long from, long to) {
    var payload = Payloads.encode(Map.of("text", "some words"));
    rig.apply(
        new UpdateOperation.Upsert(
            LongStream.range(from, to)
                .mapToObj(id -> new Point(PointId.num(id), Map.of(), payload))
                .toList()));
  }

  private void create(FieldSchema schema) {
    rig.apply(new UpdateOperation.CreateFieldIndex(TEXT, schema));
  }

  private void build() {
    while (!builds.isEmpty()) {
      builds.remove().run();
    }
    assertThat(rig.engine().isBuildingIndexes()).isFalse();
  }

  private void assertIndexed(FieldSchema schema, long points) {
    var segments = rig.engine().view().segments();
    assertThat(segments).allMatch(view -> view.indexes().isLoaded(TEXT, schema));
    assertThat(
            segments.stream()
                .map(view -> SegmentStatsCollector.fieldIndexes(view).get(TEXT))
                .mapToLong(stats -> Objects.requireNonNull(stats).points())
                .sum())
        .isEqualTo(points);
  }

  @Test
  void writesGoOnDuringABuildAndAreIndexedToo() {
    create(WORDS);
    var indexed = rig.engine().whenIndexed(TEXT::equals);
    upsert(POINTS - 1, POINTS + 1);

    assertThat(rig.all()).hasSize(POINTS + 1);
    assertThat(indexed).isNotDone();
    assertThat(rig.engine().whenIndexed(TENANT::equals)).isDone();
    assertThat(rig.engine().isBuildingIndexes()).isTrue();
    build();
    assertThat(indexed).isDone();
    assertIndexed(WORDS, POINTS + 1);
  }

  @Test
  void withoutTenantsTheOperationBuildsTheIndex() {
    rig.apply(new UpdateOperation.DeleteFieldIndex(TENANT));
    create(WORDS);

    assertIndexed(WORDS, POINTS);
  }

  @Test
  void anIndexThatIsDroppedDuringItsBuildStaysDropped() {
    create(WORDS);
    var indexed = rig.engine().whenIndexed(TEXT::equals);
    rig.apply(new UpdateOperation.DeleteFieldIndex(TEXT));

    assertThat(indexed).isDone();
    build();
    assertThat(rig.engine().view().segments())
        .noneMatch(view -> view.indexes().schemas().containsKey(TEXT));
  }

  @Test
  void anIndexThatIsReplacedDuringItsBuildGetsTheNewSchema() {
    var keywords = FieldSchema.of(FieldSchema.FieldType.KEYWORD);
    create(WORDS);
    create(keywords);

    build();
    assertIndexed(keywords, POINTS);
  }

  @Test
  void aMergeTakesOverTheBuildOfItsSources() {
    create(WORDS);
    upsert(0, 1);
    var vacuum = rig.engine().vacuum().toCompletableFuture();
    rig.runBackground();
    rig.flush();

    vacuum.join(); // it completes on another thread
    build();
    assertIndexed(WORDS, POINTS);
  }

  @Test
  void aRestartCompletesAnIndexWhoseOperationWasFlushed() {
    create(WORDS);
    var indexed = rig.engine().whenIndexed(TEXT::equals);
    rig.flush();
    rig.reopen();

    assertIndexed(WORDS, POINTS);
    build();
    assertThat(indexed).as("a waiter of the closed engine").isDone();
  }
}
