package io.sampo.cluster.replication;

import io.sampo.cluster.control.catalog.CatalogEvent;
import io.sampo.cluster.control.catalog.TransferEntry;
import io.sampo.storage.model.PeerId;
import java.util.List;
import java.util.SplittableRandom;

/** Injects process, power, disk and network faults, each lasting a few seconds. */
final class ClusterFaultInjector {
  private static final long MILLI = 1_000_000;

  private final SimulatedCluster cluster;
  private final SimulatedShardClients clients;
  private final SplittableRandom random;
  private int count;
  private boolean over;

  ClusterFaultInjector(
      SimulatedCluster cluster, SimulatedShardClients clients, SplittableRandom random) {
    this.cluster = cluster;
    this.clients = clients;
    this.random = random;
  }

  int count() {
    return count;
  }

  private <T> T any(List<T> from) {
    return from.get(random.nextInt(from.size()));
  }

  /** Injects a random fault. */
  void strike() {
    if (over) {
      return;
    }
    count++;
    var peer = any(cluster.peers());
    switch (random.nextInt(14)) {
      case 0, 1, 2, 3 -> crash(peer);
      case 4 -> {
        cluster.trace("all peers lose their power");
        cluster.peers().forEach(this::crash);
      }
      case 5, 12, 13 -> pause(peer);
      case 6 -> {
        long nanos = random.nextLong(500 * MILLI, 6_000 * MILLI);
        cluster.trace("disk of peer", peer.id(), "is full for", nanos / MILLI);
        peer.fillDisk(nanos);
        cluster.faultFor(nanos);
      }
      case 7, 8, 9 -> split(cluster.peers().stream().filter(_ -> random.nextBoolean()).toList());
      default -> {
        int inThousand = random.nextInt(5, 60);
        cluster.trace("of 1000 messages", inThousand, "are lost");
        cluster.network().lose(inThousand);
        endAfter(random.nextLong(4_000 * MILLI), () -> cluster.network().lose(0));
      }
    }
  }

  /** The faults that can be injected into one peer. */
  enum Kind {
    KILL,
    PAUSE,
    PARTITION
  }

  /** Injects the given fault into the peer. */
  void strike(Kind kind, SimulatedPeer peer) {
    count++;
    switch (kind) {
      case KILL -> crash(peer);
      case PAUSE -> pause(peer);
      case PARTITION -> split(List.of(peer));
    }
  }

  /**
   * Sometimes injects a fault into a participant when a transfer or resharding event commits, so
   * that every stage is exercised.
   */
  void committed(CatalogEvent event) {
    if (event instanceof CatalogEvent.TransferStarted(_, _, var transfer)) {
      strikeSoon(transfer);
    } else if (event instanceof CatalogEvent.ReplicaStateSet(_, _, var shard, var peer, _)) {
      cluster.consensus().latest().collections().values().stream()
          .flatMap(entry -> entry.transfers().stream())
          .filter(transfer -> transfer.target() == shard && transfer.to() == peer)
          .forEach(this::strikeSoon);
    } else if (event instanceof CatalogEvent.ReshardingAdvanced && random.nextInt(4) == 0) {
      strikeSoon(any(cluster.peers()));
    }
  }

  private void strikeSoon(TransferEntry transfer) {
    if (over || random.nextInt(3) > 0) {
      return;
    }
    strikeSoon(cluster.peer(new PeerId(random.nextBoolean() ? transfer.from() : transfer.to())));
  }

  private void strikeSoon(SimulatedPeer peer) {
    var kind = any(List.of(Kind.values()));
    cluster
        .time()
        .after(
            random.nextLong(random.nextBoolean() ? 20 * MILLI : 2_000 * MILLI),
            () -> {
              if (!over) {
                strike(kind, peer);
              }
            });
  }

  private void crash(SimulatedPeer peer) {
    if (peer.runs()) {
      cluster.trace("peer", peer.id(), "crashes");
      peer.crash();
      endAfter(
          random.nextLong(300 * MILLI, 4_000 * MILLI),
          () -> {
            if (!peer.runs()) {
              cluster.trace("peer", peer.id(), "starts");
              peer.start();
            }
          });
    }
  }

  private void pause(SimulatedPeer peer) {
    long nanos = random.nextLong(300 * MILLI, 4_000 * MILLI);
    cluster.trace("peer", peer.id(), "stands still for", nanos / MILLI);
    peer.pause(nanos);
    cluster.faultFor(nanos);
  }

  /** Temporarily partitions these peers from the others, in one or both directions. */
  private void split(List<SimulatedPeer> inside) {
    boolean oneWay = random.nextInt(4) == 0;
    cluster.trace("apart are", inside.stream().map(SimulatedPeer::id).toList(), oneWay);
    for (var one : inside) {
      for (var other : cluster.peers()) {
        if (!inside.contains(other)) {
          cluster.network().cut(one.id(), other.id());
          if (!oneWay) {
            cluster.network().cut(other.id(), one.id());
          }
        }
      }
    }
    endAfter(random.nextLong(300 * MILLI, 6_000 * MILLI), cluster.network()::heal);
  }

  private void endAfter(long nanos, Runnable repair) {
    cluster.faultFor(nanos);
    cluster.time().after(nanos, repair);
  }

  /** Crashes a peer during a write, before it has replicated the write to all other replicas. */
  void interruptWrite() {
    var peer = any(cluster.peers());
    var left = any(cluster.peers());
    cluster.trace("peer", peer.id(), "ends before it writes to", left.id());
    cluster.network().cut(peer.id(), left.id());
    cluster.faultFor(4 * MILLI);
    clients.write(peer);
    cluster.pass(random.nextLong(4 * MILLI));
    peer.crash();
  }

  /** Stops injecting faults, heals the network and restarts crashed peers. */
  void end() {
    over = true;
    cluster.trace("no more faults");
    cluster.network().heal();
    cluster.network().lose(0);
    cluster.peers().forEach(SimulatedPeer::start);
  }
}
