package io.sampo.cluster.backup.snapshot;

import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.IncarnationRules;
import io.sampo.cluster.data.transfer.ReplicaFileSnapshotStore;
import io.sampo.runtime.Futures;
import io.sampo.shard.handle.DamagedReplicaException;
import io.sampo.shard.handle.FrozenReplica;
import io.sampo.shard.handle.ReplicaHandle;
import io.sampo.shard.hosting.ReplicaRegistry;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.engine.ShardSnapshotFileEntry;
import io.sampo.storage.io.DiskBudget;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ShardId;
import io.sampo.transfer.files.RemoteFileDownloader;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Makes point-in-time copies of one Active replica per shard. Replicas have different files, so
 * every peer prefers the same one, which keeps backups incremental.
 *
 * @param frozen a folder on the same file system as the shards, for hard links; emptied at startup
 */
public record ReplicaFilePinner(
    PeerId self,
    ReplicaRegistry replicas,
    Optional<RemoteFileDownloader> others,
    Predicate<PeerId> canWork,
    Path frozen,
    Supplier<UUID> ids) {

  /** How often the copy of a shard may meet damage, in different replicas or index files. */
  public static final int MAX_DAMAGED_ATTEMPTS = 8;

  /** A shard and a point-in-time copy of its files. */
  public record PinnedShard(CollectionEntry entry, ShardId shard, PinnedReplicaFiles files)
      implements AutoCloseable {
    @Override
    public void close() {
      files.close();
    }
  }

  /**
   * Takes a point-in-time copy of every shard of the collections. The copies are taken
   * concurrently, so that they are close together in time. Blocks.
   *
   * @param suspects per shard, the peers on which earlier attempts have met damage, in that order.
   *     They are tried last, and succeed if they have only lost an index.
   */
  public List<PinnedShard> hold(
      Collection<CollectionEntry> entries, Map<ReplicaId, List<PeerId>> suspects) {
    var holding = new ArrayList<CompletableFuture<PinnedShard>>();
    for (var entry : entries) {
      for (var shard : ReadableShards.of(entry)) {
        var peers = entry.holders(shard, ReplicaState::isActive).toList();
        holding.add(
            hold(entry, shard, peers, suspects.getOrDefault(entry.replica(shard), List.of()))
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

  /**
   * Fills a folder with the verified files of another replica, in place of this peer's damaged one.
   * Throws {@code damage} if there is none, but an error worth a retry if one is only unavailable.
   * Blocks.
   */
  FrozenReplica substitute(CollectionEntry entry, DamagedReplicaException damage, Path folder) {
    var shard = damage.replica().shard();
    var peers =
        entry.holders(shard, ReplicaState::isActive).filter(peer -> !peer.equals(self)).toList();
    var suspects = new ArrayList<PeerId>();
    while (!peers.isEmpty() && suspects.size() < MAX_DAMAGED_ATTEMPTS) {
      try (var pinned = Futures.join(hold(entry, shard, peers, suspects))) {
        suspects.add(pinned.peer());
        download(pinned, folder);
        return new FrozenReplica(damage.replica(), Optional.empty(), folder);
      } catch (DamagedReplicaException _) {
        // That peer is a suspect now.
      } catch (CompletionException e) {
        if (!(Futures.cause(e) instanceof DamagedReplicaException)) {
          throw e;
        }
        break;
      }
    }
    throw damage;
  }

  private static void download(PinnedReplicaFiles pinned, Path folder) {
    LocalDisk.INSTANCE.delete(folder);
    LocalDisk.INSTANCE.createFolder(folder);
    var manifest = pinned.manifest();
    for (var file : ShardSnapshotFileEntry.of(manifest)) {
      var to = folder.resolve(file.path());
      LocalDisk.INSTANCE.createFolder(to.resolveSibling(""));
      DiskBudget.meterBulk(to).accept(file.extent().lengthBytes());
      pinned.fetch(file, to, true);
    }
    LocalDisk.INSTANCE.replaceWithoutSync(
        folder.resolve(ShardSnapshotFileEntry.MANIFEST), manifest);
  }

  /** Makes a point-in-time copy of a replica that has all writes acknowledged so far. */
  private CompletionStage<PinnedReplicaFiles> hold(
      CollectionEntry entry, ShardId shard, List<PeerId> holders, List<PeerId> suspects) {
    var peers = new ArrayList<>(holders);
    Collections.rotate(peers, shard.value());
    peers.sort(Comparator.comparingInt(suspects::lastIndexOf));
    var byLiveness = peers.stream().collect(Collectors.partitioningBy(canWork));
    var candidates = new ArrayDeque<>(byLiveness.getOrDefault(true, List.of()));
    candidates.addAll(byLiveness.getOrDefault(false, List.of()));
    var none =
        new RejectedException(
            new Rejection.ShardUnavailable(
                "shard %s of %s has no complete replica on a running peer%s"
                    .formatted(
                        shard, entry.name(), IncarnationRules.listenerAdvice(entry, shard))));
    return hold(entry.replica(shard), candidates, none);
  }

  /** Makes a point-in-time copy of this peer's replica, which must be whole. Blocks. */
  public PinnedReplicaFiles own(CollectionEntry entry, ShardId shard) {
    return Futures.join(
        hold(
            entry.replica(shard),
            here(entry, shard)
                .orElseThrow(() ->
                    new RejectedException(
                        new Rejection.BadInput(
                            "Shard " + shard + " is not a local or queue proxy shard")))));
  }

  private Optional<ReplicaHandle> here(CollectionEntry entry, ShardId shard) {
    return replicas.find(entry.replica(shard)).filter(found -> found.state().holdsData());
  }

  private CompletionStage<PinnedReplicaFiles> hold(ReplicaId id, ReplicaHandle here) {
    var folder = frozen.resolve(ids.get().toString());
    return FrozenReplica.freeze(id, here, folder)
        .<PinnedReplicaFiles>thenApply(files -> new PinnedReplicaFiles.Local(self, files))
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
    if (peer.equals(self)) {
      return replicas
          .find(replica)
          .filter(ReplicaFileSnapshotStore::isCurrentOrDamaged)
          .map(found -> hold(replica, found))
          .orElseGet(() -> CompletableFuture.failedFuture(failure))
          .exceptionallyCompose(cause -> hold(replica, peers, cause));
    }
    var files = others.orElse(null);
    if (files == null) {
      return hold(replica, peers, failure); // this member of a cluster runs standalone
    }
    long hold =
        ReplicaFileSnapshotStore.FIRST_NON_TRANSFER_ID | (ids.get().getMostSignificantBits() >>> 2);
    return files
        .freeze(peer, replica, hold)
        .<PinnedReplicaFiles>thenApply(
            manifest -> new PinnedReplicaFiles.Remote(files, peer, replica, hold, manifest))
        .exceptionallyCompose(cause -> hold(replica, peers, canWork.test(peer) ? cause : failure));
  }
}
