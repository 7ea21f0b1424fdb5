package io.sampo.shard.replication;

import io.sampo.runtime.Futures;
import io.sampo.shard.handle.ReplicaHandle;
import io.sampo.shard.hosting.ReplicaRegistry;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaSet;
import io.sampo.shard.model.VersionVector;
import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Finds how far a shard with a Listener may purge its tombstones. No write waits for a Listener, so
 * the passing of time does not show what it has. If it purged too early, an old write that it
 * fetches later would revive a point. If the others did, a merge of its points would.
 *
 * <p>Each replica runs rounds of its own, one at a time:
 *
 * <ol>
 *   <li>A flush proposes a time before which the in-sync replicas have all operations.
 *   <li>The replica reads the version vectors of the Listeners, and then those of the in-sync
 *       replicas. The union of the latter is the proposal's <em>target</em>.
 *   <li>The proposal is met once this replica and every Listener cover the target. A Listener that
 *       always lags covers it in a later round, so the oldest proposal stays until it is met.
 *   <li>The replica fetches operations that only a Listener has, because their leader crashed. The
 *       proposed time then becomes the <em>watermark</em>.
 * </ol>
 *
 * <p>So every Listener has the deletions before the watermark, and no replica can still be sent an
 * older write. A watermark is lost with the process, which only delays a purge. Thread-safe.
 */
final class ListenerWatermarks {
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);
  private static final int MIN_EVICTION_THRESHOLD = 1_000;

  private final ReplicaRegistry replicas;
  private final ReplicaSetTracker sets;
  private final ReplicaClient client;
  private final BiFunction<PeerId, ReplicaId, CompletionStage<WalCatchUp.Result>> catchUp;
  private final Map<ReplicaId, Progress> shards = new ConcurrentHashMap<>();

  /** Twice the size of {@link #shards} after the last eviction. Guarded by {@code this}. */
  private int evictionThreshold = MIN_EVICTION_THRESHOLD;

  private record Proposal(long hlt, VersionVector target) {}

  /** What the rounds of one replica have found. Only the running round writes it. */
  private static final class Progress {
    final AtomicBoolean isRunning = new AtomicBoolean();
    volatile long watermark = Long.MIN_VALUE;
    volatile @Nullable Proposal unmet;
    volatile @Nullable PeerId awaited;
  }

  ListenerWatermarks(
      ReplicaRegistry replicas,
      ReplicaSetTracker sets,
      ReplicaClient client,
      BiFunction<PeerId, ReplicaId, CompletionStage<WalCatchUp.Result>> catchUp) {
    this.replicas = replicas;
    this.sets = sets;
    this.client = client;
    this.catchUp = catchUp;
  }

  /**
   * Proposes a time unless a round is running, and returns it or the watermark, if that is less.
   */
  long limit(ReplicaId id, long hlt) {
    var progress = shards.get(id);
    if (progress == null) {
      progress = add(id);
    }
    var local = replicas.find(id);
    if (local.isPresent() && progress.isRunning.compareAndSet(false, true)) {
      new Round(id, local.get(), progress).run(hlt);
    }
    return Math.min(hlt, progress.watermark);
  }

  /** Returns a peer that kept the last round from raising the watermark. */
  Optional<PeerId> awaited(ReplicaId id) {
    var progress = shards.get(id);
    return progress == null ? Optional.empty() : Optional.ofNullable(progress.awaited);
  }

  private synchronized Progress add(ReplicaId id) {
    if (shards.size() > evictionThreshold) {
      shards.keySet().removeIf(known -> replicas.find(known).isEmpty());
      evictionThreshold = Math.max(MIN_EVICTION_THRESHOLD, 2 * shards.size());
    }
    return shards.computeIfAbsent(id, _ -> new Progress());
  }

  private final class Round {
    private final ReplicaId id;
    private final ReplicaHandle local;
    private final Progress progress;
    private final ReplicaSet set;
    private final List<PeerId> listeners;
    private final List<PeerId> inSync;
    private final Map<PeerId, VersionVector> vectors = new ConcurrentHashMap<>();

    Round(ReplicaId id, ReplicaHandle local, Progress progress) {
      this.id = id;
      this.local = local;
      this.progress = progress;
      set = sets.of(id);
      listeners = set.states().keySet().stream().filter(set::isListening).toList();
      inSync = set.states().keySet().stream().filter(set::isInSync).toList();
    }

    void run(long hlt) {
      CompletableFuture.completedStage(listeners)
          .thenCompose(this::read)
          .thenCompose(_ -> read(inSync))
          .thenCompose(_ -> conclude(hlt))
          .whenComplete((_, _) -> progress.isRunning.set(false));
    }

    private CompletionStage<Void> read(List<PeerId> peers) {
      return Futures.all(
          peers.stream()
              .map(peer -> vectorOf(peer).thenAccept(vector -> vectors.put(peer, vector)))
              .toList());
    }

    private CompletionStage<VersionVector> vectorOf(PeerId peer) {
      return peer.equals(set.self())
          ? CompletableFuture.completedStage(local.log().versionVector())
          : client
              .version(peer, id, REQUEST_TIMEOUT)
              .whenComplete((_, failure) -> {
                if (failure != null) {
                  progress.awaited = peer;
                }
              })
              .thenApply(ReplicaClient.ReplicaVersion::versionVector);
    }

    private CompletionStage<Void> conclude(long hlt) {
      if (inSync.isEmpty() || listeners.size() + inSync.size() < set.states().size()) {
        return CompletableFuture.completedStage(null); // the states changed after the proposal
      }
      var target =
          inSync.stream().map(this::vector).reduce(VersionVector.NONE, VersionVector::with);
      var proposal = new Proposal(hlt, target);
      if (firstBehind(proposal).isEmpty()) {
        progress.unmet = null;
        return raise(proposal, target);
      }
      var earlier = progress.unmet;
      // A restore or a promotion may have discarded operations of the earlier target.
      if (earlier == null || !target.covers(earlier.target())) {
        progress.unmet = proposal;
        return CompletableFuture.completedStage(null);
      }
      var behind = firstBehind(earlier);
      if (behind.isPresent()) {
        progress.awaited = behind.get();
        return CompletableFuture.completedStage(null);
      }
      progress.unmet = proposal;
      return raise(earlier, target);
    }

    private VersionVector vector(PeerId peer) {
      return vectors.getOrDefault(peer, VersionVector.NONE);
    }

    private Optional<PeerId> firstBehind(Proposal proposal) {
      return local.log().versionVector().covers(proposal.target())
          ? listeners.stream()
              .filter(peer -> !peer.equals(set.self()) && !vector(peer).covers(proposal.target()))
              .findFirst()
          : Optional.of(set.self());
    }

    /**
     * Fetches what only Listeners have, and then raises the watermark. Such an operation can never
     * arrive if it has left their WAL, or if the shard is linearizable.
     */
    private CompletionStage<Void> raise(Proposal met, VersionVector target) {
      var known = target.with(local.log().versionVector());
      var fetches =
          listeners.stream()
              .filter(peer -> !set.settings().isLinearizable() && !known.covers(vector(peer)))
              .map(peer -> catchUp.apply(peer, id).toCompletableFuture())
              .toList();
      return Futures.all(fetches)
          .thenRun(() -> {
            if (fetches.stream()
                .noneMatch(one -> one.join() instanceof WalCatchUp.Result.LogFailed)) {
              progress.watermark = met.hlt();
              progress.awaited = null;
            }
          });
    }
  }
}
