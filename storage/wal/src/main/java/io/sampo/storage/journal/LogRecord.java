package io.sampo.storage.journal;

import io.sampo.storage.hash.Crc32c;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A view of one WAL record within its segment's bytes. Numbers are little-endian.
 *
 * <pre>
 *  0  CRC32C of all that follows               32  serializer id
 *  4  magic                                    36  offset in this segment below which the log
 *  8  length of the whole record                   was durable when this record was written
 * 12  kind: 1 event, 2 deletion                40  timestamp, or highest sequence number at the
 * 13  flags: 1 = the next record belongs to        time of a deletion
 *     the same atomic write, 2 = a copy        48  lengths of persistence id, serializer
 * 14  zero                                         manifest, event manifest, writer (2 each)
 * 16  sequence number, or deleted up to        56  these four strings in UTF-8, then the body
 * 24  number of the segment
 * 28  own offset in it
 * </pre>
 *
 * A deletion's body is the first sequence number (8 bytes) retained as history; without a body
 * nothing is retained. Zeros follow it if the record has replaced an event.
 *
 * <p>The record's own location and durable offset distinguish a torn write from corruption: bytes
 * below any later record's durable offset had been fsynced.
 */
final class LogRecord implements WalSegmentReader.Item {
  static final int HEADER_BYTES = 56;
  static final int MAGIC = 0x3152_4A53;

  static final int AT_CRC = 0;
  static final int AT_MAGIC = 4;
  static final int AT_LENGTH = 8;
  static final int AT_KIND = 12;
  static final int AT_FLAGS = 13;
  static final int AT_SEQUENCE = 16;
  static final int AT_SEGMENT = 24;
  static final int AT_OFFSET = 28;
  static final int AT_SERIALIZER = 32;
  static final int AT_FORCED = 36;
  static final int AT_TIME = 40;
  static final int AT_TEXTS = 48;

  static final int KIND_EVENT = 1;
  static final int KIND_DELETION = 2;
  static final int FLAG_MORE = 1;
  static final int FLAG_COPY = 2;

  private final ByteBuffer file;
  private final int start;

  private LogRecord(ByteBuffer file, int start) {
    this.file = file;
    this.start = start;
  }

  /** Returns the WAL record at offset {@code start}, without validating it. */
  static LogRecord at(ByteBuffer file, int start) {
    return new LogRecord(file, start);
  }

  /**
   * Describes the defect of the WAL record at buffer index {@code start}, or returns {@code null}.
   * {@code offset} is the record's position in its segment file.
   */
  static @Nullable String problem(ByteBuffer file, int segment, int start, int offset) {
    int room = file.limit() - start;
    if (room < HEADER_BYTES) {
      return "%d bytes are too few for a record".formatted(room);
    }
    if (file.getInt(start + AT_MAGIC) != MAGIC) {
      return "no record starts here";
    }
    int length = file.getInt(start + AT_LENGTH);
    if (length < HEADER_BYTES || length > room) {
      return "a record of %d bytes does not fit here".formatted(length);
    }
    if (file.getInt(start + AT_CRC) != checksum(file, start, length)) {
      return "the checksum of the record does not match";
    }
    if (file.getInt(start + AT_SEGMENT) != segment || file.getInt(start + AT_OFFSET) != offset) {
      return "the record was written for another position";
    }
    int kind = file.get(start + AT_KIND);
    if (kind != KIND_EVENT && kind != KIND_DELETION) {
      return "record kind %d is not known to this build".formatted(kind);
    }
    return null;
  }

  static int checksum(ByteBuffer file, int start, int length) {
    return Crc32c.of(file.slice(start + AT_MAGIC, length - AT_MAGIC));
  }

  /** Returns true if nothing but the length is damaged, and this is the right one. */
  boolean isIntactWithLength(int length) {
    var field = ByteBuffer.allocate(Integer.BYTES).order(ByteOrder.LITTLE_ENDIAN).putInt(length);
    return isIntactWith(AT_LENGTH, field.array(), length);
  }

  /** Returns true if nothing but the persistence id is damaged, and this is the right one. */
  boolean isIntactWithId(String persistenceId) {
    var id = persistenceId.getBytes(StandardCharsets.UTF_8);
    if (HEADER_BYTES + id.length > length()) {
      return false;
    }
    var fields =
        ByteBuffer.allocate(HEADER_BYTES - AT_TEXTS + id.length).order(ByteOrder.LITTLE_ENDIAN);
    fields.putLong(file.getLong(start + AT_TEXTS)).put(id).putShort(0, (short) id.length);
    return isIntactWith(AT_TEXTS, fields.array(), length());
  }

  private boolean isIntactWith(int at, byte[] replacement, int length) {
    int rest = at + replacement.length;
    var crc = new CRC32C();
    crc.update(file.slice(start + AT_MAGIC, at - AT_MAGIC));
    crc.update(replacement);
    crc.update(file.slice(start + rest, length - rest));
    return (int) crc.getValue() == crc();
  }

  /** Returns true if the strings of a damaged record can be read. */
  boolean holdsItsTexts() {
    return HEADER_BYTES + textOffset(4) <= length();
  }

  RecordLocation location() {
    return new RecordLocation(
        file.getInt(start + AT_SEGMENT), file.getInt(start + AT_OFFSET), length());
  }

  /** Returns true if compaction wrote the record, so that it may follow later events. */
  boolean isCopy() {
    return (file.get(start + AT_FLAGS) & FLAG_COPY) != 0;
  }

  int length() {
    return file.getInt(start + AT_LENGTH);
  }

  int crc() {
    return file.getInt(start + AT_CRC);
  }

  boolean isEvent() {
    return file.get(start + AT_KIND) == KIND_EVENT;
  }

  boolean hasMore() {
    return (file.get(start + AT_FLAGS) & FLAG_MORE) != 0;
  }

  long sequenceNumber() {
    return file.getLong(start + AT_SEQUENCE);
  }

  /** Returns the replica's highest sequence number at the time of this WAL truncation record. */
  long highest() {
    return file.getLong(start + AT_TIME);
  }

  /**
   * Returns the lowest sequence number that stays readable after this WAL truncation record.
   * Truncated events from that number on are retained for lagging replicas.
   */
  long retainedFrom() {
    var body = body();
    return body.remaining() < Long.BYTES ? sequenceNumber() + 1 : body.getLong(0);
  }

  boolean isEvent(String pid, long sequenceNumber) {
    return isEvent() && sequenceNumber() == sequenceNumber && persistenceId().equals(pid);
  }

  int forcedOffset() {
    return file.getInt(start + AT_FORCED);
  }

  String persistenceId() {
    return text(0);
  }

  EventSerializationMetadata meta() {
    return new EventSerializationMetadata(
        file.getInt(start + AT_SERIALIZER),
        text(1),
        text(2),
        text(3),
        file.getLong(start + AT_TIME));
  }

  /** Returns the serialized event, little-endian. */
  ByteBuffer body() {
    int at = HEADER_BYTES + textOffset(4);
    return file.slice(start + at, length() - at).order(file.order());
  }

  ByteBuffer bytes() {
    return file.slice(start, length());
  }

  private String text(int number) {
    var bytes = new byte[textLength(number)];
    file.get(start + HEADER_BYTES + textOffset(number), bytes);
    return new String(bytes, StandardCharsets.UTF_8);
  }

  private int textOffset(int number) {
    int offset = 0;
    for (int i = 0; i < number; i++) {
      offset += textLength(i);
    }
    return offset;
  }

  private int textLength(int number) {
    return file.getShort(start + AT_TEXTS + number * Short.BYTES) & 0xFFFF;
  }
}
