package io.sampo.fault.operator;

import io.sampo.cluster.api.upkeep.Cause;
import io.sampo.harness.Waits;
import io.sampo.peers.Fault;
import io.sampo.peers.Peer;
import io.sampo.peers.PeerCertificates;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** The faults that make a running peer sick. Each can be started and healed. */
enum PeerFault {
  DISK_HUNG(Cause.DISK_STALLED, Effect.UNREADY, Equipment.DISKS),
  DISK_FULL(Cause.DISK_FULL, Effect.READ_ONLY, Equipment.DISKS),
  DISK_READ_ONLY(Cause.DISK_FAILED, Effect.UNREADY, Equipment.DISKS),
  /** The others cannot connect to the peer, but it can connect to them. */
  PORT_BLOCKED(Cause.LINK_BLOCKED, Effect.CUT_OFF, Equipment.LINKS),
  /** The others can connect to the peer, but it cannot connect to them. */
  ONE_WAY(Cause.LINK_BLOCKED, Effect.CUT_OFF, Equipment.LINKS),
  CUT_FROM_LEADER(Cause.LINK_BLOCKED, Effect.CUT_OFF, Equipment.LINKS),
  /** The peer's name is gone, and the address that the others have cached no longer works. */
  NAME_UNRESOLVED(Cause.NAME_UNRESOLVED, Effect.CUT_OFF, Equipment.LINKS),
  /** The peer's name leads to another cluster, which has the same key and CA. */
  STRANGER(Cause.STRANGER_AT_ADDRESS, Effect.CUT_OFF, Equipment.LINKS),
  /** The peer restarts with another key. The usual one still lets clients read. */
  WRONG_KEY(Cause.WRONG_API_KEY, Effect.UNREADY, Equipment.API_KEY),
  WRONG_CLOCK(Cause.CLOCK_SKEW, Effect.NONE, Equipment.CLOCKS),
  CERTIFICATE_UNTRUSTED(
      Cause.CERTIFICATE_UNTRUSTED, Effect.REJECTED, Equipment.TLS, Equipment.LINKS),
  CERTIFICATE_EXPIRED(Cause.CERTIFICATE_EXPIRED, Effect.REJECTED, Equipment.TLS, Equipment.LINKS);

  /** What a fault does to one peer beside a healthy majority. */
  enum Effect {
    /** It goes on serving. */
    NONE,
    /** It stays ready, and its replicas are rebuilt. */
    READ_ONLY,
    /** It becomes unready, and its replicas are rebuilt. */
    UNREADY,
    /** It is partitioned. It keeps up with the metadata, or else is as {@link #UNREADY}. */
    CUT_OFF,
    /** It is partitioned, and as {@link #UNREADY}. */
    REJECTED;

    boolean partitions() {
      return this == CUT_OFF || this == REJECTED;
    }
  }

  /** What the status must name. */
  final Cause cause;

  final Effect effect;

  @SuppressWarnings("ImmutableEnumChecker") // Set.of is immutable
  final Set<Equipment> needs;

  PeerFault(Cause cause, Effect effect, Equipment... needs) {
    this.cause = cause;
    this.effect = effect;
    this.needs = Set.of(needs);
  }

  /** Injects the fault as its last action, and returns an action that heals it. */
  Runnable begin(Scene scene, Machine sick) {
    var cluster = scene.deployment().cluster;
    var peer = sick.peer;
    var others = cluster.others(peer);
    return switch (this) {
      case DISK_HUNG, DISK_FULL, DISK_READ_ONLY ->
          Fault.valueOf(name()).begin(cluster, peer, scene.dice());
      case PORT_BLOCKED -> {
        others.forEach(other -> cluster.links().block(other, peer));
        yield () -> others.forEach(other -> cluster.links().open(other, peer));
      }
      case ONE_WAY -> {
        others.forEach(other -> cluster.links().block(peer, other));
        yield () -> others.forEach(other -> cluster.links().open(peer, other));
      }
      case CUT_FROM_LEADER -> {
        var leader = Victim.LEADER.find(scene).getFirst().peer;
        cluster.network().cutBothWays(peer.number(), leader.number());
        yield cluster.network()::heal;
      }
      case NAME_UNRESOLVED -> {
        cluster.links().setResolvable(peer, false);
        var unblock = PORT_BLOCKED.begin(scene, sick);
        yield () -> {
          unblock.run();
          cluster.links().setResolvable(peer, true);
        };
      }
      case STRANGER -> {
        var stranger = scene.deployment().add();
        stranger.setOutside(true);
        scene.start(stranger);
        others.forEach(other -> cluster.links().redirect(other, peer, stranger.peer));
        yield () -> {
          scene.deployment().discard(stranger);
          others.forEach(other -> cluster.links().open(other, peer));
        };
      }
      case WRONG_KEY -> {
        peer.set("service.read_only_api_key", Deployment.API_KEY);
        restart(scene, sick, "another-key");
        yield () -> {
          peer.unset("service.read_only_api_key");
          restart(scene, sick, Deployment.API_KEY);
        };
      }
      case WRONG_CLOCK -> {
        var clock = peer.clock().orElseThrow();
        clock.setOffset(Duration.ofHours(scene.dice().oneIn(2) ? 1 : -1));
        yield () -> clock.setOffset(Duration.ZERO);
      }
      case CERTIFICATE_UNTRUSTED -> withCertificate(scene, peer, PeerCertificates.Kind.UNTRUSTED);
      case CERTIFICATE_EXPIRED -> withCertificate(scene, peer, PeerCertificates.Kind.EXPIRED);
    };
  }

  private static void restart(Scene scene, Machine machine, String key) {
    scene.deployment().stop(machine, true);
    machine.peer.set("service.api_key", key);
    scene.deployment().launch(machine);
    scene.deployment().awaitListening(machine);
  }

  /** Returns the single peers that the fault can strike. A restart ends any role. */
  List<Victim> roles() {
    return this == CUT_FROM_LEADER || this == WRONG_KEY
        ? List.of(Victim.FOLLOWER)
        : List.of(Victim.FOLLOWER, Victim.LEADER, Victim.COORDINATOR);
  }

  /** Returns false if the fault on all peers is no fault, or another one. */
  boolean canStrikeAll() {
    return !Set.of(ONE_WAY, CUT_FROM_LEADER, STRANGER, WRONG_KEY, WRONG_CLOCK).contains(this);
  }

  /** Ends the peer's connections too, because only a new one checks a certificate. */
  private static Runnable withCertificate(Scene scene, Peer sick, PeerCertificates.Kind kind) {
    var cluster = scene.deployment().cluster;
    var certificates = scene.deployment().certificates();
    certificates.replace(sick, kind);
    Waits.pause(PeerCertificates.TTL);
    for (var other : cluster.others(sick)) {
      cluster.links().open(other, sick);
      cluster.links().open(sick, other);
    }
    return () -> certificates.replace(sick, PeerCertificates.Kind.VALID);
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
