package io.sampo.cluster.operations.snapshot.backup;

import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.operations.snapshot.api.BackupsApi;
import io.sampo.cluster.operations.snapshot.api.RestoreOptions;
import io.sampo.cluster.operations.snapshot.api.ShardCollectionOrNodeRef;
import io.sampo.cluster.operations.snapshot.archive.SnapshotHeaderValidator;
import io.sampo.cluster.operations.snapshot.backup.BackupRequest.StoredShard;
import io.sampo.cluster.operations.snapshot.restore.RestorePlan;
import io.sampo.cluster.operations.snapshot.restore.RestoreSource;
import io.sampo.cluster.operations.snapshot.restore.SnapshotRestorer;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.schema.NewVector;
import io.sampo.storage.snapshot.BadSnapshotException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Restores and verifies the backups in this peer's store. The peers download and validate the
 * shards in parallel, before anything changes. Methods block.
 */
final class BackupRestorer {
  private static final RestoreOptions SNAPSHOT_PRIORITY =
      new RestoreOptions(RestoreOptions.Priority.SNAPSHOT, null, null);

  private final BackupRepository repository;
  private final BackupStaging staging;
  private final BackupPeers peers;
  private final SnapshotRestorer restorer;
  private final ReplicaSetInstaller installer;
  private final Supplier<UUID> ids;
  private final Executor waits;
  private volatile boolean restoring;

  /** Creates the restorer; {@code waits} runs tasks that wait for other peers. */
  BackupRestorer(
      BackupStaging staging,
      SnapshotRestorer restorer,
      ReplicaSetInstaller installer,
      Supplier<UUID> ids,
      Executor waits) {
    this.repository = staging.repository();
    this.staging = staging;
    this.peers = staging.peers();
    this.restorer = restorer;
    this.installer = installer;
    this.ids = ids;
    this.waits = waits;
  }

  /** Restores the named collections, or all if none is named. */
  void restore(String backup, List<String> named) {
    var markers = new ArrayList<String>();
    restoring = true;
    try (var run = new Run(backup, read(backup, named))) {
      peers.requireNoRestore();
      var plans = run.validate(restorer.catalog().state(), true);
      plans.forEach(plan -> markers.add(repository.markRestoring(backup, plan.collection())));
      restorer.restore(plans, run.descriptor.aliases(), run, SNAPSHOT_PRIORITY);
    } catch (BadSnapshotException e) {
      throw BackupRepository.broken(backup, e);
    } finally {
      restoring = false;
    }
    markers.forEach(repository::removeMarker);
  }

  boolean isRestoring() {
    return restoring;
  }

  BackupsApi.Verification verify(String backup) {
    try (var run = new Run(backup, read(backup, List.of()))) {
      int shards =
          run.validate(CatalogState.EMPTY, false).stream()
              .mapToInt(plan -> plan.shards().size())
              .sum();
      return new BackupsApi.Verification(
          shards, run.descriptor.files().size(), run.descriptor.sizeBytes());
    } catch (BadSnapshotException e) {
      throw BackupRepository.broken(backup, e);
    }
  }

  private BackupDescriptor read(String backup, List<String> named) throws BadSnapshotException {
    var file = repository.find(backup).orElseThrow(() -> BackupRepository.notFound(backup));
    var descriptor = repository.read(file).orElseThrow(() -> BackupRepository.notFound(backup));
    var contained = descriptor.collectionNames();
    for (var name : named) {
      if (!contained.contains(name)) {
        throw new RejectedException(
            new Rejection.NotFound("Backup %s has no collection %s".formatted(backup, name)));
      }
    }
    return descriptor.only(named.isEmpty() ? contained : named);
  }

  /**
   * One restore or verification. Closing it waits for its transfers and deletes its staged shards.
   */
  private final class Run implements RestoreSource, AutoCloseable {
    private final UUID operation = ids.get();
    private final String backup;
    private final BackupDescriptor descriptor;
    private final Map<StoredShard, PeerId> validatedOn = new HashMap<>();
    private final Set<PeerId> involved = new HashSet<>();

    /** The last transfers from each peer, which copies one shard at a time. */
    private final Map<PeerId, CompletableFuture<Void>> transfers = new HashMap<>();

    Run(String backup, BackupDescriptor descriptor) {
      this.backup = backup;
      this.descriptor = descriptor;
    }

    List<RestorePlan> validate(CatalogState state, boolean retain) throws BadSnapshotException {
      SnapshotHeaderValidator.check(descriptor.header());
      var plans =
          RestorePlan.check(
              new ShardCollectionOrNodeRef.OfNode(), descriptor.header(), state, true);
      var stored = repository.keys(descriptor.pool());
      for (var file : descriptor.files()) {
        if (!stored.contains(file.key())) {
          throw new BadSnapshotException("its file " + file.key() + " is missing");
        }
      }
      for (var plan : plans) {
        for (int shard : plan.shards()) {
          var suitable = retain ? likelyReaders(state, plan, shard) : peers.candidates();
          validatedOn.put(
              stored(plan, shard),
              suitable.isEmpty()
                  ? peers.self()
                  : suitable.get(validatedOn.size() % suitable.size()));
        }
      }
      BackupPeers.awaitAll(
          validatedOn.entrySet().stream()
              .map(one -> stage(one.getValue(), one.getKey(), retain))
              .toList());
      return plans;
    }

    /** Returns the peers that are likely to need the shard's files, to avoid a second download. */
    private List<PeerId> likelyReaders(CatalogState state, RestorePlan plan, int shard) {
      if (plan.content().foreignPoints()) {
        return List.of(peers.self());
      }
      return state
          .resolve(plan.collection())
          .map(entry -> installer.holders(entry.replica(new ShardId(shard))))
          .orElseGet(peers::candidates);
    }

    private StoredShard stored(RestorePlan plan, int shard) {
      var manifest =
          Objects.requireNonNull(descriptor.collections().get(plan.place()).manifests().get(shard));
      return new StoredShard(
          operation,
          peers.self(),
          backup,
          descriptor.pool(),
          plan.place(),
          shard,
          manifest,
          NewVector.of(plan.content().config().params()));
    }

    private CompletableFuture<Void> stage(PeerId peer, StoredShard shard, boolean retain) {
      involved.add(peer);
      return peers
          .ask(peer, new BackupRequest.Stage(shard, retain))
          .thenAcceptAsync(
              damaged -> {
                damaged.keys().forEach(repository::markDamaged);
                if (!damaged.keys().isEmpty()) {
                  throw BackupRepository.broken(
                      backup,
                      new BadSnapshotException(
                          "its file " + damaged.keys().getFirst() + " is damaged"));
                }
              },
              waits);
    }

    @Override
    public Path folder(RestorePlan plan, int shard) {
      var stored = stored(plan, shard);
      stage(peers.self(), stored, true).join();
      return staging.folder(stored);
    }

    @Override
    public boolean install(RestorePlan plan, int shard, ReplicaId target) {
      var holders = installer.holders(target);
      if (holders.isEmpty()) {
        return false;
      }
      var stored = stored(plan, shard);
      var first =
          Optional.ofNullable(validatedOn.get(stored))
              .filter(holders::contains)
              .orElseGet(() -> holders.get(shard % holders.size()));
      stage(first, stored, true).join();
      Optional.ofNullable(transfers.remove(first)).ifPresent(CompletableFuture::join);
      var placement = installer.placement(target, holders);
      try {
        return installer.installAlone(stored, target, first, holders);
      } finally {
        transfers.put(
            first,
            CompletableFuture.runAsync(() -> installer.replicate(target, first, placement), waits));
      }
    }

    @Override
    public void close() {
      // A peer that misses the request deletes its copies later.
      BackupPeers.awaitAll(
          involved.stream()
              .map(
                  peer ->
                      peers
                          .ask(peer, new BackupRequest.Discard(operation))
                          .exceptionally(_ -> false))
              .toList());
      BackupPeers.awaitAll(transfers.values());
    }
  }
}
