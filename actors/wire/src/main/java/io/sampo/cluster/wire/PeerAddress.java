package io.sampo.cluster.wire;

import java.util.Locale;
import java.util.regex.Pattern;

/**
 * The host and port at which other peers reach a peer.
 *
 * @param host in lower case; IPv6 in brackets
 */
public record PeerAddress(String host, int port) {
  public static final int DEFAULT_PORT = 6335;

  /**
   * {@code java.net.URI} finds no host in names that containers have, such as those with an
   * underscore, or with a last label that starts with a digit.
   */
  private static final Pattern URI =
      Pattern.compile(
          "https?://(?<host>[a-z0-9_.-]+|\\[[0-9a-f:.]+])(:(?<port>[0-9]{1,5}))?/?",
          Pattern.CASE_INSENSITIVE);

  /**
   * Parses the address from a peer's URI.
   *
   * @throws IllegalArgumentException if the URI is invalid; the message is a sentence fragment for
   *     the caller to append to the value
   */
  public static PeerAddress of(String uri) {
    var parts = URI.matcher(uri);
    if (!parts.matches()) {
      throw new IllegalArgumentException("must be like http://host:" + DEFAULT_PORT);
    }
    int port = parts.group("port") == null ? DEFAULT_PORT : Integer.parseInt(parts.group("port"));
    if (port < 1 || port > 0xFFFF) {
      throw new IllegalArgumentException("must have a port from 1 to 65535");
    }
    return new PeerAddress(parts.group("host").toLowerCase(Locale.ROOT), port);
  }

  @Override
  public String toString() {
    return host + ":" + port;
  }
}
