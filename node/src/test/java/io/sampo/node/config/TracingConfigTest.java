package io.sampo.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.node.tracing.TracingSettings;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TracingConfigTest {
  @TempDir Path folder;

  private ConfigLoadResult load(String endpoint, String headers) {
    return ConfigLoader.load(
        folder,
        Map.of("SAMPO__TRACING__ENDPOINT", endpoint, "SAMPO__TRACING__HEADERS", headers),
        Optional.empty());
  }

  private Optional<TracingSettings> settings(String endpoint, String headers) {
    return ((ConfigLoadResult.Valid) load(endpoint, headers)).settings().tracing();
  }

  @Test
  void isOffWithoutAnEndpoint() {
    assertThat(settings("", "")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "/", "/v1/traces"})
  void appendsTheTracesPathOnce(String path) {
    var settings =
        settings("http://127.0.0.1:4318" + path, "Authorization=Basic YQ==, x-team = a")
            .orElseThrow();

    assertThat(settings.url()).hasToString("http://127.0.0.1:4318/v1/traces");
    assertThat(settings.headers()).isEqualTo(Map.of("Authorization", "Basic YQ==", "x-team", "a"));
    assertThat(settings.toString()).doesNotContain("YQ");
  }

  @ParameterizedTest
  @CsvSource({
    "secret:4317, a=b",
    "http://u:secret@h, a=b",
    "http://h?k=secret, a=b",
    "http://h:99999, a=b",
    "http://h, secret",
    "http://h, host=secret"
  })
  void rejectsMalformedValuesWithoutQuotingThem(String endpoint, String headers) {
    assertThat(load(endpoint, headers))
        .isInstanceOf(ConfigLoadResult.Invalid.class)
        .asString()
        .contains("tracing.", "must have the form")
        .doesNotContain("secret");
  }
}
