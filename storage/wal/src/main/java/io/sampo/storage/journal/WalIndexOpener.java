package io.sampo.storage.journal;

import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens the WAL index, or replaces it with an empty one if it is damaged or of another log. */
record WalIndexOpener(WalSegmentStore files, Path folder) {
  private static final Logger LOG = LoggerFactory.getLogger(WalIndexOpener.class);

  /** Holds an index that release 0.4.0 or an earlier one wrote with the native LevelDB. */
  static final String NATIVE_INDEX_FOLDER = "index";

  /**
   * Returns an index that matches the log or is empty.
   *
   * @throws StorageException if the index is broken
   */
  LogIndex open() throws IOException {
    adoptNativeIndex();
    var index = LogIndex.open(folder);
    boolean isUsable = false;
    try {
      var reason = mismatch(index, files.segments());
      if (reason != null) {
        warn(reason);
      } else if (index.hasLostBatches()) { // which a power cut can cause too
        LOG.info("the index {} lacks some updates: it is rebuilt from the WAL", folder);
      } else {
        isUsable = true;
        return index;
      }
    } finally {
      if (!isUsable) {
        index.release();
      }
    }
    return create();
  }

  /** Replaces the closed index. {@code reason} continues the words "the index". */
  LogIndex recreate(String reason) {
    warn(reason);
    return create();
  }

  private void warn(String reason) {
    LOG.warn("the index {} {}: it is rebuilt from the WAL", folder, reason);
  }

  private LogIndex create() {
    LogIndex.destroy(folder);
    return LogIndex.open(folder);
  }

  /**
   * Takes over the index of an earlier release. The Java LevelDB reads the native one's files, but
   * not the other way round, so the folder gets a name that the native library never opens.
   */
  private void adoptNativeIndex() throws IOException {
    var nativeFolder = folder.resolveSibling(NATIVE_INDEX_FOLDER);
    if (LocalDisk.INSTANCE.exists(nativeFolder)) {
      LogIndex.destroy(folder);
      Files.move(nativeFolder, folder);
    }
  }

  /**
   * Returns why the index does not match the log, or {@code null}. An index that reaches beyond the
   * log does match: it tells what the log has lost.
   */
  private @Nullable String mismatch(LogIndex index, List<Integer> segments) throws IOException {
    var checkpoint = index.checkpoint();
    if (checkpoint.isEmpty() || index.durable().isEmpty()) {
      return isEmpty(segments) ? null : "is empty although the log is not";
    }
    int last = checkpoint.get().indexed().segment();
    if (segments.contains(last)) {
      return isOfAnotherLog(checkpoint.get()) ? "belongs to another log" : null;
    }
    return segments.isEmpty() || last > segments.getLast()
        ? null
        : "refers to missing WAL segment " + last;
  }

  private boolean isEmpty(List<Integer> segments) throws IOException {
    return segments.isEmpty()
        || (segments.size() == 1 && files.size(segments.getFirst()) <= SegmentHeader.BYTES);
  }

  /** Returns true if another intact record lies where the checkpoint has its last one. */
  private boolean isOfAnotherLog(WalIndexCheckpoint checkpoint) throws IOException {
    int segment = checkpoint.indexed().segment();
    if (checkpoint.lastOffset() == 0 || hasChecksum(segment, checkpoint)) {
      return false;
    }
    var reader = new WalSegmentReader(files, segment);
    while (reader.next() instanceof LogRecord record) {
      if (record.location().offset() + record.length() > checkpoint.lastOffset()) {
        return record.crc() != checkpoint.lastCrc();
      }
    }
    return false;
  }

  private boolean hasChecksum(int segment, WalIndexCheckpoint checkpoint) {
    try {
      return files
              .read(segment, checkpoint.lastOffset() + LogRecord.AT_CRC, Integer.BYTES)
              .getInt(0)
          == checkpoint.lastCrc();
    } catch (IOException _) {
      return false;
    }
  }
}
