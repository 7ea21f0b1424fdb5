package io.sampo.cluster.backup.store;

import io.sampo.runtime.http.HttpConnector;
import java.io.IOException;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Fails each connection of a test to another machine before it is opened, so that no library can
 * reach a real cloud or metadata service. The JDK asks the proxy selector for every socket.
 */
final class LoopbackOnly extends ProxySelector implements BeforeEachCallback, AfterEachCallback {
  private static final List<String> HOSTS =
      List.of("127.0.0.1", "localhost", LoopbackNames.WITH_UNDERSCORE);

  private @Nullable ProxySelector original;

  /** Returns a connector that sends the requests for any host to a mock, and records their URLs. */
  static HttpConnector redirectingTo(ScriptedServer mock, List<URI> intended) {
    return url -> {
      intended.add(url);
      return HttpConnector.DEFAULT.open(
          URI.create(url.toString().replaceFirst("^\\w+://[^/]+", mock.url().toString())));
    };
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    original = getDefault();
    setDefault(this);
  }

  @Override
  public void afterEach(ExtensionContext context) {
    setDefault(original);
  }

  @Override
  public List<Proxy> select(URI url) {
    if (!HOSTS.contains(url.getRawAuthority().replaceFirst(":\\d+$", ""))) {
      throw new AssertionError("a test must not connect to " + url);
    }
    return List.of(Proxy.NO_PROXY);
  }

  @Override
  public void connectFailed(URI url, SocketAddress address, IOException cause) {}
}
