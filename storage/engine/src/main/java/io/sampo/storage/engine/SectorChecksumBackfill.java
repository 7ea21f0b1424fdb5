package io.sampo.storage.engine;

import io.sampo.storage.io.AppendFile;
import io.sampo.storage.segment.Segment;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Computes the sector checksums that a shard lacks when it opens, because it is a copy or comes
 * from an earlier release.
 */
record SectorChecksumBackfill(List<AppendFile> files) implements Runnable {
  /**
   * Limits what is read through the page cache. Further files wait for their first use or scrub.
   */
  private static final long MAX_BYTES = 256L << 20;

  /** Selects the smallest files, which describe the others. Returns empty if there is no work. */
  static Optional<SectorChecksumBackfill> of(Stream<Segment> segments) {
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
      if (bytes <= MAX_BYTES) {
        selected.add(file);
      }
    }
    return selected.isEmpty()
        ? Optional.empty()
        : Optional.of(new SectorChecksumBackfill(selected));
  }

  @Override
  public void run() {
    files.forEach(AppendFile::verify);
  }
}
