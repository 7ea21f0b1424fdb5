package io.sampo.node.startup;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.node.config.ConfigLoadResult;
import io.sampo.node.config.ConfigLoader;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StartSummaryTest {
  @TempDir private Path folder;

  /** Returns the lines for variables such as {@code SERVICE__HOST=::}, which blanks separate. */
  private List<String> lines(String variables) {
    var environment = new HashMap<String, String>();
    for (var variable : variables.split(" ")) {
      var parts = variable.split("=", 2);
      environment.put("QDRANT__" + parts[0], parts[1]);
    }
    var loaded = (ConfigLoadResult.Valid) ConfigLoader.load(folder, environment, Optional.empty());
    return StartSummary.lines(loaded.settings(), loaded.settings().keyless().scope(List.of()));
  }

  @Test
  void namesTheFoldersAndTheDashboard() {
    assertThat(lines("SERVICE__HOST=::1"))
        .containsExactly(
            "Data: %s; snapshots and backups: %s"
                .formatted(folder.resolve("storage"), folder.resolve("snapshots")),
            "Dashboard: http://[::1]:6333/dashboard",
            "Who may connect: this machine, without a key");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "CLUSTER__P2P__HOST=127.0.0.1 | without a key",
        "CLUSTER__P2P__HOST=0.0.0.0 SERVICE__API_KEY=secret | with an API key",
        "CLUSTER__P2P__HOST=0.0.0.0 | without a key. Who may join as a peer: this machine, its subnets, private addresses"
      })
  void namesPeerPortsThatAreMoreOpenThanTheClientPorts(String variables, String end) {
    assertThat(lines("SERVICE__HOST=127.0.0.1 CLUSTER__ENABLED=true " + variables).getLast())
        .isEqualTo("Who may connect: this machine, " + end);
  }
}
