package io.sampo.storage.engine;

import static io.sampo.storage.engine.EngineHarness.LATE;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.io.AppendFile;
import io.sampo.storage.io.FileDamage;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.TmpfsDirFactory;
import io.sampo.storage.memory.CacheLevel;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.OrderBy;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.model.SearchParams;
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
import io.sampo.storage.shard.ShardVectorSearchRequest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Damages each file of an open shard in each way. Requests must then give the results of an intact
 * shard, or name the file, which is allowed only if it holds points.
 */
class VerifiedRequestsTest {
  private static final int POINTS = 600;
  private static final int DIMENSIONS = 16;
  private static final JsonPath N = JsonPath.of("n");
  private static final Filter SEVENS =
      Filter.must(Condition.Field.match("n", new Condition.Match.Int(7)));
  private static final List<String> VECTORS = List.of("dense", "multi", "sparse");

  @TempDir(factory = TmpfsDirFactory.class)
  private static Path folder;

  private static List<Object> read;
  private static List<Object> written;

  /** The hits of all points in the intact shard, by each of {@link #searches}. */
  private static List<List<ScoredPoint>> found;

  private static EngineHarness open(String name) {
    var hnsw = new HnswConfig(4L, 8L, 1L, null, null, 4L, null, null, null, null);
    var scalar = new QuantizationConfig.Scalar(null, null, null);
    var vectors =
        Map.of(
            "dense",
                new VectorParams(DIMENSIONS, Distance.DOT, hnsw, scalar, null, null, null, false),
            "multi",
                new VectorParams(DIMENSIONS, Distance.DOT, hnsw, scalar, null, null, null, true));
    return new EngineHarness(
        folder.resolve(name),
        EngineHarness.config(
            new VectorsConfig(false, vectors),
            Map.of("sparse", new SparseVectorParams(null, null)),
            new OptimizersConfig(null, 10L, null, null, null, 1L, null, null, null)));
  }

  /** Stores an indexed segment with both logs, a growing one, and tombstones. */
  @BeforeAll
  static void store() {
    try (var rig = open("intact")) {
      rig.apply(
          new UpdateOperation.CreateFieldIndex(N, FieldSchema.of(FieldSchema.FieldType.INTEGER)));
      rig.apply(upsert(0, 500));
      merge(rig);
      rig.apply(upsert(480, POINTS));
      rig.apply(new UpdateOperation.DeletePoints(ids(10, 50)));
      rig.apply(
          new UpdateOperation.OverwritePayload(ids(60, 100), Payloads.encode(Map.of("n", 7L))));
      rig.flush();
    }
    try (var rig = openCopy()) {
      found = searches(POINTS).stream().map(one -> rig.searching(one).join()).toList();
      read = readAll(rig);
      written = writeAll(rig);
    }
  }

  private static void merge(EngineHarness rig) {
    rig.pass(Duration.ofMinutes(1));
    rig.engine().retryIndexes();
    rig.runBackground();
  }

  private static EngineHarness openCopy() {
    LocalDisk.INSTANCE.delete(folder.resolve("copy"));
    Folders.copy(folder.resolve("intact"), folder.resolve("copy"));
    return open("copy");
  }

  private static List<PointId> ids(int from, int to) {
    return LongStream.range(from, to).mapToObj(PointId::num).toList();
  }

  private static UpdateOperation upsert(int from, int to) {
    return new UpdateOperation.Upsert(
        LongStream.range(from, to).mapToObj(VerifiedRequestsTest::point).toList());
  }

  private static Point point(long id) {
    var random = new Random(id);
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

  /** The reads that return the least come first, so that no other finds the damage for them. */
  private static List<ShardReadRequest.SingleThreaded<?>> reads() {
    return List.of(
        new ShardReadRequest.Count(Filter.must(new Condition.HasVector("dense")), true),
        new ShardReadRequest.Count(
            Filter.must(new Condition.HasId(Set.copyOf(ids(0, POINTS)))), true),
        new ShardReadRequest.Facet(N, Filter.ALL, 10),
        new ShardReadRequest.MatchingIds(SEVENS),
        new ShardReadRequest.OrderedScrollRead(
            new OrderBy(N, OrderBy.Direction.ASC, null),
            POINTS,
            Filter.ALL,
            PayloadSelector.NONE,
            VectorSelector.NONE),
        new ShardReadRequest.Retrieve(ids(0, POINTS), PayloadSelector.ALL, VectorSelector.ALL),
        new ShardReadRequest.ReadPointStates(null, POINTS));
  }

  private static List<Object> readAll(EngineHarness rig) {
    return reads().stream().<Object>map(one -> run(rig, one)).toList();
  }

  /** Returns an exact, a rescored and a quantized search of each vector, in this order. */
  private static List<ShardVectorSearchRequest> searches(int limit) {
    var params =
        List.of(
            new SearchParams(null, true, false, null, null, null),
            new SearchParams(
                null, false, false, new SearchParams.Quantization(false, true, null), null, null),
            SearchParams.DEFAULT);
    return VECTORS.stream()
        .flatMap(name -> {
          var query = Objects.requireNonNull(point(1).vectors().get(name));
          return params.stream()
              .map(one -> new ShardVectorSearchRequest(name, query, Filter.ALL, one, null, limit));
        })
        .toList();
  }

  /** A search that has lost its index returns exact scores instead of quantized ones. */
  private static void assertSearch(EngineHarness rig, int number) {
    var search = searches(POINTS - 100).get(number);
    var hits = rig.searching(search).join();
    var exact = found.get(number - number % 3);
    if (search.params().exact()) {
      assertThat(hits).isEqualTo(exact.subList(0, Math.min(exact.size(), search.limit())));
    } else {
      var right = new HashSet<>(exact);
      right.addAll(found.get(number));
      assertThat(hits).as("search %d", number).isNotEmpty().allMatch(right::contains);
    }
  }

  /** Runs a read, and wraps its payloads so that they compare by content. */
  private static Object run(EngineHarness rig, ShardReadRequest.SingleThreaded<?> request) {
    Object result = rig.engine().view().readSync(request, LATE);
    return result instanceof List<?> items
        ? items.stream().map(VerifiedRequestsTest::comparable).toList()
        : result;
  }

  private static Object comparable(Object item) {
    return switch (item) {
      case PointRecord(var id, var payload, var vectors, _, _) when payload != null ->
          Arrays.asList(id, ByteBuffer.wrap(payload.cbor()), vectors);
      case ReplicatedPoint(var id, var stamps, var payload, var vectors) ->
          List.of(id, stamps, ByteBuffer.wrap(payload.cbor()), vectors);
      default -> item;
    };
  }

  /** Changes or copies every point, and returns the result. */
  private static List<Object> writeAll(EngineHarness rig) {
    rig.apply(new UpdateOperation.DeletePoints(ids(100, 250)));
    rig.apply(upsert(0, 60));
    rig.apply(new UpdateOperation.DeleteVectors(ids(400, POINTS), List.of("sparse")));
    merge(rig);
    return readAll(rig);
  }

  static List<Path> files() throws IOException {
    var intact = folder.resolve("intact");
    try (var files = Files.walk(intact)) {
      return files
          .filter(file -> file.toFile().length() > 0)
          .map(intact::relativize)
          .filter(file -> file.getNameCount() == 2)
          .sorted()
          .toList();
    }
  }

  private static void check(
      Path name,
      FileDamage damage,
      double place,
      Consumer<EngineHarness> before,
      Consumer<EngineHarness> requests)
      throws IOException {
    try (var rig = openCopy()) {
      var reported = new ArrayList<Path>();
      rig.engine().onDamage(failure -> reported.add(failure.file()));
      var file = rig.folder().resolve(name);
      long length =
          Stream.concat(
                  rig.engine().view().segments().stream(),
                  rig.engine().view().tombstones().stream())
              .flatMap(view -> view.segment().files().values().stream())
              .filter(one -> one.path().equals(file))
              .mapToLong(AppendFile::lengthBytes)
              .findAny()
              .orElse(Files.size(file));
      before.accept(rig);
      damage.apply(file, (long) (place * (length - 1)));
      try {
        requests.accept(rig);
      } catch (StorageException | CompletionException e) {
        assertThat(e).hasMessageContaining(file + " is damaged");
        assertThat(reported).containsExactly(file);
      }
      var kind = ShardIntegrityChecker.name(file);
      if (SegmentFiles.isDerived(kind) || kind.startsWith("crc-")) {
        assertThat(reported).isEmpty();
      }
    } catch (AssertionError e) {
      throw new AssertionError(name + " " + damage + " at " + place, e);
    }
  }

  private static void checkAll(Path file, Consumer<EngineHarness> requests) throws IOException {
    var random = new Random(Long.getLong("seed", 1) + file.toString().hashCode());
    for (var damage : FileDamage.values()) {
      check(file, damage, random.nextDouble(), _ -> {}, requests);
    }
  }

  private static void assertReads(EngineHarness rig, int first) {
    var reads = reads();
    for (int i = first; i < reads.size(); i++) {
      assertThat(read.get(i).equals(run(rig, reads.get(i)))).as("read %d is right", i).isTrue();
    }
  }

  @ParameterizedTest
  @MethodSource("files")
  void readsAreRightOrNameTheFile(Path file) throws IOException {
    checkAll(
        file,
        rig -> {
          IntStream.range(0, found.size()).forEach(number -> assertSearch(rig, number));
          assertReads(rig, 0);
        });
  }

  static List<Path> searchedFiles() throws IOException {
    return files().stream()
        .filter(file ->
            ShardIntegrityChecker.name(file)
                .matches("(vector|graph|quantized|postings|means|ends).*"))
        .filter(file -> !file.startsWith("segment-1")) // which a review of the page cache merges
        .toList();
  }

  @ParameterizedTest
  @MethodSource("searchedFiles")
  @Tag("long")
  void scoresAreRightBeyondMemory(Path file) throws IOException {
    for (int i = 0; i < found.size(); i++) {
      int number = i;
      check(
          file,
          FileDamage.GARBLED_SECTOR,
          0.6,
          rig -> rig.limitPageCache(CacheLevel.NONE),
          rig -> assertSearch(rig, number));
    }
  }

  @Test
  void theFirstSearchDiscardsADamagedGraph() throws IOException {
    var graphs =
        files().stream()
            .filter(file -> ShardIntegrityChecker.name(file).startsWith("graph"))
            .toList();
    assertThat(graphs).hasSize(2);
    for (var graph : graphs) {
      check(
          graph,
          FileDamage.FLIPPED_BIT,
          0.5,
          _ -> {},
          rig -> {
            searches(1).forEach(search -> rig.searching(search).join());
            assertThat(rig.folder().resolve(graph)).doesNotExist();
          });
    }
  }

  @ParameterizedTest
  @Tag("extended")
  @MethodSource("files")
  void returnedPointsAreVerifiedAgainAfterTheirFirstUse(Path file) throws IOException {
    for (var damage : List.of(FileDamage.FLIPPED_BIT, FileDamage.ZEROED_SECTOR)) {
      check(
          file,
          damage,
          0.4,
          rig -> {
            readAll(rig);
            if (file.endsWith(SegmentFiles.ROWS)) {
              rig.pass(ShardDamageHandler.TRUST_TIME);
              rig.engine().retryIndexes();
            }
          },
          rig -> assertReads(rig, reads().size() - 2));
    }
  }

  @ParameterizedTest
  @MethodSource("files")
  @Tag("long")
  void writesAndMergesAreRightOrNameTheFile(Path file) throws IOException {
    for (var damage : List.of(FileDamage.ZEROED_SECTOR, FileDamage.SHORTENED)) {
      check(file, damage, 0.4, _ -> {}, VerifiedRequestsTest::assertWrites);
    }
  }

  @Test
  void deletesAndUpsertsFindTheirPointsThroughAZeroedIdIndex() throws IOException {
    var ids =
        files().stream().filter(file -> file.endsWith(SegmentFiles.IDS)).findAny().orElseThrow();
    check(ids, FileDamage.ZEROED_SECTOR, 0.4, _ -> {}, VerifiedRequestsTest::assertWrites);
  }

  @Test
  void aSearchThatCrashesOnItsIndexIsAnsweredWithoutIt() throws IOException {
    try (var rig = openCopy()) {
      var indexes =
          files().stream()
              .filter(file -> ShardIntegrityChecker.name(file).startsWith("postings"))
              .map(rig.folder()::resolve)
              .toList();
      var query = Objects.requireNonNull(point(1).vectors().get("sparse"));
      var expected = rig.search("sparse", query, Filter.ALL, 5);
      indexes.forEach(file -> FileDamage.SHORTENED.apply(file, 0));

      assertThat(rig.search("sparse", query, Filter.ALL, 5)).isEqualTo(expected);
      assertThat(indexes).isNotEmpty().noneMatch(Files::exists);
    }
  }

  @Test
  void aMergeReportsAFileThatHasVanished() throws IOException {
    try (var rig = openCopy()) {
      Files.delete(rig.engine().view().segments().getFirst().segment().rows().file().path());

      writeAll(rig);

      assertThat(rig.engine().isDamaged()).isTrue();
    }
  }

  private static void assertWrites(EngineHarness rig) {
    assertThat(writeAll(rig).equals(written)).as("the points are right").isTrue();
  }

  @Test
  void aCopyGetsItsSectorChecksumsAfterOpening() throws IOException {
    try (var rig = openCopy()) {
      var checksums =
          files().stream()
              .filter(file -> ShardIntegrityChecker.name(file).startsWith("crc-"))
              .map(rig.folder()::resolve)
              .toList();
      checksums.forEach(LocalDisk.INSTANCE::delete);
      rig.reopen();
      List.copyOf(rig.background()).getLast().run();
      assertThat(checksums).isNotEmpty().allMatch(Files::exists);
    }
  }
}
