package io.sampo.storage.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.VectorParams;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PaidBuildTest {
  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource({"100, 0", "6000, 1"})
  void aBuildIsUrgentOnceSearchesHavePaidForIt(int searches, int urgentTasks) {
    var params = VectorParams.of(16, Distance.COSINE);
    try (var rig = new RecallHarness(folder, VectorDistribution.ORDINARY, params, 620)) {
      rig.fill(0, 80);
      rig.index(null);
      rig.engine().engine().configure(rig.config(33, null));
      rig.fill(80, 590); // just below the threshold
      var backlog = rig.engine().engine().view().segments().getLast().segment();
      for (int i = 0; i < searches; i++) {
        backlog.cache().countSearch();
      }

      rig.fill(590, 620);

      assertThat(rig.engine().urgentTasks()).isEqualTo(urgentTasks);
      rig.engine().runBackground();
      assertThat(rig.engine().engine().info().indexedVectors()).isEqualTo(620);
    }
  }
}
