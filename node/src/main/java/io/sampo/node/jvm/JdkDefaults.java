package io.sampo.node.jvm;

import java.security.Security;
import java.util.List;
import java.util.Locale;

/** Replaces the JDK's defaults that do not suit a server. They hold for the whole process. */
public final class JdkDefaults {
  private static final String DISABLED_EXTENSIONS = "jdk.tls.server.disableExtensions";

  private JdkDefaults() {}

  /** Must run before any library, because the JDK reads some of these values only once. */
  public static void replace() {
    // Libraries format file names and protocol text in the default locale, with its own digits.
    Locale.setDefault(Locale.US);
    ignoreServerNames();
    shortenDnsCache();
    // A download connects to the address that was checked, and names its server in the Host header.
    System.setProperty("sun.net.http.allowRestrictedHeaders", "true");
  }

  /**
   * Makes TLS servers skip the name that a client asks for (SNI). Each port has one certificate,
   * and the JDK would fail the handshake for a name with an underscore or a final dot.
   */
  private static void ignoreServerNames() {
    var others = System.getProperty(DISABLED_EXTENSIONS, "").replace("\"", "");
    System.setProperty(DISABLED_EXTENSIONS, "server_name," + others);
  }

  /**
   * Caches DNS answers for one second, unless JVM options override this. The JVM's defaults are 30
   * s, and 10 s for failed lookups. A peer that restarts at a new address would be unreachable
   * until the cached answer expires.
   */
  private static void shortenDnsCache() {
    for (var ttl : List.of("ttl", "negative.ttl")) {
      Security.setProperty(
          "networkaddress.cache." + ttl, System.getProperty("sun.net.inetaddr." + ttl, "1"));
    }
  }
}
