package io.sampo.shard.replication;

import io.sampo.shard.core.HealthPolicy;
import io.sampo.shard.model.Fitness;
import io.sampo.shard.model.PeerHealth;
import io.sampo.shard.model.PeerUse;
import io.sampo.shard.model.Reach;
import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** This peer's view of the cluster's members, their health and their clocks. */
public interface ClusterMembershipView {
  /** Returns the health of this or another peer. One that is not a member is silent. */
  PeerHealth health(PeerId peer);

  /** Returns how well a peer suits a use, by {@link HealthPolicy}. */
  default Fitness fitness(PeerUse use, PeerId peer) {
    return HealthPolicy.fitness(use, health(peer), this::hasHealthyMajority);
  }

  /** Returns true if the peer suits a use, at least as a last resort. */
  default boolean allows(PeerUse use, PeerId peer) {
    return fitness(use, peer) != Fitness.UNFIT;
  }

  /** Returns true if the peer reports that writes to its disk do not return. */
  default boolean hasHungDisk(PeerId peer) {
    return health(peer).disk() == PeerHealth.Disk.STALLED;
  }

  /** Returns the members that {@linkplain #allows allow} a use, in the order of {@link #known}. */
  default List<PeerId> allowing(PeerUse use) {
    return known().stream().filter(peer -> allows(use, peer)).toList();
  }

  /** Like {@link #allowing}, without the peers that are draining or leaving. */
  default List<PeerId> candidates(PeerUse use) {
    return allowing(use);
  }

  /** Returns the peers that may receive new replicas. */
  default List<PeerId> placementCandidates() {
    return candidates(PeerUse.TAKE);
  }

  /** Returns true if most voters are heard and can commit metadata changes. */
  default boolean hasHealthyMajority() {
    return HealthPolicy.isHealthyMajority(voters().stream().map(this::health).toList());
  }

  /** Returns the known peers whose removal has not begun. No others can get a replica. */
  default List<PeerId> staying() {
    return known();
  }

  /** Returns all members of the cluster, alive or not, including this peer. */
  List<PeerId> known();

  /** Returns the members whose majority commits metadata. */
  default List<PeerId> voters() {
    return known();
  }

  /**
   * Returns true if the voters can split into two halves that both acknowledge writes. Any replica,
   * even a Dead one, may then be the only one with some of them.
   */
  default boolean hasHalves() {
    return voters().size() % 2 == 0;
  }

  /**
   * Completes when all peers that allow {@link PeerUse#APPLY} have the metadata up to the index.
   */
  default CompletionStage<Void> awaitCatalog(long index, Duration limit) {
    return awaitCatalogExcept(Set.of(), index, limit);
  }

  /** Like {@link #awaitCatalog}, without waiting for some peers. */
  CompletionStage<Void> awaitCatalogExcept(Set<PeerId> except, long index, Duration limit);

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

  /** Returns true while other peers may not have noticed that this peer's clock was set back. */
  default boolean hasClockSteppedBack() {
    return false;
  }

  /** Returns false until a heartbeat of that peer has shown how its clock differs from this one. */
  default boolean knowsClockOf(PeerId peer) {
    return true;
  }

  /** Returns true if a quorum of voters has sent recent heartbeats. */
  boolean hasQuorum();

  /** Returns how many of the voters this peer reaches, by {@link HealthPolicy#reach}. */
  default Reach reach() {
    return hasQuorum() ? Reach.MAJORITY : Reach.MINORITY;
  }

  /** Returns true if this peer has been in a minority for too long to serve reads of points. */
  default boolean isCutOff(PeerId self) {
    return health(self).contact() != PeerHealth.Contact.HEARD
        && reach() == Reach.MINORITY
        && !mayHaveMissedMetadata();
  }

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
    return alone(self, () -> PeerHealth.HEALTHY);
  }

  /** Like {@link #alone(PeerId)}, for a node that measures its own health. */
  static ClusterMembershipView alone(PeerId self, Supplier<PeerHealth> own) {
    return new ClusterMembershipView() {
      @Override
      public PeerHealth health(PeerId peer) {
        return peer.equals(self) ? own.get() : PeerHealth.UNKNOWN;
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
      public boolean isUpToDate() {
        return true;
      }

      @Override
      public boolean isRemoved() {
        return false;
      }

      @Override
      public CompletionStage<Void> awaitCatalogExcept(
          Set<PeerId> except, long index, Duration limit) {
        return CompletableFuture.completedFuture(null);
      }
    };
  }
}
