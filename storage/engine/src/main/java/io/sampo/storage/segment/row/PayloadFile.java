package io.sampo.storage.segment.row;

import static io.sampo.storage.io.LittleEndian.LONG;

import io.sampo.storage.hash.Crc32c;
import io.sampo.storage.io.AppendFile;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.WriteBuffer;
import io.sampo.storage.model.Payload;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Objects;
import java.util.zip.CRC32C;

/**
 * A segment's payload file. Each record holds a 4-byte length, a 4-byte CRC32C, the CBOR payload
 * and optional {@link io.sampo.storage.segment.field.FieldWriteTimestamps}. An empty record takes
 * no space. One writer thread, any number of readers.
 */
public record PayloadFile(AppendFile file) {
  private static final int HEADER = 8;
  private static final long CHUNK = 16L << 20;

  public PayloadFile(AppendFile.Opener files, String name) {
    this(files.open(name, CHUNK));
  }

  /** Returns the size in bytes of a payload plus its encoded per-field write timestamps. */
  public static int length(Payload payload, byte[] fieldTimestamps) {
    return payload.isEmpty() && fieldTimestamps.length == 0
        ? 0
        : payload.cbor().length + fieldTimestamps.length;
  }

  /** Returns the on-disk size of a record of this length, including its header. */
  public static long storedBytes(int length) {
    return length == 0 ? 0 : HEADER + length;
  }

  /**
   * Appends a payload record to a write batch.
   *
   * @param fieldTimestamps the encoded per-field write timestamps, or an empty array
   */
  public static void put(WriteBuffer batch, Payload payload, byte[] fieldTimestamps) {
    var length = length(payload, fieldTimestamps);
    if (length == 0) {
      return;
    }
    var bytes = payload.cbor();
    var crc = new CRC32C();
    crc.update(bytes, 0, bytes.length);
    crc.update(fieldTimestamps, 0, fieldTimestamps.length);
    batch.putInt(length);
    batch.putInt((int) crc.getValue());
    batch.putBytes(bytes);
    if (fieldTimestamps.length > 0) {
      batch.putBytes(fieldTimestamps);
    }
  }

  /** Reads the record at {@code offsetBytes} and verifies its checksum. */
  public byte[] read(long offsetBytes, int length) {
    Objects.checkFromIndexSize(offsetBytes + HEADER, length, file.lengthBytes());
    var bytes = new byte[length];
    file.read(offsetBytes + HEADER, bytes);
    var expected = (long) Crc32c.of(bytes) << Integer.SIZE | length;
    if (header(offsetBytes) != expected) {
      throw StorageException.corrupt(file.path(), offsetBytes, "a payload's checksum differs");
    }
    return bytes;
  }

  /** Reads a record header: the length in the low 32 bits, the checksum in the high 32 bits. */
  private long header(long offsetBytes) {
    var inChunk = offsetBytes % CHUNK;
    if (inChunk <= CHUNK - HEADER) {
      return file.chunk((int) (offsetBytes / CHUNK)).get(LONG, inChunk);
    }
    var header = new byte[HEADER];
    file.read(offsetBytes, header);
    return ByteBuffer.wrap(header).order(ByteOrder.LITTLE_ENDIAN).getLong();
  }
}
