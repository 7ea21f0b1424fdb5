package io.sampo.node.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.HexFormat;
import java.util.regex.Pattern;

/**
 * Escapes the host names that Pekko cannot use. It parses actor paths with {@code java.net.URI},
 * which finds no host in {@code qdrant_node_1} or {@code db-0.7eleven}. Such a name becomes its
 * bytes in hexadecimal, in a domain that is reserved never to exist (RFC 2606), and {@link
 * ControlDnsProvider} resolves that. Other names stay, so earlier releases understand them.
 */
final class ControlHostNames {
  private static final Pattern ESCAPED = Pattern.compile("x((?:[0-9a-f]{2})++)\\.sampo\\.invalid");

  private ControlHostNames() {}

  static String escape(String host) {
    return isUriHost(host)
        ? host
        : "x" + HexFormat.of().formatHex(host.getBytes(UTF_8)) + ".sampo.invalid";
  }

  static String unescape(String host) {
    var escaped = ESCAPED.matcher(host);
    return escaped.matches() ? new String(HexFormat.of().parseHex(escaped.group(1)), UTF_8) : host;
  }

  private static boolean isUriHost(String host) {
    try {
      return host.equals(new URI("pekko://system@" + host + ":1").getHost());
    } catch (URISyntaxException _) {
      return false;
    }
  }
}
