package io.sampo.cluster.data.transfer;

import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.shard.handle.DamagedReplicaException;
import io.sampo.shard.handle.FrozenReplica;
import io.sampo.shard.handle.ReplicaHandle;
import io.sampo.shard.hosting.ReplicaRegistry;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.replication.PerKeyTaskQueue;
import io.sampo.storage.engine.ImageSource.Chunk;
import io.sampo.storage.io.Disk;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.model.RejectedException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Point-in-time copies of local replicas, which other peers download. The copies are hard links, so
 * they use no extra space until the replica changes its files. A copy made for a transfer is
 * deleted when the transfer ends. Other copies, such as those for backups, are deleted when the
 * requester releases them. Thread-safe.
 */
public final class ReplicaFileSnapshotStore {
  /**
   * The lowest id for a point-in-time file copy that does not belong to a transfer, such as one for
   * a backup. Lower ids are reserved for transfers.
   */
  public static final long FIRST_NON_TRANSFER_ID = 1L << 62;

  /**
   * The age at which a point-in-time file copy is deleted even though it was not released. Its
   * requester is then assumed to have failed.
   */
  private static final long HOLD_TIMEOUT_NANOS = Duration.ofDays(1).toNanos();

  private static final Disk DISK = LocalDisk.INSTANCE;

  private final ReplicaRegistry replicas;
  private final Catalog catalog;
  private final Path folder;
  private final Executor executor;
  private final LongSupplier nanoTime;
  private final Map<Long, Frozen> frozen = new ConcurrentHashMap<>();
  private final PerKeyTaskQueue<Long> taskQueue = new PerKeyTaskQueue<>();

  /** A point-in-time copy. It has no reader once a transfer has found it damaged. */
  private record Frozen(@Nullable ChunkReader reader, long sinceNanos) {}

  /**
   * Creates the registry of point-in-time replica copies.
   *
   * @param folder the directory for the copies
   * @param executor runs tasks that block on the disk
   */
  public ReplicaFileSnapshotStore(
      ReplicaRegistry replicas,
      Catalog catalog,
      Path folder,
      LongSupplier nanoTime,
      Executor executor) {
    this.replicas = replicas;
    this.catalog = catalog;
    this.folder = folder;
    this.nanoTime = nanoTime;
    this.executor = executor;
    catalog.listen(state -> over(state).forEach(this::release));
  }

  /**
   * Takes a point-in-time copy of a replica's files for a transfer, replacing any earlier one, and
   * returns its manifest.
   */
  public CompletionStage<byte[]> freeze(ReplicaId id, long transfer) {
    return taskQueue.take(
        transfer,
        () ->
            CompletableFuture.runAsync(() -> remove(transfer), executor)
                .thenCompose(_ -> freezeNow(id, transfer))
                .thenApplyAsync(files -> register(transfer, files), executor));
  }

  private CompletionStage<FrozenReplica> freezeNow(ReplicaId id, long transfer) {
    return replicas
        .find(id)
        .filter(replica ->
            transfer < FIRST_NON_TRANSFER_ID
                ? replica.state().isActive()
                : isCurrentOrDamaged(replica))
        .map(replica -> FrozenReplica.freeze(id, replica, place(transfer)))
        .orElseThrow(() ->
            RejectedException.shardUnavailable(
                "no complete replica of shard " + id.shard() + " is here"));
  }

  /**
   * Returns true if the replica is known to have every acknowledged write. An Active one may not,
   * just after its peer has restarted or was paused.
   */
  public static boolean isCurrent(ReplicaHandle replica) {
    var state = replica.state();
    return state.isActive()
        && (state.servesReads() ? replica.reads().view().isPresent() : replica.isCaughtUp());
  }

  /** Also accepts a replica that is set aside, so that freezing it fails with the reason. */
  public static boolean isCurrentOrDamaged(ReplicaHandle replica) {
    return replica.damage().isPresent() || isCurrent(replica);
  }

  private byte[] register(long transfer, FrozenReplica files) {
    frozen.put(transfer, new Frozen(new ChunkReader(files), nanoTime.getAsLong()));
    if (over(catalog.state()).contains(transfer)) {
      remove(transfer);
      throw RejectedException.precondition("transfer " + transfer + " is over");
    }
    return files.manifest();
  }

  /**
   * Returns a chunk of a transfer's file, or an empty buffer if the transfer's files have been
   * released. Blocks on disk IO.
   */
  public ByteBuffer read(long transfer, Chunk chunk) {
    var kept = frozen.get(transfer);
    if (kept == null || kept.reader() == null) {
      return ByteBuffer.allocate(0);
    }
    try {
      return kept.reader().read(chunk);
    } catch (DamagedReplicaException e) {
      if (transfer >= FIRST_NON_TRANSFER_ID) {
        throw e;
      }
      // The target of a transfer asks for the same chunk again after an error, but for a new
      // manifest after a release. That one lacks a damaged index.
      frozen.replace(transfer, kept, new Frozen(null, kept.sinceNanos()));
      kept.reader().close();
      return ByteBuffer.allocate(0);
    }
  }

  /** Deletes the point-in-time copy of replica files that has the id {@code transfer}. */
  public CompletionStage<Void> release(long transfer) {
    return taskQueue.take(
        transfer, () -> CompletableFuture.runAsync(() -> remove(transfer), executor));
  }

  /**
   * Returns the ids of the point-in-time file copies that can be deleted, because they have expired
   * or their transfer has ended.
   */
  private Set<Long> over(CatalogState state) {
    long now = nanoTime.getAsLong();
    var over = new HashSet<Long>();
    frozen.forEach((transfer, kept) -> {
      if (transfer < FIRST_NON_TRANSFER_ID
          ? transfer <= state.index()
          : now - kept.sinceNanos() > HOLD_TIMEOUT_NANOS) {
        over.add(transfer);
      }
    });
    state
        .busyCollections()
        .forEach(entry -> entry.transfers().forEach(going -> over.remove(going.number())));
    return over;
  }

  private void remove(long transfer) {
    var kept = frozen.remove(transfer);
    if (kept != null && kept.reader() != null) {
      kept.reader().close();
    }
    DISK.delete(place(transfer));
  }

  private Path place(long transfer) {
    return place(folder, transfer);
  }

  /** Returns the directory within {@code folder} of the copy with the id {@code transfer}. */
  public static Path place(Path folder, long transfer) {
    return folder.resolve("transfer-" + transfer);
  }
}
