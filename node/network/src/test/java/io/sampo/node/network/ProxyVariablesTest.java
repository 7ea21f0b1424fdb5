package io.sampo.node.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Only selects proxies; nothing is resolved or contacted. */
class ProxyVariablesTest {
  private static String select(String url, Map<String, String> environment) throws IOException {
    return ProxyVariables.of(environment)
        .select(URI.create(url))
        .map(HttpProxy::toString)
        .orElse("direct");
  }

  @ParameterizedTest
  @CsvSource({
    "a.test, a.test, true",
    "x.A.test, 'b.test, a.TEST', true",
    "a.test, .a.test, true",
    "x.a.test, *.a.test, true",
    "node_1, node_1, true",
    "xa.test, a.test, false",
    "a.test, '', false",
    "192.0.2.1, *, true",
    "192.0.2.1, 192.0.2.1, true",
    "192.0.2.127, 192.0.2.0/25, true",
    "192.0.2.128, 192.0.2.0/25, false",
    "192.0.2.1, 2.1, false",
    "192.0.2.1, '192.0.2.1/33,192.0.2.1/x,::/0', false",
    "[2001:db8::1], 2001:db8::/32, true",
    "[::1], ::1, true",
    "localhost, a.test, false"
  })
  void matchesExemptions(String host, String rules, boolean exempt) throws IOException {
    assertThat(
            select(
                "https://" + host + ":6333", Map.of("HTTPS_PROXY", "p.test:1", "no_proxy", rules)))
        .isEqualTo(exempt ? "direct" : "http://p.test:1");
  }

  @Test
  void selectsBySchemeAndExemptsLoopbackByDefault() throws IOException {
    var environment = Map.of("http_proxy", "http://me:secret@p.test", "HTTP_PROXY", "");

    assertThat(select("http://a.test", environment)).isEqualTo("http://p.test");
    for (var url :
        List.of("https://a.test", "http://localhost", "http://127.0.0.2", "http://[::1]")) {
      assertThat(select(url, environment)).isEqualTo("direct");
    }
    assertThat(ProxyVariables.of(environment).toString()).doesNotContain("secret");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "socks5://me:secret@p.test",
        "https://p.test",
        "me:secret@p.test:99999",
        "http://"
      })
  void rejectsInvalidProxyOnlyWhenNeeded(String proxy) throws IOException {
    var environment = Map.of("HTTPS_PROXY", proxy);

    assertThatThrownBy(() -> select("https://a.test", environment))
        .hasMessageContaining("HTTPS_PROXY")
        .hasMessageNotContaining("secret");
    assertThat(select("https://localhost", environment)).isEqualTo("direct");
  }
}
