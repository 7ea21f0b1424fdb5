package io.sampo.cluster.operations.snapshot.backup;

import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.coordinator.MetadataCommandClient;
import io.sampo.cluster.operations.snapshot.restore.RestoreWait;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.transfer.model.TransferMethod;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Gives a backup's files to all replicas of a shard. It drops all replicas but one, replaces that
 * one's files, and adds the others again by file transfer. Replicas with old and with restored
 * points therefore never coexist, whichever step fails. Methods block.
 */
record ReplicaSetInstaller(Catalog catalog, MetadataCommandClient gateway, BackupPeers peers) {
  private static final Duration COMMIT_TIMEOUT = Duration.ofSeconds(30);

  /** A dropped replica hands over its last writes for up to about a minute. */
  private static final Duration DROP_TIMEOUT = Duration.ofMinutes(2);

  /** How long to wait for a Dead replica whose recovery does not start. */
  private static final Duration STALL_TIMEOUT = Duration.ofMinutes(2);

  private static final Duration TRANSFER_TIMEOUT = Duration.ofDays(1);

  /**
   * Returns the shard's peers if all can take part and have Active replicas, and otherwise none.
   */
  List<PeerId> holders(ReplicaId id) {
    var replicas = replicas(id);
    var holders = replicas.keySet().stream().map(PeerId::new).toList();
    return areActive(replicas) && holders.stream().allMatch(peers::canAsk) ? holders : List.of();
  }

  /**
   * Returns the peers that get a replica: the holders, and more if an interrupted restore has left
   * too few.
   */
  List<PeerId> placement(ReplicaId id, List<PeerId> holders) {
    var entry = entry(id);
    int wanted = entry.isKeyed() ? 0 : entry.config().params().replicationFactor();
    var spare = new ArrayList<>(peers.candidates());
    Collections.rotate(spare, id.shard().value());
    return Stream.concat(holders.stream(), spare.stream())
        .distinct()
        .limit(Math.max(wanted, holders.size()))
        .toList();
  }

  /**
   * Installs the shard that is staged on {@code first} as the only replica. Returns false if
   * another one has appeared.
   */
  boolean installAlone(
      BackupRequest.StoredShard staged, ReplicaId id, PeerId first, List<PeerId> holders) {
    var others = holders.stream().filter(peer -> !peer.equals(first)).toList();
    others.forEach(
        peer -> commit(new CatalogCommand.DropReplica(id.collection(), id.shard(), peer)));
    long index = catalog.state().index();
    var hosts = new BackupRequest.Hosts(id.collection(), id.shard(), index);
    for (var peer : others) {
      await(id, DROP_TIMEOUT, () -> replicas(id).size() > 1 || !peers.ask(peer, hosts).join());
    }
    return replicas(id).size() == 1
        && peers
            .ask(first, new BackupRequest.Install(staged, id.collection(), id.shard(), index))
            .join();
  }

  /**
   * Copies the replica on {@code first} to those of the peers that have none, and waits until all
   * are in sync.
   */
  void replicate(ReplicaId id, PeerId first, List<PeerId> placement) {
    for (var peer : placement) {
      var replicas = replicas(id);
      if (replicas.size() < placement.size() && !replicas.containsKey(peer.value())) {
        startTransfer(id, first, peer);
      }
      // A replica is the source of one transfer at a time. If that fails, the next peer still gets
      // its copy.
      await(id, TRANSFER_TIMEOUT, () -> !isTransferring(id));
    }
    awaitInSync(id);
  }

  private void startTransfer(ReplicaId id, PeerId from, PeerId to) {
    try {
      commit(
          new CatalogCommand.StartTransfer(
              id.collection(), id.shard(), from, to, true, TransferMethod.SNAPSHOT));
    } catch (CompletionException e) {
      if (!isTransferring(id)) { // otherwise the balancer is adding the replicas
        throw e;
      }
    }
  }

  /** A failed transfer leaves a Dead replica, which the collection's supervisor recovers. */
  private void awaitInSync(ReplicaId id) {
    await(
        id,
        TRANSFER_TIMEOUT,
        () -> {
          await(id, STALL_TIMEOUT, () -> isTransferring(id) || areHealthy(id));
          return areHealthy(id);
        });
  }

  private boolean areHealthy(ReplicaId id) {
    return replicas(id).values().stream().allMatch(ReplicaState::isHealthy);
  }

  private boolean isTransferring(ReplicaId id) {
    return entry(id).transfers().stream()
        .anyMatch(transfer -> transfer.shard() == id.shard().value());
  }

  private static boolean areActive(Map<Long, ReplicaState> replicas) {
    return replicas.values().stream().allMatch(ReplicaState.ACTIVE::equals);
  }

  private Map<Long, ReplicaState> replicas(ReplicaId id) {
    return entry(id).shards().getOrDefault(id.shard().value(), Map.of());
  }

  private CollectionEntry entry(ReplicaId id) {
    return catalog
        .state()
        .collection(id.collection())
        .orElseThrow(
            () ->
                new RejectedException(
                    new Rejection.NotFound("A collection was deleted during its restore")));
  }

  private void commit(CatalogCommand command) {
    gateway.execute(command, COMMIT_TIMEOUT).toCompletableFuture().join();
  }

  private static void await(ReplicaId id, Duration limit, BooleanSupplier condition) {
    RestoreWait.until(id, "one of its peers makes no progress", limit, condition);
  }
}
