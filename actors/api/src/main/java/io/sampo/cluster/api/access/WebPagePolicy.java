package io.sampo.cluster.api.access;

import io.sampo.runtime.ErrorTextTruncator;
import io.sampo.runtime.IpNetwork;
import java.net.InetAddress;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/// Keeps foreign web pages from a node that asks for no key. A browser lends its address, and its
/// client certificate, to every page that it shows. A page has two ways in:
///
/// 1. It calls the node across origins. The browser then sends `Origin` or `Sec-Fetch-Site`.
///    Withholding the CORS headers is not enough, because a simple `POST` runs without them.
/// 2. It makes its own name resolve to the node, and only `Host` shows that. Programs use names
///    too, so a name that anybody can register is rejected only from a browser, or from loopback.
public final class WebPagePolicy {
  private static final Pattern ORIGIN =
      Pattern.compile("[a-z][a-z0-9+.-]*://(\\[[0-9a-f:.]+]|[a-z0-9._-]+)(:\\d+)?");

  private static final Pattern DEFAULT_PORT =
      Pattern.compile("^(http://.*):80$|^(https://.*):443$");

  /** The domains that are not open to public registration. */
  private static final List<String> LOCAL_DOMAINS =
      List.of(".localhost", ".local", ".localdomain", ".internal", ".lan", ".home.arpa", ".svc");

  /** A service mesh's sidecar forwards remote programs from another address, such as 127.0.0.6. */
  private static final Set<InetAddress> LOOPBACK =
      Set.of(InetAddress.ofLiteral("127.0.0.1"), InetAddress.ofLiteral("::1"));

  private static final int MAX_SHOWN_CHARS = 100;

  private final List<String> origins;
  private final Predicate<String> isOwnName;

  /**
   * Creates the policy.
   *
   * @param origins the pages that the operator has listed, each {@link #isOrigin}
   * @param isOwnName tests whether the configuration gives this node or a peer that name
   */
  public WebPagePolicy(List<String> origins, Predicate<String> isOwnName) {
    this.origins = origins.stream().map(WebPagePolicy::normalize).toList();
    this.isOwnName = isOwnName;
  }

  /** Returns true for an origin such as {@code https://app.example.com}, and for {@code *}. */
  public static boolean isOrigin(String text) {
    return text.equals("*") || ORIGIN.matcher(normalize(text)).matches();
  }

  /** Returns true if only this machine can have this name or address. */
  public static boolean isLoopback(String host) {
    return ("." + host.toLowerCase(Locale.ROOT)).endsWith(".localhost")
        || IpNetwork.parseAddress(host).filter(InetAddress::isLoopbackAddress).isPresent();
  }

  /** Returns an error message if a foreign page has sent the request across origins. */
  Optional<String> checkOrigin(Function<String, Optional<String>> headers) {
    var site = headers.apply("sec-fetch-site").orElse("");
    var origin = headers.apply("origin");
    if (origins.contains("*") || site.equals("same-origin")) {
      return Optional.empty(); // behind a proxy, the node may not know its own origin
    }
    if (origin.isEmpty()) {
      boolean isLink = headers.apply("sec-fetch-mode").orElse("").equals("navigate");
      return site.equals("cross-site") && !isLink
          ? Optional.of("Another site's page may not embed this node without an API key")
          : Optional.empty();
    }
    return origin
        .filter(page -> !isAllowed(normalize(page), headers))
        .map(page -> refusal("The page " + abbreviate(page) + " may not use this node", "it"));
  }

  private boolean isAllowed(String origin, Function<String, Optional<String>> headers) {
    var parts = ORIGIN.matcher(origin);
    return parts.matches()
        && (origins.contains(origin)
            || isLoopback(parts.group(1))
            || origin.endsWith("://" + headers.apply("host").orElse("").toLowerCase(Locale.ROOT))
            || origin.equals(normalize("https://" + headers.apply("x-forwarded-host").orElse(""))));
  }

  /** Returns an error message if the {@code Host} header may be the name of a foreign page. */
  Optional<String> checkHost(InetAddress client, Function<String, Optional<String>> headers) {
    return headers
        .apply("host")
        .filter(authority -> !isKnown(nameOf(authority)))
        .filter(_ -> (LOOPBACK.contains(client) || isBrowser(headers)) && !isOverHttps(headers))
        .map(WebPagePolicy::abbreviate)
        .map(authority ->
            refusal(
                "The name %s may not be used for this node".formatted(authority),
                "http://" + authority));
  }

  private boolean isKnown(String name) {
    return name.indexOf('.') < 0
        || IpNetwork.parseAddress(name).isPresent()
        || LOCAL_DOMAINS.stream().anyMatch(name::endsWith)
        || isOwnName.test(name)
        || origins.stream()
            .anyMatch(page -> page.equals("*") || nameOf(page.split("://", 2)[1]).equals(name));
  }

  /**
   * A page can replace {@code User-Agent} in some browsers, but not remove {@code Accept-Language}.
   * Node.js sends that too, but with {@code Sec-Fetch-Mode}, which no page can add.
   */
  private static boolean isBrowser(Function<String, Optional<String>> headers) {
    var agent = headers.apply("user-agent").orElse("");
    return headers.apply("origin").isPresent()
        || headers.apply("sec-fetch-site").isPresent()
        || (agent.startsWith("Mozilla/") && !agent.contains("PowerShell"))
        || (headers.apply("accept-language").isPresent()
            && headers.apply("sec-fetch-mode").isEmpty());
  }

  /**
   * Returns true if a browser has reached a proxy over HTTPS, and so has checked the name. A page
   * could forge the proxy's header, but browsers send the other only over HTTPS.
   */
  private static boolean isOverHttps(Function<String, Optional<String>> headers) {
    return headers.apply("x-forwarded-proto").orElse("").equals("https")
        && headers.apply("sec-fetch-site").isPresent();
  }

  /** Returns the host in lower case, without its port and without the dot of an absolute name. */
  private static String nameOf(String authority) {
    int colon = authority.lastIndexOf(':');
    var name = colon > authority.lastIndexOf(']') ? authority.substring(0, colon) : authority;
    return name.substring(0, name.length() - (name.endsWith(".") ? 1 : 0)).toLowerCase(Locale.ROOT);
  }

  /** Returns an origin as browsers send it. */
  private static String normalize(String origin) {
    var lower = origin.toLowerCase(Locale.ROOT);
    return DEFAULT_PORT
        .matcher(lower.endsWith("/") ? lower.substring(0, lower.length() - 1) : lower)
        .replaceFirst("$1$2");
  }

  private static String abbreviate(String text) {
    return ErrorTextTruncator.start(text, MAX_SHOWN_CHARS);
  }

  private static String refusal(String what, String origin) {
    return "%s without an API key. Set service.api_key, or list %s in service.keyless_origins"
        .formatted(what, origin);
  }
}
