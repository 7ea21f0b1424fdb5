package io.sampo.storage.journal;

import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.StorageFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reconciles the WAL and its index at startup. The log is authoritative, the index rebuildable. */
final class WalRecovery {
  private static final Logger LOG = LoggerFactory.getLogger(WalRecovery.class);

  static final String INDEX_FOLDER = "index-java";

  /** Holds an index that release 0.4.0 or an earlier one wrote with the native LevelDB. */
  private static final String NATIVE_INDEX_FOLDER = "index";

  private final WalSegmentStore files;
  private final Path indexFolder;

  WalRecovery(WalSegmentStore files, JournalSettings settings) {
    this.files = files;
    this.indexFolder = settings.folder().resolve(INDEX_FOLDER);
  }

  /**
   * A recovered log with its up-to-date index.
   *
   * @param closedSegments the sizes in bytes of all segments but the last
   */
  record Recovered(
      LogIndex index, NavigableMap<Integer, Long> closedSegments, WalIndexCheckpoint end) {}

  /**
   * Finds the end of the log and updates the index. The caller must truncate any torn tail before
   * appending.
   *
   * @throws StorageException with the location, if the log is corrupt
   */
  Recovered recover() throws IOException {
    var segments = usableSegments();
    try {
      return follow(openIndex(segments), segments);
    } catch (UnusableIndexException e) {
      try {
        return follow(recreateIndex(e.getMessage()), segments);
      } catch (UnusableIndexException again) {
        throw new StorageException(
            new StorageFailure.Lost(indexFolder, String.valueOf(again.getMessage())), again);
      }
    }
  }

  /**
   * Signals that the WAL index is corrupt or belongs to another log. The message is a sentence
   * fragment that is meant to follow the words "the index".
   */
  private static final class UnusableIndexException extends Exception {
    private static final long serialVersionUID = 1L;

    UnusableIndexException(String reason) {
      super(reason);
    }

    UnusableIndexException(StorageException cause) {
      super("is broken (%s)".formatted(cause.getMessage()), cause);
    }
  }

  /** Returns the segments after validating their headers. Recreates a half-created last segment. */
  private List<Integer> usableSegments() throws IOException {
    var segments = files.segments();
    for (int segment : segments) {
      long size = files.size(segment);
      var header = files.read(segment, 0, (int) Math.min(size, SegmentHeader.BYTES));
      var problem = SegmentHeader.problem(header, segment);
      if (problem == null) {
        continue;
      }
      if (segment != segments.getLast() || size > SegmentHeader.BYTES) {
        throw new StorageException(new StorageFailure.Corrupt(files.path(segment), 0, problem));
      }
      LOG.warn(
          "WAL segment {} was never finished; discarding its {} bytes", files.path(segment), size);
      files.delete(segment);
      WalWriter.createSegment(files, segment);
    }
    if (segments.isEmpty()) {
      WalWriter.createSegment(files, 1);
      return List.of(1);
    }
    return segments;
  }

  private LogIndex openIndex(List<Integer> segments) throws IOException, UnusableIndexException {
    adoptNativeIndex();
    LogIndex index;
    try {
      index = LogIndex.open(indexFolder);
    } catch (StorageException e) {
      throw new UnusableIndexException(e);
    }
    try {
      var reason = mismatch(index, segments);
      if (reason != null) {
        throw new UnusableIndexException(reason);
      }
      return index;
    } catch (StorageException e) {
      release(index);
      throw new UnusableIndexException(e);
    } catch (IOException | RuntimeException | UnusableIndexException e) {
      release(index);
      throw e;
    }
  }

  private static void release(LogIndex index) {
    try {
      index.close();
    } catch (StorageException e) {
      LOG.debug("failed to close the WAL index", e);
    }
  }

  private LogIndex recreateIndex(@Nullable String reason) {
    if (reason != null && !reason.isEmpty()) {
      LOG.warn("the index {} {}: it is rebuilt from the WAL", indexFolder, reason);
    }
    LogIndex.destroy(indexFolder);
    return LogIndex.open(indexFolder);
  }

  /**
   * Takes over the index of an earlier release. The Java LevelDB reads the native one's files, but
   * not the other way round, so the folder gets a name that the native library never opens.
   */
  private void adoptNativeIndex() throws IOException {
    var nativeFolder = indexFolder.resolveSibling(NATIVE_INDEX_FOLDER);
    if (Files.exists(nativeFolder)) {
      LogIndex.destroy(indexFolder);
      Files.move(nativeFolder, indexFolder);
    }
  }

  /**
   * Returns why the WAL's index does not match the log, or {@code null} if it matches. Returns an
   * empty string at first startup, when both are empty.
   */
  private @Nullable String mismatch(LogIndex index, List<Integer> segments) throws IOException {
    var checkpoint = index.checkpoint();
    var durable = index.durable();
    if (checkpoint.isEmpty() || durable.isEmpty()) {
      return logIsEmpty(segments) ? "" : "is empty although the log is not";
    }
    var indexed = checkpoint.get().indexed();
    if (!segments.contains(indexed.segment())) {
      return "refers to missing WAL segment %d".formatted(indexed.segment());
    }
    if (segments.contains(durable.get().segment())
        && files.size(durable.get().segment()) < durable.get().offset()) {
      return beyondTheEnd(checkpoint.get());
    }
    int at = checkpoint.get().lastOffset();
    if (at > 0
        && at + LogRecord.HEADER_BYTES <= files.size(indexed.segment())
        && files.read(indexed.segment(), at + LogRecord.AT_CRC, Integer.BYTES).getInt(0)
            != checkpoint.get().lastCrc()) {
      return "belongs to another log";
    }
    return null;
  }

  private static String beyondTheEnd(WalIndexCheckpoint checkpoint) {
    return "reaches to segment %d byte %d, beyond the end of the log (what was acknowledged there is lost)"
        .formatted(checkpoint.indexed().segment(), checkpoint.indexed().offset());
  }

  private boolean logIsEmpty(List<Integer> segments) throws IOException {
    return segments.size() == 1 && files.size(segments.getFirst()) == SegmentHeader.BYTES;
  }

  /** Brings the index up to date with the log. Closes the index on failure. */
  private Recovered follow(LogIndex index, List<Integer> segments)
      throws IOException, UnusableIndexException {
    try {
      var before = index.checkpoint();
      var first = LogPosition.startOf(segments.getFirst());
      var start = index.durable().orElse(first);
      var proven = before.map(WalIndexCheckpoint::forced).orElse(first);

      var follower = new LogRecoveryScanner(files, index, proven);
      var end = follower.follow(segments, existing(start, segments));
      if (before.isPresent() && before.get().indexed().compareTo(end.indexed()) > 0) {
        throw new UnusableIndexException(beyondTheEnd(before.get()));
      }
      index.recount(segments);
      warnOfTail(follower.tail(), proven);
      requireLiveSegments(index, segments);
      return new Recovered(index, closedSegments(segments), end);
    } catch (StorageException e) {
      release(index);
      boolean ofIndex =
          e.failure() instanceof StorageFailure.Lost(var file, _) && file.equals(indexFolder);
      if (ofIndex) {
        throw new UnusableIndexException(e);
      }
      throw e;
    } catch (IOException | RuntimeException | UnusableIndexException e) {
      release(index);
      throw e;
    }
  }

  /** Returns the first existing position at or after {@code start}, skipping deleted segments. */
  private static LogPosition existing(LogPosition start, List<Integer> segments) {
    return segments.stream()
        .filter(segment -> segment >= start.segment())
        .findFirst()
        .map(segment -> segment == start.segment() ? start : LogPosition.startOf(segment))
        .orElse(LogPosition.startOf(segments.getLast()));
  }

  private void warnOfTail(LogRecoveryScanner.@Nullable TornTail tail, LogPosition proven) {
    if (tail == null) {
      return;
    }
    boolean wasDurable = tail.from().compareTo(proven) < 0;
    LOG.warn(
        "WAL segment {} ends in an incomplete write: {} bytes from byte {} on are discarded (at"
            + " byte {}: {}){}",
        files.path(tail.from().segment()),
        tail.bytes(),
        tail.from().offset(),
        tail.badOffset(),
        tail.problem(),
        wasDurable ? "; they had been durable, so acknowledged writes are lost" : "");
  }

  private void requireLiveSegments(LogIndex index, List<Integer> segments) {
    for (int segment : index.space().liveSegments()) {
      if (!segments.contains(segment)) {
        throw new StorageException(
            new StorageFailure.Lost(
                files.path(segment),
                "the segment is missing, with %d bytes of live events"
                    .formatted(index.space().live(segment))));
      }
    }
  }

  private NavigableMap<Integer, Long> closedSegments(List<Integer> segments) throws IOException {
    var sizes = new TreeMap<Integer, Long>();
    for (int segment : segments.subList(0, segments.size() - 1)) {
      sizes.put(segment, files.size(segment));
    }
    return sizes;
  }
}
