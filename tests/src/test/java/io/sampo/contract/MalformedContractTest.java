package io.sampo.contract;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A short run of {@code ./dev faults malformed}. */
@Tag("extended")
class MalformedContractTest {
  @Test
  void badRequestsAreRejectedAndChangeNothing(@TempDir Path folder) throws IOException {
    assertRejected(folder, 8);
  }

  @Test
  @Tag("long")
  void rejectsMoreBadRequests(@TempDir Path folder) throws IOException {
    assertRejected(folder, 50);
  }

  private static void assertRejected(Path folder, int bodies) throws IOException {
    try (var server = SampoProcess.start(folder, BadRequests.SMALL);
        var requests = new MalformedRequests(server.url(), server.grpcPort(), 1)) {
      assertThat(requests.run(bodies, "")).hasSizeGreaterThan(40);
      assertThat(requests.faults()).isEmpty();
    }
  }
}
