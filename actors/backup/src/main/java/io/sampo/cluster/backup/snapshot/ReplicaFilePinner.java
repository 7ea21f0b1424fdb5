package io.sampo.cluster.backup.snapshot;

import io.sampo.cluster.backup.task.BackupContext;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.IncarnationRules;
import io.sampo.cluster.data.transfer.ReplicaFileSnapshotStore;
import io.sampo.runtime.Futures;
import io.sampo.shard.handle.DamagedReplicaException;
import io.sampo.shard.handle.FrozenReplica;
import io.sampo.shard.handle.ReplicaHandle;
import io.sampo.shard.model.PeerUse;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.segment.Manifest;
import io.sampo.storage.segment.ManifestCodec;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/**
 * Makes point-in-time copies of one Active replica per shard. Replicas have different files, so
 * every peer prefers the same one, which keeps backups incremental.
 */
public record ReplicaFilePinner(BackupContext context) {

  /** A shard and a point-in-time copy of its files. */
  public record PinnedShard(CollectionEntry entry, ShardId shard, PinnedReplicaFiles files)
      implements AutoCloseable {
    public ReplicaId id() {
      return entry.replica(shard);
    }

    public Manifest manifest() {
      return ManifestCodec.decodeCopy(Path.of(Manifest.NAME), files.manifest());
    }

    @Override
    public void close() {
      files.close();
    }
  }

  /**
   * Takes a point-in-time copy of every shard of the parts. The copies are taken concurrently, so
   * that they are close together in time. Blocks.
   *
   * @param isLocal true to take this peer's replicas, unless they are damaged
   * @param suspects per shard, the peers on which earlier attempts have met damage, in that order.
   *     They are tried last, and succeed if they have only lost an index.
   */
  List<PinnedShard> hold(
      List<ShardCapture.Part> parts, boolean isLocal, Map<ReplicaId, List<PeerId>> suspects) {
    var holding = new ArrayList<CompletableFuture<PinnedShard>>();
    for (var part : parts) {
      var entry = part.entry();
      for (var shard : part.shards()) {
        var peers = entry.holders(shard, ReplicaState::isActive).toList();
        var tried = suspects.getOrDefault(entry.replica(shard), List.of());
        holding.add(
            (isLocal ? holdOwn(entry, shard, peers, tried) : hold(entry, shard, peers, tried))
                .thenApply(files -> new PinnedShard(entry, shard, files))
                .toCompletableFuture());
      }
    }
    try {
      return Futures.results(holding).join();
    } catch (CompletionException e) {
      holding.forEach(one -> one.thenAccept(PinnedShard::close));
      throw e;
    }
  }

  private CompletionStage<PinnedReplicaFiles> holdOwn(
      CollectionEntry entry, ShardId shard, List<PeerId> holders, List<PeerId> suspects) {
    var peers = holders.stream().filter(peer -> !peer.equals(context.self())).toList();
    var own = here(entry, shard).filter(_ -> peers.isEmpty() || !suspects.contains(context.self()));
    if (own.isEmpty()) {
      return hold(entry, shard, peers, suspects);
    }
    return hold(entry.replica(shard), own.get())
        .exceptionallyCompose(failure ->
            Futures.cause(failure) instanceof DamagedReplicaException && !peers.isEmpty()
                ? hold(entry, shard, peers, suspects)
                : CompletableFuture.failedStage(failure));
  }

  /** Makes a point-in-time copy of a replica that has all writes acknowledged so far. */
  private CompletionStage<PinnedReplicaFiles> hold(
      CollectionEntry entry, ShardId shard, List<PeerId> holders, List<PeerId> suspects) {
    var peers = new ArrayList<>(holders);
    Collections.rotate(peers, shard.value());
    peers.sort(Comparator.comparingInt(suspects::lastIndexOf));
    var byLiveness = peers.stream().collect(Collectors.partitioningBy(this::canWork));
    var candidates = new ArrayDeque<>(byLiveness.getOrDefault(true, List.of()));
    candidates.addAll(byLiveness.getOrDefault(false, List.of()));
    var none =
        RejectedException.shardUnavailable(
            "shard %s of %s has no complete replica on a running peer%s"
                .formatted(shard, entry.name(), IncarnationRules.listenerAdvice(entry, shard)));
    return hold(entry.replica(shard), candidates, none);
  }

  /** Makes a point-in-time copy of this peer's replica, which must be whole. Blocks. */
  public PinnedReplicaFiles own(CollectionEntry entry, ShardId shard) {
    var replica = here(entry, shard);
    if (replica.isPresent()) {
      return Futures.join(hold(entry.replica(shard), replica.get()));
    }
    if (entry.stateAt(context.self(), shard).isEmpty()) {
      throw notLocal(shard);
    }
    throw RejectedException.shardUnavailable(
        "this peer's replica of shard %s of %s is not whole; try again when it has recovered"
            .formatted(shard, entry.name()));
  }

  /** Returns Qdrant's error for a shard of which this peer has no replica in any state. */
  static RejectedException notLocal(ShardId shard) {
    return RejectedException.badInput("Shard " + shard + " is not a local or queue proxy shard");
  }

  private Optional<ReplicaHandle> here(CollectionEntry entry, ShardId shard) {
    return context.replicas().find(entry.replica(shard)).filter(found -> found.state().holdsData());
  }

  private boolean canWork(PeerId peer) {
    return context.members().allows(PeerUse.WORK, peer);
  }

  private CompletionStage<PinnedReplicaFiles> hold(ReplicaId id, ReplicaHandle here) {
    var folder = context.files().frozen().resolve(context.ids().get().toString());
    return FrozenReplica.freeze(id, here, folder)
        .<PinnedReplicaFiles>thenApply(files -> new PinnedReplicaFiles.Local(context.self(), files))
        .exceptionallyComposeAsync(
            failure -> {
              LocalDisk.INSTANCE.delete(folder);
              return CompletableFuture.failedStage(failure);
            },
            Thread::startVirtualThread);
  }

  /** Tries the peers in order until one makes a point-in-time copy of its replica. */
  private CompletionStage<PinnedReplicaFiles> hold(
      ReplicaId replica, Deque<PeerId> peers, Throwable failure) {
    var peer = peers.poll();
    if (peer == null) {
      return CompletableFuture.failedFuture(failure);
    }
    if (peer.equals(context.self())) {
      return context
          .replicas()
          .find(replica)
          .filter(ReplicaFileSnapshotStore::isCurrentOrDamaged)
          .map(found -> hold(replica, found))
          .orElseGet(() -> CompletableFuture.failedFuture(failure))
          .exceptionallyCompose(cause -> hold(replica, peers, cause));
    }
    var files = context.otherFiles().orElse(null);
    if (files == null) {
      return hold(replica, peers, failure); // this member of a cluster runs standalone
    }
    long hold =
        ReplicaFileSnapshotStore.FIRST_NON_TRANSFER_ID
            | (context.ids().get().getMostSignificantBits() >>> 2);
    return files
        .freeze(peer, replica, hold)
        .<PinnedReplicaFiles>thenApply(
            manifest -> new PinnedReplicaFiles.Remote(files, peer, replica, hold, manifest))
        .exceptionallyCompose(cause -> hold(replica, peers, canWork(peer) ? cause : failure));
  }
}
