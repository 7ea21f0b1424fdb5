package io.sampo.storage.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.index.graph.InlineCopy;
import io.sampo.storage.memory.CacheLevel;
import io.sampo.storage.model.SearchParams;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.HnswConfig;
import io.sampo.storage.schema.VectorParams;
import io.sampo.storage.shard.ShardShare;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the copies that busy graphs get while memory is plentiful. */
@Tag("long")
class InlineCopyTest {
  private static final int POINTS = 25_000;
  private static final long PLENTY = 1L << 32;
  private static final SearchParams PARAMS = new SearchParams(32L, false, false, null, null, null);

  @TempDir(factory = TempDirFactory.Standard.class)
  Path folder;

  private RecallHarness indexed(
      VectorDistribution data, Distance metric, @Nullable Boolean inlineStorage) {
    return indexed(data, metric, inlineStorage, 20);
  }

  private RecallHarness indexed(
      VectorDistribution data, Distance metric, @Nullable Boolean inlineStorage, int queries) {
    var hnsw = new HnswConfig(null, null, null, null, null, null, inlineStorage, null, null, null);
    var params = new VectorParams(128, metric, hnsw, null, null, null, null, false);
    var rig = new RecallHarness(folder, data, params, POINTS, queries);
    rig.fill();
    rig.index(null);
    return rig;
  }

  private static InlineCopy copy(RecallHarness rig) {
    return Objects.requireNonNull(rig.segment().segment().vectors(0).graph()).inlineCopy();
  }

  private static void searchOften(RecallHarness rig) {
    for (int i = 0; i < 100; i++) {
      var _ = rig.recall(PARAMS, 1);
    }
    rig.engine().limitPageCache(PLENTY);
  }

  private List<Path> files() throws IOException {
    try (var files = Files.walk(folder)) {
      return files.sorted().toList();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "ORDINARY, COSINE",
    "SHIFTED, EUCLID",
    "CLUSTERED, EUCLID",
    "SKEWED, EUCLID",
    "DUPLICATES, COSINE",
    "UNEQUAL_LENGTHS, DOT"
  })
  void aCopyFindsAsMuchAsItsGraph(VectorDistribution data, Distance metric) {
    // With 20 queries, the recall's standard error would be as large as the margin.
    try (var rig = indexed(data, metric, null, 200)) {
      double compact = rig.recall(PARAMS, 1);

      searchOften(rig);

      assertThat(copy(rig).index()).isNotNull();
      assertThat(rig.recall(PARAMS, 1)).isGreaterThan(compact - 0.02);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "ORDINARY, COSINE, 6, 0",
    "ORDINARY, COSINE, 20, 150",
    "CLUSTERED, EUCLID, 20, 150",
    "DUPLICATES, COSINE, 20, 150",
    "UNEQUAL_LENGTHS, DOT, 6, 0"
  })
  void bothFormsFindAsMuchAfterDeletionsThatNeedNoVacuumYet(
      VectorDistribution data, Distance metric, int step, int nearest) {
    try (var rig = indexed(data, metric, null)) {
      double whole = rig.recall(SearchParams.DEFAULT, 1);

      rig.delete(step, nearest);
      double compact = rig.recall(SearchParams.DEFAULT, 1);
      searchOften(rig);

      assertThat(copy(rig).index()).isNotNull();
      assertThat(List.of(compact, rig.recall(SearchParams.DEFAULT, 1)))
          .allSatisfy(recall -> assertThat(recall).isGreaterThan(whole - 0.02));
    }
  }

  @Test
  void onlyABusyGraphWithRoomHasACopyAndNoFileShowsIt() throws IOException {
    try (var rig = indexed(VectorDistribution.ORDINARY, Distance.COSINE, null)) {
      rig.engine().flush();
      var files = files();
      var _ = rig.recall(PARAMS, 1);
      rig.engine().limitPageCache(PLENTY);
      assertThat(copy(rig).index()).isNull();

      searchOften(rig);
      assertThat(copy(rig).memory().byteSize()).isPositive().isEqualTo(copy(rig).bytes());
      assertThat(files()).isEqualTo(files);

      rig.engine().limitPageCache(CacheLevel.ALL);
      assertThat(copy(rig).index()).isNull();
      assertThat(rig.recall(PARAMS, 1)).isGreaterThan(0.9);
    }
  }

  @Test
  void aCopyGivesWayToOtherWritersAndReturnsWithTheRoom() {
    try (var rig = indexed(VectorDistribution.ORDINARY, Distance.COSINE, null)) {
      searchOften(rig);
      assertThat(copy(rig).index()).isNotNull();

      var memory = copy(rig).memory();
      rig.engine().limitInlineCopies(copy(rig).bytes() - 1);
      assertThat(copy(rig).index()).isNull();
      rig.engine().sweep();
      assertThat(memory.scope().isAlive()).isFalse();

      rig.engine().limitInlineCopies(copy(rig).bytes());
      searchOften(rig);
      assertThat(copy(rig).index()).isNotNull();
    }
  }

  @ParameterizedTest
  @CsvSource({"1, false", "12, true"})
  void aSmallGraphHasACopyOnlyAsOneOfManyShards(int shards, boolean hasCopy) {
    var params = new VectorParams(128, Distance.COSINE, null, null, null, null, null, false);
    var share = new ShardShare(1.0 / shards, RecallHarness.LIMIT, ShardShare.ALONE);
    try (var rig = new RecallHarness(folder, VectorDistribution.ORDINARY, params, 15_000, 200)) {
      rig.fill();
      rig.index(null);
      double compact = rig.recall(SearchParams.DEFAULT, 1, share);

      for (int i = 0; i < 10; i++) {
        var _ = rig.recall(PARAMS, 1, share);
      }
      rig.engine().limitPageCache(PLENTY);

      assertThat(copy(rig).index() != null).isEqualTo(hasCopy);
      assertThat(rig.recall(SearchParams.DEFAULT, 1, share)).isGreaterThan(compact - 0.02);
    }
  }

  @Test
  void scansDoNotMakeAGraphBusy() {
    try (var rig = indexed(VectorDistribution.ORDINARY, Distance.COSINE, null)) {
      var wide = new SearchParams((long) POINTS, false, false, null, null, null);
      for (int i = 0; i < 100; i++) {
        var _ = rig.recall(wide, 1);
      }
      rig.engine().limitPageCache(PLENTY);

      assertThat(copy(rig).index()).isNull();
    }
  }

  @Test
  void inlineStorageFalseRulesItOut() {
    try (var rig = indexed(VectorDistribution.ORDINARY, Distance.COSINE, false)) {
      searchOften(rig);

      assertThat(copy(rig).index()).isNull();
    }
  }
}
