package io.sampo.storage.engine;

import io.sampo.storage.io.ImmutableFileOperations;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.VerifyingInputStream;
import io.sampo.storage.segment.Manifest;
import io.sampo.storage.segment.ManifestCodec;
import io.sampo.storage.segment.SegmentFiles;
import java.nio.file.Path;
import java.util.function.BiConsumer;

/** Creates a hard-linked, point-in-time copy of a shard, unaffected by flushes and merges. */
final class HardLinkSnapshot {
  /**
   * The most bytes of index files that are verified per snapshot, because callers wait only briefly
   * for it. Damage to the others is found while they are copied, and that copy starts over.
   */
  private static final long MAX_VERIFIED_BYTES = 1L << 30;

  private HardLinkSnapshot() {}

  /** Hard-links the manifest's files into {@code into}. Only an index file may be missing. */
  static void link(Path shard, Manifest manifest, Path into) {
    for (var segment : manifest.allSegments()) {
      var from = SegmentFiles.folder(shard, segment.number());
      var to = SegmentFiles.folder(into, segment.number());
      LocalDisk.INSTANCE.createFolder(to);
      for (var name : segment.files().extents().keySet()) {
        try {
          ImmutableFileOperations.link(from.resolve(name), to.resolve(name));
        } catch (StorageException e) {
          if (LocalDisk.INSTANCE.exists(from.resolve(name))) {
            throw e;
          }
          if (!SegmentFiles.isDerived(name)) {
            throw StorageException.corrupt(from.resolve(name), 0, "the file is missing");
          }
        }
      }
    }
  }

  /**
   * Verifies the linked index files and writes the manifest. Damaged index files are left out,
   * since they would make the whole copy invalid. Blocks.
   *
   * @param damaged receives each such file's path within the shard directory, and its error
   * @return {@code into}
   */
  static Path complete(Manifest manifest, Path into, BiConsumer<Path, StorageException> damaged) {
    var integrity = new ShardIntegrityChecker(LocalDisk.INSTANCE, into);
    var intact = manifest;
    long verifiedBytes = 0;
    for (var file : integrity.indexesOf(manifest)) {
      verifiedBytes += file.extent().lengthBytes();
      try {
        if (verifiedBytes <= MAX_VERIFIED_BYTES || integrity.isMissing(file.path())) {
          try (var in = VerifyingInputStream.open(file.path(), file.extent())) {
            in.drain();
          }
        }
      } catch (StorageException e) {
        intact =
            integrity.removeIndex(intact, integrity.damagedIndex(e.failure()).orElseThrow(() -> e));
        damaged.accept(into.relativize(file.path()), e);
      }
    }
    LocalDisk.INSTANCE.replace(into.resolve(Manifest.NAME), ManifestCodec.encode(intact));
    return into;
  }
}
