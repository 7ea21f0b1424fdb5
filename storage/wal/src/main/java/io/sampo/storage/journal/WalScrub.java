package io.sampo.storage.journal;

import io.sampo.storage.io.ScrubCursor;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.StorageFailure;
import java.io.IOException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One pass of the scrub over the WAL's segments, which reports the first damage of each. */
record WalScrub(
    WalSegmentStore files, WalWriter log, Consumer<WalHole> damage, ScrubCursor cursor) {
  /** Large, because an uncached read also reads up to 1 MiB before its range. */
  private static final int WINDOW_BYTES = 4 << 20;

  void run() throws IOException {
    for (var end : log.committedEnds()) {
      if (cursor.isStopped() || cursor.skips(end.segment())) {
        continue;
      }
      var hole = findHole(end);
      boolean isKept = log.committedEnds().stream().anyMatch(now -> now.segment() == end.segment());
      if (hole != null && isKept) {
        damage.accept(hole);
      }
      if (!cursor.isStopped()) {
        cursor.advance(end.segment(), 0);
      }
    }
  }

  private @Nullable WalHole findHole(LogPosition end) throws IOException {
    WalSegmentReader.Source paced =
        (segment, offset, length) -> {
          cursor.pace(length);
          return files.readUncached(segment, offset, length);
        };
    try {
      var problem =
          SegmentHeader.problem(paced.read(end.segment(), 0, SegmentHeader.BYTES), end.segment());
      if (problem != null) {
        return new WalHole(end.segment(), 0, SegmentHeader.BYTES, problem);
      }
      var reader = new WalSegmentReader(paced, WINDOW_BYTES, end);
      for (var item = reader.next(); item != null && !cursor.isStopped(); item = reader.next()) {
        if (item instanceof WalHole hole) {
          return hole;
        }
      }
      return null;
    } catch (StorageException e) {
      if (e.failure() instanceof StorageFailure.Corrupt(_, long offset, var detail)) {
        return new WalHole(end.segment(), (int) offset, end.offset(), detail);
      }
      throw e;
    }
  }
}
