package io.sampo.cluster.control.start;

import io.sampo.cluster.control.metadata.StoredMembership;
import io.sampo.cluster.control.start.StartFacts.Volume;
import java.util.Optional;

/**
 * What a starting peer finds in its storage folder.
 *
 * @param saved the membership that it had before it ran standalone
 * @param isMarkedRemoved true if an earlier run has learned of its removal
 * @param hasShards true if the folder of any collection exists
 */
public record StoredVolume(
    Optional<StoredMembership> current,
    Optional<StoredMembership> saved,
    boolean isMarkedRemoved,
    boolean hasShards) {

  /** Returns the URI at which this peer is registered, if it is a member. */
  public Optional<String> uri() {
    return current.flatMap(StoredMembership::uri);
  }

  public Volume classify() {
    if (current.isEmpty()) {
      return hasShards ? Volume.ORPHAN : Volume.EMPTY;
    }
    var self = current.get();
    if (isMarkedRemoved || self.state().peers().wasRemoved(self.member())) {
      return Volume.REMOVED;
    }
    if (saved.isPresent()) {
      return self.hasChangedSince(self.lineage().ancestors().getFirst())
          ? Volume.DIVERGED
          : Volume.DETACHED;
    }
    if (!self.isSole()) {
      return Volume.MEMBER;
    }
    if (self.hadPeers()) {
      return Volume.LAST;
    }
    return self.hasUserData() ? Volume.SOLE : Volume.BLANK;
  }
}
