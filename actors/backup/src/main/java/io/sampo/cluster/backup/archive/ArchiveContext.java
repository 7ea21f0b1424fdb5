package io.sampo.cluster.backup.archive;

import io.sampo.cluster.backup.incremental.BaseIndex;
import io.sampo.cluster.backup.incremental.LocalBackups;
import io.sampo.cluster.backup.task.PeerTasks;
import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.RestoreEntry;
import io.sampo.cluster.control.coordinator.MetadataCommandClient;
import io.sampo.cluster.control.job.RepeatedTask;
import io.sampo.cluster.data.feed.OperationFeed;
import io.sampo.cluster.data.write.StampedWriter;
import io.sampo.runtime.ClusterClock;
import io.sampo.runtime.Futures;
import io.sampo.runtime.Scheduler;
import io.sampo.shard.replication.ClusterMembershipView;
import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The services of this peer that archiving needs.
 *
 * @param interval the time between two chunks of a collection
 * @param tasks runs each task on a thread of its own, so tasks may block
 */
public record ArchiveContext(
    PeerId self,
    Catalog catalog,
    MetadataCommandClient commands,
    ClusterMembershipView members,
    OperationFeed feed,
    StampedWriter writer,
    ArchiveRepository repository,
    LocalBackups backups,
    PeerTasks peers,
    Duration interval,
    ClusterClock clock,
    Scheduler scheduler,
    Supplier<UUID> ids,
    Executor tasks) {

  /** Returns the time on the clock that stamps writes. */
  long nowMillis() {
    return clock.millis();
  }

  ArchivePolicy policy() {
    return new ArchivePolicy(interval);
  }

  ChunkRepository chunks() {
    return repository.chunks();
  }

  BaseIndex bases() {
    return backups.bases();
  }

  Optional<CollectionEntry> archived(UUID collection) {
    return ArchiveClaims.archived(catalog.state(), collection);
  }

  /**
   * Confirms with a majority of the voters that this peer has the collection's claim, and returns
   * the catalog index at which it has. A successor confirms its own claim before it lists the
   * chunks, so it will find all that were stored before this call.
   */
  OptionalLong confirmClaim(UUID collection) {
    if (!feed.syncCatalog(collection)) {
      return OptionalLong.empty();
    }
    var state = catalog.state();
    return ArchiveClaims.isHeld(state, collection, self)
        ? OptionalLong.of(state.index())
        : OptionalLong.empty();
  }

  Optional<Duration> retentionOf(UUID collection) {
    return archived(collection).flatMap(entry -> entry.config().settings().changeRetention());
  }

  /** Returns why a collection is no longer archived. */
  String reasonOfEnd(UUID collection) {
    return catalog.state().collection(collection).isEmpty()
        ? "the collection was deleted"
        : "sampo_changes was switched off";
  }

  Optional<ArchiveSession> session(UUID collection) {
    return ArchiveClaims.session(catalog.state(), collection);
  }

  Optional<ArchiveClaims.Vacuum> lastVacuum(UUID collection) {
    return ArchiveClaims.vacuum(catalog.state(), collection);
  }

  boolean isForeign(Chain chain) {
    return ArchiveClaims.isForeign(catalog.state(), chain);
  }

  /** Commits a command. Blocks. */
  void commit(CatalogCommand command) {
    Futures.join(commands.execute(command, null));
  }

  /** Returns true while a restore reads the collection's archive. */
  boolean isBeingRestored(UUID collection) {
    return catalog.state().busyCollections().stream()
        .flatMap(entry -> entry.runningRestore().stream())
        .anyMatch(restore ->
            restore.job().source() instanceof RestoreEntry.Source.Archive source
                && source.collection().equals(collection));
  }

  /** Returns a task that runs once per archive interval. */
  RepeatedTask repeat(Duration maxBackoff, Runnable work, Consumer<String> warn) {
    return new RepeatedTask(scheduler::nanoTime, tasks, interval, maxBackoff, work, warn);
  }

  <T> CompletableFuture<T> async(Supplier<T> work) {
    return CompletableFuture.supplyAsync(work, tasks);
  }
}
