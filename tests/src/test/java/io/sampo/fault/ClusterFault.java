package io.sampo.fault;

import io.sampo.peers.LocalCluster;
import io.sampo.peers.Peer;
import io.sampo.peers.SmallDisk;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;

/** The faults that can be injected into a cluster. Each can be started and healed. */
enum ClusterFault {
  LEADER_KILLED {
    @Override
    Runnable begin(LocalCluster cluster, Random random) {
      return killed(List.of(cluster.leader()));
    }
  },
  FOLLOWER_KILLED {
    @Override
    Runnable begin(LocalCluster cluster, Random random) {
      return killed(List.of(any(cluster.followers(), random)));
    }
  },
  COORDINATOR_KILLED {
    @Override
    Runnable begin(LocalCluster cluster, Random random) {
      return killed(List.of(cluster.coordinatorsHost()));
    }
  },
  MAJORITY_KILLED {
    @Override
    Runnable begin(LocalCluster cluster, Random random) {
      return killed(some(cluster, cluster.peers().size() / 2 + 1, random));
    }
  },
  ALL_KILLED {
    @Override
    Runnable begin(LocalCluster cluster, Random random) {
      return killed(some(cluster, cluster.peers().size(), random));
    }
  },
  PEER_TERMINATED {
    @Override
    Runnable begin(LocalCluster cluster, Random random) {
      var peer = any(cluster.running(), random);
      int code = peer.terminate();
      if (code != 0) {
        throw new AssertionError(peer + " ended with " + code + " on SIGTERM");
      }
      return () -> launch(peer);
    }
  },
  PEER_KILLED {
    @Override
    Runnable begin(LocalCluster cluster, Random random) {
      return killed(List.of(any(cluster.running(), random)));
    }
  },
  PEER_PAUSED {
    @Override
    Runnable begin(LocalCluster cluster, Random random) {
      return paused(List.of(any(cluster.running(), random)));
    }
  },
  LEADER_PAUSED {
    @Override
    Runnable begin(LocalCluster cluster, Random random) {
      return paused(List.of(cluster.leader()));
    }
  },
  FOLLOWER_PAUSED {
    @Override
    Runnable begin(LocalCluster cluster, Random random) {
      return paused(List.of(any(cluster.followers(), random)));
    }
  },
  MAJORITY_PAUSED {
    @Override
    Runnable begin(LocalCluster cluster, Random random) {
      return paused(some(cluster, cluster.peers().size() / 2 + 1, random));
    }
  },
  PEER_ISOLATED {
    @Override
    Runnable begin(LocalCluster cluster, Random random) {
      cluster.network().isolate(any(cluster.running(), random).number());
      return cluster.network()::heal;
    }
  },
  PEER_MUTE {
    @Override
    Runnable begin(LocalCluster cluster, Random random) {
      cluster.network().isolateOut(any(cluster.running(), random).number());
      return cluster.network()::heal;
    }
  },
  PEER_DEAF {
    @Override
    Runnable begin(LocalCluster cluster, Random random) {
      cluster.network().isolateIn(any(cluster.running(), random).number());
      return cluster.network()::heal;
    }
  },
  LINK_CUT {
    @Override
    Runnable begin(LocalCluster cluster, Random random) {
      var two = some(cluster, 2, random);
      if (random.nextBoolean()) {
        cluster.network().cut(two.getFirst().number(), two.getLast().number());
      } else {
        cluster.network().cutBothWays(two.getFirst().number(), two.getLast().number());
      }
      return cluster.network()::heal;
    }
  },
  ALL_CUT {
    @Override
    Runnable begin(LocalCluster cluster, Random random) {
      cluster.running().forEach(peer -> cluster.network().isolate(peer.number()));
      return cluster.network()::heal;
    }
  },
  PEER_LATE {
    @Override
    Runnable begin(LocalCluster cluster, Random random) {
      cluster
          .network()
          .delayAll(
              any(cluster.running(), random).number(), Duration.ofMillis(random.nextInt(20, 400)));
      return cluster.network()::heal;
    }
  },
  DISK_LOST {
    @Override
    Runnable begin(LocalCluster cluster, Random random) {
      var peer = any(cluster.running(), random);
      long id = ShardCommands.id(peer);
      peer.kill();
      return () -> replaceDisk(cluster, peer, id);
    }
  },

  PEER_ISOLATED_AND_LOST {
    @Override
    Runnable begin(LocalCluster cluster, Random random) {
      var peer = any(cluster.running(), random);
      long id = ShardCommands.id(peer);
      cluster.network().isolate(peer.number());
      return () -> {
        peer.kill();
        cluster.network().heal();
        replaceDisk(cluster, peer, id);
      };
    }
  },

  DISK_FULL {
    @Override
    Runnable begin(LocalCluster cluster, Random random) {
      return onDisks(cluster, random, SmallDisk::fill, SmallDisk::empty);
    }
  },
  DISK_HUNG {
    @Override
    Runnable begin(LocalCluster cluster, Random random) {
      return onDisks(cluster, random, SmallDisk::freeze, SmallDisk::thaw);
    }
  },
  DISK_READ_ONLY {
    @Override
    Runnable begin(LocalCluster cluster, Random random) {
      return onDisks(cluster, random, SmallDisk::makeReadOnly, SmallDisk::makeWritable);
    }
  };

  /** Injects the fault and returns an action that heals it. */
  abstract Runnable begin(LocalCluster cluster, Random random);

  /** Strikes the {@link SmallDisk} of a follower, the leader, the coordinator's host or all. */
  private static Runnable onDisks(
      LocalCluster cluster, Random random, Consumer<SmallDisk> fail, Consumer<SmallDisk> heal) {
    var peers =
        switch (random.nextInt(4)) {
          case 0 -> List.of(any(cluster.followers(), random));
          case 1 -> List.of(cluster.leader());
          case 2 -> List.of(cluster.coordinatorsHost());
          default -> cluster.running();
        };
    var disks = peers.stream().map(peer -> peer.disk().orElseThrow()).toList();
    disks.forEach(fail);
    return () -> disks.forEach(heal);
  }

  /**
   * Starts a killed peer on an empty disk. It keeps its disk if an earlier fault has left it with a
   * shard's only in-sync replica, because that would be the loss of two.
   */
  private static void replaceDisk(LocalCluster cluster, Peer peer, long id) {
    cluster.awaitAgreement(HistoryRound.HANG_LIMIT);
    var other = cluster.leader();
    boolean isLastInSync =
        other.collections().orElseThrow().stream()
            .flatMap(name -> ReplicaStates.of(other, name).stream())
            .anyMatch(states -> states.dependsOn(id));
    if (!isLastInSync) {
      cluster.wipe(peer);
    }
    peer.launchJoining(other);
    cluster.awaitAgreement(HistoryRound.HANG_LIMIT);
  }

  private static Runnable killed(List<Peer> peers) {
    peers.forEach(Peer::kill);
    return () -> peers.forEach(ClusterFault::launch);
  }

  /** Starts the peer unless healing another fault has already restarted it. */
  private static void launch(Peer peer) {
    if (!peer.process().isAlive()) {
      peer.launch();
    }
  }

  private static Runnable paused(List<Peer> peers) {
    peers.forEach(Peer::pause);
    return () -> peers.forEach(Peer::resume);
  }

  private static Peer any(List<Peer> peers, Random random) {
    return peers.get(random.nextInt(peers.size()));
  }

  private static List<Peer> some(LocalCluster cluster, int count, Random random) {
    var shuffled = new ArrayList<>(cluster.running());
    Collections.shuffle(shuffled, random);
    return List.copyOf(shuffled.subList(0, count));
  }
}
