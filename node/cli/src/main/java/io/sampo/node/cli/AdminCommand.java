package io.sampo.node.cli;

import io.sampo.node.cli.admin.AdminException;
import io.sampo.node.cli.admin.RestClient;
import io.sampo.node.cli.failure.CommandFailure;
import java.time.Duration;

/** The base class of the commands that administer a cluster, and so depend on its release. */
abstract class AdminCommand extends ClientCommand {
  /** Short, because an operator needs these commands most when the server is slow. */
  private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(2);

  /** Rejects a server that reports an unsupported release. */
  @Override
  final void checkServer(RestClient client) {
    try {
      var telemetry = client.withTimeout(CHECK_TIMEOUT).get("/telemetry?details_level=1&timeout=1");
      if (telemetry.at("/app/distribution").asText().matches("sampo 0\\.[0-5]\\..*")) {
        throw CommandFailure.failed(
            "The server runs a release of Sampo older than 0.6.0",
            "Upgrade it, or use the sampo command of its own release.");
      }
    } catch (AdminException _) {
      // The command's own requests report an outage or a lack of rights.
    }
  }
}
