package io.sampo.truth;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.contract.SampoProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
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
  void exactSearchFindsWhatBruteForceFinds() throws IOException {
    var data = DataSet.read(DATA);
    var check = new GroundTruthCheck(data, new GroundTruthQueries(data, 2).all(), BATCH);
    try (var server = SampoProcess.start(folder, SampoProcess.PRODUCTION);
        var grpc = new GrpcProtocolClient(server.grpcPort())) {
      check.load(grpc);
      expectTruth(check, grpc);
    }
  }

  @Test
  @Tag("long")
  void exactSearchFindsWhatBruteForceFindsAlsoAfterAKill() throws IOException {
    var data = DataSet.read(DATA);
    var check = new GroundTruthCheck(data, new GroundTruthQueries(data, 20).all(), BATCH);
    try (var server = SampoProcess.start(folder, SampoProcess.PRODUCTION)) {
      try (var grpc = new GrpcProtocolClient(server.grpcPort());
          var rest = new RestProtocolClient(server.url())) {
        for (var door : List.of(grpc, rest)) {
          check.load(door);
          expectTruth(check, door);
        }
      }
      server.kill();
      server.start();
      try (var grpc = new GrpcProtocolClient(server.grpcPort());
          var rest = new RestProtocolClient(server.url())) {
        expectTruth(check, grpc);
        expectTruth(check, rest);
      }
    }
  }

  private static void expectTruth(GroundTruthCheck check, ProtocolClient door) throws IOException {
    var lines = check.ask(door);
    assertThat(lines).hasSizeGreaterThan(10);
    assertThat(lines).as(door.name()).allSatisfy(line -> assertThat(line.wrong()).isEmpty());
  }
}
