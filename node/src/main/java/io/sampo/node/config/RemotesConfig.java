package io.sampo.node.config;

import static io.sampo.node.config.ConfigKeyRegistry.named;
import static io.sampo.runtime.settings.ConfigType.TEXT_LIST;

import io.sampo.cluster.inference.ProviderSettings;
import io.sampo.cluster.standby.remote.RemoteSettings;
import io.sampo.runtime.settings.ConfigKey;
import io.sampo.runtime.settings.KeyGroup;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Reads the {@code remotes} section. Its errors show neither a URL nor a key. */
final class RemotesConfig {
  static final String REMOTES = "remotes";
  static final KeyGroup KEYS = new KeyGroup();

  private static final ConfigKey<Optional<List<String>>> URLS =
      KEYS.optional(REMOTES + ".name.urls", TEXT_LIST);
  private static final ConfigKey<Optional<String>> API_KEY = KEYS.secret(REMOTES + ".name.api_key");

  /** A remote's name is shown in errors, logs and the cluster's metadata. */
  private static final Pattern NAME = Pattern.compile("[a-z0-9_-]{1,64}");

  private RemotesConfig() {}

  static void check(MergedConfig from) {
    for (var name : from.subsections(REMOTES)) {
      var section = REMOTES + '.' + name;
      if (!NAME.matcher(name).matches()) {
        from.reject(
            section + " must have a name of at most 64 lower-case letters, digits, _ and -");
      }
      var urls = urls(from, name);
      if (urls.isEmpty() || !urls.stream().allMatch(url -> parse(url).isPresent())) {
        from.reject(named(URLS, name) + " must list http or https URLs without a user or a query");
      }
      if (!from.get(named(API_KEY, name)).map(ProviderSettings::isValidKey).orElse(true)) {
        from.reject(named(API_KEY, name) + " must consist of visible ASCII characters");
      }
    }
  }

  /** Reads a configuration that has passed {@link #check}. */
  static List<RemoteSettings> of(MergedConfig from) {
    return from.subsections(REMOTES).stream()
        .map(name ->
            new RemoteSettings(
                name,
                urls(from, name).stream().flatMap(url -> parse(url).stream()).toList(),
                from.get(named(API_KEY, name))))
        .toList();
  }

  private static List<String> urls(MergedConfig from, String name) {
    return from.get(named(URLS, name)).orElse(List.of());
  }

  private static Optional<URI> parse(String text) {
    return BucketConfig.toUrl(text).filter(BucketConfig::isBaseUrl);
  }
}
