package io.sampo.storage.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.SearchParams;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.schema.Modifier;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.SparseVectorParams;
import io.sampo.storage.schema.VectorsConfig;
import io.sampo.storage.search.ShardSearcher;
import io.sampo.storage.shard.ShardVectorSearchRequest;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A point has dimension d if d divides its id, so the lists have very different lengths. */
class DeletedPostingsTest {
  private static final int POINTS = 3_000;
  private static final int[] DIMENSIONS = {2, 3, 7, 100};

  @Test
  void theIdfCountsOnlyTheLivePointsOfItsView(@TempDir Path folder) {
    var config =
        EngineHarness.config(
            VectorsConfig.NONE,
            Map.of("t", new SparseVectorParams(null, Modifier.IDF)),
            OptimizersConfig.OFF);
    var random = new Random(1);
    var live = new TreeSet<>(IntStream.range(0, POINTS).boxed().toList());
    try (var rig =
        new EngineHarness(folder, config, LocalDisk.INSTANCE, EngineHarness.LARGE_SEGMENTS)) {
      rig.apply(new UpdateOperation.Upsert(live.stream().map(DeletedPostingsTest::point).toList()));
      // Few deletions are followed in the log, and many are counted in the postings.
      for (int deletions : new int[] {1, 5, 900, 3, 1_500, 2}) {
        var older = rig.engine().view();
        var liveBefore = new TreeSet<>(live);
        var ids = random.ints(deletions, 1, POINTS).distinct().boxed().toList();
        ids.forEach(live::remove);

        rig.apply(new UpdateOperation.DeletePoints(ids.stream().map(PointId::num).toList()));

        assertIdfOf(live, rig.engine().view());
        assertIdfOf(liveBefore, older);
      }
    }
  }

  private static Point point(int id) {
    var vector = ones(IntStream.of(DIMENSIONS).filter(each -> id % each == 0).toArray());
    return new Point(PointId.num(id), Map.of("t", vector), Payload.EMPTY);
  }

  private static VectorValue ones(int... indices) {
    var weights = new float[indices.length];
    Arrays.fill(weights, 1);
    return new VectorValue.Sparse(indices, weights);
  }

  private static void assertIdfOf(Set<Integer> live, ShardSearcher view) {
    long points =
        live.stream().filter(id -> IntStream.of(DIMENSIONS).anyMatch(d -> id % d == 0)).count();
    for (int dimension : DIMENSIONS) {
      long frequency = live.stream().filter(id -> id % dimension == 0).count();
      var search =
          new ShardVectorSearchRequest(
              "t", ones(dimension), Filter.ALL, SearchParams.DEFAULT, null, 1);
      var hits = view.search(search, EngineHarness.LATE).toCompletableFuture().join();
      assertThat((double) hits.getFirst().score())
          .as("dimension %d of %d points", dimension, live.size())
          .isCloseTo(Math.log((points - frequency + 0.5) / (frequency + 0.5) + 1), within(1e-6));
    }
  }
}
