package io.sampo.node.config;

import io.sampo.cluster.inference.ProviderSettings;
import io.sampo.cluster.standby.remote.RemoteSettings;
import io.sampo.runtime.http.LenientUrlParser;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Reads the {@code remotes} section. Its errors show neither a URL nor a key. */
final class RemotesConfig {
  private static final String REMOTES = "remotes";

  /** A remote's name is shown in errors, logs and the cluster's metadata. */
  private static final Pattern NAME = Pattern.compile("[a-z0-9_-]{1,64}");

  private RemotesConfig() {}

  static List<ConfigError> faults(MergedConfig from) {
    var faults = new ArrayList<String>();
    for (var name : from.subsections(REMOTES)) {
      var section = REMOTES + '.' + name;
      if (!NAME.matcher(name).matches()) {
        faults.add(section + " must have a name of at most 64 lower-case letters, digits, _ and -");
      }
      var urls = from.textList(section + ".urls");
      if (urls.isEmpty() || !urls.stream().allMatch(url -> parse(url).isPresent())) {
        faults.add(section + ".urls must list http or https URLs without a user or a query");
      }
      if (!from.optionalText(section + ".api_key").map(ProviderSettings::isValidKey).orElse(true)) {
        faults.add(section + ".api_key must consist of visible ASCII characters");
      }
    }
    return faults.stream().map(ConfigError::new).toList();
  }

  /** Reads a configuration that has no {@link #faults}. */
  static List<RemoteSettings> of(MergedConfig from) {
    return from.subsections(REMOTES).stream()
        .map(
            name ->
                new RemoteSettings(
                    name,
                    from.textList(REMOTES + '.' + name + ".urls").stream()
                        .flatMap(url -> parse(url).stream())
                        .toList(),
                    from.optionalText(REMOTES + '.' + name + ".api_key")))
        .toList();
  }

  private static Optional<URI> parse(String text) {
    return LenientUrlParser.parse(text)
        .filter(LenientUrlParser::isHttp)
        .filter(url -> url.getRawQuery() == null && LenientUrlParser.credentials(url).isEmpty());
  }
}
