package io.sampo.storage.engine;

import static io.sampo.storage.engine.SegmentedShardTest.point;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.io.AppendFile;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.memory.CacheLevel;
import io.sampo.storage.memory.Eviction;
import io.sampo.storage.memory.PageSize;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.CollectionParams;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.schema.FieldSchema.FieldType;
import io.sampo.storage.schema.HnswConfig;
import io.sampo.storage.schema.Memory;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.VectorParams;
import io.sampo.storage.schema.VectorsConfig;
import io.sampo.storage.segment.DenseFieldStorage;
import io.sampo.storage.segment.Segment;
import io.sampo.storage.segment.SegmentFiles;
import io.sampo.storage.shard.ShardComponentMemoryUsage.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirFactory;

/** Tests the memory residency of segment files, as reported by the kernel. */
@EnabledOnOs(OS.LINUX)
class SegmentPageCachePolicyTest {
  private static final int POINTS = 2_000;
  private static final int DIMENSIONS = 64;
  private static final long VECTORS_KB = POINTS * DIMENSIONS * 4 / 1024;

  /** {@code VmFlags} values of a memory mapping. */
  private static final String READ_AT_RANDOM = "rr";

  private static final String LOCKED = "lo";

  private static final Pattern RANGE = Pattern.compile("([0-9a-f]+)-([0-9a-f]+) ");

  @TempDir(factory = TempDirFactory.Standard.class)
  Path folder;

  private static CollectionConfig config(
      @Nullable Memory vectors, @Nullable Boolean onDisk, @Nullable Memory graph) {
    var params =
        new VectorParams(DIMENSIONS, Distance.DOT, null, null, onDisk, vectors, null, false);
    var soon = new OptimizersConfig(null, null, null, null, null, 100L, null, null, null);
    var plain = EngineHarness.config(VectorsConfig.unnamed(params), soon);
    return new CollectionConfig(
        plain.params(),
        // No inline storage, so the graph is the same in every memory tier.
        new HnswConfig(4L, 10L, null, null, null, null, false, graph, null, null)
            .over(HnswConfig.DEFAULTS),
        soon,
        plain.wal(),
        null,
        null,
        null,
        null);
  }

  /**
   * A memory mapping of a file.
   *
   * @param resident resident set size in KB
   */
  private record Mapping(long resident, List<String> flags) {}

  private static Segment largest(EngineHarness rig) {
    return rig.engine().view().segments().stream()
        .max((a, b) -> Integer.compare(a.bound(), b.bound()))
        .orElseThrow()
        .segment();
  }

  private static Mapping vectors(EngineHarness rig) throws IOException {
    return mapping(((DenseFieldStorage) largest(rig).vectors(0)).rows().file());
  }

  private static Mapping graph(EngineHarness rig) throws IOException {
    return mapping(requireNonNull(largest(rig).vectors(0).graph()).file());
  }

  /**
   * Finds a file's mapping by address, because older mappings of the file remain until garbage
   * collection.
   */
  private static Mapping mapping(AppendFile file) throws IOException {
    long address = file.whole().address();
    boolean isIt = false;
    long resident = 0;
    for (var line : Files.readAllLines(Path.of("/proc/self/smaps"))) {
      var range = RANGE.matcher(line);
      if (range.lookingAt()) {
        isIt =
            Long.parseUnsignedLong(range.group(1), 16) <= address
                && address < Long.parseUnsignedLong(range.group(2), 16);
      } else if (isIt && line.startsWith("Rss:")) {
        resident = Long.parseLong(line.replaceAll("\\D", ""));
      } else if (isIt && line.startsWith("VmFlags:")) {
        return new Mapping(
            resident, List.of(line.substring("VmFlags:".length()).strip().split(" ")));
      }
    }
    throw new AssertionError("nothing is mapped at " + Long.toHexString(address));
  }

  private EngineHarness indexed(CollectionConfig config) {
    var rig = new EngineHarness(folder, config, LocalDisk.INSTANCE, 1 << 24);
    var random = new Random(3);
    var points = new ArrayList<Point>();
    for (int id = 0; id < POINTS; id++) {
      var vector = new float[DIMENSIONS];
      for (int i = 0; i < DIMENSIONS; i++) {
        vector[i] = (float) random.nextGaussian();
      }
      points.add(point(id, vector));
    }
    rig.apply(new UpdateOperation.Upsert(points));
    rig.runBackground();
    rig.flush();
    return rig;
  }

  @Test
  void coldFilesAreNotReadAhead() throws IOException {
    try (var rig = indexed(config(null, true, Memory.COLD))) {
      assertThat(vectors(rig).flags()).contains(READ_AT_RANDOM);
      rig.reopen();
      assertThat(graph(rig).flags()).as("before any background work").contains(READ_AT_RANDOM);
      rig.runBackground();
      assertThat(vectors(rig).flags()).contains(READ_AT_RANDOM);
      assertThat(vectors(rig).resident()).isZero();
      assertThat(graph(rig).flags()).contains(READ_AT_RANDOM);
    }
  }

  @Test
  void cachedFilesArePreloadedByDefault() throws IOException {
    try (var rig = indexed(config(null, null, null))) {
      rig.reopen();
      assertThat(vectors(rig).resident()).isLessThan(VECTORS_KB);
      rig.runBackground();
      long pageKb = PageSize.BYTES / 1024;
      assertThat(vectors(rig).resident()).isEqualTo(Math.ceilDiv(VECTORS_KB, pageKb) * pageKb);
      assertThat(vectors(rig).flags()).doesNotContain(READ_AT_RANDOM, LOCKED);
      assertThat(graph(rig).resident()).isPositive();
    }
  }

  @Test
  void filesGoWhereChangedSettingsWantThem() throws IOException {
    try (var rig = indexed(config(Memory.CACHED, true, Memory.PINNED))) {
      assertThat(vectors(rig).flags()).doesNotContain(READ_AT_RANDOM);
      // 600 KB is below the mlock limit of any system.
      assertThat(graph(rig).flags()).contains(LOCKED);

      rig.engine().configure(config(Memory.COLD, false, Memory.COLD));
      rig.runBackground();
      assertThat(vectors(rig).flags()).contains(READ_AT_RANDOM);
      assertThat(graph(rig).flags()).contains(READ_AT_RANDOM).doesNotContain(LOCKED);

      rig.engine().configure(config(null, null, null));
      rig.runBackground();
      assertThat(vectors(rig).flags()).doesNotContain(READ_AT_RANDOM);
      assertThat(graph(rig).flags()).doesNotContain(READ_AT_RANDOM, LOCKED);
    }
  }

  private static CollectionConfig withPayloads(boolean onDisk, @Nullable Memory payloads) {
    var all = config(null, null, null);
    var params = all.params();
    return new CollectionConfig(
        new CollectionParams(
            params.vectors(),
            Map.of(),
            1,
            null,
            1,
            1,
            null,
            null,
            onDisk,
            payloads,
            null,
            null,
            null),
        all.hnsw(),
        all.optimizers(),
        all.wal(),
        null,
        null,
        null,
        null);
  }

  @Test
  void payloadsAreReadInWhereThatIsAskedFor() throws IOException {
    try (var rig = indexed(withPayloads(true, null))) {
      rig.reopen();
      rig.runBackground();
      assertThat(payloads(rig).resident()).isZero();

      rig.engine().configure(withPayloads(false, null));
      rig.runBackground();
      assertThat(payloads(rig).resident()).isPositive();

      rig.engine().configure(withPayloads(false, Memory.COLD));
      rig.runBackground();
      assertThat(payloads(rig).flags()).contains(READ_AT_RANDOM);
    }
  }

  @Test
  void payloadIndexesFollowTheirSettingsWithoutBeingRebuilt() throws IOException {
    try (var rig = indexed(config(null, null, null))) {
      var file = payloadIndex(rig, true, null);
      assertThat(mapping(file).flags()).contains(READ_AT_RANDOM);

      assertThat(payloadIndex(rig, true, Memory.PINNED)).isSameAs(file);
      assertThat(mapping(file).flags()).contains(LOCKED);

      assertThat(payloadIndex(rig, false, null)).isSameAs(file);
      assertThat(mapping(file).flags()).doesNotContain(READ_AT_RANDOM, LOCKED);
    }
  }

  private static AppendFile payloadIndex(
      EngineHarness rig, boolean onDisk, @Nullable Memory memory) {
    var field = JsonPath.of("n");
    var params =
        new FieldSchema.Params(onDisk, memory, null, null, null, null, null, null, null, null);
    rig.apply(
        new UpdateOperation.CreateFieldIndex(
            field, new FieldSchema(FieldType.INTEGER, true, params)));
    rig.engine().retryIndexes();
    rig.runBackground();
    return requireNonNull(largest(rig).indexFiles().file(field));
  }

  @Test
  void theIdIndexFollowsTheIdTrackerSetting() throws IOException {
    var all = config(null, null, null);
    try (var rig = indexed(all)) {
      var ids = requireNonNull(largest(rig).files().get(SegmentFiles.IDS));
      assertThat(mapping(ids).flags()).doesNotContain(READ_AT_RANDOM);

      var cold =
          new CollectionParams(
              all.params().vectors(),
              Map.of(),
              1,
              null,
              1,
              1,
              null,
              null,
              true,
              null,
              Memory.COLD,
              null,
              null);
      rig.engine()
          .configure(
              new CollectionConfig(
                  cold, all.hnsw(), all.optimizers(), all.wal(), null, null, null, null));
      rig.engine().retryIndexes();
      rig.runBackground();
      assertThat(mapping(ids).flags()).contains(READ_AT_RANDOM);
    }
  }

  private static Mapping payloads(EngineHarness rig) throws IOException {
    return mapping(largest(rig).payloads().file());
  }

  private static long expectedBytes(EngineHarness rig, Kind kind) {
    return rig.engine().memoryUsage().stream()
        .filter(component -> component.kind() == kind)
        .mapToLong(component -> component.usage().expectedCacheBytes())
        .sum();
  }

  private static void search(EngineHarness rig, int times) {
    for (int i = 0; i < times; i++) {
      var query = new float[DIMENSIONS];
      query[i % DIMENSIONS] = 1;
      assertThat(rig.search("", new VectorValue.Dense(query), Filter.ALL, 1)).hasSize(1);
    }
  }

  @Test
  void filesWithoutRoomGoColdAndComeBack() throws IOException {
    try (var rig = indexed(config(null, false, null))) {
      long graphBytes = expectedBytes(rig, Kind.VECTOR_INDEX);

      rig.limitPageCache(CacheLevel.RANKING);
      assertThat(vectors(rig).flags()).contains(READ_AT_RANDOM);
      assertThat(graph(rig).flags()).doesNotContain(READ_AT_RANDOM);
      assertThat(expectedBytes(rig, Kind.VECTORS)).isZero();
      assertThat(expectedBytes(rig, Kind.VECTOR_INDEX)).isEqualTo(graphBytes);

      rig.limitPageCache(CacheLevel.CODES);
      assertThat(graph(rig).flags()).contains(READ_AT_RANDOM);
      assertThat(mapping(requireNonNull(largest(rig).files().get(SegmentFiles.IDS))).flags())
          .contains(READ_AT_RANDOM);
      assertThat(expectedBytes(rig, Kind.VECTOR_INDEX)).isBetween(1L, graphBytes / 4);

      rig.limitPageCache(1L << 30);
      assertThat(vectors(rig).flags()).doesNotContain(READ_AT_RANDOM);
      assertThat(expectedBytes(rig, Kind.VECTORS)).isEqualTo(VECTORS_KB << 10);
    }
  }

  @Test
  void aRestartLoadsOnlyWhatFits() throws IOException {
    try (var rig = indexed(config(null, null, null))) {
      rig.limitPageCache(CacheLevel.RANKING);
      rig.reopen();
      rig.runBackground();

      assertThat(vectors(rig).resident()).isZero();
      assertThat(graph(rig).resident()).isPositive();
    }
  }

  @Test
  void explicitSettingsHoldWithoutRoom() throws IOException {
    try (var rig = indexed(config(Memory.CACHED, null, Memory.PINNED))) {
      rig.limitPageCache(0);

      assertThat(vectors(rig).flags()).doesNotContain(READ_AT_RANDOM);
      assertThat(graph(rig).flags()).contains(LOCKED);
      assertThat(expectedBytes(rig, Kind.VECTORS)).isEqualTo(VECTORS_KB << 10);
    }
  }

  @Test
  void aColdGraphIsLoadedOnceItIsSearchedOftenAndFits() throws IOException {
    try (var rig = indexed(config(null, true, Memory.COLD))) {
      search(rig, 10);
      rig.limitPageCache(1L << 30);
      assertThat(graph(rig).flags()).contains(READ_AT_RANDOM);

      search(rig, 200);
      rig.limitPageCache(100_000);
      assertThat(graph(rig).flags()).contains(READ_AT_RANDOM);

      rig.limitPageCache(1L << 30);
      assertThat(graph(rig).flags()).doesNotContain(READ_AT_RANDOM);
      assertThat(vectors(rig).flags()).contains(READ_AT_RANDOM);
    }
  }

  /** Evicts the vectors three times, and returns how many reviews it takes until they are back. */
  private static List<Integer> countReviewsUntilReloaded(EngineHarness rig, long roomBytes)
      throws IOException {
    var file = ((DenseFieldStorage) largest(rig).vectors(0)).rows().file().whole();
    var reviews = new ArrayList<Integer>();
    for (int eviction = 0; eviction < 3; eviction++) {
      largest(rig).cache().countSearch();
      Eviction.evict(file);
      int count = 0;
      do {
        rig.limitPageCache(roomBytes); // two seconds pass
        count++;
      } while (vectors(rig).resident() < VECTORS_KB && count < 100);
      reviews.add(count);
    }
    return reviews;
  }

  @Test
  void evictedFilesAreReloadedWithGrowingPausesUnlessMemoryIsPlentiful() throws IOException {
    try (var rig = indexed(config(null, null, null))) {
      long roomBytes = largest(rig).diskBytes() * 3 / 2;

      assertThat(countReviewsUntilReloaded(rig, roomBytes)).containsExactly(1, 9, 16);
      assertThat(countReviewsUntilReloaded(rig, 2 * roomBytes)).containsExactly(1, 1, 1);
    }
  }
}
