package io.sampo.launcher;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Network namespaces on a bridge of their own, one for each life of a pod. Only root can make them.
 */
final class PodNetwork implements AutoCloseable {
  private final long pid = ProcessHandle.current().pid();
  private final String bridge = "sb" + pid;

  /** Of the range that RFC 2544 keeps for tests. */
  private final String prefix = "198.18." + pid % 256 + ".";

  private final List<Host> hosts = new ArrayList<>();
  private int last = 1;

  /** A namespace with one address. */
  record Host(String namespace, String address) {
    /** The same command, run there. */
    List<String> running(List<String> command) {
      return Stream.concat(Stream.of("ip", "netns", "exec", namespace), command.stream()).toList();
    }
  }

  /** Fails where this process may not make one. */
  PodNetwork() throws IOException {
    // Without an address of its own it would take that of a pod, and change it when the pod goes.
    ip("link add %s up address 02:00:00:00:00:01 type bridge".formatted(bridge));
    ip("address add %s/24 dev %s".formatted(gateway(), bridge));
  }

  /** Where pods reach this process. */
  String gateway() {
    return prefix + 1;
  }

  /** One with an address that none had before. */
  Host add() throws IOException {
    var name = bridge + "-" + ++last;
    ip("netns add " + name);
    hosts.add(new Host(name, prefix + last));
    ip("link add %s up master %s type veth peer name eth0 netns %s".formatted(name, bridge, name));
    ip("-n %s address add %s/24 dev eth0".formatted(name, prefix + last));
    ip("-n %s link set eth0 up".formatted(name));
    ip("-n %s link set lo up".formatted(name));
    return hosts.getLast();
  }

  /** Nothing answers at its address any more, not even with a refusal. */
  void remove(Host host) throws IOException {
    hosts.remove(host);
    ip("link delete " + host.namespace());
    ip("netns delete " + host.namespace());
  }

  @Override
  public void close() throws IOException {
    for (var host : List.copyOf(hosts)) {
      remove(host);
    }
    ip("link delete " + bridge);
  }

  private static void ip(String arguments) throws IOException {
    var process =
        new ProcessBuilder(("ip " + arguments).split(" ", -1)).redirectErrorStream(true).start();
    var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (process.onExit().join().exitValue() != 0) {
      throw new IOException("ip " + arguments + ": " + output.strip());
    }
  }
}
