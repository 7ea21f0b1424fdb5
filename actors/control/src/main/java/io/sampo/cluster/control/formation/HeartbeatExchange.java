package io.sampo.cluster.control.formation;

import io.sampo.cluster.control.formation.PeerClockSkewTracker.Clock;
import io.sampo.cluster.raft.MemberId;
import io.sampo.cluster.raft.RaftMemberStatus;
import io.sampo.storage.model.PeerId;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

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
 * <p>No heartbeat travels in a cycle, so relays cannot keep a dead peer alive. Relayed heartbeats
 * form a {@link HeartbeatTable}, of which a receiver gets the changes from one that it has named.
 * No message depends on the one before it, so messages may be lost, repeated or reordered.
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

  /** The latest tables that stay usable as bases; they outlast {@link #CONTACT_TIMEOUT}. */
  private static final int MAX_TABLES = 12;

  private final PeerLivenessTracker liveness;
  private final Peers peers;
  private final HeartbeatSummarizer summarizer = new HeartbeatSummarizer();
  private final Map<MemberId, Contact> contacts = new ConcurrentHashMap<>();
  private volatile Optional<MemberId> coordinator = Optional.empty();
  private volatile HeartbeatTable healthy = HeartbeatTable.EMPTY;
  private List<HeartbeatTable> sent = List.of();
  private boolean hasStopped;

  /** The peers of the cluster, as this one reaches them. */
  public interface Peers {
    PeerId self();

    /** Returns the registered members except this peer, in a stable order. */
    List<MemberId> others();

    /** Returns the protocol version that the member has announced to this process, if any. */
    Optional<Integer> protocolOf(MemberId member);

    /** Sends a message, which may be lost. */
    void send(MemberId to, byte[] message);
  }

  /** A member's latest bundle, its clock, and the tables that it has sent, latest first. */
  private record Contact(
      long nanos, HeartbeatBundle bundle, Clock clock, List<HeartbeatTable> tables) {}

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

  /** Records a message and returns the sender of its heartbeat, if it has one. */
  public Optional<MemberId> receive(byte[] message, long nowNanos, long clockMillis) {
    if (message.length == Long.BYTES) {
      liveness.recordFarewell(new MemberId(ByteBuffer.wrap(message).getLong()));
      return Optional.empty();
    }
    var heartbeat =
        HeartbeatBundle.isBundle(message)
            ? HeartbeatBundle.read(message).map(bundle -> unpack(bundle, nowNanos, clockMillis))
            : Heartbeat.read(message);
    heartbeat.ifPresent(direct -> liveness.recordHeartbeat(direct, nowNanos, clockMillis));
    return heartbeat.map(Heartbeat::from);
  }

  private Heartbeat unpack(HeartbeatBundle bundle, long nowNanos, long clockMillis) {
    var last = contacts.get(bundle.own().from());
    var tables = last == null ? List.<HeartbeatTable>of() : last.tables();
    var table = bases(tables).flatMap(base -> base.apply(bundle.changes()).stream()).findFirst();
    tables = table.isEmpty() ? tables : prepend(table.get(), tables);
    var clock = last == null ? new Clock(nowNanos) : last.clock();
    contacts.put(bundle.own().from(), new Contact(nowNanos, bundle, clock, tables));
    if (bundle.coordinator().isPresent()) {
      coordinator = bundle.coordinator();
    }
    // A table that was delayed on its way must not make its members seem alive for longer. More
    // than a second is ignored, because the sender's clock may have been set back.
    long sample = bundle.own().clockMillis() - TimeUnit.NANOSECONDS.toMillis(nowNanos);
    clock.read(sample, nowNanos);
    long delay =
        table.isEmpty() || clock.baseMillis() - sample > 1_000 ? 0 : clock.baseMillis() - sample;
    for (var entry : table.map(HeartbeatTable::heartbeats).orElse(List.of())) {
      if (!entry.heartbeat().from().peer().equals(peers.self())) {
        long arrivalNanos = nowNanos - TimeUnit.MILLISECONDS.toNanos(entry.ageMillis() + delay);
        liveness.recordRelayed(entry.heartbeat(), arrivalNanos, clockMillis - entry.ageMillis());
      }
    }
    return bundle.own();
  }

  /** Sends one round of heartbeats; {@code host} is the coordinator's host, if known first-hand. */
  public synchronized void beat(
      Heartbeat own, RaftMemberStatus raft, Optional<MemberId> host, long nowNanos) {
    if (hasStopped) {
      return;
    }
    contacts.values().removeIf(last -> nowNanos - last.nanos() > CONTACT_TIMEOUT.toNanos());
    var others = peers.others();
    if (!isRelayed(others.size() + 1)) {
      others.forEach(member -> peers.send(member, own.toBytes()));
      return;
    }
    var voters = others.stream().filter(raft.voters()::contains).toList();
    var relays = raft.votes() ? voters : relays(own, voters, nowNanos);
    var subscribers = others.stream().filter(this::subscribes).toList();
    healthy = HeartbeatTable.healthy(Stream.concat(Stream.of(own.from()), others.stream()));
    var some = recent(subscribers, nowNanos);
    var exact = healthy.with(some, 0, own.clockMillis(), own.catalogIndex());
    relay(relays, own, !raft.votes(), host, exact);
    if (!subscribers.isEmpty()) {
      var all = recent(others, nowNanos);
      relay(subscribers, own, false, host, summarizer.next(healthy, all));
    }

    boolean isolated =
        !raft.votes() && voters.stream().allMatch(voter -> isSilent(voter, nowNanos));
    others.stream()
        .filter(member -> !relays.contains(member) && !subscribes(member))
        .filter(member -> isolated || needsDirect(member, raft, nowNanos))
        .forEach(to -> peers.send(to, (isKnown(to) ? own.withoutAddress() : own).toBytes()));
  }

  /**
   * Tells the voters that this process takes no more writes, and ends its heartbeats. The message
   * is its member id alone, which is too short for a heartbeat.
   */
  public synchronized void sayFarewell(RaftMemberStatus raft) {
    hasStopped = true;
    var message = ByteBuffer.allocate(Long.BYTES).putLong(raft.self().value()).array();
    peers.others().stream().filter(raft.voters()::contains).forEach(to -> peers.send(to, message));
  }

  /** Sends each receiver a bundle with the table's changes from a table that it has. */
  private void relay(
      List<MemberId> receivers,
      Heartbeat own,
      boolean subscribes,
      Optional<MemberId> host,
      HeartbeatTable table) {
    var changesByBase = new HashMap<HeartbeatTable, ByteBuffer>();
    for (var to : receivers) {
      var last = contacts.get(to);
      var known = last == null || last.tables().isEmpty() ? healthy : last.tables().getFirst();
      var named =
          bases(sent).filter(base -> last != null && base.id() == last.bundle().knownTable());
      var changes =
          changesByBase.computeIfAbsent(
              named.findFirst().orElse(HeartbeatTable.EMPTY), table::changesFrom);
      var beat = subscribes(to) ? own.withoutAddress() : own;
      peers.send(to, new HeartbeatBundle(beat, subscribes, host, known.id(), changes).toBytes());
    }
    sent = prepend(table, sent);
  }

  private Stream<HeartbeatTable> bases(List<HeartbeatTable> latest) {
    return Stream.concat(latest.stream(), Stream.of(healthy, HeartbeatTable.EMPTY));
  }

  private static List<HeartbeatTable> prepend(HeartbeatTable table, List<HeartbeatTable> tables) {
    var older = tables.stream().filter(other -> other.id() != table.id());
    return Stream.concat(Stream.of(table), older).limit(MAX_TABLES).toList();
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
        || (!isKnown(member)
            && (raft.voters().contains(member)
                || liveness.heartbeat(member, nowNanos).isPresent()));
  }

  private boolean subscribes(MemberId member) {
    var contact = contacts.get(member);
    return contact != null && contact.bundle().subscribes();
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

  /** Returns true once this process has had a connection with the member. */
  private boolean isKnown(MemberId member) {
    return peers.protocolOf(member).isPresent();
  }
}
