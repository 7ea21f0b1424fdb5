package io.sampo.fault.operator;

import io.sampo.cluster.api.upkeep.Cause;
import io.sampo.harness.Waits;
import io.sampo.peers.Fault;
import io.sampo.peers.PeerCertificates;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.BiConsumer;

/** The faults that make a running peer sick. Each can be started and healed. */
enum PeerFault {
  DISK_HUNG(Effect.UNREADY, Equipment.DISKS),
  DISK_FULL(Effect.READ_ONLY, Equipment.DISKS),
  DISK_READ_ONLY(Effect.UNREADY, Equipment.DISKS),
  /** The others cannot connect to the peer, but it can connect to them. */
  PORT_BLOCKED(Effect.CUT_OFF, Equipment.LINKS) {
    @Override
    Runnable begin(Scene scene, Machine sick) {
      inbound(scene, sick, links(scene)::block);
      return () -> inbound(scene, sick, links(scene)::open);
    }
  },
  /** The others can connect to the peer, but it cannot connect to them. */
  ONE_WAY(Effect.CUT_OFF, Equipment.LINKS) {
    @Override
    Runnable begin(Scene scene, Machine sick) {
      outbound(scene, sick, links(scene)::block);
      return () -> outbound(scene, sick, links(scene)::open);
    }
  },
  CUT_FROM_LEADER(Effect.CUT_OFF, Equipment.LINKS) {
    @Override
    Runnable begin(Scene scene, Machine sick) {
      links(scene).cut(sick, Victim.LEADER.find(scene).getFirst());
      return links(scene)::heal;
    }
  },
  /** The peer's name is gone, and the address that the others have cached no longer works. */
  NAME_UNRESOLVED(Effect.CUT_OFF, Equipment.LINKS) {
    @Override
    Runnable begin(Scene scene, Machine sick) {
      links(scene).setResolvable(sick, false);
      var unblock = PORT_BLOCKED.begin(scene, sick);
      return () -> {
        unblock.run();
        links(scene).setResolvable(sick, true);
      };
    }
  },
  /** The peer's name leads to another cluster, which has the same key and CA. */
  STRANGER(Effect.CUT_OFF, Equipment.LINKS) {
    @Override
    Runnable begin(Scene scene, Machine sick) {
      var others = scene.deployment().others(sick);
      var stranger = scene.deployment().add();
      stranger.setOutside(true);
      scene.start(stranger);
      others.forEach(other -> links(scene).redirect(other, sick, stranger));
      return () -> {
        scene.deployment().discard(stranger);
        inbound(scene, sick, links(scene)::open);
      };
    }
  },
  /** The peer restarts with another key. The usual one still lets clients read. */
  WRONG_KEY(Effect.UNREADY, Equipment.API_KEY) {
    @Override
    Runnable begin(Scene scene, Machine sick) {
      sick.peer.set("service.read_only_api_key", Deployment.API_KEY);
      restart(scene, sick, "another-key");
      return () -> {
        sick.peer.unset("service.read_only_api_key");
        restart(scene, sick, Deployment.API_KEY);
      };
    }

    private static void restart(Scene scene, Machine machine, String key) {
      scene.deployment().stop(machine, true);
      machine.peer.set("service.api_key", key);
      scene.deployment().launch(machine);
      scene.deployment().awaitListening(machine);
    }
  },
  WRONG_CLOCK(Effect.NONE, Equipment.CLOCKS) {
    @Override
    Runnable begin(Scene scene, Machine sick) {
      var clock = sick.peer.clock().orElseThrow();
      clock.setOffset(Duration.ofHours(scene.dice().oneIn(2) ? 1 : -1));
      return () -> clock.setOffset(Duration.ZERO);
    }
  },
  CERTIFICATE_UNTRUSTED(Effect.REJECTED, Equipment.TLS, Equipment.LINKS) {
    @Override
    Runnable begin(Scene scene, Machine sick) {
      return withCertificate(scene, sick, PeerCertificates.Kind.UNTRUSTED);
    }
  },
  CERTIFICATE_EXPIRED(Effect.REJECTED, Equipment.TLS, Equipment.LINKS) {
    @Override
    Runnable begin(Scene scene, Machine sick) {
      return withCertificate(scene, sick, PeerCertificates.Kind.EXPIRED);
    }
  };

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

  final Effect effect;

  @SuppressWarnings("ImmutableEnumChecker") // Set.of is immutable
  final Set<Equipment> needs;

  PeerFault(Effect effect, Equipment... needs) {
    this.effect = effect;
    this.needs = Set.of(needs);
  }

  /**
   * Injects the fault as its last action, and returns an action that heals it. By default, it is
   * the {@link Fault} of the same name.
   */
  Runnable begin(Scene scene, Machine sick) {
    return scene.deployment().begin(Fault.valueOf(name()), sick, scene.dice());
  }

  /** Returns the cause that the status must name. */
  Cause cause() {
    return switch (this) {
      case DISK_HUNG -> Cause.DISK_STALLED;
      case DISK_FULL -> Cause.DISK_FULL;
      case DISK_READ_ONLY -> Cause.DISK_FAILED;
      case PORT_BLOCKED, ONE_WAY, CUT_FROM_LEADER -> Cause.LINK_BLOCKED;
      case NAME_UNRESOLVED -> Cause.NAME_UNRESOLVED;
      case STRANGER -> Cause.STRANGER_AT_ADDRESS;
      case WRONG_KEY -> Cause.WRONG_API_KEY;
      case WRONG_CLOCK -> Cause.CLOCK_SKEW;
      case CERTIFICATE_UNTRUSTED -> Cause.CERTIFICATE_UNTRUSTED;
      case CERTIFICATE_EXPIRED -> Cause.CERTIFICATE_EXPIRED;
    };
  }

  /** Returns the single peers that the fault can strike. A restart ends any role. */
  List<Victim> roles() {
    return this == CUT_FROM_LEADER || this == WRONG_KEY
        ? List.of(Victim.FOLLOWER)
        : List.of(Victim.FOLLOWER, Victim.LEADER, Victim.COORDINATOR);
  }

  /** Returns false if the fault on all peers is no fault, or another one. */
  boolean canStrikeAll() {
    return switch (this) {
      case DISK_HUNG,
          DISK_FULL,
          DISK_READ_ONLY,
          PORT_BLOCKED,
          NAME_UNRESOLVED,
          CERTIFICATE_UNTRUSTED,
          CERTIFICATE_EXPIRED ->
          true;
      case ONE_WAY, CUT_FROM_LEADER, STRANGER, WRONG_KEY, WRONG_CLOCK -> false;
    };
  }

  /** Ends the peer's connections too, because only a new one checks a certificate. */
  private static Runnable withCertificate(Scene scene, Machine sick, PeerCertificates.Kind kind) {
    var certificates = scene.deployment().certificates();
    certificates.replace(sick.peer, kind);
    Waits.pause(PeerCertificates.TTL);
    inbound(scene, sick, links(scene)::open);
    outbound(scene, sick, links(scene)::open);
    return () -> certificates.replace(sick.peer, PeerCertificates.Kind.VALID);
  }

  private static Links links(Scene scene) {
    return scene.deployment().links();
  }

  private static void inbound(Scene scene, Machine to, BiConsumer<Machine, Machine> change) {
    scene.deployment().others(to).forEach(from -> change.accept(from, to));
  }

  private static void outbound(Scene scene, Machine from, BiConsumer<Machine, Machine> change) {
    scene.deployment().others(from).forEach(to -> change.accept(from, to));
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
