package io.sampo.node.config;

import io.opentelemetry.sdk.trace.samplers.Sampler;
import io.sampo.node.tracing.TracingSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reads the settings of tracing: each from {@code tracing.*}, or else from OpenTelemetry's
 * variable. Errors never quote them, because they may hold credentials.
 */
final class TracingConfig {
  private static final String ENDPOINT = "tracing.endpoint";
  private static final String HEADERS = "tracing.headers";
  private static final String SERVICE_NAME = "service.name";

  /** OpenTelemetry's default. */
  private static final Duration EXPORT_TIMEOUT = Duration.ofSeconds(10);

  private TracingConfig() {}

  static List<ConfigError> faults(MergedConfig from) {
    var faults = new ArrayList<ConfigError>();
    if (from.optionalText(ENDPOINT)
        .filter(text -> OtlpSyntax.baseUrl(text).isEmpty())
        .isPresent()) {
      faults.add(new ConfigError(ENDPOINT + " must have the form " + OtlpSyntax.URL_FORM));
    }
    if (from.optionalText(HEADERS).filter(text -> OtlpSyntax.headers(text).isEmpty()).isPresent()) {
      faults.add(new ConfigError(HEADERS + " must have the form " + OtlpSyntax.HEADERS_FORM));
    }
    return faults;
  }

  /** Returns the settings, which have no faults, or empty if tracing is off. */
  static Optional<TracingSettings> of(MergedConfig from, OtelVariables variables) {
    return from.optionalText(ENDPOINT)
        .flatMap(OtlpSyntax::baseUrl)
        .or(variables::endpoint)
        .map(
            url ->
                new TracingSettings(
                    url,
                    from.optionalText(HEADERS)
                        .flatMap(OtlpSyntax::headers)
                        .or(variables::headers)
                        .orElse(Map.of()),
                    variables.timeout().orElse(EXPORT_TIMEOUT),
                    variables.compresses(),
                    sampler(from, variables),
                    resource(from, variables)));
  }

  private static Sampler sampler(MergedConfig from, OtelVariables variables) {
    return Optional.ofNullable(from.decimalOrNull("tracing.sample_ratio"))
        .map(ratio -> Sampler.parentBased(Sampler.traceIdRatioBased(ratio)))
        .or(variables::sampler)
        .orElseGet(() -> Sampler.parentBased(Sampler.alwaysOn()));
  }

  private static Map<String, String> resource(MergedConfig from, OtelVariables variables) {
    var resource = new HashMap<>(variables.resource());
    resource.putIfAbsent(SERVICE_NAME, "sampo");
    from.optionalText("tracing.service_name")
        .or(variables::serviceName)
        .ifPresent(name -> resource.put(SERVICE_NAME, name));
    return resource;
  }
}
