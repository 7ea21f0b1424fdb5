package io.sampo.cluster.data.upkeep;

import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.data.hosting.ShardFolders;
import io.sampo.runtime.Futures;
import io.sampo.shard.hosting.ReplicaRegistry;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.engine.ClosedShard;
import io.sampo.storage.engine.ShardRedactor;
import io.sampo.storage.io.CheckedFile;
import io.sampo.storage.io.Disk;
import io.sampo.storage.io.StorageException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Removes deleted and overwritten data from this peer's files within a *limit* of time.
///
/// | Every | It has |
/// |---|---|
/// | 3/4 of the limit | Each replica vacuumed, as for an archive. The rest is time for the merges. |
/// | 1/8 of the limit | The WAL drop the history that is older than half of the limit |
///
/// The periods follow the wall clock, shifted by each collection's id. That spreads the work, and a
/// shard's replicas are vacuumed together, so a transfer or a backup may take any of them. A file
/// has the time of the last round and the unfinished replicas, so no restart postpones anything.
public final class DeletedDataEraser {
  private static final Logger LOG = LoggerFactory.getLogger(DeletedDataEraser.class);

  /**
   * The collaborators of the eraser.
   *
   * @param clock the clock that dates the files of the WAL
   * @param expireHistory removes the WAL's history from before a time
   */
  public record Dependencies(
      Disk disk,
      ShardFolders folders,
      Supplier<CatalogState> catalog,
      ReplicaRegistry replicas,
      InstantSource clock,
      LongConsumer expireHistory) {}

  private final long limitMillis;
  private final Dependencies dependencies;
  private final CheckedFile file;
  private final Set<ReplicaId> unfinished = new LinkedHashSet<>();

  /** The time of the last round; {@code null} before the file is read. */
  private @Nullable Long lastMillis;

  public DeletedDataEraser(Duration limit, Dependencies dependencies) {
    this.dependencies = dependencies;
    limitMillis = limit.toMillis();
    file =
        new CheckedFile(dependencies.disk(), dependencies.folders().storage().resolve("erasure"));
  }

  /** Does what is due, and then throws the last error, if any. Blocks. */
  public synchronized void runRound() {
    long now = dependencies.clock().millis();
    boolean isFirst = lastMillis == null;
    long last = lastMillis == null ? load(now) : lastMillis;
    var before = Set.copyOf(unfinished);
    dependencies.replicas().all().keySet().stream()
        .filter(id -> endsPeriod(last, now, limitMillis / 4 * 3, id.collection().hashCode()))
        .forEach(unfinished::add);
    boolean hasNewWork = unfinished.size() > before.size();
    boolean isHistoryDue = endsPeriod(last, now, limitMillis / 8, 0);
    if (isHistoryDue) {
      dependencies.expireHistory().accept(now - limitMillis / 2);
    }
    lastMillis = now;
    try {
      vacuumUnfinished();
    } finally {
      if (isFirst || isHistoryDue || hasNewWork || !unfinished.equals(before)) {
        save(now);
      }
    }
  }

  private static boolean endsPeriod(long from, long to, long periodMillis, long shiftMillis) {
    return Math.floorDiv(from + shiftMillis, periodMillis)
        != Math.floorDiv(to + shiftMillis, periodMillis);
  }

  private void vacuumUnfinished() {
    RuntimeException error = null;
    for (var id : List.copyOf(unfinished)) {
      try {
        if (vacuum(id)) {
          unfinished.remove(id);
        }
      } catch (RuntimeException e) {
        error = e;
      }
    }
    if (error != null) {
      throw error;
    }
  }

  /** Returns false if the replica must wait, because it is out of service or merges are off. */
  private boolean vacuum(ReplicaId id) {
    var entry = dependencies.catalog().get().collection(id.collection()).orElse(null);
    var replica = dependencies.replicas().find(id).orElse(null);
    if (entry == null
        || !dependencies.disk().exists(dependencies.folders().of(entry, id.shard()))) {
      return true;
    }
    if (replica == null
        || replica.damage().isPresent()
        || !entry.config().optimizers().hasThreads()) {
      return false;
    }
    if (dependencies.replicas().resident().containsKey(id) || mayHaveDeletedData(entry, id)) {
      Futures.join(replica.files().purgeTombstones());
      Futures.join(replica.files().vacuum());
    }
    return true;
  }

  /** A closed replica learns that a vector was deleted only when it opens. */
  private boolean mayHaveDeletedData(CollectionEntry entry, ReplicaId closed) {
    var folder = dependencies.folders().of(entry, closed.shard());
    var manifest = new ClosedShard(dependencies.disk(), folder).readManifest();
    return manifest.allSegments().stream()
            .anyMatch(segment -> ShardRedactor.hasHiddenData(folder, manifest, segment))
        || !manifest.schema().versions().equals(entry.config().versions());
  }

  /** Returns the stored time. Without a file the periods begin now, and after damage all end. */
  private long load(long now) {
    try {
      var lines = file.read().orElse(String.valueOf(now)).lines().toList();
      lines.stream()
          .skip(1)
          .flatMap(id -> ReplicaId.ofPersistenceId(id).stream())
          .forEach(unfinished::add);
      return Long.parseLong(lines.getFirst());
    } catch (StorageException e) {
      e.throwUnlessDamage();
      LOG.warn("Ignoring {}: {}", file.path(), e.getMessage());
      return 0;
    }
  }

  private void save(long now) {
    file.write(
        unfinished.stream()
            .map(ReplicaId::persistenceId)
            .collect(Collectors.joining("\n", now + "\n", "")));
  }
}
