package io.sampo.cluster.data.routing.replica;

import io.sampo.runtime.Scheduler;
import io.sampo.shard.model.PeerHealth;
import io.sampo.shard.model.PeerUse;
import io.sampo.shard.replication.ClusterMembershipView;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.shard.ViewLostException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Holds work back until this peer has confirmed that its catalog is current. Metadata changes do
 * not wait for a peer that is paused or down, so it may have missed some, such as that its replicas
 * are Dead. Thread-safe.
 */
public record CatalogGate(ClusterMembershipView peers, Scheduler scheduler) {
  private static final Duration POLL = Duration.ofMillis(20);

  /** After these polls (3 s in total), the work uses the local catalog, as in a partition. */
  private static final int MAX_POLLS = 150;

  /** These polls (8 s in total) outlast the first heartbeats and an election. */
  private static final int MAX_CONTACT_POLLS = 400;

  private static final Rejection REMOVED =
      new Rejection.Unavailable("this peer was removed from its cluster");

  private static final Rejection CUT_OFF =
      new Rejection.Unavailable(
          "this peer is cut off from the majority of its cluster, so its points may be stale."
              + " Ask another peer, or pass allow_partial=true to a read. If the others are gone"
              + " for good, restart it with cluster.serve_in_minority: true to get its data out");

  /** Returns the error of every request if this peer knows that its metadata are outdated. */
  public Optional<Rejection> outOfService(PeerId self) {
    if (peers.isRemoved()) {
      return Optional.of(REMOVED);
    }
    if (peers.allows(PeerUse.APPLY, self)) {
      return Optional.empty();
    }
    // The error names this peer, because another one may pass it on to its client.
    return Optional.of(
        peers.hasHungDisk(self)
            ? Rejection.ShardUnavailable.hungDisk(self)
            : new Rejection.ShardUnavailable(
                "peer %s is behind the cluster's metadata; 'sampo status' shows why"
                    .formatted(self)));
  }

  /** Throws if a majority may have taken writes without this peer's knowledge. */
  public void requireContact(PeerId self) {
    if (!hasContact(self)) {
      // Just after a start, the first heartbeats or an election are pending, so a read repeats.
      throw peers.isCutOff(self)
          ? new RejectedException(CUT_OFF)
          : new ViewLostException("this peer has not yet received the metadata");
    }
  }

  /** Like {@link #requireContact}, for work that does not repeat by itself. Blocks. */
  public void awaitContact(PeerId self) {
    for (int i = 0; i < MAX_CONTACT_POLLS && !hasContact(self) && !peers.isCutOff(self); i++) {
      scheduler.pause(POLL).join();
    }
    requireContact(self);
  }

  private boolean hasContact(PeerId self) {
    return peers.health(self).contact() == PeerHealth.Contact.HEARD || peers.reach().actsAlone();
  }

  /** Starts the work, on the caller's thread unless it must wait. */
  public <T> CompletionStage<T> pass(Supplier<CompletionStage<T>> work) {
    return pass(work, MAX_POLLS);
  }

  private <T> CompletionStage<T> pass(Supplier<CompletionStage<T>> work, int polls) {
    return polls > 0 && peers.mayHaveMissedMetadata()
        ? scheduler.pause(POLL).thenCompose(_ -> pass(work, polls - 1))
        : work.get();
  }
}
