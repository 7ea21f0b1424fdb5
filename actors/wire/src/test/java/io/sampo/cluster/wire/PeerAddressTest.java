package io.sampo.cluster.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PeerAddressTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "qdrant_node_1",
        "_db",
        "3f4e5d6c7b8a",
        "123456789012",
        "db-0.7eleven",
        "10-1-2-3.42",
        "db-0.db.default.svc.cluster.local.",
        "10.1.2.3",
        "[::1]"
      })
  void theHostsOfContainersSurviveAUriAndAHello(String host) {
    var hello = Hello.stranger(new UUID(3, 4), PeerAddress.of("https://" + host + ":7000/"));

    assertThat(Hello.read(hello.toBytes()).address()).isEqualTo(new PeerAddress(host, 7000));
  }

  @Test
  void caseIsIgnoredAndThePortHasADefault() {
    assertThat(PeerAddress.of("HTTP://Node_A")).isEqualTo(new PeerAddress("node_a", 6335));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "node:6335", "http://", "http://a b", "http://a:0", "http://a:65536"})
  void otherTextIsRejected(String uri) {
    assertThatIllegalArgumentException().isThrownBy(() -> PeerAddress.of(uri));
  }
}
