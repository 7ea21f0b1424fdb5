package io.sampo.storage.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.engine.EngineHarness;
import io.sampo.storage.engine.SegmentedShardTest;
import io.sampo.storage.io.AppendFile;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.PointVectors;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.model.SearchParams;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.payload.Payloads;
import io.sampo.storage.schema.Datatype;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.SparseVectorParams;
import io.sampo.storage.schema.VectorParams;
import io.sampo.storage.schema.VectorsConfig;
import io.sampo.storage.segment.Manifest;
import io.sampo.storage.segment.ManifestCodec;
import io.sampo.storage.shard.ShardVectorSearchRequest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests sparse search over enough rows to span several blocks, with the index in memory and on
 * disk.
 */
class SparseSearchTest {
  private static final int POINTS = 20_000;
  private static final int INDICES = 3_000;
  private static final int KINDS = 8;

  /** An indexing threshold (in KB) below the data size, so that the index is written to disk. */
  private static final OptimizersConfig SOON =
      new OptimizersConfig(null, null, null, null, null, 500L, null, null, null);

  @TempDir Path folder;

  private final Random random = new Random(11);
  private final Map<Integer, VectorValue.Sparse> vectors = new HashMap<>();

  /** Returns a sparse vector with skewed index frequencies and some negative weights. */
  private VectorValue.Sparse vector(int size) {
    var weights = new TreeMap<Integer, Float>();
    while (weights.size() < size) {
      int index = (int) Math.pow(INDICES, random.nextDouble());
      weights.put(index, random.nextInt(12) == 0 ? -random.nextFloat() : random.nextFloat());
    }
    var vector = new VectorValue.Sparse(new int[size], new float[size]);
    int at = 0;
    for (var entry : weights.entrySet()) {
      vector.indices()[at] = entry.getKey();
      vector.values()[at++] = entry.getValue();
    }
    return vector;
  }

  private EngineHarness filled() {
    var config =
        EngineHarness.config(
            VectorsConfig.NONE, Map.of("s", new SparseVectorParams(null, null)), SOON);
    var rig = new EngineHarness(folder, config, LocalDisk.INSTANCE, 4 << 20);
    rig.apply(
        new UpdateOperation.CreateFieldIndex(
            JsonPath.of("kind"), FieldSchema.of(FieldSchema.FieldType.INTEGER)));
    for (int first = 0; first < POINTS; first += 1000) {
      var points = new ArrayList<Point>();
      for (int id = first; id < first + 1000; id++) {
        vectors.put(id, vector(12));
        points.add(
            new Point(
                PointId.num(id),
                Map.of("s", vectors.getOrDefault(id, vector(1))),
                Payloads.encode(Map.of("kind", (long) id % KINDS))));
      }
      rig.apply(new UpdateOperation.Upsert(points));
    }
    return rig;
  }

  private void delete(EngineHarness rig) {
    var gone = IntStream.range(0, 500).map(i -> i * 7).boxed().toList();
    rig.apply(
        new UpdateOperation.DeletePoints(
            gone.stream().<PointId>map(id -> PointId.num(id)).toList()));
    gone.forEach(vectors::remove);
  }

  /** Returns the expected top scores, summed in the same order as the engine. */
  private List<Float> best(VectorValue.Sparse query, boolean filtered, int limit) {
    var scores = new ArrayList<Float>();
    vectors.forEach((id, vector) -> {
      float score = 0;
      for (int i = 0; i < query.indices().length; i++) {
        int at = Arrays.binarySearch(vector.indices(), query.indices()[i]);
        score += at < 0 ? 0 : query.values()[i] * vector.values()[at];
      }
      if (score != 0 && (!filtered || id % KINDS == 3)) {
        scores.add(score);
      }
    });
    scores.sort(Comparator.reverseOrder());
    return scores.subList(0, Math.min(limit, scores.size()));
  }

  private void check(EngineHarness rig) {
    var filter = Filter.must(Condition.Field.match("kind", new Condition.Match.Int(3)));
    for (int i = 0; i < 40; i++) {
      var query = vector(8);
      boolean filtered = i % 2 == 1;
      int limit = i % 5 == 0 ? 3_000 : 10;
      var found = rig.search("s", query, filtered ? filter : Filter.ALL, limit);
      assertThat(found.stream().map(ScoredPoint::score).toList())
          .isEqualTo(best(query, filtered, limit));
    }
  }

  @Test
  void theBestAreFoundWhereverTheIndexIs() {
    try (var rig = filled()) {
      check(rig);
      delete(rig);
      check(rig);

      rig.runBackground();
      assertThat(rig.engine().view().segments())
          .as("an index in a file")
          .anyMatch(view -> view.segment().files().containsKey("postings-0"));
      check(rig);

      rig.flush();
      rig.reopen();
      check(rig);
    }
  }

  @Test
  void aLegacySegmentWithoutSparseSlotsIsReplaced() {
    var config =
        EngineHarness.config(
            VectorsConfig.unnamed(VectorParams.of(2, Distance.DOT)),
            Map.of("s", new SparseVectorParams(null, null)),
            SOON);
    try (var rig = new EngineHarness(folder, config)) {
      rig.apply(SegmentedShardTest.upsert(SegmentedShardTest.point(1, 3, 4)));
      rig.flush();
      withoutSlotsOfSparseVectors();
      rig.reopen();

      var sparse = new VectorValue.Sparse(new int[] {7}, new float[] {2});
      var change = new PointVectors(PointId.num(1), Map.of("s", sparse));
      assertThat(rig.apply(new UpdateOperation.UpdateVectors(List.of(change)))).isEmpty();

      assertThat(rig.search("s", sparse, Filter.ALL, 10))
          .extracting(ScoredPoint::score)
          .containsExactly(4f);
      assertThat(rig.all())
          .extracting(PointRecord::vectors)
          .containsExactly(Map.of("", new VectorValue.Dense(new float[] {3, 4}), "s", sparse));
    }
  }

  /** Rewrites the manifest without sparse vector slots, as older builds wrote it. */
  private void withoutSlotsOfSparseVectors() {
    var disk = LocalDisk.INSTANCE;
    var file = folder.resolve(Manifest.NAME);
    var now = ManifestCodec.decode(file, disk.read(file));
    var segments = new ArrayList<Manifest.SegmentEntry>();
    for (var entry : now.segments()) {
      segments.add(
          new Manifest.SegmentEntry(
              entry.number(),
              entry.sealed(),
              entry.sorted(),
              entry.vectors().subList(0, 1),
              entry.files()));
    }
    var before =
        new Manifest(
            now.operation(),
            now.shift(),
            now.replicaState(),
            now.nextSegment(),
            now.schema(),
            now.indexes(),
            segments,
            now.tombstones());
    disk.replace(file, ManifestCodec.encode(before));
  }

  @ParameterizedTest
  @CsvSource({"FLOAT16, 0.78, 0.002", "UINT8, 0.67, 0.02"})
  void aSmallerDatatypeShrinksTheIndexAndRoundsOnlyItsWeights(
      Datatype datatype, double maxSize, float maxError) {
    try (var rig = filled()) {
      rig.runBackground();
      long fullBytes = indexBytes(rig);
      var params =
          new SparseVectorParams(new SparseVectorParams.Index(null, null, null, datatype), null);
      rig.engine().configure(EngineHarness.config(VectorsConfig.NONE, Map.of("s", params), SOON));
      rig.runBackground();
      rig.flush();
      rig.reopen();
      assertThat((double) indexBytes(rig) / fullBytes).isBetween(0.6, maxSize);

      var query = vector(8);
      var expected = best(query, false, 100);
      assertThat(rig.search("s", query, Filter.ALL, 100))
          .extracting(ScoredPoint::score)
          .isNotEqualTo(expected)
          .zipSatisfy(
              expected, (score, exact) -> assertThat(Math.abs(score - exact)).isLessThan(maxError));
      var exact = new SearchParams(null, true, false, null, null, null);
      assertThat(
              rig.searching(new ShardVectorSearchRequest("s", query, Filter.ALL, exact, null, 100))
                  .join())
          .extracting(ScoredPoint::score)
          .isEqualTo(expected);
    }
  }

  private static long indexBytes(EngineHarness rig) {
    return rig.engine().view().segments().stream()
        .flatMap(view -> view.segment().vectors(0).indexFiles().values().stream())
        .mapToLong(AppendFile::lengthBytes)
        .sum();
  }
}
