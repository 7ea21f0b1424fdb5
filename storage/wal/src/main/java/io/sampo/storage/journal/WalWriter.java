package io.sampo.storage.journal;

import io.sampo.storage.io.StorageException;
import java.io.IOException;
import java.nio.BufferOverflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The append side of the WAL: encodes records into a reused direct buffer and writes them from
 * there. Commit loop only, except for {@link #committedEnds}.
 *
 * <p>{@link #rollback} discards everything appended since the last {@link #commit}.
 */
final class WalWriter implements AutoCloseable {
  private final WalSegmentStore files;
  private final JournalSettings settings;
  private final JournalListener listener;
  private final LongSupplier nanoTime;

  /** Sizes of the closed segments, by number. */
  private final NavigableMap<Integer, Long> closedSegments = new ConcurrentSkipListMap<>();

  private ByteBuffer buffer;
  private WalSegmentFile file;
  private int segment;

  /** Segment offset of the buffer's first byte. All earlier bytes are written. */
  private int writtenOffset;

  /** Segment offset below which the log is durable. */
  private int forcedOffset;

  private volatile LogPosition committed;
  private int lastRecordOffset;
  private int lastRecordCrc;
  private long bytesSinceCommit;

  /** The last segment that events were appended to, or that was active at startup. */
  private int lastEventSegment;

  /**
   * Reopens a log for appending.
   *
   * @param end the end of the last segment, which is truncated there and fsynced
   */
  WalWriter(
      WalSegmentStore files,
      JournalSettings settings,
      JournalListener listener,
      LongSupplier nanoTime,
      LogPosition end)
      throws IOException {
    this.files = files;
    this.settings = settings;
    this.listener = listener;
    this.nanoTime = nanoTime;
    for (int existing : files.segments()) {
      if (existing < end.segment()) {
        closedSegments.put(existing, files.size(existing));
      }
    }
    this.buffer = allocate(settings.bufferBytes());
    this.segment = end.segment();
    this.lastEventSegment = segment;
    this.file = files.open(segment);
    this.committed = end;
    cutAt(end);
  }

  /** Durably creates a segment that holds only its header. */
  static void createSegment(WalSegmentStore files, int segment) throws IOException {
    try (var file = files.create(segment)) {
      file.write(SegmentHeader.of(segment), 0);
      file.force();
    }
    files.forceFolder();
  }

  /**
   * Appends the events as one atomic write.
   *
   * @throws RejectedWriteException if they cannot be encoded; the log is unchanged
   * @throws IOException on a disk error
   */
  void append(List<? extends WalSerializableEvent> events, List<WalIndexUpdate> changes)
      throws IOException {
    changes.addAll(appendEncoded(() -> encode(events)));
    lastEventSegment = segment;
  }

  private List<WalIndexUpdate> encode(List<? extends WalSerializableEvent> events) {
    var changes = new ArrayList<WalIndexUpdate>(events.size());
    int start = buffer.position();
    try {
      for (int i = 0; i < events.size(); i++) {
        var event = events.get(i);
        var location = RecordWriter.event(buffer, place(), event, i + 1 < events.size());
        changes.add(
            new WalIndexUpdate.Put(event.persistenceId(), event.sequenceNumber(), location));
      }
    } catch (BufferOverflowException tooSmall) {
      throw tooSmall;
    } catch (Exception e) {
      buffer.position(start);
      throw new RejectedWriteException("the event cannot be serialized: " + e, e);
    }
    return changes;
  }

  /**
   * Appends a deletion record to the WAL and returns the matching index update.
   *
   * @param upTo the last sequence number to delete
   * @param highest the highest sequence number written so far
   * @param keptFrom the first sequence number that stays readable for replica catch-up
   */
  WalIndexUpdate.Delete appendDeletion(String persistenceId, long upTo, long highest, long keptFrom)
      throws IOException {
    var location =
        appendEncoded(
            () -> RecordWriter.deletion(buffer, place(), persistenceId, upTo, highest, keptFrom));
    return new WalIndexUpdate.Delete(persistenceId, upTo, highest, keptFrom, location.segment());
  }

  /** Copies a record to the end of the WAL for compaction, and returns its new location. */
  RecordLocation appendCopy(LogRecord original) throws IOException {
    return appendEncoded(() -> RecordWriter.copy(buffer, place(), original));
  }

  /** Runs an encoder again until its records fit into the buffer. */
  private <T> T appendEncoded(Supplier<T> encoder) throws IOException {
    rollWhenFull();
    while (true) {
      int start = buffer.position();
      try {
        return encoder.get();
      } catch (BufferOverflowException tooSmall) {
        buffer.position(start);
        makeRoom();
      }
    }
  }

  private RecordWriter.RecordDestination place() {
    return new RecordWriter.RecordDestination(segment, writtenOffset, forcedOffset);
  }

  /** Flushes the buffer, or grows it if it is already empty. */
  private void makeRoom() throws IOException {
    if (buffer.position() > 0) {
      flush();
      return;
    }
    if (buffer.capacity() >= settings.maxWriteBytes()) {
      throw new RejectedWriteException(
          "an atomic write takes more than max-write-bytes = %d"
              .formatted(settings.maxWriteBytes()));
    }
    try {
      buffer = allocate((int) Math.min(2L * buffer.capacity(), settings.maxWriteBytes()));
    } catch (OutOfMemoryError e) {
      throw new RejectedWriteException("not enough memory to encode the write", e);
    }
  }

  private static ByteBuffer allocate(int bytes) {
    return ByteBuffer.allocateDirect(bytes).order(ByteOrder.LITTLE_ENDIAN);
  }

  private void rollWhenFull() throws IOException {
    if (end().offset() >= settings.segmentBytes()) {
      roll();
    }
  }

  /**
   * Returns true if the active WAL segment has received an event, or was already active at startup.
   */
  boolean hasAppendedEvents() {
    return lastEventSegment == segment;
  }

  /** Closes the active segment and starts the next one. */
  void roll() throws IOException {
    flush();
    force();
    createSegment(files, segment + 1);
    var next = files.open(segment + 1);
    file.close();
    closedSegments.put(segment, (long) writtenOffset);
    file = next;
    segment++;
    writtenOffset = SegmentHeader.BYTES;
    forcedOffset = SegmentHeader.BYTES;
    lastRecordOffset = 0;
    lastRecordCrc = 0;
  }

  /** Writes the buffered records to the OS, without an fsync. */
  void flush() throws IOException {
    int length = buffer.position();
    if (length == 0) {
      return;
    }
    buffer.flip();
    file.write(buffer, writtenOffset);
    noteLastRecord(length);
    buffer.clear();
    writtenOffset += length;
    bytesSinceCommit += length;
    if (buffer.capacity() > settings.bufferBytes()) {
      buffer = allocate(settings.bufferBytes());
    }
  }

  private void noteLastRecord(int length) {
    for (int at = 0; at < length; at += buffer.getInt(at + LogRecord.AT_LENGTH)) {
      lastRecordOffset = writtenOffset + at;
      lastRecordCrc = buffer.getInt(at + LogRecord.AT_CRC);
    }
  }

  /** Makes everything flushed durable. */
  void force() throws IOException {
    if (!isDirty()) {
      return;
    }
    long start = nanoTime.getAsLong();
    try {
      file.force();
    } catch (IOException e) {
      throw new ForceFailedException(e);
    }
    listener.forced(nanoTime.getAsLong() - start);
    forcedOffset = writtenOffset;
  }

  /** Returns true if flushed bytes have not been fsynced yet. */
  boolean isDirty() {
    return forcedOffset < writtenOffset;
  }

  /** Returns the bytes appended since the last commit. */
  long pendingBytes() {
    return bytesSinceCommit + buffer.position();
  }

  /** Returns the end position of the log, including buffered records. */
  LogPosition end() {
    return new LogPosition(segment, writtenOffset + buffer.position());
  }

  /** Returns the WAL positions up to which records are written and fsynced. */
  WalIndexCheckpoint checkpoint() {
    return new WalIndexCheckpoint(
        new LogPosition(segment, writtenOffset),
        lastRecordOffset,
        lastRecordCrc,
        new LogPosition(segment, forcedOffset));
  }

  /** Commits the flushed records, so that a later rollback retains them. */
  void commit() {
    committed = new LogPosition(segment, writtenOffset);
    bytesSinceCommit = 0;
  }

  /** Durably discards everything since the last commit. */
  void rollback() throws IOException {
    buffer.clear();
    file.close();
    for (int extra : files.segments()) {
      if (extra > committed.segment()) {
        files.delete(extra);
        closedSegments.remove(extra);
      }
    }
    files.forceFolder();
    segment = committed.segment();
    closedSegments.remove(segment);
    file = files.open(segment);
    cutAt(committed);
  }

  private void cutAt(LogPosition end) throws IOException {
    if (file.size() != end.offset()) {
      file.truncate(end.offset());
    }
    file.force();
    writtenOffset = end.offset();
    forcedOffset = end.offset();
    bytesSinceCommit = 0;
    lastRecordOffset = 0;
    lastRecordCrc = 0;
  }

  int activeSegment() {
    return segment;
  }

  /** Returns the sizes in bytes of the closed segments, by number. */
  NavigableMap<Integer, Long> closedSegments() {
    return closedSegments;
  }

  /** Deletes a closed segment that has no retained events. */
  void drop(int closedSegment) throws IOException {
    closedSegments.remove(closedSegment); // first, or the scrub could report it as missing
    files.delete(closedSegment);
  }

  /** Durably replaces a segment with the draft. Nothing may be pending; roll back if it fails. */
  void replaceWithDraft(int replaced) throws IOException {
    files.replaceWithDraft(replaced);
    files.forceFolder();
    if (replaced == segment) {
      file.close();
      file = files.open(segment);
    }
  }

  /** Returns the end of the committed records of each segment, in order. Thread-safe. */
  List<LogPosition> committedEnds() {
    var last = committed;
    var ends = new ArrayList<LogPosition>();
    closedSegments
        .headMap(last.segment())
        .forEach((closed, size) -> ends.add(new LogPosition(closed, size.intValue())));
    ends.add(last);
    return ends;
  }

  /** Returns the hole at the end of the active segment, if its last byte cannot be read. */
  Optional<WalHole> findLostEnd() {
    try {
      files.read(segment, writtenOffset - 1, 1);
      return Optional.empty();
    } catch (IOException e) {
      return WalSegmentStore.damageOf(e)
          .map(problem -> new WalHole(segment, writtenOffset - 1, writtenOffset, problem));
    }
  }

  /**
   * A failed fsync. The state of the unsynced bytes is unknown, and a retry would falsely succeed
   * because the OS has dropped the dirty pages.
   */
  private static final class ForceFailedException extends IOException {
    private static final long serialVersionUID = 1L;

    ForceFailedException(IOException cause) {
      super("fsync failed: " + cause.getMessage(), cause);
    }
  }

  /** Returns true for the error of a failed fsync of appended records. */
  static boolean isFailedFsync(@Nullable Throwable error) {
    return error instanceof ForceFailedException;
  }

  StorageException failure(IOException e) {
    return StorageException.of(files.path(segment), e);
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
