package io.sampo.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.opentelemetry.sdk.trace.samplers.Sampler;
import io.sampo.node.tracing.TracingSettings;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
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
    "http://h, a=secret%0D%0Ab:c",
    "http://h, host=secret"
  })
  void rejectsMalformedValuesWithoutQuotingThem(String endpoint, String headers) {
    assertThat(load(endpoint, headers))
        .isInstanceOf(ConfigLoadResult.Invalid.class)
        .asString()
        .contains("tracing.", "must have the form")
        .doesNotContain("secret");
  }

  private ConfigLoadResult.Valid loadVariables(String... pairs) {
    var variables =
        Stream.of(pairs)
            .map(pair -> pair.split("=", 2))
            .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
    return (ConfigLoadResult.Valid) ConfigLoader.load(folder, variables, Optional.empty());
  }

  @Test
  void decodesHeadersButKeepsPlusAndStrayPercentSigns() {
    assertThat(settings("http://h", "a=Basic%20x+y%3D,b=5%,").orElseThrow().headers())
        .isEqualTo(Map.of("a", "Basic x+y=", "b", "5%"));
  }

  @Test
  void followsTheStandardVariables() {
    var loaded =
        loadVariables(
            "OTEL_EXPORTER_OTLP_ENDPOINT=http://all/otlp/",
            "OTEL_EXPORTER_OTLP_TRACES_ENDPOINT=",
            "OTEL_EXPORTER_OTLP_HEADERS=a=all",
            "OTEL_EXPORTER_OTLP_TRACES_HEADERS=b=Basic%20x",
            "OTEL_EXPORTER_OTLP_TIMEOUT=1500",
            "OTEL_EXPORTER_OTLP_COMPRESSION=gzip",
            "OTEL_TRACES_SAMPLER=parentbased_traceidratio",
            "OTEL_TRACES_SAMPLER_ARG=0.25",
            "OTEL_SERVICE_NAME=shop",
            "OTEL_RESOURCE_ATTRIBUTES=service.name=other,team=%C3%A4");

    assertThat(loaded.warnings()).isEmpty();
    assertThat(loaded.settings().tracing())
        .contains(
            new TracingSettings(
                URI.create("http://all/otlp/v1/traces"),
                Map.of("b", "Basic x"),
                Duration.ofMillis(1500),
                true,
                Sampler.parentBased(Sampler.traceIdRatioBased(0.25)),
                Map.of("service.name", "shop", "team", "ä")));
  }

  @Test
  void usesTheEndpointForTracesAsItIs() {
    var loaded =
        loadVariables(
            "OTEL_EXPORTER_OTLP_ENDPOINT=http://all",
            "OTEL_EXPORTER_OTLP_TRACES_ENDPOINT=http://own/in");

    assertThat(loaded.settings().tracing().orElseThrow().url()).hasToString("http://own/in");
  }

  @Test
  void itsOwnKeysTakePrecedence() {
    var loaded =
        loadVariables(
            "SAMPO__TRACING__ENDPOINT=http://own",
            "SAMPO__TRACING__HEADERS=a=own",
            "SAMPO__TRACING__SAMPLE_RATIO=1",
            "SAMPO__TRACING__SERVICE_NAME=sampo",
            "OTEL_SDK_DISABLED=true",
            "OTEL_EXPORTER_OTLP_ENDPOINT=http://other",
            "OTEL_EXPORTER_OTLP_HEADERS=b=other",
            "OTEL_TRACES_SAMPLER=always_off",
            "OTEL_SERVICE_NAME=other");

    assertThat(loaded.settings().tracing())
        .contains(
            new TracingSettings(
                URI.create("http://own/v1/traces"),
                Map.of("a", "own"),
                Duration.ofSeconds(10),
                false,
                Sampler.parentBased(Sampler.traceIdRatioBased(1)),
                Map.of("service.name", "sampo")));
  }

  @ParameterizedTest
  @CsvSource({
    "OTEL_SDK_DISABLED=TRUE, false, 0",
    "OTEL_TRACES_EXPORTER=none, false, 0",
    "'OTEL_TRACES_EXPORTER=console, otlp', true, 0",
    "OTEL_EXPORTER_OTLP_PROTOCOL=grpc, false, 1",
    "OTEL_EXPORTER_OTLP_TRACES_ENDPOINT=secret:4317, false, 1",
    "OTEL_EXPORTER_OTLP_HEADERS=secret, true, 1",
    "OTEL_EXPORTER_OTLP_CERTIFICATE=secret, true, 1",
    "OTEL_EXPORTER_OTLP_TIMEOUT=secret, true, 1",
    "OTEL_TRACES_SAMPLER=secret, true, 1"
  })
  void noStandardVariableStopsTheNode(String variable, boolean traces, int warnings) {
    var loaded = loadVariables("OTEL_EXPORTER_OTLP_ENDPOINT=http://h", variable);

    assertThat(loaded.settings().tracing().isPresent()).isEqualTo(traces);
    assertThat(loaded.warnings()).hasSize(warnings).noneMatch(text -> text.contains("secret"));
  }
}
