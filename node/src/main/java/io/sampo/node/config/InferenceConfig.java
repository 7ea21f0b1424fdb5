package io.sampo.node.config;

import static io.sampo.node.config.ConfigKeyRegistry.named;
import static io.sampo.runtime.settings.ConfigType.OPTIONS;
import static io.sampo.runtime.settings.ConfigType.TEXT;
import static io.sampo.runtime.settings.ConfigType.TEXT_LIST;
import static io.sampo.runtime.settings.ConfigType.integer;
import static io.sampo.runtime.settings.ConfigType.megabytes;
import static io.sampo.runtime.settings.ConfigType.oneOf;
import static io.sampo.runtime.settings.ConfigType.seconds;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sampo.cluster.inference.InferenceSettings;
import io.sampo.cluster.inference.ProviderFormat;
import io.sampo.cluster.inference.ProviderSettings;
import io.sampo.cluster.inference.ProviderSettings.Role;
import io.sampo.runtime.http.HttpConnector;
import io.sampo.runtime.settings.ConfigKey;
import io.sampo.runtime.settings.ConfigType;
import io.sampo.runtime.settings.KeyGroup;
import java.net.URI;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** Reads the {@code inference} section. Its errors show no value, because a URL may hold a key. */
final class InferenceConfig {
  static final String PROVIDERS = "inference.providers";
  static final KeyGroup KEYS = new KeyGroup();

  private static final ConfigType<Duration> TIMEOUTS = seconds(1, 86_400);
  private static final ConfigType<Integer> BATCH_SIZES = integer(1, 65_536);
  private static final ConfigType<Integer> CONCURRENCIES = integer(1, 256);

  private static final ConfigKey<Optional<String>> ADDRESS =
      KEYS.optional("inference.address", TEXT);
  private static final ConfigKey<Optional<String>> TOKEN = KEYS.secret("inference.token");
  private static final ConfigKey<Duration> TIMEOUT =
      KEYS.declare("inference.timeout", TIMEOUTS, 600);
  private static final ConfigKey<Integer> BATCH_SIZE =
      KEYS.declare("inference.batch_size", BATCH_SIZES, 32);
  private static final ConfigKey<Integer> CONCURRENCY =
      KEYS.declare("inference.concurrency", CONCURRENCIES, 4);
  private static final ConfigKey<Long> CACHE_BYTES =
      KEYS.declare("inference.cache_mb", megabytes(0, 65_536), 16);

  private static final String PROVIDER = PROVIDERS + ".name.";
  private static final ConfigKey<Optional<String>> URL = KEYS.optional(PROVIDER + "url", TEXT);
  private static final ConfigKey<Optional<String>> API_KEY = KEYS.secret(PROVIDER + "api_key");
  private static final ConfigKey<Optional<List<String>>> EMBEDDING_MODELS =
      KEYS.optional(PROVIDER + "embedding_models", TEXT_LIST);
  private static final ConfigKey<Optional<List<String>>> RERANK_MODELS =
      KEYS.optional(PROVIDER + "rerank_models", TEXT_LIST);
  private static final ConfigKey<Optional<ProviderFormat>> FORMAT =
      KEYS.optional(PROVIDER + "format", oneOf(ProviderFormat.values()));
  private static final ConfigKey<Optional<String>> QUERY_PREFIX =
      KEYS.optional(PROVIDER + "query_prefix", TEXT);
  private static final ConfigKey<Optional<String>> DOCUMENT_PREFIX =
      KEYS.optional(PROVIDER + "document_prefix", TEXT);
  private static final ConfigKey<Optional<ObjectNode>> QUERY_OPTIONS =
      KEYS.optional(PROVIDER + "query_options", OPTIONS);
  private static final ConfigKey<Optional<ObjectNode>> DOCUMENT_OPTIONS =
      KEYS.optional(PROVIDER + "document_options", OPTIONS);
  private static final ConfigKey<Optional<Duration>> PROVIDER_TIMEOUT =
      KEYS.optional(PROVIDER + "timeout", TIMEOUTS);
  private static final ConfigKey<Optional<Integer>> PROVIDER_BATCH_SIZE =
      KEYS.optional(PROVIDER + "batch_size", BATCH_SIZES);
  private static final ConfigKey<Optional<Integer>> PROVIDER_CONCURRENCY =
      KEYS.optional(PROVIDER + "concurrency", CONCURRENCIES);

  /** A provider's name is part of model names, of a header name and of a metric label. */
  private static final Pattern NAME = Pattern.compile("[a-z0-9_-]+");

  private InferenceConfig() {}

  static void check(MergedConfig from) {
    if (from.get(ADDRESS).filter(text -> !text.isBlank()).isPresent()
        && url(from, ADDRESS).isEmpty()) {
      from.reject(ADDRESS + " must be an http or https URL");
    }
    for (var name : from.subsections(PROVIDERS)) {
      var section = PROVIDERS + '.' + name;
      if (!NAME.matcher(name).matches()) {
        from.reject(section + " must have a name of letters, digits, _ and -");
      }
      if (url(from, named(URL, name)).isEmpty()) {
        from.reject(named(URL, name) + " must be an http or https URL");
      }
      if (!from.get(named(API_KEY, name)).map(ProviderSettings::isValidKey).orElse(true)) {
        from.reject(named(API_KEY, name) + " must consist of visible ASCII characters");
      }
      for (var key : List.of(named(QUERY_OPTIONS, name), named(DOCUMENT_OPTIONS, name))) {
        from.get(key).stream()
            .flatMap(ObjectNode::propertyStream)
            .map(Map.Entry::getKey)
            .filter(option -> !Role.isValidOption(option))
            .forEach(option -> from.reject(key + " must not set `" + option + "`"));
      }
      if (!Collections.disjoint(
          from.get(named(EMBEDDING_MODELS, name)).orElse(List.of()),
          from.get(named(RERANK_MODELS, name)).orElse(List.of()))) {
        from.reject(section + " lists a model in both embedding_models and rerank_models");
      }
    }
  }

  /** Reads a configuration that has passed {@link #check}. */
  static InferenceSettings of(MergedConfig from) {
    return new InferenceSettings(
        url(from, ADDRESS).map(url -> service(from, url)),
        from.subsections(PROVIDERS).stream().map(name -> provider(from, name)).toList(),
        from.get(CACHE_BYTES),
        HttpConnector.DEFAULT);
  }

  private static ProviderSettings service(MergedConfig from, URI url) {
    return new ProviderSettings(
        ADDRESS.path(),
        url,
        from.get(TOKEN),
        List.of(),
        List.of(),
        new ProviderSettings.Limits(from.get(TIMEOUT), from.get(BATCH_SIZE), from.get(CONCURRENCY)),
        ProviderFormat.OPENAI,
        Role.NONE,
        Role.NONE);
  }

  private static ProviderSettings provider(MergedConfig from, String name) {
    return new ProviderSettings(
        name,
        url(from, named(URL, name)).orElseThrow(),
        from.get(named(API_KEY, name)),
        from.get(named(EMBEDDING_MODELS, name)).orElse(List.of()),
        from.get(named(RERANK_MODELS, name)).orElse(List.of()),
        new ProviderSettings.Limits(
            from.get(named(PROVIDER_TIMEOUT, name)).orElse(from.get(TIMEOUT)),
            from.get(named(PROVIDER_BATCH_SIZE, name)).orElse(from.get(BATCH_SIZE)),
            from.get(named(PROVIDER_CONCURRENCY, name)).orElse(from.get(CONCURRENCY))),
        from.get(named(FORMAT, name)).orElse(ProviderFormat.OPENAI),
        role(from.get(named(QUERY_PREFIX, name)), from.get(named(QUERY_OPTIONS, name))),
        role(from.get(named(DOCUMENT_PREFIX, name)), from.get(named(DOCUMENT_OPTIONS, name))));
  }

  private static Role role(Optional<String> prefix, Optional<ObjectNode> given) {
    var options = new HashMap<String, Object>();
    given.ifPresent(fields -> fields.forEachEntry(options::put));
    return new Role(prefix.orElse(""), options);
  }

  private static Optional<URI> url(MergedConfig from, ConfigKey<Optional<String>> key) {
    return from.get(key).flatMap(BucketConfig::toUrl);
  }
}
