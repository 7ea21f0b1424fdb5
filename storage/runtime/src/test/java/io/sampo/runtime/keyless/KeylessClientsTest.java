package io.sampo.runtime.keyless;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.runtime.IpNetwork;
import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeylessClientsTest {
  private static final List<IpNetwork> INTERFACES =
      List.of(
          IpNetwork.parse("192.168.1.5/24").orElseThrow(),
          IpNetwork.parse("198.51.100.5/28").orElseThrow());

  @ParameterizedTest
  @CsvSource({
    "loopback, 127.0.0.1 127.9.9.9 ::1 ::ffff:127.0.0.1 192.168.1.5 198.51.100.5, 192.168.1.6 198.51.100.6 fe80::1",
    "private, 10.255.0.1 172.16.0.0 172.31.255.255 192.168.9.9, 9.255.255.255 11.0.0.0 172.15.255.255 172.32.0.0",
    "private, 100.64.0.0 100.127.255.255 ::ffff:10.0.0.1, 100.63.255.255 100.128.0.0 ::10.0.0.1",
    "private, fc00::1 fdff::1 fe80::1 198.51.100.15, fbff::1 fe00::1 2001:db8::1 198.51.100.16",
    "203.0.113.0/25 2001:db8::7, ::1 192.168.1.5 203.0.113.127 2001:db8::7, 203.0.113.128 2001:db8::8 192.168.1.6",
    "203.0.113.9 private, 203.0.113.9 10.0.0.1, 203.0.113.8",
    "0.0.0.0/0, 203.0.113.9, 2001:db8::1",
    "any private, 203.0.113.9 2001:db8::1,"
  })
  void scopeHasExactlyItsAddresses(String setting, String inside, String outside) {
    var scope = ClientScope.parse(List.of(setting.split(" ")));

    assertThat((inside + (outside == null ? "" : " " + outside)).split(" "))
        .filteredOn(text -> {
          var client = InetAddress.ofLiteral(text);
          return scope.includes(client) || scope.includes(client, INTERFACES);
        })
        .containsExactly(inside.split(" "));
  }

  @Test
  void membersAreAdmittedWhileTheyAreMembers() {
    Queue<Runnable> lookups = new ArrayDeque<>();
    var clients = new KeylessClients(ClientScope.LOOPBACK, () -> 0, lookups::add);
    var first = InetAddress.ofLiteral("203.0.113.1");
    var second = InetAddress.ofLiteral("2001:db8::2");

    clients.setMembers(Set.of("203.0.113.1"));
    clients.setMembers(Set.of("[2001:db8::2]"));
    assertThat(lookups).as("lookups at once").hasSize(1);
    lookups.remove().run();
    assertThat(clients.refusal(first)).isEmpty();

    lookups.remove().run();
    assertThat(clients.refusal(second)).isEmpty();
    assertThat(clients.refusal(first).orElseThrow())
        .contains("203.0.113.1", "service.api_key", "service.keyless_clients");
  }
}
