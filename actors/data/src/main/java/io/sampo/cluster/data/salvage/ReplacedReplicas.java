package io.sampo.cluster.data.salvage;

import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.Deletion;
import io.sampo.cluster.data.hosting.NumberedName;
import io.sampo.cluster.data.hosting.ShardFolders;
import io.sampo.runtime.Backoff;
import io.sampo.shard.codec.ReplicaStateCodec;
import io.sampo.shard.handle.ReplicaHandle;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.model.VersionVector;
import io.sampo.storage.io.Disk;
import io.sampo.storage.io.ImmutableFileOperations;
import io.sampo.storage.io.PortableFileNames;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps a copy of a replica in `replaced/` before a repair erases it, because the replica that
/// replaces it may be damaged too, without knowing it yet. Thread-safe.
///
/// The copy is deleted only when one of these holds:
///
/// 1. The catalog records the deletion of its shard, or a later incarnation.
/// 2. The local replica is in sync again. Its transfer has verified all that it has received.
/// 3. An in-sync replica elsewhere has verified its files. It is asked to if this peer no longer
///    has the shard, or needs the space for the transfer.
///
/// In the last two cases, a copy with writes that this replica lacks moves to `salvaged/` instead.
/// So does a copy of a shard that the catalog lacks without such a record.
public final class ReplacedReplicas {
  private static final Logger LOG = LoggerFactory.getLogger(ReplacedReplicas.class);
  private static final Duration POLL = Duration.ofSeconds(1);

  /** A verification reads a whole shard. */
  private static final Backoff VERIFICATIONS = new Backoff(POLL, Duration.ofMinutes(30));

  private final SalvageContext context;
  private final ReplicaCopies copies;
  private final Disk disk;
  private final Set<Kept> watched = ConcurrentHashMap.newKeySet();

  private record Kept(ReplicaId id, long incarnation) {}

  public ReplacedReplicas(SalvageContext context) {
    this.context = context;
    copies = context.copies();
    disk = copies.disk();
  }

  /** Watches the copies of earlier runs, and the replicas that a transfer is about to empty. */
  public void start() {
    context
        .replicas()
        .beforeEmptying(id -> CompletableFuture.runAsync(() -> keepOpen(id), context.executor()));
    for (var folder : ShardFolders.subfolders(copies.folders().replaced())) {
      NumberedName.parse(PortableFileNames.name(folder))
          .ifPresent(name -> watch(new Kept(name.id(), name.number())));
    }
  }

  /** Keeps a replica that is set aside, unless the user has replaced its data. Blocks. */
  public void keepClosed(ReplicaId id, Path folder) {
    context
        .entry(id)
        .filter(entry ->
            entry.isFilled(id.shard(), context.self())
                || entry.stateAt(context.self(), id.shard()).isEmpty())
        .filter(_ -> !context.markers().isOutdated(id, folder))
        .ifPresent(_ -> keep(id, copy -> copies.copyReadable(id, folder, copy)));
  }

  private void keepOpen(ReplicaId id) {
    context
        .replicas()
        .find(id)
        .filter(replica -> replica.log().versionVector().size() > 0)
        .ifPresent(
            replica -> keep(id, copy -> copies.copyOpen(id, replica, context.folder(id), copy)));
  }

  /** An earlier copy gives way only to a later state, not to a partly filled or deleted replica. */
  private void keep(ReplicaId id, Consumer<Path> copyTo) {
    var kept = current(id).orElse(null);
    if (kept == null) {
      return;
    }
    var copy = copies.newScratch();
    try {
      copyTo.accept(copy);
      synchronized (this) {
        if (disk.exists(folder(kept))) {
          var before = copies.operationsIn(shard(kept));
          var now = copies.operationsIn(ReplicaCopies.shardIn(copy, id));
          if (before.size() == 0 || before.covers(now) || !now.covers(before)) {
            return;
          }
          delete(kept);
        }
        disk.createFolder(copies.folders().replaced());
        ImmutableFileOperations.publish(copy, folder(kept));
        watch(kept);
      }
    } finally {
      disk.delete(copy);
    }
  }

  /** Returns the folder of the kept copy of a shard, if it belongs to the present incarnation. */
  Optional<Path> find(ReplicaId id) {
    return current(id).map(this::shard).filter(disk::exists);
  }

  private Optional<Kept> current(ReplicaId id) {
    return context.entry(id).map(entry -> new Kept(id, entry.epochsOf(id.shard()).incarnation()));
  }

  private Path folder(Kept kept) {
    return copies.folders().replaced().resolve(ReplicaCopies.name(kept.id(), kept.incarnation()));
  }

  private Path shard(Kept kept) {
    return ReplicaCopies.shardIn(folder(kept), kept.id());
  }

  /** Renames the copy first, so that a crash leaves no part of it under its name. */
  private void delete(Kept kept) {
    var scratch = copies.newScratch();
    disk.createFolder(copies.folders().frozen());
    ImmutableFileOperations.rename(folder(kept), scratch);
    disk.delete(scratch);
  }

  private void watch(Kept kept) {
    if (watched.add(kept)) {
      context.scheduler().later(POLL, context.executor(), new Watch(kept));
    }
  }

  private final class Watch implements Runnable {
    private final Kept kept;
    private int verifications;
    private long nextVerificationNanos = context.scheduler().nanoTime();

    Watch(Kept kept) {
      this.kept = kept;
    }

    @Override
    public void run() {
      try {
        if (context.hasCurrentCatalog().getAsBoolean() && release()) {
          return;
        }
      } catch (RuntimeException e) {
        LOG.debug("Keeping {}: {}", folder(kept), e.toString());
      }
      context.scheduler().later(POLL, context.executor(), this);
    }

    private boolean release() {
      var entry = context.entry(kept.id()).orElse(null);
      if (entry == null || !find(kept.id()).equals(Optional.of(shard(kept)))) {
        end(disk.exists(folder(kept)) && !isGivenUp());
        return true;
      }
      var verified = verifiedHere(entry).or(() -> verifiedElsewhere(entry));
      verified.ifPresent(operations ->
          end(
              !entry.config().settings().isLinearizable()
                  && !operations.covers(copies.operationsIn(shard(kept)))));
      return verified.isPresent();
    }

    /** A catalog that merely lacks the shard or its incarnation may be an older one. */
    private boolean isGivenUp() {
      return current(kept.id())
          .map(now -> now.incarnation() > kept.incarnation())
          .orElseGet(() ->
              Deletion.recordedIn(context.catalog().get()).stream()
                  .anyMatch(deletion -> deletion.covers(kept.id()) && !deletion.resharded()));
    }

    private Optional<VersionVector> verifiedHere(CollectionEntry entry) {
      return entry
          .stateAt(context.self(), kept.id().shard())
          .filter(ReplicaState::holdsData)
          .flatMap(_ -> context.replicas().find(kept.id()))
          .filter(ReplicaHandle::isOpen)
          .map(replica -> replica.log().versionVector());
    }

    private Optional<VersionVector> verifiedElsewhere(CollectionEntry entry) {
      var id = kept.id();
      long nowNanos = context.scheduler().nanoTime();
      var holders =
          entry
              .holders(id.shard(), ReplicaState::isActive)
              .filter(peer -> !peer.equals(context.self()) && context.peers().canAsk(peer))
              .toList();
      if (holders.isEmpty()
          || nowNanos - nextVerificationNanos < 0
          || (entry.stateAt(context.self(), id.shard()).isPresent()
              && context.freeBytes() > copies.bytesIn(shard(kept)))) {
        return Optional.empty();
      }
      nextVerificationNanos = nowNanos + VERIFICATIONS.after(++verifications).toNanos();
      var peer = holders.get(verifications % holders.size());
      return Optional.of(
          ReplicaStateCodec.versionVector(context.ask(peer, SalvageCalls.VERIFY, id)));
    }

    private void end(boolean hasOwnWrites) {
      synchronized (ReplacedReplicas.this) {
        if (hasOwnWrites) {
          LOG.warn(
              "A replaced replica may have writes that no other has. Its files stay in {}",
              copies.archive(kept.id(), folder(kept), context.catalog().get().index()));
        } else if (disk.exists(folder(kept))) {
          delete(kept);
        }
        watched.remove(kept);
      }
    }
  }
}
