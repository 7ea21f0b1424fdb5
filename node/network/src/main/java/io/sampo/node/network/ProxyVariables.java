package io.sampo.node.network;

import io.sampo.runtime.IpNetwork;
import io.sampo.runtime.http.LenientUrlParser;
import java.net.InetAddress;
import java.net.MalformedURLException;
import java.net.URI;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The values of {@code HTTP_PROXY}, {@code HTTPS_PROXY} and {@code NO_PROXY}. A proxy is validated
 * only when a request needs it, because the variables may be meant for other programs.
 */
public record ProxyVariables(String http, String https, String exemptions) {
  private static final String LOOPBACK = "localhost,127.0.0.0/8,::1";

  public static ProxyVariables of(Map<String, String> environment) {
    return new ProxyVariables(
        read(environment, "HTTP_PROXY").orElse(""),
        read(environment, "HTTPS_PROXY").orElse(""),
        read(environment, "NO_PROXY").orElse(LOOPBACK));
  }

  private static Optional<String> read(Map<String, String> environment, String name) {
    return Stream.of(name, name.toLowerCase(Locale.ROOT))
        .flatMap(spelling -> Stream.ofNullable(environment.get(spelling)))
        .map(String::strip)
        .reduce((upper, lower) -> upper.isEmpty() ? lower : upper);
  }

  /** Returns the proxy for an http or https URL. Resolves no names. */
  public Optional<HttpProxy> select(URI url) throws MalformedURLException {
    boolean secure = url.getScheme().equalsIgnoreCase("https");
    var value = secure ? https : http;
    if (value.isEmpty() || isExempt(LenientUrlParser.host(url))) {
      return Optional.empty();
    }
    var proxy =
        LenientUrlParser.parse(value.contains("://") ? value : "http://" + value)
            .filter(parsed -> parsed.getScheme().equalsIgnoreCase("http"))
            .filter(LenientUrlParser::isHttp);
    if (proxy.isEmpty()) {
      throw new MalformedURLException(
          (secure ? "HTTPS_PROXY" : "HTTP_PROXY")
              + " must have the form http://[USER:PASSWORD@]HOST:PORT");
    }
    return proxy.map(HttpProxy::new);
  }

  private boolean isExempt(String host) {
    var address = IpNetwork.parseAddress(host);
    return Stream.of(exemptions.split("[,\\s]+"))
        .anyMatch(rule ->
            rule.equals("*")
                || (address.isPresent()
                    ? isInNetwork(address.get(), rule)
                    : isInDomain(host, rule)));
  }

  private static boolean isInDomain(String host, String domain) {
    return toSuffix(host).endsWith(toSuffix(domain));
  }

  private static String toSuffix(String name) {
    return "." + name.replaceAll("^\\*?\\.|\\.$", "").toLowerCase(Locale.ROOT);
  }

  private static boolean isInNetwork(InetAddress address, String network) {
    return IpNetwork.parse(network).filter(it -> it.contains(address)).isPresent();
  }

  /** Omits the proxies, which may hold passwords. */
  @Override
  public String toString() {
    return "ProxyVariables[exemptions=" + exemptions + "]";
  }
}
