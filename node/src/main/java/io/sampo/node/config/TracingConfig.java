package io.sampo.node.config;

import io.sampo.node.tracing.TracingSettings;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** Reads the settings of tracing. Errors never quote them, because they may hold credentials. */
final class TracingConfig {
  private static final String ENDPOINT = "tracing.endpoint";
  private static final String HEADERS = "tracing.headers";
  private static final String TRACES_PATH = "/v1/traces";
  private static final int MAX_PORT = 65_535;

  private static final Pattern HEADER = Pattern.compile("\\s*([\\w-]+)\\s*=\\s*([ -~]*?)\\s*");

  /** The headers that the HTTP client sets itself. */
  private static final Pattern RESERVED =
      Pattern.compile("(?i)connection|content-(length|type|encoding)|expect|host|upgrade");

  private TracingConfig() {}

  static List<ConfigError> faults(MergedConfig from) {
    var faults = new ArrayList<ConfigError>();
    if (from.optionalText(ENDPOINT).filter(text -> url(text).isEmpty()).isPresent()) {
      faults.add(new ConfigError(ENDPOINT + " must have the form http[s]://HOST[:PORT][/PATH]"));
    }
    if (headers(from).isEmpty()) {
      faults.add(
          new ConfigError(
              HEADERS
                  + " must have the form name=value,name=value, without headers that HTTP itself sets"));
    }
    return faults;
  }

  /** Returns the settings, which have no faults, or empty if tracing is off. */
  static Optional<TracingSettings> of(MergedConfig from) {
    return from.optionalText(ENDPOINT)
        .flatMap(TracingConfig::url)
        .map(
            url ->
                new TracingSettings(
                    url,
                    headers(from).orElseThrow(),
                    from.decimal("tracing.sample_ratio"),
                    from.text("tracing.service_name")));
  }

  private static Optional<URI> url(String text) {
    var base = text.strip().replaceAll("/+$", "");
    try {
      var url = new URI(base.endsWith(TRACES_PATH) ? base : base + TRACES_PATH);
      boolean isValid =
          ("http".equals(url.getScheme()) || "https".equals(url.getScheme()))
              && url.getHost() != null
              && url.getPort() <= MAX_PORT
              && url.getUserInfo() == null
              && url.getQuery() == null
              && url.getFragment() == null;
      return isValid ? Optional.of(url) : Optional.empty();
    } catch (URISyntaxException _) {
      return Optional.empty();
    }
  }

  private static Optional<Map<String, String>> headers(MergedConfig from) {
    var headers = new LinkedHashMap<String, String>();
    for (var pair :
        from.optionalText(HEADERS).map(text -> text.split(",", -1)).orElse(new String[0])) {
      var header = HEADER.matcher(pair);
      if (!header.matches() || RESERVED.matcher(header.group(1)).matches()) {
        return Optional.empty();
      }
      headers.put(header.group(1), header.group(2));
    }
    return Optional.of(headers);
  }
}
