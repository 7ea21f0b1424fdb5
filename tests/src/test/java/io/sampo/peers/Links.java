package io.sampo.peers;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The network of a cluster whose links can fail. Each peer has a name service of its own, in which
 * another's name leads to the {@link PartitionProxy}'s route between the two.
 */
public final class Links {
  final PartitionProxy proxy = new PartitionProxy();
  private final List<Peer> peers = new ArrayList<>();
  private final Set<Peer> nameless = new HashSet<>();

  Links() {}

  /** Connects a peer that has never been started with all others. */
  void add(Peer peer) {
    hostsOf(peer).install(peer);
    for (var other : peers) {
      open(peer, other);
      open(other, peer);
    }
    peers.add(peer);
    publishNames();
  }

  void remove(Peer peer) {
    peers.remove(peer);
    for (var other : peers) {
      block(peer, other);
      block(other, peer);
    }
  }

  /** Makes the connections that one peer opens to another fail, as a firewall does. */
  public void block(Peer from, Peer to) {
    proxy.closeRoute(from.number(), to.number());
  }

  public void open(Peer from, Peer to) {
    redirect(from, to, to);
  }

  /** Ends one peer's connections to another, and leads new ones to {@code reached}. */
  public void redirect(Peer from, Peer to, Peer reached) {
    block(from, to);
    var ports = List.of(to.p2pPort(), to.controlPort());
    proxy.openRoute(from.number(), to.number(), reached.address(), ports);
  }

  /** Sets whether the other peers can resolve a peer's name. */
  public void setResolvable(Peer peer, boolean resolvable) {
    if (resolvable) {
      nameless.remove(peer);
    } else {
      nameless.add(peer);
    }
    publishNames();
  }

  private void publishNames() {
    for (var from : peers) {
      var names = new HashMap<String, String>();
      peers.stream()
          .filter(to -> !nameless.contains(to))
          .forEach(to -> names.put(to.host(), proxy.host(from.number(), to.number())));
      names.put(from.host(), from.address());
      hostsOf(from).publish(names);
    }
  }

  private static HostsFile hostsOf(Peer peer) {
    return new HostsFile(peer.process().folder().resolve("hosts"));
  }
}
