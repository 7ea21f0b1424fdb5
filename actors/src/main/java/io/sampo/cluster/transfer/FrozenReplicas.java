package io.sampo.cluster.transfer;

import io.sampo.cluster.catalog.Catalog;
import io.sampo.cluster.catalog.CatalogState;
import io.sampo.shard.actor.ReplicaRegistry;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.replication.KeyedQueue;
import io.sampo.storage.io.Disk;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.WholeFiles;
import io.sampo.storage.model.Refusal;
import io.sampo.storage.model.RefusedException;
import io.sampo.storage.segment.IncomingShard.Piece;
import io.sampo.storage.shard.FrozenFiles;
import java.lang.foreign.MemorySegment;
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

/**
 * Files of this peer's replicas as they were at one moment, for the peers that take them over. They
 * take no space of their own until the replica removes or adds to them. Those of a transfer go when
 * it is over, all others when they are released. Any thread.
 */
public final class FrozenReplicas {
  /** Transfers have lower numbers: they are those of entries of the log. */
  public static final long FIRST_HOLD = 1L << 62;

  /** Whoever asked for them is gone, or they would be released by now. */
  private static final long LONGEST_HOLD_NANOS = Duration.ofDays(1).toNanos();

  private static final Disk DISK = LocalDisk.INSTANCE;

  private final ReplicaRegistry replicas;
  private final Catalog catalog;
  private final Path folder;
  private final Executor executor;
  private final LongSupplier nanoTime;
  private final Map<Long, Frozen> frozen = new ConcurrentHashMap<>();
  private final KeyedQueue<Long> turns = new KeyedQueue<>();

  /** Each file is mapped when its first piece is asked for. */
  private record Frozen(FrozenFiles files, long sinceNanos, Map<String, MemorySegment> mapped) {}

  /**
   * None yet.
   *
   * @param folder for them
   * @param executor may wait for the disk
   */
  public FrozenReplicas(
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
    catalog.listen(state -> letGo(over(state)));
  }

  /** Freezes a replica for a transfer or a hold, anew if it was frozen before. */
  public CompletionStage<byte[]> freeze(ReplicaId id, long transfer) {
    return turns.take(
        transfer,
        () ->
            CompletableFuture.runAsync(() -> remove(transfer), executor)
                .thenCompose(_ -> freezeNow(id, transfer))
                .thenApplyAsync(files -> keep(transfer, files), executor));
  }

  private CompletionStage<FrozenFiles> freezeNow(ReplicaId id, long transfer) {
    return replicas
        .find(id)
        .filter(replica -> replica.state().mayBeSource())
        .map(replica -> replica.freeze(place(transfer)))
        .orElseThrow(
            () ->
                new RefusedException(
                    new Refusal.ShardUnavailable(
                        "no complete replica of shard " + id.shard() + " is here")));
  }

  private byte[] keep(long transfer, FrozenFiles files) {
    frozen.put(transfer, new Frozen(files, nanoTime.getAsLong(), new ConcurrentHashMap<>()));
    if (over(catalog.state()).contains(transfer)) {
      remove(transfer);
      throw new RefusedException(new Refusal.Precondition("transfer " + transfer + " is over"));
    }
    return DISK.read(files.manifest());
  }

  /** A piece as it lies in the page cache; empty where the files are not kept any more. Blocks. */
  public ByteBuffer read(long transfer, Piece piece) {
    var kept = frozen.get(transfer);
    if (kept == null) {
      return ByteBuffer.allocate(0);
    }
    var files = kept.files();
    long length = files.lengths().getOrDefault(piece.file(), 0L);
    if (piece.offsetBytes() < 0 || piece.offsetBytes() + piece.lengthBytes() > length) {
      throw new IllegalArgumentException("there is no " + piece);
    }
    var content =
        kept.mapped()
            .computeIfAbsent(
                piece.file(), name -> WholeFiles.map(files.folder().resolve(name), length))
            .asSlice(piece.offsetBytes(), piece.lengthBytes());
    if (!content.isLoaded()) {
      content.load(); // or a connection's thread would wait for the disk
    }
    return content.asByteBuffer();
  }

  /** Lets files go that nobody needs any more. */
  public CompletionStage<Void> release(long transfer) {
    return turns.take(transfer, () -> CompletableFuture.runAsync(() -> remove(transfer), executor));
  }

  /** Those that the metadata have no more; one that they do not have yet is younger than they. */
  private Set<Long> over(CatalogState state) {
    long now = nanoTime.getAsLong();
    var over = new HashSet<Long>();
    frozen.forEach(
        (transfer, kept) -> {
          if (transfer < FIRST_HOLD
              ? transfer <= state.index()
              : now - kept.sinceNanos() > LONGEST_HOLD_NANOS) {
            over.add(transfer);
          }
        });
    state
        .collections()
        .values()
        .forEach(entry -> entry.transfers().forEach(going -> over.remove(going.number())));
    return over;
  }

  private void letGo(Set<Long> transfers) {
    transfers.forEach(this::release);
  }

  private void remove(long transfer) {
    frozen.remove(transfer);
    DISK.delete(place(transfer));
  }

  private Path place(long transfer) {
    return folder.resolve("transfer-" + transfer);
  }
}
