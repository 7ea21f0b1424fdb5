package io.sampo.storage.keyvalue;

import static io.sampo.storage.keyvalue.LevelDbCoding.varint;

import io.sampo.storage.io.StorageException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.function.BiConsumer;
import java.util.function.ObjLongConsumer;

/**
 * Reads an uncompressed LevelDB table. Its footer points to an index block, whose values point to
 * the data blocks. A type byte and a checksum follow each block.
 */
final class LevelDbTable {
  private static final int FOOTER_BYTES = 48;
  private static final long MAGIC = 0xdb47_7524_8b80_fb57L;
  private static final int TRAILER_BYTES = 1 + Integer.BYTES;

  private final Path file;
  private final byte[] content;
  private final ByteBuffer table;

  LevelDbTable(Path file, byte[] content) {
    this.file = file;
    this.content = content;
    table = LevelDbCoding.wrap(content);
  }

  /** Visits each change, with LevelDB's sequence number for it. */
  void read(ObjLongConsumer<KeyValueBatch.Change> changes) {
    int size = table.limit();
    if (size < FOOTER_BYTES || table.getLong(size - Long.BYTES) != MAGIC) {
      throw StorageException.corrupt(file, size, "the table has no footer");
    }
    var footer = table.slice(size - FOOTER_BYTES, FOOTER_BYTES);
    readBlock(footer, (_, _) -> {}); // the index of filters, of which there are none
    readBlock(footer, (_, pointer) -> readDataBlock(ByteBuffer.wrap(pointer), changes));
  }

  private void readDataBlock(ByteBuffer pointer, ObjLongConsumer<KeyValueBatch.Change> changes) {
    readBlock(
        pointer,
        (key, value) -> {
          int length = key.length - Long.BYTES;
          long numberAndType = LevelDbCoding.wrap(key).getLong(length);
          boolean isPut = (byte) numberAndType == LevelDbCoding.PUT;
          changes.accept(
              new KeyValueBatch.Change(Arrays.copyOf(key, length), isPut ? value : null),
              numberAndType >>> Byte.SIZE);
        });
  }

  private void readBlock(ByteBuffer pointer, BiConsumer<byte[], byte[]> entries) {
    var block = verifiedEntries(varint(pointer), varint(pointer));
    var key = new byte[0];
    while (block.hasRemaining()) {
      int sharedBytes = (int) varint(block);
      int ownBytes = (int) varint(block);
      long valueBytes = varint(block);
      key = Arrays.copyOf(key, sharedBytes + ownBytes);
      block.get(key, sharedBytes, ownBytes);
      entries.accept(key, LevelDbCoding.bytes(block, valueBytes));
    }
  }

  /** Returns a block without the list of restart points at its end. */
  private ByteBuffer verifiedEntries(long offset, long length) {
    if (offset < 0 || length < Integer.BYTES || length > table.limit() - TRAILER_BYTES - offset) {
      throw StorageException.corrupt(
          file, table.limit() - FOOTER_BYTES, "the footer points to no block");
    }
    int start = (int) offset;
    int end = (int) (offset + length);
    if (LevelDbCoding.checksum(content, start, end + 1 - start) != table.getInt(end + 1)) {
      throw StorageException.corrupt(file, offset, "a block does not match its checksum");
    }
    int restarts = table.getInt(end - Integer.BYTES);
    return table.slice(start, end - start - (restarts + 1) * Integer.BYTES);
  }
}
