package io.sampo.storage.keyvalue;

import io.sampo.storage.hash.Crc32c;
import io.sampo.storage.io.Disk;
import io.sampo.storage.io.ImmutableFileOperations;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The second copy of a {@link LevelDbStore}: one file of batches.
 *
 * <pre>
 * batch  = length of the changes, their CRC-32C, changes
 * change = key length, key, value length or -1 for a delete, value
 * </pre>
 */
record Mirror(Disk disk, Path file) implements StoreCopy.Source {
  private static final int HEADER_BYTES = 2 * Integer.BYTES;
  private static final int DELETE = -1;

  /** Stops at the first defect. The other parts of the store tell whether that is a torn write. */
  @Override
  public StoreCopy.End read(ObjLongConsumer<KeyValueBatch.Change> changes) {
    var input = new UncachedInput(disk, file);
    long sizeBytes = input.remaining();
    long end = 0;
    for (var batch = next(input); batch != null; batch = next(input)) {
      while (batch.hasRemaining()) {
        var key = LevelDbCoding.bytes(batch, batch.getInt());
        int length = batch.getInt();
        var value = length == DELETE ? null : LevelDbCoding.bytes(batch, length);
        changes.accept(new KeyValueBatch.Change(key, value), end + batch.position());
      }
      end = input.position();
    }
    return new StoreCopy.End(file, end, sizeBytes);
  }

  private static @Nullable ByteBuffer next(UncachedInput input) {
    if (input.remaining() < HEADER_BYTES) {
      return null;
    }
    var header = ByteBuffer.wrap(input.read(HEADER_BYTES));
    int length = header.getInt();
    if (length <= 0 || length > input.remaining()) {
      return null;
    }
    var changes = input.read(length);
    return checksum(changes, 0) == header.getInt() ? ByteBuffer.wrap(changes) : null;
  }

  long sizeBytes() {
    return ImmutableFileOperations.size(file);
  }

  /** Durably adds a batch, and returns the new size. */
  long append(List<KeyValueBatch.Change> batch) {
    try (var open = disk.open(file)) {
      open.write(encode(batch), open.size());
      open.force();
      return open.size();
    }
  }

  /** Drops a torn batch, and syncs what a killed process has left in the page cache. */
  void truncate(long sizeBytes) {
    try (var open = disk.open(file)) {
      open.truncate(sizeBytes);
      open.force();
    }
  }

  /** Atomically and durably replaces the file by the current entries of a copy. */
  void rewrite(StoreCopy from) {
    var unfinished = file.resolveSibling(file.getFileName() + ".new");
    try {
      try (var open = disk.create(unfinished)) {
        from.export(batch -> open.write(encode(batch), open.size()));
        open.force();
      }
      ImmutableFileOperations.rename(unfinished, file);
      disk.forceFolder(file.toAbsolutePath().resolveSibling(""));
    } finally {
      disk.delete(unfinished);
    }
  }

  private static ByteBuffer encode(List<KeyValueBatch.Change> batch) {
    int length =
        Math.toIntExact(KeyValueBatch.sizeBytes(batch) + 2L * Integer.BYTES * batch.size());
    var encoded = new byte[HEADER_BYTES + length];
    var bytes = ByteBuffer.wrap(encoded).position(HEADER_BYTES);
    for (var change : batch) {
      var value = change.value();
      bytes.putInt(change.key().length).put(change.key());
      if (value == null) {
        bytes.putInt(DELETE);
      } else {
        bytes.putInt(value.length).put(value);
      }
    }
    return bytes.rewind().putInt(length).putInt(checksum(encoded, HEADER_BYTES)).rewind();
  }

  private static int checksum(byte[] bytes, int from) {
    return Crc32c.of(bytes, from, bytes.length - from);
  }
}
