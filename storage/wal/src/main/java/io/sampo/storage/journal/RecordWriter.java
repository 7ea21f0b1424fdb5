package io.sampo.storage.journal;

import java.nio.BufferOverflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/**
 * Encodes WAL records at a buffer's position. Throws {@link BufferOverflowException} if a record
 * does not fit; the caller then restores the position.
 */
final class RecordWriter {
  private RecordWriter() {}

  /** Maximum UTF-8 length of a string in a record. */
  private static final int MAX_TEXT_BYTES = 0xFFFF;

  /**
   * The destination of a record.
   *
   * @param segment the segment number
   * @param bufferOffset segment offset of the buffer's first byte
   * @param forcedOffset segment offset below which the log is durable
   */
  record RecordDestination(int segment, int bufferOffset, int forcedOffset) {}

  static RecordLocation event(
      ByteBuffer out, RecordDestination place, WalSerializableEvent event, boolean more)
      throws Exception {
    var meta = event.meta();
    int start = begin(out);
    texts(
        out,
        start,
        event.persistenceId(),
        meta.serializerManifest(),
        meta.eventManifest(),
        meta.writerUuid());
    var body = out.slice().order(ByteOrder.LITTLE_ENDIAN);
    event.writeBody(body);
    out.position(out.position() + body.position());
    out.put(start + LogRecord.AT_KIND, (byte) LogRecord.KIND_EVENT);
    out.put(start + LogRecord.AT_FLAGS, (byte) (more ? LogRecord.FLAG_MORE : 0));
    out.putLong(start + LogRecord.AT_SEQUENCE, event.sequenceNumber());
    out.putInt(start + LogRecord.AT_SERIALIZER, meta.serializerId());
    out.putLong(start + LogRecord.AT_TIME, meta.timestampMillis());
    return seal(out, place, start);
  }

  /**
   * Writes a deletion record to the WAL buffer.
   *
   * @param upTo the last sequence number to delete
   * @param highest the highest sequence number written so far
   * @param keptFrom the first sequence number that stays readable for replica catch-up
   */
  static RecordLocation deletion(
      ByteBuffer out,
      RecordDestination place,
      String persistenceId,
      long upTo,
      long highest,
      long keptFrom) {
    int start = begin(out);
    texts(out, start, persistenceId, "", "", "");
    out.putLong(keptFrom);
    out.put(start + LogRecord.AT_KIND, (byte) LogRecord.KIND_DELETION);
    out.put(start + LogRecord.AT_FLAGS, (byte) 0);
    out.putLong(start + LogRecord.AT_SEQUENCE, upTo);
    out.putInt(start + LogRecord.AT_SERIALIZER, 0);
    out.putLong(start + LogRecord.AT_TIME, highest);
    return seal(out, place, start);
  }

  /** Copies a WAL record to {@code out}, updating its header to the new position {@code place}. */
  static RecordLocation copy(ByteBuffer out, RecordDestination place, LogRecord original) {
    int start = out.position();
    out.put(original.bytes());
    out.put(start + LogRecord.AT_FLAGS, (byte) LogRecord.FLAG_COPY);
    return seal(out, place, start);
  }

  /**
   * Turns the event at {@code start} into a deletion record of the same length, which says that the
   * replica's events up to this one are gone. Only its persistence id and its header remain.
   */
  static void erase(ByteBuffer bytes, int start, int length) {
    var event = LogRecord.at(bytes, start);
    long number = event.sequenceNumber();
    int idBytes = Short.toUnsignedInt(bytes.getShort(start + LogRecord.AT_TEXTS));
    int body = start + LogRecord.HEADER_BYTES + idBytes;
    bytes.put(body, new byte[start + length - body]);
    if (start + length - body >= Long.BYTES) {
      bytes.putLong(body, number + 1);
    }
    bytes.put(start + LogRecord.AT_KIND, (byte) LogRecord.KIND_DELETION);
    bytes.put(start + LogRecord.AT_FLAGS, (byte) (event.isCopy() ? LogRecord.FLAG_COPY : 0));
    bytes.putInt(start + LogRecord.AT_SERIALIZER, 0);
    bytes.putLong(start + LogRecord.AT_TIME, number);
    bytes.putLong(start + LogRecord.AT_TEXTS, idBytes); // the other three strings become empty
    bytes.putInt(start + LogRecord.AT_CRC, LogRecord.checksum(bytes, start, length));
  }

  private static int begin(ByteBuffer out) {
    int start = out.position();
    if (out.remaining() < LogRecord.HEADER_BYTES) {
      throw new BufferOverflowException();
    }
    out.position(start + LogRecord.HEADER_BYTES);
    return start;
  }

  private static void texts(ByteBuffer out, int start, String... texts) {
    for (int i = 0; i < texts.length; i++) {
      var bytes = texts[i].getBytes(StandardCharsets.UTF_8);
      if (bytes.length > MAX_TEXT_BYTES) {
        throw new IllegalArgumentException(
            "a name of %d bytes is too long".formatted(bytes.length));
      }
      out.putShort(start + LogRecord.AT_TEXTS + i * Short.BYTES, (short) bytes.length);
      out.put(bytes);
    }
  }

  private static RecordLocation seal(ByteBuffer out, RecordDestination place, int start) {
    int length = out.position() - start;
    int offset = place.bufferOffset() + start;
    out.putInt(start + LogRecord.AT_MAGIC, LogRecord.MAGIC);
    out.putInt(start + LogRecord.AT_LENGTH, length);
    out.putShort(start + LogRecord.AT_FLAGS + 1, (short) 0);
    out.putInt(start + LogRecord.AT_SEGMENT, place.segment());
    out.putInt(start + LogRecord.AT_OFFSET, offset);
    out.putInt(start + LogRecord.AT_FORCED, place.forcedOffset());
    out.putInt(start + LogRecord.AT_CRC, LogRecord.checksum(out, start, length));
    return new RecordLocation(place.segment(), offset, length);
  }
}
