package io.sampo.shard.model;

import io.sampo.storage.model.PeerId;
import io.sampo.storage.schema.CollectionSettings;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * The replicas of a shard as one peer sees them.
 *
 * @param self that peer, which may have no replica
 * @param states the committed state of each peer's replica
 * @param disabled peers whose replica this peer does not use until its state changes
 * @param writeFactor the write consistency factor
 * @param listeners the listener nodes of the cluster
 */
public record ReplicaSet(
    PeerId self,
    SortedMap<PeerId, ReplicaState> states,
    Set<PeerId> disabled,
    int writeFactor,
    ShardLeader leader,
    CollectionSettings settings,
    Set<PeerId> listeners) {

  public static final Comparator<PeerId> BY_ID = Comparator.comparingLong(PeerId::value);

  public ReplicaSet {
    var copy = new TreeMap<PeerId, ReplicaState>(BY_ID);
    copy.putAll(states);
    states = Collections.unmodifiableSortedMap(copy);
    var sorted = new TreeSet<>(BY_ID);
    sorted.addAll(disabled);
    disabled = Collections.unmodifiableSortedSet(sorted);
  }

  /** Returns true if the peer's replica is committed as one that has every acknowledged write. */
  public boolean isInSync(PeerId peer) {
    var state = states.get(peer);
    return state != null && state.mayLeadWrites();
  }

  /** Returns the peers whose replicas are committed to receive new writes. */
  public List<PeerId> receivers() {
    return peers(ReplicaState::getsWrites);
  }

  /** Returns the peers whose committed state matches, by ascending id. */
  public List<PeerId> peers(Predicate<ReplicaState> state) {
    return states.entrySet().stream()
        .filter(replica -> state.test(replica.getValue()))
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Like {@link #peers}, without the disabled ones. */
  public List<PeerId> enabled(Predicate<ReplicaState> state) {
    var all = peers(state);
    return disabled.isEmpty() ? all : all.stream().filter(this::isEnabled).toList();
  }

  /** Returns the given peers without this one. */
  public List<PeerId> others(List<PeerId> peers) {
    return peers.stream().filter(peer -> !peer.equals(self)).toList();
  }

  /** Returns true if the peer's replica is committed as a Listener. */
  public boolean isListening(PeerId peer) {
    return states.get(peer) == ReplicaState.LISTENER;
  }

  /**
   * Returns the peers whose replicas serve, or will once they have recovered. That leaves out a
   * listener node's replica, unless it is in sync because the shard has no other.
   */
  public List<PeerId> regular() {
    return states.keySet().stream()
        .filter(peer -> isInSync(peer) || !(isListening(peer) || listeners.contains(peer)))
        .toList();
  }

  /** Returns true unless this peer has locally disabled that peer's replica. */
  public boolean isEnabled(PeerId peer) {
    return !disabled.contains(peer);
  }

  /** Returns the other peers whose replicas are {@linkplain #isInSync in sync}. */
  public List<PeerId> othersInSync() {
    return others(peers(ReplicaState::mayLeadWrites));
  }
}
