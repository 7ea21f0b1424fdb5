package io.sampo.manual;

import io.sampo.cluster.wire.FreePortAllocator;
import io.sampo.contract.SampoProcess;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the multitenancy guide against a single peer with an API key. */
@Tag("long")
class MultitenancyExamplesTest {
  static final String PAGE = "docs/guides/multitenancy.md";

  @Test
  void examplesWork(@TempDir Path directory) throws Exception {
    var port = Integer.toString(FreePortAllocator.next());
    var environment =
        Map.of(
            "QDRANT__CLUSTER__ENABLED", "true",
            "QDRANT__CLUSTER__P2P__HOST", "127.0.0.1",
            "QDRANT__CLUSTER__P2P__PORT", port,
            "QDRANT_URI", "http://127.0.0.1:" + port,
            "QDRANT__SERVICE__API_KEY", "secret",
            "QDRANT__SERVICE__JWT_RBAC", "true");
    try (var server = SampoProcess.start(directory, environment)) {
      new ExampleRunner(directory, server).run(PAGE);
    }
  }
}
