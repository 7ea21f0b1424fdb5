package io.sampo.contract;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Replays recorded Qdrant gRPC calls against a server of this build and compares the responses. */
class GrpcOracleContractTest {
  @Test
  void answersWhatQdrantAnswers(@TempDir Path folder) throws IOException {
    try (var server = SampoProcess.start(folder);
        var target = new GrpcTarget(server.grpcPort())) {
      var report = new OracleReport().replay(target, OracleFile.GRPC);
      System.out.print(report.table());
      assertThat(report.failures(1)).as(OracleReport.details(report.failures(1))).isEmpty();
      assertThat(report.failures(2)).as(OracleReport.details(report.failures(2))).isEmpty();
      assertThat(report.passes(1)).isEqualTo(95);
    }
  }
}
