package io.sampo.node.startup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.sampo.cluster.wire.FreePortAllocator;
import io.sampo.node.config.ConfigLoadResult;
import io.sampo.node.config.ConfigLoader;
import io.sampo.node.config.NodeSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Locale;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PortAvailabilityCheckTest {
  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource({
    "service.http_port, FAILED",
    "service.grpc_port, FAILED",
    "service.metrics_port, FAILED",
    "cluster.p2p.port, CONSENSUS",
    "cluster.p2p.control_port, CONSENSUS"
  })
  void onePortThatAnotherProcessHasIsNamed(String key, ExitCode code) throws IOException {
    try (var other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      var settings = settings(key, other.getLocalPort());

      var failure =
          catchThrowableOfType(StartFailure.class, () -> PortAvailabilityCheck.check(settings));

      assertThat(failure.exitCode()).isEqualTo(code);
      assertThat(failure.reason())
          .contains(key + " " + other.getLocalPort() + " cannot be listened on")
          .endsWith("another process may use it");
    }
  }

  @Test
  void allOfThemAreFreeAgainAfterwards() throws IOException {
    var settings = settings("service.http_port", FreePortAllocator.next());

    assertThatCode(
            () -> {
              PortAvailabilityCheck.check(settings).run();
              PortAvailabilityCheck.check(settings).run();
            })
        .doesNotThrowAnyException();
  }

  /** Returns node settings with {@code key} set to {@code port} and all other ports free. */
  private NodeSettings settings(String key, int port) throws IOException {
    var variables = new HashMap<String, String>();
    variables.put("QDRANT__SERVICE__HOST", "127.0.0.1");
    variables.put("QDRANT__SERVICE__HTTP_PORT", "0");
    variables.put("QDRANT__SERVICE__GRPC_PORT", "0");
    variables.put("QDRANT__CLUSTER__ENABLED", "true");
    variables.put("QDRANT__CLUSTER__P2P__PORT", Integer.toString(FreePortAllocator.next()));
    variables.put(
        "QDRANT__" + key.toUpperCase(Locale.ROOT).replace(".", "__"), Integer.toString(port));
    var loaded = ConfigLoader.load(folder, variables, Optional.empty());
    assertThat(loaded).isInstanceOf(ConfigLoadResult.Valid.class);
    return ((ConfigLoadResult.Valid) loaded).settings();
  }
}
