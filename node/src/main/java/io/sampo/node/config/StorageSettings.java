package io.sampo.node.config;

import io.sampo.cluster.catalog.TransferPolicy;
import io.sampo.cluster.collection.change.CollectionDefaults;
import io.sampo.cluster.snapshot.BucketSettings;
import io.sampo.cluster.upkeep.QuotaConfig;
import io.sampo.storage.schema.OptimizersConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Where data lies and how it is kept.
 *
 * @param snapshotsBucket where finished snapshots lie instead of in the folder
 * @param linksSnapshots whether snapshots are folders of hard links instead of archives
 * @param tempPath for files that live as long as a request; empty = beside the data
 * @param historyBytes what the log keeps behind the flushes, for replicas that were away; 0 = none
 * @param searchTimeout the longest a read may take if its caller says nothing
 * @param searchThreads 0 = by the number of processors
 * @param optimizerCpuBudget processors for background work; 0 = automatic, negative = leave that
 *     many
 * @param listener whether replicas here only follow the others
 * @param recoveryMode what is said instead of answers, while no shard is opened
 * @param updatesAtOnce changes of clients at one time; empty = no limit
 * @param quotas until others are set over REST
 * @param optimizersOverwrite what holds on this node, whatever collections say
 */
public record StorageSettings(
    Path storagePath,
    Path snapshotsPath,
    Optional<BucketSettings> snapshotsBucket,
    boolean linksSnapshots,
    Optional<Path> tempPath,
    Fsync fsync,
    long historyBytes,
    long maxCollections,
    Duration searchTimeout,
    int searchThreads,
    int optimizerCpuBudget,
    boolean listener,
    Optional<String> recoveryMode,
    OptionalInt updatesAtOnce,
    QuotaConfig quotas,
    TransferPolicy transfers,
    OptimizersConfig optimizersOverwrite,
    CollectionDefaults defaults) {

  /** When a logged write is forced to the disk. */
  public enum Fsync {
    /** Before it is acknowledged. */
    ALWAYS,
    /** A few times a second; a power cut may lose the last ones. */
    INTERVAL,
    /** When the operating system likes; a power cut may lose many. */
    NEVER
  }
}
