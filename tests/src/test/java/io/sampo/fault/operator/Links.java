package io.sampo.fault.operator;

import io.sampo.peers.HostsFile;
import io.sampo.peers.PartitionProxy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The network of a round whose links can fail. Each machine has a name service of its own, in which
 * another's name leads to the {@link PartitionProxy}'s route between the two.
 */
final class Links implements AutoCloseable {
  private final PartitionProxy proxy = PartitionProxy.create();
  private final List<Machine> machines = new ArrayList<>();
  private final Set<Machine> nameless = new HashSet<>();

  /** Connects a machine that has never been started with all others. */
  void add(Machine machine) {
    hostsOf(machine).install(machine.peer);
    for (var other : machines) {
      open(machine, other);
      open(other, machine);
    }
    machines.add(machine);
    publishNames();
  }

  /** Makes the connections that one machine opens to another fail, as a firewall does. */
  void block(Machine from, Machine to) {
    proxy.closeRoute(from.peer.number(), to.peer.number());
  }

  void open(Machine from, Machine to) {
    redirect(from, to, to);
  }

  /** Ends one machine's connections to another, and leads new ones to {@code reached}. */
  void redirect(Machine from, Machine to, Machine reached) {
    block(from, to);
    proxy.openRoute(
        from.peer.number(),
        to.peer.number(),
        reached.address(),
        List.of(to.peer.p2pPort(), to.peer.controlPort()));
  }

  /** Holds back all traffic between two machines until {@link #heal}, as packet loss does. */
  void cut(Machine one, Machine other) {
    proxy.cutBothWays(one.peer.number(), other.peer.number());
  }

  void heal() {
    proxy.heal();
  }

  /** Sets whether the other machines can resolve a machine's name. */
  void setResolvable(Machine machine, boolean resolvable) {
    if (resolvable) {
      nameless.remove(machine);
    } else {
      nameless.add(machine);
    }
    publishNames();
  }

  private void publishNames() {
    for (var from : machines) {
      var names = new HashMap<String, String>();
      machines.stream()
          .filter(to -> !nameless.contains(to))
          .forEach(to -> names.put(to.name(), proxy.host(from.peer.number(), to.peer.number())));
      names.put(from.name(), from.address());
      hostsOf(from).publish(names);
    }
  }

  private static HostsFile hostsOf(Machine machine) {
    return new HostsFile(machine.peer.process().folder().resolve("hosts"));
  }

  @Override
  public void close() {
    proxy.close();
  }
}
