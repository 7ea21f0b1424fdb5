package io.sampo.node.pod;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.wire.FreePortAllocator;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests the probes of a pod against itself. */
class TcpPodProberTest {
  private static final String HOST = "127.0.0.1";

  private final TcpPodProber network =
      new TcpPodProber(
          Pod.of(Map.of("POD_NAME", "my-db-11", "SERVICE_NAME", HOST)),
          HOST,
          FreePortAllocator.next(),
          FreePortAllocator.next());

  @Test
  void podIsEmptyOnlyWhileItSaysSo() throws Exception {
    assertThat(network.findEmptyPods()).isEmpty();
    try (var _ = network.announceEmpty()) {
      assertThat(network.findEmptyPods()).containsOnly("my-db-11");
      assertThat(network.findMember()).isEmpty();
    }
    try (var _ = new ServerSocket(network.p2pPort(), 1, InetAddress.ofLiteral(HOST))) {
      assertThat(network.findEmptyPods()).as("a peer that is starting").isEmpty();
    }
  }

  @Test
  void podIsAMemberOnlyOnceItServesItsRestPort() throws Exception {
    try (var port = new ServerSocket(network.restPort(), 5, InetAddress.ofLiteral(HOST))) {
      assertThat(network.findMember()).as("while it joins").isEmpty();
      port.accept().close();

      var member = CompletableFuture.supplyAsync(network::findMember);
      try (var probe = port.accept()) {
        assertThat(probe.getInputStream().read()).isEqualTo(-1);
      }
      assertThat(member.join()).contains(HOST);
    }
  }
}
