package io.sampo.cluster.control.metadata;

import io.sampo.cluster.raft.MemberId;
import io.sampo.storage.model.PeerId;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/**
 * The registry of the cluster's peers. Immutable.
 *
 * @param known the current peers by id
 * @param lives each peer's highest incarnation (join count from 0), including removed peers
 */
public record PeerRegistry(SortedMap<Long, Peer> known, SortedMap<Long, Integer> lives) {
  public static final PeerRegistry NONE = new PeerRegistry(new TreeMap<>(), new TreeMap<>());

  public PeerRegistry {
    known = Collections.unmodifiableSortedMap(new TreeMap<>(known));
    lives = Collections.unmodifiableSortedMap(new TreeMap<>(lives));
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
    public MemberId memberId() {
      return new MemberId(member);
    }
  }

  public Optional<Peer> of(PeerId peer) {
    return Optional.ofNullable(known.get(peer.value()));
  }

  /** Returns a member's URI, or empty if it is unknown or was removed. */
  public Optional<String> uriOf(MemberId member) {
    return of(member.peer()).filter(peer -> peer.member() == member.value()).map(Peer::uri);
  }

  /** Returns the peer registered with a URI. */
  public Optional<PeerId> at(String uri) {
    return known.entrySet().stream()
        .filter(entry -> entry.getValue().uri().equals(uri))
        .map(entry -> new PeerId(entry.getKey()))
        .findFirst();
  }

  /**
   * Returns the incarnation number for the peer's next Raft member id. It equals the number of
   * times that the peer has joined before.
   */
  public int nextIncarnation(PeerId peer) {
    return lives.containsKey(peer.value()) ? lives.get(peer.value()) + 1 : 0;
  }

  /** Returns true if the member was registered once and has been removed. */
  public boolean wasRemoved(MemberId member) {
    return lives.getOrDefault(member.peer().value(), -1) >= member.incarnation()
        && uriOf(member).isEmpty();
  }

  /** Returns true if the member's peer has since rejoined under a newer member id. */
  boolean isSuperseded(MemberId member) {
    return lives.getOrDefault(member.peer().value(), 0) > member.incarnation();
  }

  PeerRegistry with(Peer peer) {
    var id = peer.memberId();
    var changed = new TreeMap<>(known);
    changed.put(id.peer().value(), peer);
    var lived = new TreeMap<>(lives);
    lived.merge(id.peer().value(), id.incarnation(), Math::max);
    return new PeerRegistry(changed, lived);
  }

  PeerRegistry without(long peer) {
    var changed = new TreeMap<>(known);
    changed.remove(peer);
    return new PeerRegistry(changed, lives);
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
