package io.sampo.junit;

import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SampoOptionsTest {
  @ParameterizedTest
  @ValueSource(ints = {-1, 0, 6})
  void rejectsAnImpossibleNumberOfPeers(int peers) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Sampo.cluster(peers))
        .withMessageContaining("1 to 5");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "a b",
        "service.",
        "service.host",
        "SERVICE__HTTP_PORT",
        "storage.storage_path",
        "cluster.p2p.host"
      })
  void rejectsAKeyThatIsMalformedOrItsOwn(String key) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Sampo.node().withSetting(key, "1"))
        .withMessageContaining(key);
  }
}
