package io.sampo.truth;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.contract.SampoProcess;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares exact search with brute force on a small checked-in subset of real data, over both
 * protocols and again after kill -9. {@code ./dev compat truth} does the same with the full data
 * set.
 */
class SubsetTruthTest {
  private static final Path DATA = Path.of("src/test/resources/wordnet").toAbsolutePath();
  private static final int BATCH = 100;

  @TempDir Path folder;

  @Test
  @Tag("extended")
  void exactSearchFindsWhatBruteForceFinds() throws IOException {
    var data = DataSet.read(DATA);
    var check = new GroundTruthCheck(data, new GroundTruthQueries(data, 2).all(), BATCH);
    try (var server = SampoProcess.start(folder, SampoProcess.PRODUCTION);
        var grpc = new GrpcProtocolClient(server.grpcPort())) {
      check.load(grpc);
      assertThat(check.ask(grpc))
          .hasSizeGreaterThan(10)
          .allSatisfy(line -> assertThat(line.wrong()).isEmpty());
    }
  }

  @Test
  @Tag("long")
  void exactSearchFindsWhatBruteForceFindsAlsoAfterAKill() throws IOException {
    var data = DataSet.read(DATA);
    var check = new GroundTruthCheck(data, new GroundTruthQueries(data, 20).all(), BATCH);
    assertThat(TruthProgram.run(check, data.size(), folder)).as("wrong answers").isZero();
  }
}
