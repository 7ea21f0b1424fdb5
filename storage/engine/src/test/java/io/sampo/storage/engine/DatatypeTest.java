package io.sampo.storage.engine;

import static io.sampo.storage.engine.SegmentedShardTest.point;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.model.SearchParams;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.schema.Datatype;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.HnswConfig;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.VectorParams;
import io.sampo.storage.schema.VectorsConfig;
import io.sampo.storage.shard.ShardVectorSearchRequest;
import io.sampo.storage.vector.DenseVectorEncoding;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests vector datatypes that use fewer bytes than float32. */
class DatatypeTest {
  private static final int DIMENSIONS = 64;
  private static final int POINTS = 2_500;

  /** An indexing threshold (in KB) below the data size for every datatype. */
  private static final OptimizersConfig SOON =
      new OptimizersConfig(null, null, null, null, null, 80L, null, null, null);

  @TempDir Path folder;

  private final Random random = new Random(3);

  /**
   * Returns a vector near one of ten cluster centers, with nearly all components in the byte range.
   */
  private float[] vector() {
    var centre = new Random(random.nextInt(10));
    var vector = new float[DIMENSIONS];
    for (int i = 0; i < DIMENSIONS; i++) {
      vector[i] = (float) (120 + 40 * centre.nextGaussian() + 20 * random.nextGaussian());
    }
    return vector;
  }

  @ParameterizedTest
  @CsvSource({
    "FLOAT16, EUCLID",
    "UINT8, COSINE",
    "TURBO4, COSINE",
    "TURBO8, EUCLID",
    "TURBO16, DOT"
  })
  void scoresAreThoseOfTheVectorsThatAreGivenBack(Datatype datatype, Distance distance) {
    var hnsw = new HnswConfig(null, 32L, null, null, null, null, null, null, null, null);
    var params = new VectorParams(DIMENSIONS, distance, hnsw, null, null, null, datatype, false);
    var config = EngineHarness.config(VectorsConfig.unnamed(params), SOON);
    try (var rig = new EngineHarness(folder, config, LocalDisk.INSTANCE, 1 << 20)) {
      for (int first = 0; first < POINTS; first += 500) {
        var points = new ArrayList<Point>();
        for (int id = first; id < first + 500; id++) {
          points.add(point(id, vector()));
        }
        rig.apply(new UpdateOperation.Upsert(points));
      }
      var kept = kept(rig);
      check(rig, kept, datatype, distance);

      rig.runBackground();
      assertThat(rig.engine().info().indexedVectors()).isEqualTo(POINTS);
      assertThat(kept(rig)).isEqualTo(kept);
      check(rig, kept, datatype, distance);

      rig.flush();
      rig.reopen();
      assertThat(kept(rig)).isEqualTo(kept);
      check(rig, kept, datatype, distance);
    }
  }

  @ParameterizedTest
  @Tag("long")
  @CsvSource({"FLOAT16, COSINE", "UINT8, DOT", "UINT8, MANHATTAN"})
  void scoresMatchTheStoredVectorsWithMoreMetrics(Datatype datatype, Distance distance) {
    scoresAreThoseOfTheVectorsThatAreGivenBack(datatype, distance);
  }

  private static Map<PointId, VectorValue> kept(EngineHarness rig) {
    var kept = new HashMap<PointId, VectorValue>();
    for (PointRecord point : rig.all()) {
      if (point.vectors() != null) {
        kept.putAll(
            Map.of(
                point.id(), point.vectors().getOrDefault("", new VectorValue.Dense(new float[0]))));
      }
    }
    return kept;
  }

  private void check(
      EngineHarness rig, Map<PointId, VectorValue> kept, Datatype datatype, Distance distance) {
    // With so few bits, a stored unit vector comes back slightly longer or shorter.
    double share = datatype == Datatype.TURBO4 ? 0.1 : 0.001;
    int found = 0;
    for (int i = 0; i < 30; i++) {
      var query = vector();
      var compared = DenseVectorEncoding.of(datatype).ofQuery(query);
      var exact = search(rig, query, new SearchParams(null, true, false, null, null, null));
      var usual = search(rig, query, SearchParams.DEFAULT);
      for (var hit : exact) {
        var vector = ShardModel.rows(kept.getOrDefault(hit.id(), new VectorValue.Dense(query)));
        double expected = score(distance, compared, vector.getFirst());
        assertThat((double) hit.score()).isEqualTo(expected, within(share * Math.abs(expected)));
        found += usual.stream().anyMatch(other -> other.id().equals(hit.id())) ? 1 : 0;
      }
    }
    assertThat(found).isGreaterThan(285);
  }

  private static List<ScoredPoint> search(EngineHarness rig, float[] query, SearchParams params) {
    var search =
        new ShardVectorSearchRequest(
            "", new VectorValue.Dense(query), Filter.ALL, params, null, 10);
    return rig.searching(search).join();
  }

  private static double score(Distance distance, float[] a, float[] b) {
    double dot = 0;
    double squares = 0;
    double absolutes = 0;
    double lengthA = 0;
    double lengthB = 0;
    for (int i = 0; i < a.length; i++) {
      dot += a[i] * b[i];
      squares += (a[i] - b[i]) * (a[i] - b[i]);
      absolutes += Math.abs(a[i] - b[i]);
      lengthA += a[i] * a[i];
      lengthB += b[i] * b[i];
    }
    return switch (distance) {
      case COSINE -> dot / Math.sqrt(lengthA * lengthB);
      case DOT -> dot;
      case EUCLID -> Math.sqrt(squares);
      case MANHATTAN -> absolutes;
    };
  }
}
