package io.sampo.shard.model;

import io.sampo.storage.model.PeerId;
import java.util.Collections;
import java.util.Comparator;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The replicas of a shard as one peer sees them.
 *
 * @param self that peer, which may have no replica
 * @param states the committed state of each peer's replica
 * @param disabled peers whose replica this peer does not use until its state changes
 * @param writeFactor the write consistency factor
 */
public record ReplicaSet(
    PeerId self, SortedMap<PeerId, ReplicaState> states, Set<PeerId> disabled, int writeFactor) {
  public static final Comparator<PeerId> BY_ID = Comparator.comparingLong(PeerId::value);

  public ReplicaSet {
    var copy = new TreeMap<PeerId, ReplicaState>(BY_ID);
    copy.putAll(states);
    states = Collections.unmodifiableSortedMap(copy);
    var sorted = new TreeSet<>(BY_ID);
    sorted.addAll(disabled);
    disabled = Collections.unmodifiableSortedSet(sorted);
  }

  /** Returns true unless this peer has locally disabled that peer's replica. */
  public boolean isEnabled(PeerId peer) {
    return !disabled.contains(peer);
  }
}
