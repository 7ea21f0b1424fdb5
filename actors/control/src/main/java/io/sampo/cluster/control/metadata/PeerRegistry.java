package io.sampo.cluster.control.metadata;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.sampo.cluster.control.catalog.Successor;
import io.sampo.cluster.raft.MemberId;
import io.sampo.storage.model.PeerId;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * The registry of the cluster's peers. Immutable.
 *
 * @param known the current peers by id
 * @param lives each peer's highest {@linkplain MemberId join number}, including removed peers
 * @param leaving the ids of the current peers whose removal has begun
 */
public record PeerRegistry(
    SortedMap<Long, Peer> known,
    SortedMap<Long, Integer> lives,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) SortedSet<Long> leaving) {
  public static final PeerRegistry NONE = new PeerRegistry(new TreeMap<>(), new TreeMap<>());

  public PeerRegistry {
    known = Collections.unmodifiableSortedMap(new TreeMap<>(known));
    lives = Collections.unmodifiableSortedMap(new TreeMap<>(lives));
    // The JSON omits an empty set.
    leaving =
        Collections.unmodifiableSortedSet(
            leaving == null ? new TreeSet<>() : new TreeSet<>(leaving));
  }

  /** Creates a registry in which no peer is leaving. */
  public PeerRegistry(SortedMap<Long, Peer> known, SortedMap<Long, Integer> lives) {
    this(known, lives, new TreeSet<>());
  }

  /**
   * A registered peer.
   *
   * @param member the value of its {@link MemberId}
   * @param uri its peer-to-peer URI, without a trailing slash
   * @param version its software version
   * @param token the idempotency key of its join request
   */
  public record Peer(long member, String uri, String version, UUID token) {
    static Peer of(Successor successor) {
      return new Peer(successor.member(), successor.uri(), successor.version(), successor.token());
    }

    public Successor asSuccessor() {
      return new Successor(memberId().peer(), member, uri, version, token);
    }

    public MemberId memberId() {
      return new MemberId(member);
    }
  }

  public Optional<Peer> of(PeerId peer) {
    return Optional.ofNullable(known.get(peer.value()));
  }

  /** Returns the registered peers apart from this one, in the order of their ids. */
  public List<Peer> others(PeerId self) {
    return known.values().stream().filter(peer -> !peer.memberId().peer().equals(self)).toList();
  }

  /** Returns the members of {@link #others}. */
  public List<MemberId> otherMembers(PeerId self) {
    return others(self).stream().map(Peer::memberId).toList();
  }

  /** Returns a member's URI, or empty if it is unknown or was removed. */
  public Optional<String> uriOf(MemberId member) {
    return of(member.peer()).filter(peer -> peer.member() == member.value()).map(Peer::uri);
  }

  /** Returns true if the peer is registered, and its removal has begun. */
  public boolean isLeaving(PeerId peer) {
    return leaving.contains(peer.value());
  }

  /** Returns true if the peer is registered and not leaving. */
  public boolean stays(PeerId peer) {
    return known.containsKey(peer.value()) && !isLeaving(peer);
  }

  /** Returns the registered peers that are not leaving. */
  public Set<PeerId> staying() {
    return known.keySet().stream().map(PeerId::new).filter(this::stays).collect(Collectors.toSet());
  }

  /**
   * Returns the join number for the peer's next Raft member id. It equals the number of times that
   * the peer has joined before.
   */
  public int nextJoinNumber(PeerId peer) {
    return lives.containsKey(peer.value()) ? lives.get(peer.value()) + 1 : 0;
  }

  /** Returns true if the member was registered once and has been removed. */
  public boolean wasRemoved(MemberId member) {
    return lives.getOrDefault(member.peer().value(), -1) >= member.joinNumber()
        && uriOf(member).isEmpty();
  }

  /** Returns true if the member's peer has since rejoined under a newer member id. */
  boolean isSuperseded(MemberId member) {
    return lives.getOrDefault(member.peer().value(), 0) > member.joinNumber();
  }

  /** Registers a member. It is not leaving if it replaces an earlier member of its peer. */
  PeerRegistry with(Peer peer) {
    var id = peer.memberId();
    var changed = new TreeMap<>(known);
    changed.put(id.peer().value(), peer);
    var lived = new TreeMap<>(lives);
    lived.merge(id.peer().value(), id.joinNumber(), Math::max);
    var stillLeaving = new TreeSet<>(leaving);
    if (uriOf(id).isEmpty()) {
      stillLeaving.remove(id.peer().value());
    }
    return new PeerRegistry(changed, lived, stillLeaving);
  }

  PeerRegistry withLeaving(long peer) {
    var changed = new TreeSet<>(leaving);
    if (known.containsKey(peer)) {
      changed.add(peer);
    }
    return new PeerRegistry(known, lives, changed);
  }

  /** Deletes the member's entry if it is leaving. A later member of its peer is not affected. */
  PeerRegistry deregister(MemberId member) {
    return uriOf(member).isPresent() && isLeaving(member.peer())
        ? without(member.peer().value())
        : this;
  }

  PeerRegistry without(long peer) {
    var changed = new TreeMap<>(known);
    changed.remove(peer);
    var stillLeaving = new TreeSet<>(leaving);
    stillLeaving.remove(peer);
    return new PeerRegistry(changed, lives, stillLeaving);
  }

  /**
   * Returns a registry that contains only this member's peer, with its address unchanged. Used to
   * force a new single-peer cluster.
   */
  public PeerRegistry only(MemberId member) {
    var alone = new PeerRegistry(new TreeMap<>(), lives);
    return of(member.peer())
        .map(peer -> alone.with(new Peer(member.value(), peer.uri(), peer.version(), peer.token())))
        .orElse(alone);
  }
}
