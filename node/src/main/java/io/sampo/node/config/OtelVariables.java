package io.sampo.node.config;

import static io.sampo.runtime.settings.ConfigType.oneOf;

import io.opentelemetry.sdk.trace.samplers.Sampler;
import io.sampo.runtime.settings.ConfigType;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Reads OpenTelemetry's standard environment variables. They are often set for a whole host or
 * namespace, so an unusable one causes a warning and never stops the node.
 */
final class OtelVariables {
  private static final String PARENT_BASED = "parentbased_";

  private final Map<String, String> environment;
  private final List<String> warnings = new ArrayList<>();

  OtelVariables(Map<String, String> environment) {
    this.environment = environment;
  }

  /** Returns the warnings about the variables read so far. They quote no value. */
  List<String> warnings() {
    return List.copyOf(warnings);
  }

  /** Returns the URL for traces, unless the variables name none or turn the export off. */
  Optional<URI> endpoint() {
    var name = exporterVariable("ENDPOINT");
    if (value(name).isEmpty()
        || word("OTEL_SDK_DISABLED", "false").equals("true")
        || !List.of(word("OTEL_TRACES_EXPORTER", "otlp").split("\\s*,\\s*", -1)).contains("otlp")) {
      return Optional.empty();
    }
    var protocol = exporterVariable("PROTOCOL");
    if (!word(protocol, "http/protobuf").equals("http/protobuf")) {
      warnings.add("No traces are exported, because " + protocol + " is not http/protobuf");
      return Optional.empty();
    }
    Stream.of("CERTIFICATE", "CLIENT_CERTIFICATE", "CLIENT_KEY")
        .map(this::exporterVariable)
        .filter(variable -> value(variable).isPresent())
        .forEach(variable -> warnings.add(variable + " is ignored; exports use the section tls"));
    return read(
        name,
        name.contains("_TRACES_") ? OtlpSyntax::url : OtlpSyntax::baseUrl,
        "must have the form " + OtlpSyntax.URL_FORM);
  }

  Optional<Map<String, String>> headers() {
    return read(
        exporterVariable("HEADERS"),
        OtlpSyntax::headers,
        "must have the form " + OtlpSyntax.HEADERS_FORM);
  }

  Optional<Duration> timeout() {
    return read(exporterVariable("TIMEOUT"), ConfigType.millis(1, Duration.ofHours(1).toMillis()));
  }

  boolean compresses() {
    return read(exporterVariable("COMPRESSION"), oneOf("gzip", "none"))
        .filter("gzip"::equals)
        .isPresent();
  }

  Optional<Sampler> sampler() {
    var names =
        Stream.of("always_on", "always_off", "traceidratio")
            .flatMap(root -> Stream.of(root, PARENT_BASED + root));
    return read("OTEL_TRACES_SAMPLER", oneOf(names.toArray(String[]::new))).map(this::sampler);
  }

  private Sampler sampler(String name) {
    if (name.startsWith(PARENT_BASED)) {
      return Sampler.parentBased(sampler(name.substring(PARENT_BASED.length())));
    }
    return switch (name) {
      case "always_on" -> Sampler.alwaysOn();
      case "always_off" -> Sampler.alwaysOff();
      default ->
          Sampler.traceIdRatioBased(
              read("OTEL_TRACES_SAMPLER_ARG", ConfigType.decimal(0, 1)).orElse(1.0));
    };
  }

  Optional<String> serviceName() {
    return value("OTEL_SERVICE_NAME");
  }

  Map<String, String> resource() {
    return read(
            "OTEL_RESOURCE_ATTRIBUTES",
            OtlpSyntax::list,
            "must have the form " + OtlpSyntax.LIST_FORM)
        .orElse(Map.of());
  }

  /** The variable for traces takes precedence over the one for all signals. */
  private String exporterVariable(String suffix) {
    var own = "OTEL_EXPORTER_OTLP_TRACES_" + suffix;
    return value(own).isPresent() ? own : "OTEL_EXPORTER_OTLP_" + suffix;
  }

  private <T> Optional<T> read(String name, ConfigType<T> type) {
    return read(name, type::read, type.rule());
  }

  private <T> Optional<T> read(String name, Function<String, Optional<T>> parser, String rule) {
    var parsed = value(name).flatMap(parser);
    if (parsed.isEmpty() && value(name).isPresent()) {
      warnings.add(name + " is ignored: it " + rule);
    }
    return parsed;
  }

  private String word(String name, String otherwise) {
    return value(name).orElse(otherwise).toLowerCase(Locale.ROOT);
  }

  /** An empty variable counts as unset. */
  private Optional<String> value(String name) {
    return Optional.ofNullable(environment.get(name))
        .map(String::strip)
        .filter(text -> !text.isEmpty());
  }
}
