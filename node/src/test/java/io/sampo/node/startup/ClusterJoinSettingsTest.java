package io.sampo.node.startup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.sampo.cluster.api.settings.StorageKeys;
import io.sampo.node.config.PeerUri;
import io.sampo.runtime.settings.NodeConfig;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterJoinSettingsTest {
  @TempDir Path storage = Path.of(".");

  private PeerUri self(Optional<PeerUri> uri, Optional<PeerUri> bootstrap) throws StartFailure {
    var config = NodeConfig.DEFAULTS.with(StorageKeys.STORAGE_PATH, storage.toString());
    return ClusterJoinSettings.of(
            new ClusterArguments(uri, bootstrap, false, false, List.of()), config)
        .self();
  }

  @Test
  void theFirstPeerMustSayWhereItIs() {
    var failure =
        catchThrowableOfType(StartFailure.class, () -> self(Optional.empty(), Optional.empty()));

    assertThat(failure.reason())
        .isEqualTo("Can't initialize consensus: First peer should specify its uri.");
    assertThat(failure.exitCode().number()).isEqualTo(101);
  }

  @Test
  void aNewPeerJoinsWithOrWithoutSayingWhereItIs() throws Exception {
    var given = PeerUri.parse("http://a:6335");
    try (var peer = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
      var bootstrap = Optional.of(PeerUri.parse("http://127.0.0.1:" + peer.getLocalPort()));

      assertThat(self(Optional.of(given), bootstrap)).isEqualTo(given);
      assertThat(self(Optional.empty(), bootstrap).host()).isEqualTo("127.0.0.1");
    }
  }
}
