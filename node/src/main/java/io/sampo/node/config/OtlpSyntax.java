package io.sampo.node.config;

import io.sampo.runtime.http.LenientUrlParser;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** Parses the URLs and lists of OpenTelemetry's settings. Each method returns empty if invalid. */
final class OtlpSyntax {
  static final String URL_FORM = "http[s]://HOST[:PORT][/PATH]";
  static final String LIST_FORM = "name=value,name=value";
  static final String HEADERS_FORM = LIST_FORM + ", without headers that HTTP itself sets";

  private static final String TRACES_PATH = "/v1/traces";
  private static final int MAX_PORT = 65_535;
  private static final Pattern HEADER_NAME = Pattern.compile("[\\w.-]+");
  private static final Pattern HEADER_VALUE = Pattern.compile("[ -~]*");

  /** The headers that the HTTP client sets itself. */
  private static final Pattern RESERVED =
      Pattern.compile("(?i)connection|content-(length|type|encoding)|expect|host|upgrade");

  private OtlpSyntax() {}

  /** Parses the base URL of a receiver, and returns its URL for traces. */
  static Optional<URI> baseUrl(String text) {
    var base = text.strip().replaceAll("/+$", "");
    return url(base.endsWith(TRACES_PATH) ? base : base + TRACES_PATH)
        .filter(url -> url.getQuery() == null);
  }

  static Optional<URI> url(String text) {
    try {
      var url = new URI(text);
      boolean isValid =
          ("http".equals(url.getScheme()) || "https".equals(url.getScheme()))
              && url.getHost() != null
              && url.getPort() <= MAX_PORT
              && url.getUserInfo() == null
              && url.getFragment() == null;
      return isValid ? Optional.of(url) : Optional.empty();
    } catch (URISyntaxException _) {
      return Optional.empty();
    }
  }

  static Optional<Map<String, String>> headers(String text) {
    return list(text)
        .filter(headers ->
            headers.keySet().stream()
                    .allMatch(
                        HEADER_NAME.asMatchPredicate().and(RESERVED.asMatchPredicate().negate()))
                && headers.values().stream().allMatch(HEADER_VALUE.asMatchPredicate()));
  }

  /** Parses pairs whose values are percent-encoded, as in W3C Baggage. */
  static Optional<Map<String, String>> list(String text) {
    var pairs = new LinkedHashMap<String, String>();
    for (var pair : text.split(",", -1)) {
      var parts = pair.split("=", 2);
      if (parts.length == 2 && !parts[0].isBlank()) {
        pairs.put(parts[0].strip(), LenientUrlParser.decode(parts[1].strip()));
      } else if (!pair.isBlank()) {
        return Optional.empty();
      }
    }
    return Optional.of(pairs);
  }
}
