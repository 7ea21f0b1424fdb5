package io.sampo.fault;

import io.sampo.harness.Dice;
import io.sampo.harness.Layout;
import io.sampo.harness.Options;
import io.sampo.harness.Violation;
import io.sampo.peers.Fault;
import io.sampo.peers.LocalCluster;
import io.sampo.peers.Peer;
import io.sampo.peers.SmallDisk;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The faults of a history round: each is a {@link Fault}, and the peers that it strikes. */
enum ClusterFault {
  LEADER_KILLED(Fault.KILLED, Victims.LEADER),
  FOLLOWER_KILLED(Fault.KILLED, Victims.FOLLOWER),
  COORDINATOR_KILLED(Fault.KILLED, Victims.COORDINATOR),
  MAJORITY_KILLED(Fault.KILLED, Victims.MAJORITY),
  ALL_KILLED(Fault.KILLED, Victims.ALL),
  PEER_TERMINATED(Fault.TERMINATED, Victims.ANY),
  PEER_KILLED(Fault.KILLED, Victims.ANY),
  PEER_PAUSED(Fault.PAUSED, Victims.ANY),
  LEADER_PAUSED(Fault.PAUSED, Victims.LEADER),
  FOLLOWER_PAUSED(Fault.PAUSED, Victims.FOLLOWER),
  MAJORITY_PAUSED(Fault.PAUSED, Victims.MAJORITY),
  PEER_ISOLATED(Fault.ISOLATED, Victims.ANY),
  PEER_MUTE(Fault.MUTE, Victims.ANY),
  PEER_DEAF(Fault.DEAF, Victims.ANY),
  /** The peer is cut off from only one other, in one direction or in both. */
  LINK_CUT(Fault.ISOLATED, Victims.ANY),
  ALL_CUT(Fault.ISOLATED, Victims.ALL),
  PEER_LATE(Fault.LATE, Victims.ANY),
  /** The peer returns with an empty disk, as after the next fault. */
  DISK_LOST(Fault.KILLED, Victims.ANY),
  PEER_ISOLATED_AND_LOST(Fault.ISOLATED, Victims.ANY),
  DISK_HUNG(Fault.DISK_HUNG, Victims.ANY_ROLE),
  DISK_FULL(Fault.DISK_FULL, Victims.ANY_ROLE),
  DISK_READ_ONLY(Fault.DISK_READ_ONLY, Victims.ANY_ROLE);

  /** The faults that leave the disks alone. */
  static final Set<ClusterFault> SPARING_DISKS =
      except(named(List.of()), fault -> fault.needsDisk() || fault.losesDisk());

  private enum Victims {
    ANY,
    LEADER,
    FOLLOWER,
    COORDINATOR,
    MAJORITY,
    ALL,
    /** A follower, the leader, the coordinator's host or all. */
    ANY_ROLE;

    List<Peer> draw(LocalCluster cluster, Dice dice) {
      return switch (this) {
        case ANY -> List.of(dice.pick(cluster.running()));
        case LEADER -> List.of(cluster.leader());
        case FOLLOWER -> List.of(dice.pick(cluster.followers()));
        case COORDINATOR -> List.of(cluster.coordinatorsHost());
        case MAJORITY ->
            dice.shuffled(cluster.running()).subList(0, cluster.peers().size() / 2 + 1);
        case ALL -> cluster.running();
        case ANY_ROLE -> dice.pick(List.of(FOLLOWER, LEADER, COORDINATOR, ALL)).draw(cluster, dice);
      };
    }
  }

  private final Fault fault;
  private final Victims victims;

  ClusterFault(Fault fault, Victims victims) {
    this.fault = fault;
    this.victims = victims;
  }

  /** Returns the faults with these names, or all if there are none. */
  static Set<ClusterFault> named(List<String> names) {
    var found = EnumSet.allOf(ClusterFault.class);
    found.removeIf(
        one -> !names.isEmpty() && names.stream().noneMatch(one.name()::equalsIgnoreCase));
    Options.require(found.size() >= names.size(), "--only takes " + List.of(values()));
    return found;
  }

  static Set<ClusterFault> except(Set<ClusterFault> faults, Predicate<ClusterFault> omitted) {
    return faults.stream().filter(omitted.negate()).collect(Collectors.toUnmodifiableSet());
  }

  /** Returns whether it needs peers with a {@link SmallDisk}. */
  boolean needsDisk() {
    return victims == Victims.ANY_ROLE;
  }

  /** Such a fault runs alone, and only in a round without an operator. */
  boolean losesDisk() {
    return this == DISK_LOST || this == PEER_ISOLATED_AND_LOST;
  }

  /** Returns whether it partitions the network while the peers keep running. */
  boolean partitions() {
    return Set.of(Fault.ISOLATED, Fault.MUTE, Fault.DEAF, Fault.LATE).contains(fault);
  }

  boolean killsOne() {
    return fault == Fault.KILLED
        && victims != Victims.MAJORITY
        && victims != Victims.ALL
        && !losesDisk();
  }

  /** Injects the fault and returns an action that heals it. */
  Runnable begin(LocalCluster cluster, Dice dice) {
    if (this == LINK_CUT) {
      return cutLink(cluster, dice);
    }
    var peers = victims.draw(cluster, dice);
    if (losesDisk()) {
      long id = peers.getFirst().id();
      fault.begin(cluster, peers.getFirst(), dice);
      return () -> replaceDisk(cluster, peers.getFirst(), id);
    }
    var cures = peers.stream().map(peer -> fault.begin(cluster, peer, dice)).toList();
    return () -> cures.forEach(Runnable::run);
  }

  private static Runnable cutLink(LocalCluster cluster, Dice dice) {
    var ends = dice.shuffled(cluster.running());
    cluster.network().cut(ends.get(0).number(), ends.get(1).number());
    if (dice.oneIn(2)) {
      cluster.network().cut(ends.get(1).number(), ends.get(0).number());
    }
    return cluster.network()::heal;
  }

  /**
   * Restarts a peer on an empty disk. It keeps its disk if an earlier fault has left it with the
   * only in-sync one of a shard's several replicas, because that would be the loss of two.
   */
  private static void replaceDisk(LocalCluster cluster, Peer peer, long id) {
    peer.close();
    cluster.network().heal();
    cluster.awaitAgreement();
    var other = cluster.leader();
    boolean isLastInSync =
        layouts(other)
            .flatMap(layout -> layout.byShard().values().stream())
            .anyMatch(shard ->
                shard.size() > 1
                    && shard.stream().noneMatch(one -> one.isActive() && one.peer() != id));
    if (!isLastInSync) {
      cluster.wipe(peer);
    }
    peer.launchJoining(other);
    cluster.awaitTrue("end of the start of " + peer, () -> !peer.isRunning() || peer.isReady());
    if (!peer.isRunning()) {
      failAfterRefusal(cluster, peer, id);
    }
    cluster.awaitAgreement();
  }

  /** A peer that had a shard's only replica may return only once that shard is given up. */
  private static void failAfterRefusal(LocalCluster cluster, Peer peer, long id) {
    var other = cluster.leader();
    cluster.awaitOk("removal of " + peer, () -> other.remove(id, "force=true"));
    peer.launchJoining(other);
    cluster.awaitAgreement();
    var maimed = layouts(other).filter(Layout::hasShardWithoutReplica).toList();
    throw maimed.isEmpty()
        ? new Violation("a peer was refused", peer.toString())
        : new Violation(
            ConsistencyViolation.Kind.LOST,
            "the disk of %s had the only copy of a shard: %s".formatted(peer, maimed));
  }

  private static Stream<Layout> layouts(Peer asked) {
    return asked.collections().orElseThrow().stream()
        .flatMap(name -> Layout.read(asked, name).stream());
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
