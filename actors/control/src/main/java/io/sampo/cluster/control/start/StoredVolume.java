package io.sampo.cluster.control.start;

import io.sampo.cluster.control.metadata.StoredMembership;
import io.sampo.cluster.control.start.StartFacts.Volume;
import io.sampo.storage.io.StorageFailure;
import io.sampo.storage.keyvalue.LostStoreException;
import java.util.List;
import java.util.Optional;

/**
 * What a starting peer finds in its storage folder.
 *
 * @param saved the membership that it had before it ran standalone
 * @param isMarkedRemoved true if an earlier run has learned of its removal
 * @param hasShards true if the folder of any collection exists
 * @param remembered the content of the {@code MembersFile}, if there is no current membership
 * @param loss present if the Raft store is damaged beyond repair
 * @param repairs the damage of the Raft store that reading it has repaired
 */
public record StoredVolume(
    Optional<StoredMembership> current,
    Optional<StoredMembership> saved,
    boolean isMarkedRemoved,
    boolean hasShards,
    Optional<StoredMembership> remembered,
    Optional<LostStoreException> loss,
    List<StorageFailure> repairs) {

  /** Returns the volume of a running member. */
  static StoredVolume of(StoredMembership self) {
    return new StoredVolume(
        Optional.of(self),
        Optional.empty(),
        false,
        true,
        Optional.empty(),
        Optional.empty(),
        List.of());
  }

  /** Returns the URI at which this peer is registered, if it is a member. */
  public Optional<String> uri() {
    return current.or(() -> remembered).flatMap(StoredMembership::uri);
  }

  public Volume classify() {
    if (current.isEmpty()) {
      if (!isMarkedRemoved && remembered.filter(self -> !self.others().isEmpty()).isPresent()) {
        return Volume.LOST;
      }
      return hasShards || loss.isPresent() ? Volume.ORPHAN : Volume.EMPTY;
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
