package io.sampo.storage.search;

import static io.sampo.storage.engine.SegmentedShardTest.point;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.engine.EngineHarness;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Profile;
import io.sampo.storage.model.ProfileDetail;
import io.sampo.storage.model.ProfileStep;
import io.sampo.storage.model.SearchParams;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.shard.ProfileRecorder;
import io.sampo.storage.shard.ShardReadRequest;
import io.sampo.storage.shard.ShardVectorSearchRequest;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what a replica reports about its segments. */
class SegmentReportTest {
  private static final int ROWS = 3_000;
  private static final int LIMIT = 10;
  private static final int DIMENSIONS = 16;

  /** Matches one row in ten, and has no index. */
  private static final Filter TENTH = Filter.must(new Condition.Slice(10, 3));

  @TempDir Path folder;
  private final Random random = new Random(1);
  private EngineHarness harness;

  @BeforeEach
  void fill() {
    var config = EngineHarness.plain(DIMENSIONS, Distance.DOT);
    harness = new EngineHarness(folder, config, LocalDisk.INSTANCE, 100 << 10);
    for (int first = 0; first < ROWS; first += 500) {
      var points = IntStream.range(first, first + 500).mapToObj(id -> point(id, vector())).toList();
      harness.apply(new UpdateOperation.Upsert(points));
    }
  }

  @AfterEach
  void close() {
    harness.close();
  }

  private float[] vector() {
    var vector = new float[DIMENSIONS];
    for (int i = 0; i < vector.length; i++) {
      vector[i] = (float) random.nextGaussian();
    }
    return vector;
  }

  private Profile.Step profile(ShardReadRequest<?> read, ProfileStep.Level level) {
    var recorder = new ProfileRecorder("test", new PeerId(1), level);
    harness
        .engine()
        .view()
        .read(read, EngineHarness.LATE.within(recorder.root()))
        .toCompletableFuture()
        .join();
    return recorder.snapshot().root().steps().getFirst();
  }

  private ShardReadRequest.Search search(Filter filter) {
    return ShardReadRequest.Search.bare(
        new ShardVectorSearchRequest(
            "", new VectorValue.Dense(vector()), filter, SearchParams.DEFAULT, null, LIMIT));
  }

  private static List<Profile.Step> segments(Profile.Step replica) {
    return replica.steps().stream().filter(step -> step.name().equals("segment")).toList();
  }

  private static long sum(Profile.Step replica, ProfileDetail detail) {
    return segments(replica).stream().mapToLong(step -> step.number(detail)).sum();
  }

  @Test
  void reportsTheMethodRowsAndHitsOfEachSegment() {
    var replica = profile(search(Filter.ALL), ProfileStep.Level.DETAILED);

    assertThat(segments(replica))
        .hasSizeGreaterThan(1)
        .allSatisfy(segment ->
            assertThat(segment.details())
                .containsEntry(ProfileDetail.METHOD, "exact_scan")
                .containsEntry(ProfileDetail.HAS_GRAPH, false));
    assertThat(sum(replica, ProfileDetail.ROWS)).isEqualTo(ROWS);
    assertThat(sum(replica, ProfileDetail.HITS)).isEqualTo(LIMIT);
    assertThat(sum(replica, ProfileDetail.WORK_NANOS) + replica.number(ProfileDetail.PLAN_NANOS))
        .isEqualTo(replica.number(ProfileDetail.WORK_NANOS));
    assertThat(replica.details()).containsKey(ProfileDetail.QUEUE_NANOS);
  }

  @Test
  void countsActualRowsOnlyForAnExplanation() {
    long matches = harness.engine().view().count(TENTH, true, EngineHarness.LATE);
    assertThat(matches).isBetween(ROWS / 20L, ROWS / 5L);

    for (var read : List.of(search(TENTH), new ShardReadRequest.Count(TENTH, false))) {
      assertThat(sum(profile(read, ProfileStep.Level.EXPLAINED), ProfileDetail.ACTUAL_ROWS))
          .isEqualTo(matches);
      assertThat(sum(profile(read, ProfileStep.Level.DETAILED), ProfileDetail.ACTUAL_ROWS))
          .isZero();
    }
  }
}
