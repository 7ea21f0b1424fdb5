package io.sampo.node.config;

import static io.sampo.runtime.settings.ConfigType.TEXT;
import static io.sampo.runtime.settings.ConfigType.decimal;

import io.opentelemetry.sdk.trace.samplers.Sampler;
import io.sampo.node.tracing.TracingSettings;
import io.sampo.runtime.settings.ConfigKey;
import io.sampo.runtime.settings.KeyGroup;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Reads the settings of tracing: each from {@code tracing.*}, or else from OpenTelemetry's
 * variable. Errors never quote them, because they may hold credentials.
 */
final class TracingConfig {
  static final KeyGroup KEYS = new KeyGroup();

  private static final ConfigKey<Optional<String>> ENDPOINT =
      KEYS.optional("tracing.endpoint", TEXT);
  private static final ConfigKey<Optional<String>> HEADERS = KEYS.secret("tracing.headers");
  private static final ConfigKey<Optional<Double>> SAMPLE_RATIO =
      KEYS.optional("tracing.sample_ratio", decimal(0, 1));
  private static final ConfigKey<Optional<String>> NAME =
      KEYS.optional("tracing.service_name", TEXT);

  private static final String SERVICE_NAME = "service.name";

  /** OpenTelemetry's default. */
  private static final Duration EXPORT_TIMEOUT = Duration.ofSeconds(10);

  private TracingConfig() {}

  static void check(MergedConfig from) {
    if (from.get(ENDPOINT).filter(text -> OtlpSyntax.baseUrl(text).isEmpty()).isPresent()) {
      from.reject(ENDPOINT + " must have the form " + OtlpSyntax.URL_FORM);
    }
    if (from.get(HEADERS).filter(text -> OtlpSyntax.headers(text).isEmpty()).isPresent()) {
      from.reject(HEADERS + " must have the form " + OtlpSyntax.HEADERS_FORM);
    }
  }

  /** Returns the settings, which have no faults, or empty if tracing is off. */
  static Optional<TracingSettings> of(MergedConfig from, OtelVariables variables) {
    return from.get(ENDPOINT)
        .flatMap(OtlpSyntax::baseUrl)
        .or(variables::endpoint)
        .map(url ->
            new TracingSettings(
                url,
                from.get(HEADERS)
                    .flatMap(OtlpSyntax::headers)
                    .or(variables::headers)
                    .orElse(Map.of()),
                variables.timeout().orElse(EXPORT_TIMEOUT),
                variables.compresses(),
                sampler(from, variables),
                resource(from, variables)));
  }

  private static Sampler sampler(MergedConfig from, OtelVariables variables) {
    return from.get(SAMPLE_RATIO)
        .map(ratio -> Sampler.parentBased(Sampler.traceIdRatioBased(ratio)))
        .or(variables::sampler)
        .orElseGet(() -> Sampler.parentBased(Sampler.alwaysOn()));
  }

  private static Map<String, String> resource(MergedConfig from, OtelVariables variables) {
    var resource = new HashMap<>(variables.resource());
    resource.putIfAbsent(SERVICE_NAME, "sampo");
    from.get(NAME).or(variables::serviceName).ifPresent(name -> resource.put(SERVICE_NAME, name));
    return resource;
  }
}
