package io.sampo.cluster.control.formation;

import io.sampo.cluster.raft.MemberId;
import io.sampo.cluster.raft.RaftMemberStatus;
import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Decides which peers get this peer's heartbeats, and records those that arrive. Does no IO.
 * Thread-safe.
 *
 * <p>In a small cluster every peer sends to every other. In a larger one the voters relay:
 *
 * <ol>
 *   <li>A learner subscribes to two voters by sending them its heartbeat.
 *   <li>A voter sends its subscribers' heartbeats to the other voters.
 *   <li>A voter sends all recent heartbeats to its subscribers.
 * </ol>
 *
 * <p>No heartbeat travels in a cycle, so relays cannot keep a dead peer alive.
 */
public final class HeartbeatExchange {
  /** The heartbeat interval. Several must fit in the failure timeout. */
  public static final Duration PERIOD = Duration.ofMillis(250);

  private static final int MAX_DIRECT_PEERS = 5;

  /** Relays per learner: two, so that the loss of one goes unnoticed. */
  private static final int RELAYS = 2;

  /** The silence after which a relay or a subscription is given up. */
  private static final Duration CONTACT_TIMEOUT = Duration.ofMillis(600);

  /** The silence of all voters after which a learner sends to every peer. */
  private static final Duration ISOLATION_TIMEOUT = Duration.ofSeconds(1);

  private final PeerLivenessTracker liveness;
  private final Peers peers;
  private final Map<MemberId, Contact> contacts = new ConcurrentHashMap<>();
  private volatile Optional<MemberId> coordinator = Optional.empty();

  /** The peers of the cluster, as this one reaches them. */
  public interface Peers {
    PeerId self();

    /** Returns the registered members except this peer, in a stable order. */
    List<MemberId> others();

    /** Returns true if the member has announced its protocol version to this process. */
    boolean knowsProtocolOf(MemberId member);

    /** Sends a message, which may be lost. */
    void send(MemberId to, byte[] message);
  }

  /** The arrival of a member's latest bundle. */
  private record Contact(long nanos, boolean subscribes) {}

  public HeartbeatExchange(PeerLivenessTracker liveness, Peers peers) {
    this.liveness = liveness;
    this.peers = peers;
  }

  /** Returns true if a cluster of this size relays its heartbeats. */
  public static boolean isRelayed(int clusterSize) {
    return clusterSize > MAX_DIRECT_PEERS;
  }

  /** Returns the coordinator's host as last reported by a voter. */
  public Optional<MemberId> coordinator() {
    return coordinator;
  }

  /** Records a message and returns its sender, or empty if it is malformed. */
  public Optional<MemberId> receive(byte[] message, long nowNanos, long clockMillis) {
    var heartbeat =
        HeartbeatBundle.isBundle(message)
            ? HeartbeatBundle.read(message).map(bundle -> unpack(bundle, nowNanos, clockMillis))
            : Heartbeat.read(message);
    heartbeat.ifPresent(direct -> liveness.recordHeartbeat(direct, nowNanos, clockMillis));
    return heartbeat.map(Heartbeat::from);
  }

  private Heartbeat unpack(HeartbeatBundle bundle, long nowNanos, long clockMillis) {
    contacts.put(bundle.own().from(), new Contact(nowNanos, bundle.subscribes()));
    if (bundle.coordinator().isPresent()) {
      coordinator = bundle.coordinator();
    }
    for (var entry : bundle.relayed()) {
      if (!entry.heartbeat().from().peer().equals(peers.self())) {
        liveness.recordRelayed(
            entry.heartbeat(),
            nowNanos - TimeUnit.MILLISECONDS.toNanos(entry.ageMillis()),
            clockMillis - entry.ageMillis());
      }
    }
    return bundle.own();
  }

  /** Sends one round of heartbeats; {@code host} is the coordinator's host, if known first-hand. */
  public void beat(Heartbeat own, RaftMemberStatus raft, Optional<MemberId> host, long nowNanos) {
    contacts.values().removeIf(last -> nowNanos - last.nanos() > CONTACT_TIMEOUT.toNanos());
    var others = peers.others();
    if (!isRelayed(others.size() + 1)) {
      send(others, own.toBytes());
      return;
    }
    var voters = others.stream().filter(raft.voters()::contains).toList();
    var relays = raft.votes() ? voters : relays(own, voters, nowNanos);
    var subscribers = others.stream().filter(this::subscribes).toList();
    send(
        relays,
        new HeartbeatBundle(own, !raft.votes(), host, recent(subscribers, nowNanos)).toBytes());
    if (!subscribers.isEmpty()) {
      send(subscribers, new HeartbeatBundle(own, false, host, recent(others, nowNanos)).toBytes());
    }

    boolean isolated =
        !raft.votes() && voters.stream().allMatch(voter -> isSilent(voter, nowNanos));
    var direct =
        others.stream()
            .filter(member -> !relays.contains(member) && !subscribes(member))
            .filter(member -> isolated || needsDirect(member, raft, nowNanos))
            .toList();
    send(direct, own.toBytes());
  }

  /**
   * Returns a learner's relays. It turns to all voters if its own are silent, or if it has no
   * leader, which may be sending to an outdated address.
   */
  private List<MemberId> relays(Heartbeat own, List<MemberId> voters, long nowNanos) {
    var live = new ArrayList<>(voters);
    live.removeIf(voter -> isSilent(voter, nowNanos));
    Collections.rotate(live, Long.hashCode(own.from().value()));
    var chosen = live.subList(0, Math.min(RELAYS, live.size()));
    return own.led() && chosen.stream().anyMatch(contacts::containsKey) ? chosen : voters;
  }

  /**
   * Returns true for a member that relays cannot serve. Its protocol version is unknown, and only a
   * connection reveals it. Or it lags so far that it needs a heartbeat to learn the leader's
   * address.
   */
  private boolean needsDirect(MemberId member, RaftMemberStatus raft, long nowNanos) {
    return (raft.leads() && !raft.steady().contains(member))
        || (!peers.knowsProtocolOf(member)
            && (raft.voters().contains(member) || liveness.isAlive(member, nowNanos)));
  }

  private boolean subscribes(MemberId member) {
    var contact = contacts.get(member);
    return contact != null && contact.subscribes();
  }

  private boolean isSilent(MemberId voter, long nowNanos) {
    return liveness
        .age(voter, nowNanos)
        .filter(age -> age.compareTo(ISOLATION_TIMEOUT) < 0)
        .isEmpty();
  }

  private List<HeartbeatBundle.Relayed> recent(List<MemberId> members, long nowNanos) {
    return members.stream().flatMap(member -> liveness.toRelay(member, nowNanos).stream()).toList();
  }

  private void send(List<MemberId> members, byte[] message) {
    members.forEach(member -> peers.send(member, message));
  }
}
