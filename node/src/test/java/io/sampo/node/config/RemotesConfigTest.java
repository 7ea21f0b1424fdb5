package io.sampo.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RemotesConfigTest {
  @ParameterizedTest
  @CsvSource({
    "URLS, secret.example:6333",
    "URLS, https://user:secret@example",
    "URLS, https://example?key=secret",
    "API_KEY, secret"
  })
  void anInvalidRemoteStopsTheStartWithoutShowingItsValues(
      String key, String value, @TempDir Path folder) {
    var loaded =
        ConfigLoader.load(folder, Map.of("QDRANT__REMOTES__EAST__" + key, value), Optional.empty());

    assertThat(loaded).isInstanceOf(ConfigLoadResult.Invalid.class);
    assertThat(loaded.toString()).contains("remotes.east.urls").doesNotContain("secret");
  }
}
