package io.sampo.storage.keyvalue;

import io.sampo.storage.io.Disk;
import io.sampo.storage.io.ImmutableFileOperations;
import io.sampo.storage.io.StorageException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Objects;

/** Reads a file from its start, past the page cache, which would hide a bad sector. */
final class UncachedInput {
  private static final int CHUNK_BYTES = 1 << 20;

  private final Disk disk;
  private final Path file;
  private final long sizeBytes;
  private final ByteBuffer chunk;
  private long position;

  UncachedInput(Disk disk, Path file) {
    if (!disk.exists(file)) {
      throw StorageException.corrupt(file, 0, "the file is missing");
    }
    this.disk = disk;
    this.file = file;
    sizeBytes = ImmutableFileOperations.size(file);
    chunk = ByteBuffer.allocate((int) Math.min(CHUNK_BYTES, sizeBytes)).flip();
  }

  static byte[] readAll(Disk disk, Path file) {
    var input = new UncachedInput(disk, file);
    return input.read(Math.toIntExact(input.remaining()));
  }

  long position() {
    return position;
  }

  long remaining() {
    return sizeBytes - position;
  }

  byte[] read(int lengthBytes) {
    var bytes = new byte[lengthBytes];
    Objects.checkFromIndexSize(position, lengthBytes, sizeBytes);
    for (int done = 0; done < lengthBytes; ) {
      if (!chunk.hasRemaining()) {
        disk.readUncached(file, position, Math.min(CHUNK_BYTES, remaining()), chunk.clear()::put);
        chunk.flip();
      }
      int step = Math.min(chunk.remaining(), lengthBytes - done);
      chunk.get(bytes, done, step);
      done += step;
      position += step;
    }
    return bytes;
  }
}
