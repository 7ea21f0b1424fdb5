package io.sampo.cluster.backup.store;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Only checks addresses, and connects to none. */
class DownloadGuardTest {
  private static final int REST_PORT = 6333;
  private static final DownloadGuard LOCAL =
      new DownloadGuard(InetAddress.getLoopbackAddress(), REST_PORT);
  private static final DownloadGuard REMOTE =
      new DownloadGuard(InetAddress.ofLiteral("203.0.113.9"), REST_PORT);

  private static InetSocketAddress target(String address, int port) {
    return new InetSocketAddress(InetAddress.ofLiteral(address), port);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "169.254.169.254",
        "169.254.0.1",
        "2852039166",
        "::ffff:169.254.169.254",
        "64:ff9b::a9fe:a9fe",
        "fe80::1",
        "febf::1%1",
        "fd00:ec2::254"
      })
  void noClientReachesALinkLocalAddress(String address) {
    assertThatThrownBy(() -> LOCAL.check(target(address, REST_PORT)))
        .hasMessageContaining("link-local");
  }

  @ParameterizedTest
  @ValueSource(strings = {"127.0.0.1", "127.9.9.9", "::1", "::ffff:127.0.0.1", "0.0.0.0", "::"})
  void aRemoteClientReachesOnlyTheRestPortOnLoopback(String address) {
    assertThatThrownBy(() -> REMOTE.check(target(address, 80))).hasMessageContaining("loopback");
    assertThatCode(() -> REMOTE.check(target(address, REST_PORT))).doesNotThrowAnyException();
    assertThatCode(() -> LOCAL.check(target(address, 80))).doesNotThrowAnyException();
  }

  @Test
  void aMappedAddressFromANameServerCountsAsIpv4() throws UnknownHostException {
    var bytes = HexFormat.of().parseHex("00000000000000000000ffff7f000001");
    var mapped = new InetSocketAddress(Inet6Address.getByAddress("name", bytes, null), 80);

    assertThatThrownBy(() -> REMOTE.check(mapped)).hasMessageContaining("loopback");
  }

  @ParameterizedTest
  @ValueSource(strings = {"10.0.0.1", "169.253.255.255", "198.51.100.1", "fd00::1", "2001:db8::1"})
  void otherAddressesAreAllowed(String address) {
    assertThatCode(() -> REMOTE.check(target(address, 80))).doesNotThrowAnyException();
  }
}
