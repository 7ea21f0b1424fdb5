package io.sampo.shard.replication;

import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** This peer's view of cluster membership, liveness and clocks. */
public interface ClusterMembershipView {
  /** Returns this peer and all peers with a recent heartbeat. */
  List<PeerId> alive();

  /** Returns the live peers that may receive new replicas, which excludes draining ones. */
  default List<PeerId> placementCandidates() {
    return alive();
  }

  /** Returns the known peers whose removal has not begun. No others can get a replica. */
  default List<PeerId> staying() {
    return known();
  }

  /** Returns true for this peer and for peers with a recent heartbeat. */
  boolean isAlive(PeerId peer);

  /** Returns true if another peer reports that it is still warming up after a restart. */
  default boolean isCold(PeerId peer) {
    return false;
  }

  /** Returns all members of the cluster, alive or not, including this peer. */
  List<PeerId> known();

  /** Returns the members whose majority commits metadata. */
  default List<PeerId> voters() {
    return known();
  }

  /** Completes when all live peers have applied the metadata up to the index. */
  CompletionStage<Void> awaitCatalog(long index, Duration limit);

  /** Returns the current time on this peer's clock. */
  Instant now();

  /**
   * Returns the time to use in write timestamps. This is the local time, corrected if it is too far
   * from the other peers' clocks.
   */
  default Instant bounded(Instant local) {
    return local;
  }

  /** The live peers whose clocks are too far from this peer's, and how far each is ahead. */
  default Map<PeerId, Duration> clockSkews() {
    return Map.of();
  }

  /** Returns the current time on another peer's clock, as estimated from its heartbeats. */
  default Instant clockOf(PeerId peer) {
    return now();
  }

  /** Returns true if the clock of peer {@code onClockOf} is estimated to be past {@code moment}. */
  boolean hasPassed(Instant moment, PeerId onClockOf);

  /** Returns false until a heartbeat of that peer has shown how its clock differs from this one. */
  default boolean knowsClockOf(PeerId peer) {
    return true;
  }

  /** Returns true if a quorum of voters has sent recent heartbeats. */
  boolean hasQuorum();

  /**
   * Returns true if this peer is currently receiving Raft updates, and so will learn of new
   * metadata changes.
   */
  boolean receivesMetadataUpdates();

  /**
   * Returns true if this peer can reach a quorum and no other peer has newer metadata. Returns
   * false right after startup.
   */
  boolean isUpToDate();

  /**
   * Returns true if this peer may have missed metadata changes. This holds from startup or a
   * process pause until the peer confirms that its metadata is current.
   */
  default boolean mayHaveMissedMetadata() {
    return false;
  }

  /**
   * Returns true if this peer knows that it was removed from the cluster. Its data is then stale
   * and must not be read or changed.
   */
  boolean isRemoved();

  /** Returns the implementation for a standalone node, which is its cluster's only member. */
  static ClusterMembershipView alone(PeerId self) {
    return new ClusterMembershipView() {
      @Override
      public List<PeerId> alive() {
        return List.of(self);
      }

      @Override
      public boolean isAlive(PeerId peer) {
        return peer.equals(self);
      }

      @Override
      public List<PeerId> known() {
        return List.of(self);
      }

      @Override
      public Instant now() {
        return Instant.EPOCH;
      }

      @Override
      public boolean hasPassed(Instant moment, PeerId onClockOf) {
        return false;
      }

      @Override
      public boolean hasQuorum() {
        return true;
      }

      @Override
      public boolean receivesMetadataUpdates() {
        return true;
      }

      @Override
      public boolean isUpToDate() {
        return true;
      }

      @Override
      public boolean isRemoved() {
        return false;
      }

      @Override
      public CompletionStage<Void> awaitCatalog(long index, Duration limit) {
        return CompletableFuture.completedFuture(null);
      }
    };
  }
}
