package io.sampo.cluster.control.metadata;

import io.sampo.cluster.control.catalog.CatalogFingerprint;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.raft.LogHistory;
import io.sampo.cluster.raft.MemberId;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** Which member of which cluster a peer is, and the metadata that it has applied. */
public record StoredMembership(
    MemberId member, Lineage lineage, ClusterState state, LogHistory history) {
  /** Creates a membership whose history is unknown. */
  public StoredMembership(MemberId member, Lineage lineage, ClusterState state) {
    this(member, lineage, state, LogHistory.UNKNOWN);
  }

  public UUID cluster() {
    return lineage.cluster();
  }

  /** Returns the catalog index. Of two members of a cluster, the newer one has the higher. */
  public long index() {
    return state.catalog().index();
  }

  /** Returns this peer's registered URI; empty if it was removed or has only run standalone. */
  public Optional<String> uri() {
    return state.peers().uriOf(member);
  }

  public List<PeerRegistry.Peer> others() {
    return state.peers().others(member.peer());
  }

  public boolean isSole() {
    return others().isEmpty() && !state.peers().wasRemoved(member);
  }

  /** Returns true if any other peer has ever been registered. */
  public boolean hadPeers() {
    return state.peers().lives().keySet().stream().anyMatch(id -> id != member.peer().value());
  }

  /** Returns true if users have defined a collection or a metadata key. */
  public boolean hasUserData() {
    var catalog = state.catalog();
    return !catalog.collections().isEmpty()
        || !catalog.keys().keySet().stream().allMatch(CatalogState::isReservedKey);
  }

  /** Returns true if users have changed the metadata since the cluster parted from an ancestor. */
  public boolean hasChangedSince(Lineage.Ancestor ancestor) {
    return index() > ancestor.index()
        && !CatalogFingerprint.of(state.catalog()).equals(ancestor.fingerprint());
  }

  /**
   * Returns true if this peer has metadata that a related cluster lacks: it got further in their
   * common history, or users have changed its metadata since.
   *
   * @param otherIndex the other cluster's catalog index
   */
  public boolean isNewerThan(Lineage other, long otherIndex) {
    return lineage
        .commonWith(other)
        .filter(common ->
            lineage.indexIn(common, index()) > other.indexIn(common, otherIndex)
                || lineage.ancestor(common).filter(this::hasChangedSince).isPresent())
        .isPresent();
  }
}
