package io.sampo.node.config;

import io.sampo.cluster.inference.InferenceSettings;
import io.sampo.cluster.inference.ProviderFormat;
import io.sampo.cluster.inference.ProviderSettings;
import io.sampo.cluster.inference.ProviderSettings.Role;
import io.sampo.runtime.http.HttpConnector;
import io.sampo.runtime.http.LenientUrlParser;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.ToLongFunction;
import java.util.regex.Pattern;

/** Reads the {@code inference} section. Its errors show no value, because a URL may hold a key. */
final class InferenceConfig {
  private static final String ADDRESS = "inference.address";
  private static final String PROVIDERS = "inference.providers";

  /** A provider's name is part of model names, of a header name and of a metric label. */
  private static final Pattern NAME = Pattern.compile("[a-z0-9_-]+");

  private InferenceConfig() {}

  static List<ConfigError> faults(MergedConfig from) {
    var faults = new ArrayList<String>();
    if (from.optionalText(ADDRESS).filter(text -> !text.isBlank()).isPresent()
        && url(from, ADDRESS).isEmpty()) {
      faults.add(ADDRESS + " must be an http or https URL");
    }
    for (var name : from.subsections(PROVIDERS)) {
      var section = PROVIDERS + '.' + name;
      if (!NAME.matcher(name).matches()) {
        faults.add(section + " must have a name of letters, digits, _ and -");
      }
      if (url(from, section + ".url").isEmpty()) {
        faults.add(section + ".url must be an http or https URL");
      }
      if (!from.optionalText(section + ".api_key").map(ProviderSettings::isValidKey).orElse(true)) {
        faults.add(section + ".api_key must consist of visible ASCII characters");
      }
      for (var key : List.of(section + ".query_options", section + ".document_options")) {
        from.options(key)
            .propertyStream()
            .map(Map.Entry::getKey)
            .filter(option -> !Role.isValidOption(option))
            .forEach(option -> faults.add(key + " must not set `" + option + "`"));
      }
      if (!Collections.disjoint(
          from.textList(section + ".embedding_models"),
          from.textList(section + ".rerank_models"))) {
        faults.add(section + " lists a model in both embedding_models and rerank_models");
      }
    }
    return faults.stream().map(ConfigError::new).toList();
  }

  /** Reads a configuration that has no {@link #faults}. */
  static InferenceSettings of(MergedConfig from) {
    return new InferenceSettings(
        url(from, ADDRESS)
            .map(
                url ->
                    new ProviderSettings(
                        ADDRESS,
                        url,
                        from.optionalText("inference.token"),
                        List.of(),
                        List.of(),
                        limits(from, "inference"),
                        ProviderFormat.OPENAI,
                        Role.NONE,
                        Role.NONE)),
        from.subsections(PROVIDERS).stream().map(name -> provider(from, name)).toList(),
        from.whole("inference.cache_mb") << 20,
        HttpConnector.DEFAULT);
  }

  private static ProviderSettings provider(MergedConfig from, String name) {
    var section = PROVIDERS + '.' + name;
    return new ProviderSettings(
        name,
        url(from, section + ".url").orElseThrow(),
        from.optionalText(section + ".api_key"),
        from.textList(section + ".embedding_models"),
        from.textList(section + ".rerank_models"),
        limits(from, section),
        Objects.requireNonNullElse(
            from.wordOrNull(section + ".format", ProviderFormat.class), ProviderFormat.OPENAI),
        role(from, section + ".query"),
        role(from, section + ".document"));
  }

  private static Role role(MergedConfig from, String stem) {
    var options = new HashMap<String, Object>();
    from.options(stem + "_options").forEachEntry(options::put);
    return new Role(from.optionalText(stem + "_prefix").orElse(""), options);
  }

  private static ProviderSettings.Limits limits(MergedConfig from, String section) {
    ToLongFunction<String> limit =
        key ->
            Objects.requireNonNullElse(
                from.wholeOrNull(section + '.' + key), from.whole("inference." + key));
    return new ProviderSettings.Limits(
        Duration.ofSeconds(limit.applyAsLong("timeout")),
        (int) limit.applyAsLong("batch_size"),
        (int) limit.applyAsLong("concurrency"));
  }

  private static Optional<URI> url(MergedConfig from, String key) {
    return from.optionalText(key).flatMap(LenientUrlParser::parse).filter(LenientUrlParser::isHttp);
  }
}
