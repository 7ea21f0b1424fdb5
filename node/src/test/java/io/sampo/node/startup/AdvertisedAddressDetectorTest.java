package io.sampo.node.startup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.sampo.cluster.api.settings.ClusterKeys;
import io.sampo.cluster.wire.FreePortAllocator;
import io.sampo.node.config.PeerUri;
import io.sampo.runtime.settings.NodeConfig;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class AdvertisedAddressDetectorTest {
  private static final NodeConfig CONFIG =
      NodeConfig.DEFAULTS
          .with(ClusterKeys.P2P_PORT, 6399)
          .with(ClusterKeys.BOOTSTRAP_TIMEOUT, Duration.ofMillis(300));

  @Test
  void isTheAddressTowardsTheOtherPeerWithThePortOfPeers() throws Exception {
    try (var other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      var bootstrap = uri(other.getLocalPort());

      assertThat(AdvertisedAddressDetector.towards(bootstrap, CONFIG))
          .hasToString("http://127.0.0.1:6399/");
      assertThat(
              AdvertisedAddressDetector.towards(bootstrap, CONFIG.with(ClusterKeys.P2P_TLS, true)))
          .hasToString("https://127.0.0.1:6399/");
    }
  }

  @Test
  void aPeerThatCannotBeReachedInTimeEndsTheStart() {
    int free = FreePortAllocator.next();

    var failure =
        catchThrowableOfType(
            StartFailure.class, () -> AdvertisedAddressDetector.towards(uri(free), CONFIG));

    assertThat(failure.exitCode()).isEqualTo(ExitCode.CONSENSUS);
    assertThat(failure.reason())
        .startsWith(
            "Can't initialize consensus: Failed to add peer to known: bootstrap peer"
                + " http://127.0.0.1:"
                + free
                + "/ cannot be reached: ");
  }

  private static PeerUri uri(int port) {
    return new PeerUri(false, "127.0.0.1", port);
  }
}
