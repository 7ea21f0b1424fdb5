package io.sampo.storage.engine;

import io.sampo.storage.io.AppendFile;
import io.sampo.storage.io.Disk;
import io.sampo.storage.io.SealedFileVerifier;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.StorageFailure;
import io.sampo.storage.segment.Manifest;
import io.sampo.storage.segment.Segment;
import io.sampo.storage.segment.SegmentFiles;
import io.sampo.storage.segment.SegmentValidator;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds and records damage to the sealed files of a shard. A marker file names the damaged file, or
 * the segment whose structure is invalid, and the shard does not open again until that passes or is
 * no longer part of the shard. Damaged index files need no marker, because they are removed. A
 * shard opens without them, and rebuilds them from its points.
 */
record ShardIntegrityChecker(Disk disk, Path folder) {
  static final String MARKER = "damaged";

  private static final Logger LOG = LoggerFactory.getLogger(ShardIntegrityChecker.class);

  /**
   * Limits what is read through the page cache. Further files wait for their first use or scrub.
   */
  private static final long MAX_BACKFILL_BYTES = 256L << 20;

  /**
   * Verifies the checksums of the selected sealed files before a merge, even if they were verified
   * earlier. The merge computes new checksums, which would hide existing corruption. Returns false
   * if cancelled.
   */
  static boolean verify(Segment segment, Predicate<String> names, BooleanSupplier cancelled) {
    var files = segment.files().entrySet().stream().filter(file -> names.test(file.getKey()));
    for (var file : files.flatMap(one -> one.getValue().verifier().stream()).toList()) {
      for (int block = 0; block < file.blocks(); block++) {
        if (cancelled.getAsBoolean()) {
          return false;
        }
        file.verify(block);
      }
    }
    return true;
  }

  /**
   * Selects the files whose verification computes the sector checksums that a shard lacks, because
   * it is a copy or comes from an earlier release. The smallest come first, since they describe the
   * others.
   */
  static List<AppendFile> lackingSectorChecksums(Stream<Segment> segments) {
    var lacking =
        segments
            .flatMap(segment -> segment.files().values().stream())
            .filter(AppendFile::lacksSectorChecksums)
            .sorted(Comparator.comparingLong(AppendFile::lengthBytes))
            .toList();
    var selected = new ArrayList<AppendFile>();
    long bytes = 0;
    for (var file : lacking) {
      bytes += file.lengthBytes();
      if (bytes <= MAX_BACKFILL_BYTES) {
        selected.add(file);
      }
    }
    return selected;
  }

  /** Logs the corruption and records the file's name in a marker, which blocks reopening. */
  void mark(StorageFailure.Corrupt damage) {
    LOG.error("Verification failed: {}", damage.describe());
    try {
      disk.replace(
          folder.resolve(MARKER), relative(damage.file()).getBytes(StandardCharsets.UTF_8));
    } catch (StorageException e) {
      LOG.warn("Cannot mark {} as damaged: {}", folder, e.getMessage());
    }
  }

  /** Verifies the file that was recorded as corrupt, if any, and clears the record if it passes. */
  void verifyMarked(Manifest manifest) {
    var marker = folder.resolve(MARKER);
    if (disk.exists(marker)) {
      var marked = new String(disk.read(marker), StandardCharsets.UTF_8);
      verifyListed(manifest, file -> relative(file).equals(marked));
      for (var segment : manifest.allSegments()) {
        if (relative(SegmentFiles.folder(folder, segment.number())).equals(marked)) {
          SegmentValidator.validate(folder, manifest, segment);
        }
      }
      disk.delete(marker);
    }
  }

  /** Verifies the selected files of a manifest on the device. */
  void verifyListed(Manifest manifest, Predicate<Path> selected) {
    manifest
        .verifiers(disk, folder)
        .filter(file -> selected.test(file.path()))
        .forEach(SealedFileVerifier::verifyAllUncached);
  }

  /** Returns the index file that caused a failure by being damaged or missing, if one did. */
  Optional<Path> damagedIndex(StorageFailure failure) {
    boolean isGone = failure instanceof StorageFailure.Lost && isMissing(failure.file());
    return Optional.of(failure.file())
        .filter(_ -> isGone || failure instanceof StorageFailure.Corrupt)
        .filter(file -> SegmentFiles.isDerived(name(file)));
  }

  boolean isMissing(Path file) {
    return !disk.exists(file);
  }

  /** Returns the verifiers of the index files that a manifest lists, smallest file first. */
  List<SealedFileVerifier> indexesOf(Manifest manifest) {
    return manifest
        .verifiers(disk, folder)
        .filter(file -> SegmentFiles.isDerived(name(file.path())))
        .sorted(Comparator.comparingLong(file -> file.extent().lengthBytes()))
        .toList();
  }

  /**
   * Deletes an index file of a shard that is not open, with those that are rebuilt with it. Returns
   * the manifest without them.
   *
   * @throws StorageException {@code failure} if it is not caused by an index file of the manifest
   */
  Manifest removeIndex(Manifest manifest, StorageException failure) {
    var file = damagedIndex(failure.failure()).orElseThrow(() -> failure);
    var rest = removeIndex(manifest, file);
    if (rest.equals(manifest)) {
      throw failure;
    }
    return rest;
  }

  /**
   * Like {@link #removeIndex(Manifest, StorageException)}, but ignores a file that is not listed.
   */
  Manifest removeIndex(Manifest manifest, Path file) {
    for (var segment : manifest.allSegments()) {
      if (SegmentFiles.folder(folder, segment.number()).equals(file.getParent())) {
        var names = segment.files().rebuiltWith(name(file));
        names.forEach(name -> disk.delete(file.resolveSibling(name)));
        return manifest.withFiles(segment.number(), segment.files().without(names));
      }
    }
    return manifest;
  }

  static String name(Path file) {
    return String.valueOf(file.getFileName());
  }

  private String relative(Path file) {
    return folder.relativize(file).toString();
  }
}
