package io.sampo.node.config;

import java.util.Locale;
import java.util.regex.Pattern;

/**
 * The address of a peer, {@code http://host:port/}. Unlike a standard URI, the host may contain
 * underscores, as container names do.
 *
 * @param host in lower case; IPv6 in brackets
 */
public record PeerUri(Scheme scheme, String host, int port) {
  /** The default port of the data plane. */
  public static final int DEFAULT_PORT = 6335;

  private static final Pattern SHAPE =
      Pattern.compile(
          "(?<scheme>https?)://(?<host>[a-z0-9_.-]+|\\[[0-9a-f:.]+])(:(?<port>[0-9]{1,5}))?/?",
          Pattern.CASE_INSENSITIVE);

  /** Whether peers use TLS. */
  public enum Scheme {
    HTTP,
    HTTPS;

    public static Scheme of(boolean tls) {
      return tls ? HTTPS : HTTP;
    }
  }

  public PeerUri {
    if (host.isEmpty() || port < 1 || port > 0xFFFF) {
      throw new IllegalArgumentException("no address: " + host + ":" + port);
    }
  }

  /**
   * Parses a peer URI.
   *
   * @throws IllegalArgumentException if the URI is invalid; the message is a sentence fragment for
   *     the caller to append to the value
   */
  public static PeerUri parse(String text) {
    var parts = SHAPE.matcher(text.strip());
    if (!parts.matches()) {
      throw new IllegalArgumentException("must be like http://host:" + DEFAULT_PORT);
    }
    var port = parts.group("port") == null ? DEFAULT_PORT : Integer.parseInt(parts.group("port"));
    if (port < 1 || port > 0xFFFF) {
      throw new IllegalArgumentException("must have a port from 1 to 65535");
    }
    return new PeerUri(
        Scheme.valueOf(parts.group("scheme").toUpperCase(Locale.ROOT)),
        parts.group("host").toLowerCase(Locale.ROOT),
        port);
  }

  /** Returns the normalized URI with a trailing slash, as the cluster API lists it. */
  @Override
  public String toString() {
    return scheme.name().toLowerCase(Locale.ROOT) + "://" + host + ":" + port + "/";
  }
}
