package io.sampo.cluster.backup.task;

import io.sampo.cluster.api.collections.CollectionsApi;
import io.sampo.cluster.backup.store.SnapshotStore;
import io.sampo.cluster.backup.store.TemporaryFiles;
import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.coordinator.MetadataCommandClient;
import io.sampo.cluster.data.custody.Custody;
import io.sampo.cluster.data.incarnation.ShardIncarnations;
import io.sampo.cluster.data.points.RestoredPointWriter;
import io.sampo.runtime.ClusterClock;
import io.sampo.runtime.Futures;
import io.sampo.runtime.Scheduler;
import io.sampo.shard.hosting.ReplicaRegistry;
import io.sampo.shard.port.EngineFactory;
import io.sampo.shard.replication.ClusterMembershipView;
import io.sampo.shard.replication.ReplicaClient;
import io.sampo.shard.replication.ReplicaPointCopier;
import io.sampo.shard.replication.WalCatchUp;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.PeerId;
import io.sampo.transfer.files.LocalReplicaFileStore;
import io.sampo.transfer.files.RemoteFileDownloader;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * The services of this peer on which snapshots, backups and restores are built.
 *
 * @param files the files of local replicas
 * @param otherFiles the files of other peers' replicas; empty on a single node
 * @param engines opens a shard of a restore's source for reading
 * @param opensShards false in recovery mode
 * @param shortTasks has a cheap thread for each task, which may wait but not copy
 * @param fileTasks uploads and downloads shards; separate from the long tasks, which wait for it
 * @param longTasks copies whole snapshots and backups
 * @param restoreSteps has a thread for each running restore
 */
public record BackupContext(
    PeerTasks peers,
    Catalog catalog,
    MetadataCommandClient commands,
    SnapshotStore store,
    TemporaryFiles temporary,
    CollectionsApi collections,
    ReplicaRegistry replicas,
    ReplicaClient otherReplicas,
    LocalReplicaFileStore files,
    Optional<RemoteFileDownloader> otherFiles,
    Custody custody,
    ShardIncarnations incarnations,
    WalCatchUp catchUp,
    ReplicaPointCopier pointCopier,
    RestoredPointWriter points,
    EngineFactory engines,
    boolean opensShards,
    MemoryBudget memory,
    ClusterClock clock,
    Supplier<UUID> ids,
    Executor shortTasks,
    Executor fileTasks,
    Executor longTasks,
    Executor restoreSteps) {
  public static final Duration COMMIT_TIMEOUT = Duration.ofSeconds(30);

  public PeerId self() {
    return peers.self();
  }

  public ClusterMembershipView members() {
    return peers.members();
  }

  public Scheduler scheduler() {
    return peers.scheduler();
  }

  public CatalogState state() {
    return catalog.state();
  }

  /** Commits a command of a restore. Blocks. */
  public boolean commit(CatalogCommand command) {
    return Futures.join(commands.execute(command, COMMIT_TIMEOUT));
  }

  /** Starts a short task. */
  public <T> CompletionStage<T> async(Supplier<T> work) {
    return CompletableFuture.supplyAsync(work, shortTasks);
  }
}
