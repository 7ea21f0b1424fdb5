package io.sampo.node.config;

import io.sampo.cluster.wire.PeerAddress;
import java.util.Locale;

/**
 * The address of a peer, {@code http://host:port/}. Unlike a standard URI, the host may contain
 * underscores, as container names do.
 *
 * @param host in lower case; IPv6 in brackets
 */
public record PeerUri(boolean hasTls, String host, int port) {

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
    var uri = text.strip().toLowerCase(Locale.ROOT);
    var address = PeerAddress.of(uri);
    return new PeerUri(uri.startsWith("https:"), address.host(), address.port());
  }

  /** Returns the form that peers send each other, which has no trailing slash. */
  public String origin() {
    return (hasTls ? "https://" : "http://") + host + ":" + port;
  }

  /** Returns the normalized URI with a trailing slash, as the cluster API lists it. */
  @Override
  public String toString() {
    return origin() + "/";
  }
}
