package io.sampo.storage.engine;

import io.sampo.storage.io.Disk;
import io.sampo.storage.io.ScrubCursor;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.segment.Manifest;
import io.sampo.storage.upgrade.ShardUpgrader;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * The files of a flushed shard that is not open. Methods block, and throw {@link StorageException}.
 */
public record ClosedShard(Disk disk, Path folder) {
  private static final String SUMMARY = "summary";

  /**
   * Stores what the owner must know of the shard without opening it. A crash may lose or tear it.
   */
  public void writeSummary(byte[] summary) {
    disk.replaceWithoutSync(folder.resolve(SUMMARY), summary);
  }

  /** Returns the stored summary, unless it or the shard's manifest is missing. */
  public Optional<byte[]> readSummary() {
    try {
      return Optional.of(disk.read(folder.resolve(SUMMARY)))
          .filter(_ -> disk.exists(folder.resolve(Manifest.NAME)));
    } catch (StorageException _) {
      return Optional.empty(); // opening the shard reports the error, if there is one
    }
  }

  /** Deletes the summary. Call it before the shard's files change. */
  public void deleteSummary() {
    var file = folder.resolve(SUMMARY);
    if (disk.exists(file)) {
      disk.delete(file);
    }
  }

  /**
   * Does what {@link SegmentedShard#freeze} does for an open shard. It may fail if the shard opens
   * meanwhile or needs a repair, and then leaves {@code into} empty.
   *
   * @param ids draws the ids of files that an earlier release wrote
   */
  public Path freeze(Path into, Supplier<UUID> ids) {
    try {
      var manifest = checkedManifest(ids).frozen();
      HardLinkSnapshot.link(folder, manifest, into);
      return HardLinkSnapshot.complete(
          manifest,
          into,
          (_, damage) -> {
            throw damage;
          });
    } catch (StorageException e) {
      disk.delete(into);
      disk.createFolder(into);
      throw e;
    }
  }

  /** Checks a shard of an earlier release once, so that it need not open for a backup. */
  private Manifest checkedManifest(Supplier<UUID> ids) {
    var file = new ManifestFile(disk, folder);
    var content = file.readBytes();
    var manifest = file.decode(content);
    if (manifest.isChecked()) {
      return manifest;
    }
    if (ShardUpgrader.needsRepair(folder, manifest)) {
      throw StorageException.corrupt(folder, 0, "its sparse vectors need a repair");
    }
    for (var segment : manifest.allSegments()) {
      manifest = manifest.withFiles(segment.number(), segment.files().identified(ids));
    }
    file.writeIfUnchanged(content, manifest);
    return manifest;
  }

  /**
   * Verifies all files on the device, and their structure. Returns true if the shard must open to
   * repair its sparse vectors.
   */
  boolean scrub(ScrubCursor cursor) {
    var manifest = new ManifestFile(disk, folder).readUncached();
    new ShardScrub(disk, folder, manifest, cursor).verifyClosed();
    return !cursor.isStopped() && ShardUpgrader.needsRepair(folder, manifest);
  }

  public Manifest readManifest() {
    return new ManifestFile(disk, folder).read();
  }
}
