package io.sampo.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.runtime.keyless.ClientScope;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeylessConfigTest {
  @TempDir private Path folder;

  /** Loads variables such as {@code SERVICE__HOST=::}, which blanks separate. */
  private ConfigLoadResult load(String variables) {
    var environment = new HashMap<String, String>();
    for (var variable : variables.split(" ")) {
      var parts = variable.split("=", 2);
      environment.put("QDRANT__" + parts[0], parts[1]);
    }
    return ConfigLoader.load(folder, environment, Optional.empty());
  }

  private KeylessConfig keyless(String variables) {
    return ((ConfigLoadResult.Valid) load(variables)).settings().keyless();
  }

  @ParameterizedTest
  @CsvSource({
    "SERVICE__HOST=, localhost 127.0.0.2 [::1], LOOPBACK",
    "SERVICE__HOST=::, localhost, PRIVATE",
    "SERVICE__HOST=0.0.0.0, localhost, PRIVATE",
    "SERVICE__HOST=, localhost 10.0.0.1, PRIVATE",
    "SERVICE__HOST=, node-1, PRIVATE",
    "SERVICE__HOST=:: SERVICE__KEYLESS_CLIENTS=loopback, node-1, LOOPBACK",
    "SERVICE__HOST=:: SERVICE__KEYLESS_CLIENTS=, localhost, PRIVATE",
    "SERVICE__KEYLESS_CLIENTS=Any, localhost, ANY"
  })
  void defaultFollowsTheHostAndThePeers(String variables, String peers, ClientScope.Reach reach) {
    assertThat(keyless(variables).scope(List.of(peers.split(" "))).reach()).isEqualTo(reach);
  }

  @Test
  void copyOfTheSampleFileOpensNothing() throws IOException {
    Files.createDirectory(folder.resolve("config"));
    Files.copy(Path.of("../conf/config.yaml"), folder.resolve("config/config.yaml"));

    var loaded = (ConfigLoadResult.Valid) load("LOG_LEVEL=info");

    assertThat(loaded.settings().keyless().scope(List.of())).isEqualTo(ClientScope.LOOPBACK);
    assertThat(loaded.notes())
        .contains(
            "Configuration: %s, the QDRANT__ variables"
                .formatted(folder.resolve("config/config.yaml")));
  }

  @ParameterizedTest
  @CsvSource({
    "SERVICE__KEYLESS_CLIENTS=privat, \"privat\"",
    "SERVICE__KEYLESS_CLIENTS=10.0.0.0/33, 10.0.0.0/33",
    "SERVICE__KEYLESS_CLIENTS=db.example.com, db.example.com",
    "SERVICE__KEYLESS_CLIENTS=0, \"0\"",
    "SERVICE__KEYLESS_CLIENTS=10.1/16, 10.1/16",
    "SERVICE__KEYLESS_ORIGINS=app.example.com, such as https://",
    "SERVICE__KEYLESS_ORIGINS=https://app.example.com/search, such as https://",
    "CLUSTER__ENABLED=true SERVICE__READ_ONLY_API_KEY=k, Set service.api_key",
    "CLUSTER__ENABLED=true SERVICE__READ_ONLY_API_KEY=k SERVICE__KEYLESS_CLIENTS=any, Set service.api_key",
    "CLUSTER__ENABLED=true SERVICE__VERIFY_HTTPS_CLIENT_CERTIFICATE=true, Set service.api_key",
    "CLUSTER__ENABLED=true SERVICE__API_KEY=k SERVICE__ENFORCE_INTERNAL_AUTH=false, keyless_clients"
  })
  void mistakeStopsTheStart(String variables, String error) {
    assertThat(((ConfigLoadResult.Invalid) load(variables)).faults())
        .anyMatch(fault -> fault.contains(error));
  }

  @Test
  void keyCanBeRemovedFromAClusterThatNamesItsKeylessClients() {
    assertThat(
            load(
                "CLUSTER__ENABLED=true SERVICE__API_KEY=k SERVICE__ENFORCE_INTERNAL_AUTH=false"
                    + " SERVICE__KEYLESS_CLIENTS=private"))
        .isInstanceOf(ConfigLoadResult.Valid.class);
  }
}
