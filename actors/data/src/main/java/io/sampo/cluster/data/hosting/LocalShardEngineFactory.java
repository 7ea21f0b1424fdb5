package io.sampo.cluster.data.hosting;

import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.port.EngineFactory;
import io.sampo.storage.engine.ClosedShard;
import io.sampo.storage.engine.Scrubber;
import io.sampo.storage.engine.SegmentedShard;
import io.sampo.storage.engine.ShardSnapshotFileEntry;
import io.sampo.storage.engine.ShardSnapshotInstaller;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.StorageFailure;
import io.sampo.storage.model.ShardSchema;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.segment.EngineSettings;
import io.sampo.storage.shard.ShardEngine;
import io.sampo.storage.shard.ShardSnapshotFiles;
import io.sampo.storage.shard.VectorRepair;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.BinaryOperator;

/** Opens and removes shard engines in this node's {@link ShardFolders}. */
public final class LocalShardEngineFactory implements EngineFactory {
  private final EngineSettings settings;
  private final CollectionInfoFileWriter copies;
  private final ReplicaMarkers markers;
  private final VolumeReconciler volume;
  private final Scrubber scrubber;
  private final BiConsumer<UUID, VectorRepair> repairs;
  private final BiConsumer<ReplicaId, Path> keepDamaged;

  public LocalShardEngineFactory(
      EngineSettings settings,
      CollectionInfoFileWriter copies,
      VolumeReconciler volume,
      Scrubber scrubber,
      BiConsumer<UUID, VectorRepair> repairs,
      BiConsumer<ReplicaId, Path> keepDamaged) {
    this.settings = settings;
    this.copies = copies;
    this.volume = volume;
    this.markers = copies.markers();
    this.scrubber = scrubber;
    this.repairs = repairs;
    this.keepDamaged = keepDamaged;
  }

  @Override
  public void claim(Path folder, UUID collection) {
    copies.claim(folder, collection);
  }

  @Override
  public long incarnation(ReplicaId id, Path folder) {
    return markers.incarnation(id, folder);
  }

  @Override
  public long renew(ReplicaId id, Path folder) {
    return markers.renew(id, folder);
  }

  /**
   * Also reports the damage, since no engine opens that would. Files that this peer has moved to
   * {@code orphans/} are no damage.
   */
  @Override
  public boolean hasVanished(ReplicaId id, Path folder) {
    boolean hasVanished = markers.hasVanished(id, folder);
    if (hasVanished && !copies.isOrphaned(folder, id.collection())) {
      var manifest = folder.resolve(ShardSnapshotFileEntry.MANIFEST);
      settings.damage().accept(new StorageFailure.Lost(manifest, "the file is missing"));
    }
    return hasVanished;
  }

  @Override
  public void checkRollback(ReplicaId id, Path folder) {
    volume.arrivals().beforeOpening(id, markers.hasShard(folder));
  }

  @Override
  public boolean keepsFiles(ReplicaId id) {
    return volume.keepsFiles(id);
  }

  @Override
  public void remember(ReplicaId id) {
    markers.remember(id);
  }

  @Override
  public void forget(ReplicaId id) {
    markers.forget(id);
    volume.forget(id);
  }

  @Override
  public ShardEngine open(Path folder, CollectionConfig config) {
    closed(folder).deleteSummary();
    var shard = SegmentedShard.open(folder, config, settings);
    shard.enableSpilling();
    scrubber.add(shard);
    copies.refresh();
    return shard;
  }

  @Override
  public void watchRepairs(UUID collection, ShardEngine engine) {
    engine.onRepair(repair -> repairs.accept(collection, repair));
  }

  @Override
  public void keepClosed(Path folder, Runnable open) {
    scrubber.add(closed(folder), open);
  }

  @Override
  public void writeSummary(Path folder, byte[] summary) {
    closed(folder).writeSummary(summary);
  }

  @Override
  public Optional<byte[]> readSummary(Path folder) {
    return closed(folder).readSummary();
  }

  @Override
  public Optional<ShardSchema> readSchema(Path folder) {
    try {
      return Optional.of(closed(folder).readSchema());
    } catch (StorageException _) {
      return Optional.empty(); // the open shard reports the cause
    }
  }

  @Override
  public Optional<ShardSnapshotFiles> freeze(Path folder, Path into) {
    try {
      return Optional.of(closed(folder).freeze(into, settings.ids()));
    } catch (StorageException _) {
      return Optional.empty(); // the open shard repairs or reports the cause
    }
  }

  private ClosedShard closed(Path folder) {
    return new ClosedShard(settings.disk(), folder);
  }

  @Override
  public void adopt(Path folder, Path frozen, BinaryOperator<byte[]> replicaState) {
    closed(folder).deleteSummary();
    ShardSnapshotInstaller.adopt(folder, frozen, replicaState);
  }

  @Override
  public void keepDamaged(ReplicaId id, Path folder) {
    keepDamaged.accept(id, folder);
  }

  /** Removes the shard's folder, and also the collection's folder if no other shard remains. */
  @Override
  public void remove(Path folder) {
    scrubber.remove(folder);
    copies.remove(folder);
  }
}
