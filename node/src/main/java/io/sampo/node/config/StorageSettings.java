package io.sampo.node.config;

import io.sampo.cluster.api.upkeep.QuotaConfig;
import io.sampo.cluster.backup.store.S3BucketSettings;
import io.sampo.cluster.control.catalog.ShardTransferSettings;
import io.sampo.cluster.data.collection.CollectionDefaults;
import io.sampo.storage.schema.OptimizersConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Storage settings of a node.
 *
 * @param snapshotsBucket the S3 bucket for finished snapshots, if they are not stored locally
 * @param linksSnapshots whether snapshots are directories of hard links instead of archives
 * @param archiveInterval the time between two chunks of archived operations
 * @param historyBytes WAL retained after flushes for lagging replicas; 0 for none
 * @param changesBytes the limit on WAL retained for readers of changes
 * @param scrubBytesPerSecond rate at which sealed files are verified; 0 turns that off
 * @param replicaIdleTime the time without requests after which a replica closes; zero for never
 * @param maxOpenReplicas 0 means as many as the heap and the limits of the process allow
 * @param warmUp whether the node searches its own data so that the JIT compiles the search code
 *     early
 * @param searchTimeout default timeout of a read
 * @param searchThreads 0 means one per processor
 * @param optimizerCpuBudget processors for background work; 0 is automatic, and a negative value
 *     leaves that many free
 * @param listener whether this is a listener node, whose replicas only follow others
 * @param recoveryMode if present, no shard is opened and requests fail with this message
 * @param maxConcurrentUpdates limit on concurrent client updates; empty for none
 * @param quotas the quotas that apply until others are set over REST
 * @param optimizersOverwrite optimizer settings that override those of all collections on this node
 */
public record StorageSettings(
    Path storagePath,
    Path snapshotsPath,
    Optional<S3BucketSettings> snapshotsBucket,
    boolean linksSnapshots,
    Duration archiveInterval,
    Fsync fsync,
    long historyBytes,
    long changesBytes,
    long scrubBytesPerSecond,
    Duration replicaIdleTime,
    int maxOpenReplicas,
    boolean warmUp,
    long maxCollections,
    Duration searchTimeout,
    int searchThreads,
    int optimizerCpuBudget,
    boolean listener,
    Optional<String> recoveryMode,
    OptionalInt maxConcurrentUpdates,
    QuotaConfig quotas,
    ShardTransferSettings transfers,
    OptimizersConfig optimizersOverwrite,
    CollectionDefaults defaults) {

  /** When the WAL is fsynced. */
  public enum Fsync {
    /** Fsyncs the WAL before a write is acknowledged. */
    ALWAYS,
    /** Fsyncs the WAL a few times per second. A power failure may lose the last writes. */
    INTERVAL,
    /** Leaves flushing the WAL to the operating system. A power failure may lose many writes. */
    NEVER
  }
}
