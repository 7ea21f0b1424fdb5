package io.sampo.storage.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.engine.EngineHarness;
import io.sampo.storage.memory.MappedFilePrefetcher;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.SearchParams;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.HnswConfig;
import io.sampo.storage.schema.VectorParams;
import io.sampo.storage.shard.ShardVectorSearchRequest;
import io.sampo.storage.system.LibcFunction;
import io.sampo.storage.vector.VectorRows;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.ValueLayout;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests searches of an on-disk graph whose file has been evicted from the page cache. */
class ColdSegmentQuantizedScanTest {
  private static final int POINTS = 2_000;
  private static final int DIMENSION = 128;
  private static final int EF = 100;
  private static final SearchParams PARAMS =
      new SearchParams((long) EF, false, false, null, null, null);
  private static final HnswConfig ON_DISK =
      new HnswConfig(null, null, null, null, true, null, null, null);
  private static final int MADV_PAGEOUT = 21;
  private static final LibcFunction MADVISE =
      LibcFunction.named(
          "madvise",
          FunctionDescriptor.of(
              ValueLayout.JAVA_INT,
              ValueLayout.ADDRESS,
              ValueLayout.JAVA_LONG,
              ValueLayout.JAVA_INT));

  @TempDir(factory = TempDirFactory.Standard.class)
  Path folder;

  private RecallHarness indexed(VectorDistribution data, Distance metric) {
    var rig =
        new RecallHarness(
            folder,
            data,
            new VectorParams(DIMENSION, metric, ON_DISK, null, null, null, null, false),
            POINTS);
    rig.fill();
    rig.index(null);
    return rig;
  }

  private static void evictGraph(RecallHarness rig) {
    var file = Objects.requireNonNull(rig.segment().segment().vectors(0).graph()).file().whole();
    MappedFilePrefetcher.load(file); // only mapped pages can be paged out
    if (!LibcFunction.IS_LINUX
        || !MADVISE.succeeds(file, file.byteSize(), MADV_PAGEOUT)
        || MappedFilePrefetcher.areCached(file)) {
      System.out.println("SKIPPED: this file system cannot evict pages on request");
      Assumptions.abort();
    }
  }

  private static SegmentSearchStrategy planned(RecallHarness rig) {
    var search =
        new ShardVectorSearchRequest(
            "", new VectorValue.Dense(new float[DIMENSION]), Filter.ALL, PARAMS, null, 10);
    var field = rig.engine().engine().view().schema().require("");
    return SearchPlan.of(List.of(rig.segment()), NearestQuery.of(field, search, EngineHarness.LATE))
        .getFirst();
  }

  @ParameterizedTest
  @CsvSource({"ORDINARY, COSINE", "SHIFTED, EUCLID"})
  void findsTheNearestWithAndWithoutAFilter(VectorDistribution data, Distance metric) {
    try (var rig = indexed(data, metric)) {
      evictGraph(rig);
      assertThat(planned(rig)).isInstanceOf(ColdSegmentQuantizedScan.class);
      assertThat(rig.recall(PARAMS, 1)).isGreaterThan(0.95);
      assertThat(rig.recall(PARAMS, 3)).isGreaterThan(0.95);
      assertThat(rig.recall(PARAMS, 100)).isEqualTo(1);
    }
  }

  @ParameterizedTest
  @Tag("long")
  @CsvSource({"CLUSTERED, EUCLID", "SKEWED, EUCLID", "DUPLICATES, COSINE", "UNEQUAL_LENGTHS, DOT"})
  void findsTheNearestInMoreDistributions(VectorDistribution data, Distance metric) {
    findsTheNearestWithAndWithoutAFilter(data, metric);
  }

  @Test
  void readsAboutEfVectorsAndLeavesOutDeletedPoints() {
    try (var rig = indexed(VectorDistribution.ORDINARY, Distance.COSINE)) {
      evictGraph(rig);
      var shard = rig.engine();
      var query =
          new VectorValue.Dense(VectorDistribution.ORDINARY.query(new Random(1), DIMENSION));
      var search = new ShardVectorSearchRequest("", query, Filter.ALL, PARAMS, null, 10);

      var best = shard.searching(search).join().getFirst().id();

      assertThat(
              shard.engine().stats().usage().vectorBytesCompared()
                  / VectorRows.plainBytes(DIMENSION))
          .isBetween((long) EF, 2L * EF);
      shard.apply(new UpdateOperation.DeletePoints(List.of(best)));
      assertThat(shard.searching(search).join())
          .hasSize(10)
          .noneMatch(hit -> hit.id().equals(best));
    }
  }

  @Test
  void aCachedGraphIsPlannedAsUsual() {
    try (var rig = indexed(VectorDistribution.ORDINARY, Distance.COSINE)) {
      assertThat(planned(rig)).isNotInstanceOf(ColdSegmentQuantizedScan.class);
    }
  }
}
