package io.sampo.cluster.snapshot;

import io.sampo.cluster.catalog.CollectionEntry;
import io.sampo.cluster.transfer.FrozenReplicas;
import io.sampo.shard.actor.ReplicaHandle;
import io.sampo.shard.actor.ReplicaRegistry;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Refusal;
import io.sampo.storage.model.RefusedException;
import io.sampo.storage.model.ShardId;
import io.sampo.transfer.files.RemoteFiles;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Pins the files of one Active replica per shard, preferring the local replica.
 *
 * @param frozen a folder on the same file system as the shards, for hard links; emptied at startup
 */
record ReplicaHolds(
    PeerId self,
    ReplicaRegistry replicas,
    Optional<RemoteFiles> others,
    Path frozen,
    Supplier<UUID> ids) {

  /** A shard and its pinned files. */
  record Held(CollectionEntry entry, ShardId shard, HeldReplica files) implements AutoCloseable {
    @Override
    public void close() {
      files.close();
    }
  }

  /**
   * Pins all shards of the collections concurrently, so that they reflect about the same time.
   * Blocks.
   */
  List<Held> hold(Collection<CollectionEntry> entries) {
    var holding = new ArrayList<CompletableFuture<Held>>();
    for (var entry : entries) {
      for (var shard : entry.shardIds()) {
        holding.add(
            hold(entry, shard)
                .thenApply(files -> new Held(entry, shard, files))
                .toCompletableFuture());
      }
    }
    try {
      CompletableFuture.allOf(holding.toArray(CompletableFuture[]::new)).join();
      return holding.stream().map(CompletableFuture::join).toList();
    } catch (CompletionException e) {
      holding.forEach(one -> one.thenAccept(Held::close));
      throw e;
    }
  }

  /** Pins a replica that contains all writes acknowledged so far. */
  private CompletionStage<HeldReplica> hold(CollectionEntry entry, ShardId shard) {
    var here = here(entry, shard);
    if (here.isPresent()) {
      return hold(here.get());
    }
    var elsewhere = new ArrayDeque<PeerId>();
    entry
        .shards()
        .getOrDefault(shard.value(), Map.of())
        .forEach(
            (peer, state) -> {
              if (state.isActive() && peer != self.value()) {
                elsewhere.add(new PeerId(peer));
              }
            });
    var none =
        new RefusedException(
            new Refusal.ShardUnavailable(
                "shard %s of %s has no complete replica".formatted(shard, entry.name())));
    return others
        .map(files -> hold(files, entry.replica(shard), elsewhere, none))
        .orElseGet(() -> CompletableFuture.failedFuture(none));
  }

  /** Pins this peer's replica of a shard, which must be Active. Blocks. */
  HeldReplica own(CollectionEntry entry, ShardId shard) {
    return hold(here(entry, shard)
            .orElseThrow(
                () ->
                    new RefusedException(
                        new Refusal.BadInput(
                            "Shard " + shard + " is not a local or queue proxy shard"))))
        .toCompletableFuture()
        .join();
  }

  private Optional<ReplicaHandle> here(CollectionEntry entry, ShardId shard) {
    return replicas.find(entry.replica(shard)).filter(found -> found.state().isActive());
  }

  private CompletionStage<HeldReplica> hold(ReplicaHandle here) {
    return here.freeze(frozen.resolve(ids.get().toString())).thenApply(HeldReplica.Here::new);
  }

  /** Tries the peers in order until one pins its replica. */
  private CompletionStage<HeldReplica> hold(
      RemoteFiles files, ReplicaId replica, Deque<PeerId> peers, Throwable failure) {
    var peer = peers.poll();
    if (peer == null) {
      return CompletableFuture.failedFuture(failure);
    }
    long hold = FrozenReplicas.FIRST_HOLD | (ids.get().getMostSignificantBits() >>> 2);
    return files
        .freeze(peer, replica, hold)
        .<HeldReplica>thenApply(
            manifest -> new HeldReplica.Elsewhere(files, peer, replica, hold, manifest))
        .exceptionallyCompose(why -> hold(files, replica, peers, why));
  }
}
