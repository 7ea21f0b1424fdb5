package io.sampo.storage.engine;

import io.sampo.storage.io.Disk;
import io.sampo.storage.io.SealedFileVerifier;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.StorageFailure;
import io.sampo.storage.segment.Manifest;
import io.sampo.storage.segment.SegmentFiles;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Finds and removes the damaged index files of a shard directory that is not open. A shard opens
 * without them, and rebuilds them from its points.
 */
record DamagedIndexFiles(Disk disk, Path folder) {
  /** Returns the index file that caused a failure by being damaged or missing, if one did. */
  Optional<Path> causeOf(StorageFailure failure) {
    boolean isGone = failure instanceof StorageFailure.Lost && isMissing(failure.file());
    return Optional.of(failure.file())
        .filter(_ -> isGone || failure instanceof StorageFailure.Corrupt)
        .filter(file -> SegmentFiles.isDerived(name(file)));
  }

  boolean isMissing(Path file) {
    return !disk.exists(file);
  }

  /** Returns the verifiers of the index files that a manifest lists, smallest file first. */
  List<SealedFileVerifier> listedIn(Manifest manifest) {
    return manifest
        .verifiers(disk, folder)
        .filter(file -> SegmentFiles.isDerived(name(file.path())))
        .sorted(Comparator.comparingLong(file -> file.extent().lengthBytes()))
        .toList();
  }

  /**
   * Deletes an index file and those that are rebuilt with it, and returns the manifest without
   * them.
   *
   * @throws StorageException {@code failure} if it is not caused by an index file of the manifest
   */
  Manifest remove(Manifest manifest, StorageException failure) {
    var file = causeOf(failure.failure()).orElseThrow(() -> failure);
    var rest = remove(manifest, file);
    if (rest.equals(manifest)) {
      throw failure;
    }
    return rest;
  }

  /** Like {@link #remove(Manifest, StorageException)}, but ignores a file that is not listed. */
  Manifest remove(Manifest manifest, Path file) {
    for (var segment : manifest.allSegments()) {
      if (folderOf(segment).equals(file.getParent())) {
        var names = segment.files().rebuiltWith(name(file));
        names.forEach(name -> disk.delete(file.resolveSibling(name)));
        return manifest.withFiles(segment.number(), segment.files().without(names));
      }
    }
    return manifest;
  }

  private Path folderOf(Manifest.SegmentEntry segment) {
    return SegmentFiles.folder(folder, segment.number());
  }

  static String name(Path file) {
    return String.valueOf(file.getFileName());
  }
}
