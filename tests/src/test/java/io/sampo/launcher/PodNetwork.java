package io.sampo.launcher;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Network namespaces on a private bridge, one for each run of a pod. Requires root. */
final class PodNetwork implements AutoCloseable {
  private final long pid = ProcessHandle.current().pid();
  private final String bridge = "sb" + pid;

  /** Address prefix within the range that RFC 2544 reserves for tests. */
  private final String prefix = "198.18." + pid % 256 + ".";

  private final List<Host> hosts = new ArrayList<>();
  private int last = 1;

  /** A namespace with one address. */
  record Host(String namespace, String address) {
    /** Wraps a command so that it runs in this namespace. */
    List<String> running(List<String> command) {
      return Stream.concat(Stream.of("ip", "netns", "exec", namespace), command.stream()).toList();
    }
  }

  /** Creates the bridge; fails if this process lacks the privileges. */
  PodNetwork() throws IOException {
    // Without a fixed MAC address, the bridge would adopt a pod's and change it when that pod is
    // removed.
    ip("link add %s up address 02:00:00:00:00:01 type bridge".formatted(bridge));
    ip("address add %s/24 dev %s".formatted(gateway(), bridge));
  }

  /** Returns the address at which pods reach this process. */
  String gateway() {
    return prefix + 1;
  }

  /** Creates a namespace with a previously unused address. */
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

  /** Removes a namespace. Its address then drops packets instead of refusing connections. */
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
