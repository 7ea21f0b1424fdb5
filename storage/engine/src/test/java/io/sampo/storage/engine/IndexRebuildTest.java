package io.sampo.storage.engine;

import static io.sampo.storage.engine.EngineHarness.LATE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.storage.io.ScrubCursor;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.StorageFailure;
import io.sampo.storage.model.CollectionInfo;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.OrderBy;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.VectorSelector;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.payload.Payloads;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.schema.HnswConfig;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.QuantizationConfig;
import io.sampo.storage.schema.SparseVectorParams;
import io.sampo.storage.schema.VectorParams;
import io.sampo.storage.schema.VectorsConfig;
import io.sampo.storage.segment.SegmentFiles;
import io.sampo.storage.shard.ShardReadRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that every kind of damaged index file is rebuilt while the shard keeps serving. */
class IndexRebuildTest {
  private static final int POINTS = 200;
  private static final int DIMENSIONS = 64;
  private static final Filter SEVENS =
      Filter.must(Condition.Field.match("n", new Condition.Match.Int(7)));

  @TempDir Path folder;
  private final List<StorageFailure> reported = new ArrayList<>();
  private EngineHarness rig;
  private List<Object> expected;
  private List<String> kinds;

  static List<String> files() {
    return List.of(
        "ids", "index-0", "index-1", "graph-", "groups-", "means-", "quantized-", "postings-");
  }

  @BeforeEach
  void buildAllIndexes() throws IOException {
    var hnsw = new HnswConfig(4L, 8L, 1L, null, null, 4L, null, null, null, null);
    var scalar = new QuantizationConfig.Scalar(null, null, null);
    var vectors =
        Map.of(
            "dense",
                new VectorParams(DIMENSIONS, Distance.DOT, hnsw, scalar, null, null, null, false),
            "multi",
                new VectorParams(DIMENSIONS, Distance.DOT, hnsw, scalar, null, null, null, true));
    rig =
        new EngineHarness(
            folder.resolve("shard"),
            EngineHarness.config(
                new VectorsConfig(false, vectors),
                Map.of("sparse", new SparseVectorParams(null, null)),
                new OptimizersConfig(null, 10L, null, null, null, 1L, null, null, null)));
    rig.apply(
        new UpdateOperation.CreateFieldIndex(
            JsonPath.of("n"), FieldSchema.of(FieldSchema.FieldType.INTEGER)));
    rig.apply(
        new UpdateOperation.CreateFieldIndex(
            JsonPath.of("text"), FieldSchema.of(FieldSchema.FieldType.TEXT)));
    var random = new Random(1);
    rig.apply(
        new UpdateOperation.Upsert(
            LongStream.range(0, POINTS).mapToObj(id -> point(id, random)).toList()));
    finishBackgroundWork();
    expected = results();
    kinds = kinds();
    restart();
  }

  @AfterEach
  void close() {
    rig.close();
  }

  private static Point point(long id, Random random) {
    var values = new float[2 * DIMENSIONS];
    IntStream.range(0, values.length).forEach(i -> values[i] = random.nextFloat());
    return new Point(
        PointId.num(id),
        Map.of(
            "dense", new VectorValue.Dense(Arrays.copyOf(values, DIMENSIONS)),
            "multi", new VectorValue.Multi(values, DIMENSIONS),
            "sparse", new VectorValue.Sparse(new int[] {(int) id % 5}, new float[] {values[0]})),
        Payloads.encode(Map.of("n", id % 10, "text", "word" + id % 3)));
  }

  private void finishBackgroundWork() {
    rig.pass(Duration.ofMinutes(1));
    rig.engine().retryIndexes();
    rig.runBackground();
    rig.flush();
  }

  private void restart() {
    rig.reopen();
    rig.engine().onDamage(reported::add);
  }

  /** Reads through each index, with limits at which approximate searches return every point. */
  private List<Object> results() {
    var view = rig.engine().view();
    var query = point(1, new Random(2)).vectors();
    var results = new ArrayList<Object>();
    for (var name : List.of("dense", "multi", "sparse")) {
      results.add(
          rig.search(name, Objects.requireNonNull(query.get(name)), Filter.ALL, POINTS).stream()
              .map(ScoredPoint::id)
              .sorted()
              .toList());
    }
    var word = Filter.must(Condition.Field.match("text", new Condition.Match.Text("word1")));
    var byValue = new OrderBy(JsonPath.of("n"), OrderBy.Direction.ASC, null);
    results.add(view.count(word, true, LATE));
    results.add(
        view.ordered(byValue, POINTS, SEVENS, PayloadSelector.NONE, VectorSelector.NONE, LATE));
    results.add(view.retrieve(ids(POINTS), PayloadSelector.NONE, VectorSelector.ALL, LATE));
    return results;
  }

  private static List<PointId> ids(int count) {
    return LongStream.range(0, count).mapToObj(PointId::num).toList();
  }

  private List<Path> indexFiles() throws IOException {
    try (var files = Files.walk(rig.folder())) {
      return files
          .filter(file -> SegmentFiles.isDerived(ShardIntegrityChecker.name(file)))
          .sorted()
          .toList();
    }
  }

  /** Returns the names of the index files, without the numbers that a rebuild may change. */
  private List<String> kinds() throws IOException {
    return indexFiles().stream()
        .map(file -> ShardIntegrityChecker.name(file).replaceAll("\\d", ""))
        .toList();
  }

  private Path file(String prefix) throws IOException {
    return indexFiles().stream()
        .filter(file -> ShardIntegrityChecker.name(file).startsWith(prefix))
        .findFirst()
        .orElseThrow();
  }

  /** Overwrites the first half of a file in place, where the open shard has it mapped. */
  private void damage(String prefix) throws IOException {
    var garbage = new byte[(int) Files.size(file(prefix)) / 2];
    Arrays.fill(garbage, Byte.MAX_VALUE);
    Files.write(file(prefix), garbage, StandardOpenOption.WRITE);
  }

  private void assertResults(String when) {
    var results = results();
    for (int i = 0; i < results.size(); i++) {
      assertThat(results.get(i)).as("read %d %s", i, when).isEqualTo(expected.get(i));
    }
  }

  private void assertRebuilt() throws IOException {
    assertResults("before the rebuild");
    finishBackgroundWork();
    assertThat(rig.engine().info().status()).isEqualTo(CollectionInfo.Status.GREEN);
    restart();
    assertThat(kinds()).isEqualTo(kinds);
    var files = indexFiles();
    rig.engine().scrub(ScrubCursor.unpaced());
    assertThat(indexFiles()).as("the files that pass a scrub").isEqualTo(files);
    assertResults("after the rebuild");
    assertThat(reported).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("files")
  void theScrubRebuildsADamagedIndex(String prefix) throws IOException {
    damage(prefix);

    rig.engine().scrub(ScrubCursor.unpaced());

    assertRebuilt();
  }

  @ParameterizedTest
  @MethodSource("files")
  void aStartRebuildsATruncatedIndex(String prefix) throws IOException {
    Files.write(file(prefix), new byte[3]);

    restart();

    assertRebuilt();
  }

  @ParameterizedTest
  @ValueSource(strings = {"ids", "index-1", "groups-"})
  void aStartRebuildsAMissingIndex(String prefix) throws IOException {
    Files.delete(file(prefix));

    restart();

    assertRebuilt();
  }

  @ParameterizedTest
  @ValueSource(strings = {"ids", "index-0", "means-"})
  void aCrashDuringTheRebuildDoesNotBringTheDamageBack(String prefix) throws IOException {
    damage(prefix);
    rig.engine().scrub(ScrubCursor.unpaced());

    restart();

    assertRebuilt();
  }

  @Test
  void aShardThatAnEarlierReleaseSetAsideForAnIndexOpens() throws IOException {
    damage("index-0");
    var marker = rig.folder().resolve(ShardIntegrityChecker.MARKER);
    Files.writeString(marker, rig.folder().relativize(file("index-0")).toString());

    restart();

    assertThat(marker).doesNotExist();
    assertRebuilt();
  }

  @ParameterizedTest
  @ValueSource(strings = {"ids", "index-0"})
  void aWriteSelectsTheRightPointsThroughADamagedIndex(String prefix) throws IOException {
    damage(prefix);
    var filter = SEVENS.and(Filter.must(new Condition.HasId(Set.copyOf(ids(20)))));

    assertThat(rig.engine().view().resolve(filter, LATE))
        .containsExactly(PointId.num(7), PointId.num(17));

    assertRebuilt();
  }

  @Test
  void aReadThatFindsTheIdIndexDamagedRebuildsItAndSucceeds() throws IOException {
    damageAllIdSlots();

    assertRebuilt();
  }

  /** Otherwise the replay of the WAL would fail, which sets a shard aside. */
  @Test
  void aWriteThatFindsTheIdIndexDamagedRebuildsItAndSucceeds() throws IOException {
    damageAllIdSlots();

    rig.apply(new UpdateOperation.DeletePoints(ids(1)));

    assertThat(rig.engine().view().count(Filter.ALL, true, LATE)).isEqualTo(POINTS - 1);
    expected = results();
    assertRebuilt();
  }

  private void damageAllIdSlots() throws IOException {
    var garbage = new byte[8 * POINTS * 3 / 2 + 8];
    Arrays.fill(garbage, Byte.MAX_VALUE);
    Files.write(file("ids"), garbage, StandardOpenOption.WRITE);
  }

  @ParameterizedTest
  @ValueSource(strings = {"ids", "index-0", "graph-"})
  void aSnapshotLeavesADamagedIndexOutAndStaysValid(String prefix) throws IOException {
    rig.engine().scrub(ScrubCursor.unpaced());
    damage(prefix);
    var frozen = folder.resolve("frozen");
    var copy = frozen.resolve(rig.folder().relativize(file(prefix)));

    rig.engine().freeze(frozen, new byte[] {9}).toCompletableFuture().join();

    assertThat(copy).doesNotExist();
    assertThat(ShardSnapshotValidator.validate(frozen).replicaState()).containsExactly(9);
    assertRebuilt();
  }

  @ParameterizedTest
  @ValueSource(strings = {"ids", "graph-"})
  void aMergeThatFindsADamagedIndexRunsAgainWithoutIt(String prefix) throws IOException {
    var damaged = file(prefix);
    rig.apply(new UpdateOperation.DeletePoints(ids(POINTS / 2)));
    expected = results();
    damage(prefix);

    rig.runBackground();

    assertThat(rig.engine().info().status()).isEqualTo(CollectionInfo.Status.GREEN);
    assertRebuilt();
    assertThat(damaged.getParent()).doesNotExist();
  }

  @Test
  void damagedPointsBehindADamagedIndexStillFailTheShard() throws IOException {
    damage("ids");
    var rows = file("ids").resolveSibling(SegmentFiles.ROWS);
    Files.write(rows, new byte[] {99}, StandardOpenOption.WRITE);

    assertThatThrownBy(
            () -> rig.engine().view().readSync(new ShardReadRequest.MatchingIds(SEVENS), LATE))
        .isInstanceOf(StorageException.class);

    assertThat(reported).singleElement().asString().contains(rows.toString());
    assertThatThrownBy(rig::reopen).hasMessageContaining(rows + " is damaged");
  }
}
