package io.sampo.cluster.data.hosting;

import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.runtime.Scheduler;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.port.WalTruncator;
import io.sampo.storage.io.Disk;
import io.sampo.storage.io.StorageException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves the shards that the catalog lacks to {@code orphans/}, once after each start. A peer has
 * such shards after it has taken older metadata, or crashed while it deleted them. It cannot tell
 * which, so it deletes none.
 *
 * @param isCurrent returns true if no peer has a later catalog, which might have the shards
 * @param isHosted tests whether a replica is open, or still being removed
 */
public record OrphanSweeper(
    Disk disk,
    ShardFolders folders,
    CollectionInfoFileWriter copies,
    WalTruncator wal,
    Supplier<CatalogState> catalog,
    BooleanSupplier isCurrent,
    Predicate<ReplicaId> isHosted) {
  private static final Logger LOG = LoggerFactory.getLogger(OrphanSweeper.class);

  /** The sweep follows a current catalog by this time, in which deleted shards are removed. */
  private static final Duration PAUSE = Duration.ofSeconds(1);

  /** Sweeps on the executor as soon as the catalog is current. */
  public void start(Scheduler scheduler, Executor executor) {
    Runnable next = isCurrent.getAsBoolean() ? this::sweep : () -> start(scheduler, executor);
    scheduler.later(PAUSE, executor, next);
  }

  void sweep() {
    try {
      // A shard is in the catalog before it has a folder, so the folders are listed first.
      var stored = new ShardFolderOwnerMarker(disk, folders).stored();
      var state = catalog.get();
      stored.forEach((folder, id) -> sweep(folder, id, state));
    } catch (StorageException e) {
      LOG.warn("Cannot move unknown shards to {}: {}", folders.orphans(), e.failure().describe());
    }
  }

  private void sweep(Path folder, ReplicaId id, CatalogState state) {
    var entry = state.collection(id.collection());
    if (entry.filter(found -> found.hasShard(id.shard())).isPresent() || isHosted.test(id)) {
      return;
    }
    // A collection's id is never reused, so its shards and their WALs may come back with it. The
    // id of a shard may be, and the new shard must inherit nothing.
    if (copies.moveAside(folder, id.collection(), entry.isEmpty()) && entry.isPresent()) {
      wal.truncate(id.persistenceId(), Long.MAX_VALUE);
      copies.markers().forget(id);
    }
  }
}
