package io.sampo.cluster.data.routing.read;

import io.sampo.storage.model.PeerId;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ShardReadRequest;
import io.sampo.storage.shard.ShardReader;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * The replicas on which all steps of one read see a shard. The first step may go to any, and pins
 * those that respond first. Thread-safe.
 */
public final class ReplicaPin {
  private final ReadScope scope;
  private final Set<PeerId> failedEarlier;
  private final Map<PeerId, ShardReader> snapshots = new HashMap<>();
  private final VersionChoice versions = new VersionChoice();
  private List<ShardReader> pinned = List.of();
  private volatile boolean isReleased;

  /** The read's view of one peer's replica. It equals only itself. */
  private static final class Snapshot implements ShardReader {
    private final PeerId peer;
    private final ShardReader view;

    Snapshot(PeerId peer, ShardReader view) {
      this.peer = peer;
      this.view = view;
    }

    @Override
    public <A> CompletionStage<A> read(ShardReadRequest<A> request, Deadline deadline) {
      return view.read(request, deadline);
    }
  }

  ReplicaPin(ReadScope scope) {
    this.scope = scope;
    failedEarlier = Set.copyOf(scope.failedPeers());
  }

  /** Returns the read's one snapshot of a peer's replica, also after a failover. */
  public synchronized ShardReader snapshot(PeerId peer, Supplier<ShardReader> open) {
    return snapshots.computeIfAbsent(peer, _ -> new Snapshot(peer, open.get()));
  }

  /** Returns true if no further step will use the snapshots. */
  public boolean hasEnded() {
    return isReleased || scope.hasEnded().getAsBoolean();
  }

  /** Returns true if the peer has failed an earlier attempt, and so should be asked last. */
  public boolean avoids(PeerId peer) {
    return failedEarlier.contains(peer);
  }

  /** Records the failure of a snapshot. Returns false if its peer has failed an earlier attempt. */
  boolean recordFailure(ShardReader snapshot) {
    var peer = ((Snapshot) snapshot).peer;
    avoid(peer);
    return !avoids(peer);
  }

  /** Has later attempts ask this peer last. */
  void avoid(PeerId peer) {
    scope.failedPeers().add(peer);
  }

  void release() {
    isReleased = true;
  }

  /** Returns the pinned snapshots, or none before the first response. */
  synchronized List<ShardReader> pinned() {
    return pinned;
  }

  /** Pins these snapshots unless a concurrent step has pinned some, and returns the pinned ones. */
  synchronized List<ShardReader> pin(List<ShardReader> responded) {
    if (pinned.isEmpty()) {
      pinned = responded;
    }
    return pinned;
  }

  VersionChoice versions() {
    return versions;
  }
}
