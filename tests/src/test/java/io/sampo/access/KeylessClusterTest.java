package io.sampo.access;

import static io.sampo.junit.process.ServerProcess.LIMIT;
import static io.sampo.junit.process.ServerProcess.poll;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Two peers without a key, whose addresses are public and in different subnets. */
@Tag("long")
@Timeout(900)
class KeylessClusterTest {
  private static final String FIRST = "http://198.51.100.1";
  private static final String SECOND = "http://203.0.113.9";

  @TempDir private Path folder;

  @Test
  void nodeJoinsOnlyIfItIsListedAndIsAdmittedEverAfter() throws IOException {
    try (var firstHost = new Host();
        var secondHost = new Host();
        var first = new HostedServer(firstHost, folder.resolve("1"), "--uri", FIRST + ":6335");
        var second =
            new HostedServer(
                secondHost,
                folder.resolve("2"),
                "--uri",
                SECOND + ":6335",
                "--bootstrap",
                FIRST + ":6335")) {
      firstHost.link("198.51.100.1/32", secondHost, "203.0.113.9/32");
      first.start();
      second.set("cluster.consensus.bootstrap_timeout_sec", "5");
      second.launch();
      assertThat(second.awaitExit()).isNotZero();
      assertThat(second.output()).contains("service.keyless_clients");
      assertThat(secondHost.curl(FIRST + ":6333/collections", List.of()))
          .startsWith("HTTP/1.1 403")
          .contains("service.keyless_clients");

      first.kill();
      first.set("service.keyless_clients", "203.0.113.9");
      first.start();
      second.set("cluster.consensus.bootstrap_timeout_sec", "");
      second.start();

      first.kill();
      second.kill();
      first.set("service.keyless_clients", "");
      first.launch();
      second.start();
      var creation = List.of("-XPUT", "-d", "{\"vectors\": {}}");
      assertThat(
              poll(
                  LIMIT,
                  () ->
                      secondHost
                          .curl(FIRST + ":6333/collections/a", creation)
                          .matches("(?s)HTTP/1.1 (200|409).*")))
          .isTrue();
      assertThat(firstHost.curl(SECOND + ":6333/collections", List.of()))
          .startsWith("HTTP/1.1 200");
    }
  }
}
