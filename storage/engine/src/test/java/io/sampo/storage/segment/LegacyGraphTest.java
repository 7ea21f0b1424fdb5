package io.sampo.storage.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.engine.ShardSnapshotValidator;
import io.sampo.storage.index.graph.GraphIndex;
import io.sampo.storage.model.SearchParams;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.VectorParams;
import io.sampo.storage.search.RecallHarness;
import io.sampo.storage.search.VectorDistribution;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Shards with graphs of the release {@code efaf6ca}. The archive holds what {@link RecallHarness}
 * wrote with the classes of that release: {@code fill}, {@code index(null)} and a flush.
 */
class LegacyGraphTest {
  private static final int POINTS = 1_000;
  private static final int DIMENSION = 4;

  /** An ef small enough that the planner would choose the graph. */
  private static final SearchParams NARROW = new SearchParams(1L, false, false, null, null, null);

  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource({"SHIFTED, EUCLID", "ZEROS, EUCLID", "UNEQUAL_LENGTHS, DOT", "ORDINARY, COSINE"})
  void aGraphIsBypassedAndThenRebuilt(VectorDistribution data, Distance metric) throws IOException {
    try (var rig = open(data, metric)) {
      ShardSnapshotValidator.validate(folder.resolve(data.name()));
      assertThat(graph(rig).isReliable()).isFalse();
      assertThat(rig.recall(NARROW, 1)).isEqualTo(1);

      rig.index(null);

      assertThat(graph(rig).isReliable()).isTrue();
      assertThat(rig.graphRecall(32, 1)).isGreaterThan(0.95);
    }
  }

  private static GraphIndex graph(RecallHarness rig) {
    return Objects.requireNonNull(rig.segment().segment().vectors(0).graph());
  }

  private RecallHarness open(VectorDistribution data, Distance metric) throws IOException {
    var archive = Objects.requireNonNull(getClass().getResourceAsStream("efaf6ca-graphs.zip"));
    try (var zip = new ZipInputStream(archive)) {
      for (var entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        var file = folder.resolve(entry.getName());
        Files.createDirectories(file.getParent());
        Files.copy(zip, file);
      }
    }
    return new RecallHarness(
        folder.resolve(data.name()), data, VectorParams.of(DIMENSION, metric), POINTS);
  }
}
