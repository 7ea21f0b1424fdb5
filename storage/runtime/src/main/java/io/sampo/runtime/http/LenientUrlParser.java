package io.sampo.runtime.http;

import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Parses snapshot and S3 endpoint URLs as leniently as Qdrant does. {@link URI} alone rejects
 * spaces, and finds neither host nor user if the host has an underscore.
 */
public final class LenientUrlParser {
  /** Splits a URL into scheme, user, server, path and query, and drops the fragment. */
  private static final Pattern PARTS =
      Pattern.compile(
          "(?<scheme>[a-zA-Z][a-zA-Z0-9+.-]*:)(//((?<user>[^/?#]*)@)?(?<server>[^/?#]*))?"
              + "(?<path>[^?#]*)(?<query>\\?[^#]*)?(#.*)?",
          Pattern.DOTALL);

  private static final Pattern SERVER =
      Pattern.compile("(?<host>[\\w.-]+|\\[[0-9a-fA-F:.]+])(:(?<port>\\d{0,5}))?");

  private static final Pattern ILLEGAL =
      Pattern.compile("%(?!\\p{XDigit}{2})|[^\\w.~!$&'()*+,;=:@/?%-]");

  private static final Pattern STRAY_PERCENT = Pattern.compile("%(?!\\p{XDigit}{2})");

  private static final int MAX_PORT = 0xFFFF;

  private LenientUrlParser() {}

  /** Parses an absolute URL, percent-encoding illegal characters. Returns empty if invalid. */
  public static Optional<URI> parse(String text) {
    var parts = PARTS.matcher(text.strip());
    if (!parts.matches()) {
      return Optional.empty();
    }
    var url = new StringBuilder(parts.group("scheme"));
    if (parts.group("server") != null) {
      var user = parts.group("user");
      url.append("//")
          .append(user == null ? "" : encode(user).replace("@", "%40") + "@")
          .append(parts.group("server"));
    }
    url.append(encode(parts.group("path") + Objects.requireNonNullElse(parts.group("query"), "")));
    try {
      return Optional.of(new URI(url.toString()));
    } catch (URISyntaxException _) {
      return Optional.empty();
    }
  }

  private static String encode(String text) {
    var hex = HexFormat.of().withUpperCase().withPrefix("%");
    return ILLEGAL
        .matcher(text)
        .replaceAll(match -> hex.formatHex(match.group().getBytes(StandardCharsets.UTF_8)));
  }

  /** Percent-encodes a name as one segment of a path. */
  public static String encodeSegment(String name) {
    return URLEncoder.encode(name, StandardCharsets.UTF_8).replace("+", "%20");
  }

  /** Decodes escapes as UTF-8. A plus stays, and so does a percent sign that begins no escape. */
  public static String decode(String text) {
    if (text.indexOf('%') < 0) {
      return text;
    }
    var escaped = STRAY_PERCENT.matcher(text).replaceAll("%25").replace("+", "%2B");
    return URLDecoder.decode(escaped, StandardCharsets.UTF_8);
  }

  public static boolean hasHttpScheme(URI url) {
    return "http".equalsIgnoreCase(url.getScheme()) || "https".equalsIgnoreCase(url.getScheme());
  }

  /** Returns true for an {@code http} or {@code https} URL with a valid host and port. */
  public static boolean isHttp(URI url) {
    var server = SERVER.matcher(server(url));
    return hasHttpScheme(url) && server.matches() && port(url) <= MAX_PORT;
  }

  /** Returns the host of a URL that passes {@link #isHttp}. */
  public static String host(URI url) {
    return server(url).replaceFirst(":\\d*$", "");
  }

  /** Returns the URL's port, or -1 if it has none. */
  public static int port(URI url) {
    var server = SERVER.matcher(server(url));
    var port = server.matches() ? server.group("port") : null;
    return port == null || port.isEmpty() ? -1 : Integer.parseInt(port);
  }

  private static String server(URI url) {
    var authority = Objects.requireNonNullElse(url.getRawAuthority(), "");
    return authority.substring(authority.lastIndexOf('@') + 1);
  }

  /** The {@code Authorization} header for the user and password in a URL, if it has them. */
  public static Optional<String> basicAuthorization(URI url) {
    return credentials(url)
        .map(text -> text.getBytes(StandardCharsets.ISO_8859_1))
        .map(bytes -> "Basic " + Base64.getEncoder().encodeToString(bytes));
  }

  /** Returns the decoded {@code user:password} of a URL, with one character per byte. */
  public static Optional<String> credentials(URI url) {
    var authority = Objects.requireNonNullElse(url.getRawAuthority(), "");
    int end = authority.lastIndexOf('@');
    if (end <= 0) {
      return Optional.empty();
    }
    var user = authority.substring(0, end);
    return Optional.of(
        URLDecoder.decode(
            (user.contains(":") ? user : user + ":").replace("+", "%2B"),
            StandardCharsets.ISO_8859_1));
  }

  /** Appends a path to a URL, preserving its query. */
  public static URI below(URI url, String rawPath) {
    var query = url.getRawQuery() == null ? "" : "?" + url.getRawQuery();
    var path = Objects.requireNonNullElse(url.getRawPath(), "").replaceFirst("/+$", "");
    return URI.create(url.getScheme() + "://" + url.getRawAuthority() + path + rawPath + query);
  }

  /** Returns the URL without user and password. */
  public static URI withoutUser(URI url) {
    var query = url.getRawQuery() == null ? "" : "?" + url.getRawQuery();
    return URI.create(url.getScheme() + "://" + server(url) + url.getRawPath() + query);
  }

  /**
   * Returns a URL that is safe for logs and errors: without user, password or query, which may hold
   * a presigned signature. Also accepts invalid URLs.
   */
  public static String redacted(Object url) {
    var text = url.toString();
    int query = text.replace('#', '?').indexOf('?');
    var shown = query < 0 ? text : text.substring(0, query);
    // Cut at the last @ in the URL, because a password may contain an unescaped slash.
    int user = shown.lastIndexOf('@');
    int scheme = shown.indexOf("://");
    return user < 0
        ? shown
        : shown.substring(0, scheme < 0 || scheme > user ? 0 : scheme + 3)
            + shown.substring(user + 1);
  }
}
