package io.sampo.storage.journal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Reads a WAL segment in order, as intact records and the holes between them. It maps no file,
 * because a checksum over an unreadable mapping crashes the JVM. Not thread-safe.
 *
 * <p>A payload may contain bytes that look like a record. So a record counts only at the position
 * that it names, and not inside a damaged record whose header still tells its length.
 */
final class WalSegmentReader {
  /** The usual size of a read. G1 treats twice this as a humongous object. */
  static final int WINDOW_BYTES = 256 << 10;

  /** The unit in which reads fail. */
  private static final int PAGE_BYTES = 4096;

  sealed interface Item permits LogRecord, WalHole {}

  /** Reads a range of a segment into a new little-endian buffer. */
  interface Source {
    ByteBuffer read(int segment, int offset, int length) throws IOException;
  }

  private final Source source;
  private final int windowBytes;
  private final int segment;
  private final int end;

  /** The errors of the unreadable pages, by page number. */
  private final NavigableMap<Integer, String> errors = new TreeMap<>();

  private ByteBuffer window = ByteBuffer.allocate(0);
  private int windowOffset;
  private int position = SegmentHeader.BYTES;

  /** Creates a reader of a whole segment. */
  WalSegmentReader(WalSegmentStore files, int segment) throws IOException {
    this(files::read, WINDOW_BYTES, new LogPosition(segment, (int) files.size(segment)));
  }

  /** Creates a reader of one segment up to {@code end}. */
  WalSegmentReader(Source source, int windowBytes, LogPosition end) {
    this.source = source;
    this.windowBytes = windowBytes;
    this.segment = end.segment();
    this.end = end.offset();
  }

  int segment() {
    return segment;
  }

  int end() {
    return end;
  }

  /** Continues at an offset at which a record was written. */
  WalSegmentReader seek(int offset) {
    position = offset;
    return this;
  }

  /** Returns the next record or hole, or {@code null} at the end. */
  @Nullable Item next() throws IOException {
    if (position >= end) {
      return null;
    }
    int at = position;
    var bytes = recordBytes(at);
    var problem = LogRecord.problem(bytes, segment, 0, at);
    if (problem == null) {
      position += bytes.limit();
      return LogRecord.at(bytes, 0);
    }
    position = endOfHole(at);
    return new WalHole(segment, at, position, errorIn(at, position).orElse(problem));
  }

  /** Returns true if a read error, which no crash can cause, is part of the hole. */
  boolean isUnreadable(WalHole hole) {
    return errorIn(hole.from(), hole.to()).isPresent();
  }

  /** Returns the damaged record that fills the hole, if its header is consistent with that. */
  Optional<LogRecord> soleRecord(WalHole hole) throws IOException {
    return declaredLength(hole.from()) == hole.to() - hole.from()
        ? Optional.of(LogRecord.at(recordBytes(hole.from()), 0)).filter(LogRecord::holdsItsTexts)
        : Optional.empty();
  }

  private int endOfHole(int at) throws IOException {
    int declaredEnd = (int) Math.min(end, (long) at + declaredLength(at));
    int next = findRecord(at + LogRecord.HEADER_BYTES);
    if (next >= declaredEnd
        || LogRecord.at(bytes(at, next - at), 0).isIntactWithLength(next - at)) {
      return next;
    }
    return findRecord(declaredEnd);
  }

  /** Returns the offset of the first intact record from this one on, or the end. */
  private int findRecord(int from) throws IOException {
    for (int at = from; at <= end - LogRecord.HEADER_BYTES; at++) {
      if (declaredLength(at) > 0 && LogRecord.problem(recordBytes(at), segment, 0, at) == null) {
        return at;
      }
    }
    return end;
  }

  /** Returns the length in a header that names this position, or 0 if there is no such header. */
  private int declaredLength(int at) throws IOException {
    if (end - at < LogRecord.HEADER_BYTES) {
      return 0;
    }
    int start = load(at, LogRecord.HEADER_BYTES);
    int length = window.getInt(start + LogRecord.AT_LENGTH);
    return window.getInt(start + LogRecord.AT_SEGMENT) == segment
            && window.getInt(start + LogRecord.AT_OFFSET) == at
            && length >= LogRecord.HEADER_BYTES
        ? length
        : 0;
  }

  private ByteBuffer recordBytes(int at) throws IOException {
    int length = declaredLength(at);
    return bytes(
        at, length > 0 && length <= end - at ? length : Math.min(LogRecord.HEADER_BYTES, end - at));
  }

  private ByteBuffer bytes(int at, int length) throws IOException {
    int start = load(at, length);
    return window.slice(start, length).order(ByteOrder.LITTLE_ENDIAN);
  }

  /** Moves the window over a range, and returns the index of the range in it. */
  private int load(int at, int length) throws IOException {
    if (at < windowOffset || at + length > windowOffset + window.limit()) {
      // The next header is included, so that a large record is not read twice.
      int bytes = Math.min(Math.max(length + LogRecord.HEADER_BYTES, windowBytes), end - at);
      try {
        window = source.read(segment, at, bytes);
      } catch (IOException _) {
        window = readPages(at, bytes);
      }
      windowOffset = at;
    }
    return at - windowOffset;
  }

  /** Reads a range page by page, and leaves zeros for the pages that fail. */
  private ByteBuffer readPages(int from, int length) throws IOException {
    var bytes = ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN);
    for (int at = from; at < from + length; at += PAGE_BYTES - at % PAGE_BYTES) {
      int part = Math.min(PAGE_BYTES - at % PAGE_BYTES, from + length - at);
      try {
        bytes.put(at - from, source.read(segment, at, part), 0, part);
      } catch (IOException e) {
        errors.put(at / PAGE_BYTES, WalSegmentStore.damageOf(e).orElseThrow(() -> e));
      }
    }
    return bytes;
  }

  private Optional<String> errorIn(int from, int to) {
    return errors.subMap(from / PAGE_BYTES, Math.ceilDiv(to, PAGE_BYTES)).values().stream()
        .findFirst();
  }
}
