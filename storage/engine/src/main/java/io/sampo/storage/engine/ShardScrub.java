package io.sampo.storage.engine;

import io.sampo.storage.io.Disk;
import io.sampo.storage.io.FileLengthAndChecksums;
import io.sampo.storage.io.Hold;
import io.sampo.storage.io.ScrubCursor;
import io.sampo.storage.io.SealedFileVerifier;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.segment.Manifest;
import io.sampo.storage.segment.Segment;
import io.sampo.storage.segment.SegmentChecker;
import io.sampo.storage.segment.SegmentFiles;
import io.sampo.storage.segment.SegmentValidator;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One pass of the scrub over a shard's segments: first all checksums, bypassing the page cache, and
 * then the structure.
 *
 * <p>Files are identified and ordered by their checksums instead of their paths. A pass therefore
 * continues at the same place after the shard has opened or closed, and if a payload rewrite has
 * hard-linked a file into a new segment.
 *
 * @param manifest the durable manifest at the start of the pass
 */
record ShardScrub(Disk disk, Path folder, Manifest manifest, ScrubCursor cursor) {
  /** The place of the structure of segment 0, which follows those of all blocks. */
  private static final long STRUCTURE = 1L << 62;

  /** The bits of a rank that remain beside the six of the magnitude. */
  private static final int HASH_BITS = 25;

  /**
   * Verifies an open shard. Its growing files are verified as far as they are flushed.
   *
   * @param segments returns the shard's current segments
   * @param holds keeps the shard's files mapped for one step
   * @param report acts on an error. The pass then throws it, unless an index file has caused it.
   */
  void verifyOpen(
      Supplier<Stream<Segment>> segments, Supplier<Hold> holds, Consumer<StorageException> report) {
    Consumer<StorageException> failures =
        failure -> {
          report.accept(failure);
          if (new ShardIntegrityChecker(disk, folder).damagedIndex(failure.failure()).isEmpty()) {
            throw failure;
          }
        };
    var listed = listedFiles();
    verifyBlocks(
        () ->
            segments
                .get()
                .flatMap(segment -> segment.files().values().stream())
                .map(file -> file.verifier().or(() -> Optional.ofNullable(listed.get(file.path()))))
                .flatMap(Optional::stream),
        holds,
        failures);
    var sealed = segments.get().filter(Segment::isSealed);
    for (var segment : sealed.sorted(Comparator.comparingLong(Segment::number)).toList()) {
      if (isDue(STRUCTURE + segment.number()) && segments.get().anyMatch(segment::equals)) {
        try (var _ = holds.get()) {
          if (segments.get().anyMatch(segment::equals)) { // it may have gone before the hold
            checkStructure(segment);
          }
        } catch (StorageException e) {
          if (segments.get().anyMatch(segment::equals)) {
            failures.accept(e);
          }
        }
        cursor.advance(
            STRUCTURE + segment.number(),
            segment.rows().file().lengthBytes() + segment.payloads().file().lengthBytes());
      }
    }
  }

  /** Verifies a closed shard, and throws the first error. */
  void verifyClosed() {
    verifyBlocks(
        listedFiles().values()::stream,
        () -> Hold.NONE,
        failure -> {
          throw failure;
        });
    if (!manifest.isChecked()) {
      return; // the ShardUpgrader checks the structure
    }
    var byNumber = Comparator.comparingLong(Manifest.SegmentEntry::number);
    for (var segment : manifest.allSegments().stream().sorted(byNumber).toList()) {
      if (isDue(STRUCTURE + segment.number())) {
        SegmentValidator.validate(folder, manifest, segment);
        cursor.advance(
            STRUCTURE + segment.number(),
            segment.files().extent(SegmentFiles.ROWS).lengthBytes()
                + segment.files().extent(SegmentFiles.PAYLOADS).lengthBytes());
      }
    }
  }

  private Map<Path, SealedFileVerifier> listedFiles() {
    return manifest
        .verifiers(disk, folder)
        .map(file -> new SealedFileVerifier(disk, file.path(), file.extent().withId(null)))
        .collect(Collectors.toMap(SealedFileVerifier::path, file -> file));
  }

  private void verifyBlocks(
      Supplier<Stream<SealedFileVerifier>> current,
      Supplier<Hold> holds,
      Consumer<StorageException> failures) {
    var extents = current.get().map(SealedFileVerifier::extent).distinct();
    for (var extent : extents.sorted(Comparator.comparingInt(ShardScrub::rank)).toList()) {
      for (int block = 0; block < extent.blockCrcs().size(); block++) {
        long place = ScrubCursor.placeOf(rank(extent), block);
        if (!isDue(place)) {
          continue;
        }
        long bytes = 0;
        try (var _ = holds.get()) {
          for (var file : current.get().filter(one -> one.extent().equals(extent)).toList()) {
            try {
              bytes += file.verifyUncached(block);
            } catch (StorageException e) {
              if (current.get().anyMatch(file::equals)) {
                failures.accept(e);
              }
            }
          }
        }
        if (bytes > 0) { // a shard that has closed has no files, and must keep its place
          cursor.advance(place, bytes);
        }
      }
    }
  }

  /** Orders files by their magnitude first, since the small ones describe the others. */
  private static int rank(FileLengthAndChecksums extent) {
    int magnitude = Long.SIZE - Long.numberOfLeadingZeros(extent.lengthBytes());
    return magnitude << HASH_BITS | Math.floorMod(extent.blockCrcs().hashCode(), 1 << HASH_BITS);
  }

  private boolean isDue(long place) {
    return !cursor.isStopped() && !cursor.skips(place);
  }

  private static void checkStructure(Segment segment) {
    var checker = SegmentChecker.of(segment);
    checker.checkPoints();
    checker.checkVectorIndexes();
    segment.indexFiles().validate(segment.indexes().schemas());
  }
}
