package io.sampo.storage.engine;

import io.sampo.storage.io.Disk;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.StorageFailure;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.segment.EngineSettings;
import io.sampo.storage.segment.Manifest;
import io.sampo.storage.segment.SegmentFiles;
import io.sampo.storage.segment.SegmentIndexFiles;
import io.sampo.storage.segment.VectorIndexPolicy;
import io.sampo.storage.segment.field.VectorField;
import io.sampo.storage.segment.field.VectorSchema;
import io.sampo.storage.shard.VectorRepair;
import io.sampo.storage.upgrade.ShardUpgrader;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;

/**
 * Opens the files of a shard, or creates those of an empty one. It drops damaged indexes, and
 * upgrades the files of earlier releases.
 */
final class ShardOpener {
  record Opened(ShardWriter writer, ShardFlusher flush, boolean isNew) {}

  private ShardOpener() {}

  static Opened open(Path folder, CollectionConfig config, EngineSettings settings) {
    try {
      return openOrCreate(folder, config, settings);
    } catch (StorageException e) {
      if (e.isCorrupt() || e.getCause() instanceof NoSuchFileException) {
        settings.damage().accept(e.failure());
      }
      throw e;
    }
  }

  private static Opened openOrCreate(
      Path folder, CollectionConfig config, EngineSettings settings) {
    var disk = settings.disk();
    disk.createFolder(folder);
    var file = folder.resolve(Manifest.NAME);
    if (disk.exists(file)) {
      var manifest = new ManifestFile(disk, folder).read();
      ShardFlusher.deleteOrphans(disk, folder, manifest);
      var flush = new ShardFlusher(folder, settings, manifest);
      return new Opened(openWithoutDamagedIndexes(folder, settings, flush, config), flush, false);
    }
    if (hasRows(disk, folder)) {
      throw new StorageException(new StorageFailure.Lost(file, "the file is missing"));
    }
    ShardFlusher.deleteOrphans(disk, folder, null);
    var writer =
        ShardWriter.create(
            folder,
            settings,
            VectorSchema.of(VectorField.of(config.params())).withVersions(config.versions()),
            new VectorIndexPolicy(config));
    var manifest = writer.manifest(0, new byte[0]);
    var flush = new ShardFlusher(folder, settings, manifest);
    flush.writeNow(manifest, writer.segments());
    return new Opened(writer, flush, true);
  }

  private static ShardWriter openWithoutDamagedIndexes(
      Path folder, EngineSettings settings, ShardFlusher flush, CollectionConfig config) {
    var integrity = new ShardIntegrityChecker(settings.disk(), folder);
    var stored = flush.durable();
    var intact = stored;
    for (var file : integrity.indexesOf(stored)) {
      if (integrity.isMissing(file.path())) {
        reportRebuild(settings, new StorageFailure.Lost(file.path(), "the file is missing"));
        intact = integrity.removeIndex(intact, file.path());
      }
    }
    var repairs = new ArrayList<VectorRepair>();
    ShardWriter writer = null;
    while (writer == null) {
      try {
        integrity.verifyMarked(intact);
        intact = ShardUpgrader.upgrade(settings.disk(), folder, intact, repairs);
        writer = openWriter(folder, settings, intact, config);
      } catch (StorageException e) {
        intact = integrity.removeIndex(intact, e);
        reportRebuild(settings, e.failure());
      }
    }
    writer.repairs().reportStored(repairs);
    try {
      store(writer, flush, !intact.equals(stored));
    } catch (RuntimeException e) {
      writer.close();
      throw e;
    }
    if (intact.nextSegment() != stored.nextSegment()) {
      ShardFlusher.deleteOrphans(settings.disk(), folder, flush.durable());
    }
    return writer;
  }

  private static void reportRebuild(EngineSettings settings, StorageFailure damage) {
    SegmentIndexFiles.logRebuild(damage);
    settings.damage().accept(damage);
  }

  /**
   * Writes the manifest if opening has changed the files: new index files may get the names of the
   * deleted ones. Also writes one that is newly checked, but a full disk can wait for a flush.
   */
  private static void store(ShardWriter writer, ShardFlusher flush, boolean hasOtherFiles) {
    var stored = flush.durable();
    if (hasOtherFiles || !stored.isChecked()) {
      try {
        flush.writeNow(
            writer.manifest(stored.operation(), stored.replicaState()), writer.segments());
      } catch (StorageException e) {
        if (hasOtherFiles || !e.isDiskFull()) {
          throw e;
        }
      }
    }
  }

  private static ShardWriter openWriter(
      Path folder, EngineSettings settings, Manifest manifest, CollectionConfig config) {
    try {
      return ShardWriter.open(folder, settings, manifest, new VectorIndexPolicy(config));
    } catch (StorageException | RejectedException e) {
      throw e;
    } catch (RuntimeException | InternalError e) {
      // File headers are parsed before their checksums are verified, so corruption may be the cause
      // of this error. Verify the files now to report which one is damaged.
      new ShardIntegrityChecker(settings.disk(), folder).verifyListed(manifest, _ -> true);
      throw e;
    }
  }

  /** Returns true if any segment directory has row data, even without a manifest. */
  private static boolean hasRows(Disk disk, Path folder) {
    for (var name : disk.list(folder)) {
      var rows = folder.resolve(name).resolve(SegmentFiles.ROWS);
      if (SegmentFiles.isSegment(name) && disk.exists(rows)) {
        try (var file = disk.open(rows)) {
          if (file.size() > 0) {
            return true;
          }
        }
      }
    }
    return false;
  }
}
