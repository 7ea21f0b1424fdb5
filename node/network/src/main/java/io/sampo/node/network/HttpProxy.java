package io.sampo.node.network;

import io.sampo.runtime.http.LenientUrlParser;
import java.net.Authenticator;
import java.net.InetSocketAddress;
import java.net.PasswordAuthentication;
import java.net.URI;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A forward proxy, whose URL may hold a user and a password. */
public record HttpProxy(URI url) {
  private static final int DEFAULT_PORT = 80;

  /**
   * Lets the JDK send a proxy's password for https URLs too, as other clients do. Must run before
   * its HTTP clients are loaded.
   */
  public static void allowTunnelAuthentication() {
    System.getProperties().putIfAbsent("jdk.http.auth.tunneling.disabledSchemes", "");
  }

  public InetSocketAddress address() {
    int port = LenientUrlParser.port(url);
    return InetSocketAddress.createUnresolved(
        LenientUrlParser.host(url), port < 0 ? DEFAULT_PORT : port);
  }

  /** Returns the value of the {@code Proxy-Authorization} header. */
  public Optional<String> authorization() {
    return LenientUrlParser.basicAuthorization(url);
  }

  /** Returns an authenticator that gives the password to the proxy, and to no server behind it. */
  Authenticator newAuthenticator() {
    return new Authenticator() {
      @Override
      protected @Nullable PasswordAuthentication getPasswordAuthentication() {
        return LenientUrlParser.credentials(url)
            .filter(_ -> getRequestorType() == RequestorType.PROXY)
            .map(credentials -> credentials.split(":", 2))
            .map(parts -> new PasswordAuthentication(parts[0], parts[1].toCharArray()))
            .orElse(null);
      }
    };
  }

  @Override
  public String toString() {
    return LenientUrlParser.redacted(url);
  }
}
