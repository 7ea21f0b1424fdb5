package io.sampo.storage.io;

import io.sampo.storage.memory.HugePageAllocator;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * A growing file's CRC32C checksums, one per {@link FileLengthAndChecksums#BLOCK}. Not thread-safe.
 */
final class Checksums {
  /** Read buffer size, small enough to stay in the CPU cache until it is checksummed. */
  static final int CHUNK = 256 << 10;

  /** Read-ahead size, small enough to stay in the page cache until it is read. */
  private static final long READ_AHEAD_BYTES = 32L << 20;

  private final List<Integer> full = new ArrayList<>();
  private final CRC32C last = new CRC32C();
  private int inLast;

  /** Reads a file and returns its checksums. Throws if they differ from {@code extent}'s. */
  static Checksums verify(DiskFile file, FileLengthAndChecksums extent) {
    var length = extent.lengthBytes();
    requireLength(file, length);
    var checksums = new Checksums();
    var buffer = ByteBuffer.allocateDirect((int) Math.min(CHUNK, Math.max(length, 1)));
    for (long at = 0; at < length; at += buffer.limit()) {
      if (at % READ_AHEAD_BYTES == 0 && length >= HugePageAllocator.SIZE) {
        file.fetch(at, Math.min(READ_AHEAD_BYTES, length - at));
      }
      buffer.clear().limit((int) Math.min(buffer.capacity(), length - at));
      read(file, buffer, at);
      checksums.update(buffer.flip());
      if (!checksums.isLastBlockGood(extent)) {
        throw damaged(file.path(), checksums.full.size() - 1);
      }
    }
    if (!checksums.values().equals(extent.blockCrcs())) {
      throw damaged(file.path(), extent.blockCrcs().size() - 1);
    }
    return checksums;
  }

  /** Fills a buffer. Bytes that the device cannot read make the file corrupt. */
  static void read(DiskFile file, ByteBuffer into, long offsetBytes) {
    try {
      file.read(into, offsetBytes);
    } catch (StorageException e) {
      if (e.failure() instanceof StorageFailure.Lost lost) {
        throw new StorageException(
            new StorageFailure.Corrupt(file.path(), offsetBytes, lost.detail()), e);
      }
      throw e;
    }
  }

  static void requireLength(DiskFile file, long length) {
    if (file.size() < length) {
      throw StorageException.corrupt(
          file.path(), file.size(), "the file should have " + length + " bytes");
    }
  }

  /**
   * Verifies the complete blocks of a partial file against {@code extent}, and returns the
   * checksums of the blocks before the first mismatch.
   */
  static Checksums ofGoodBlocks(DiskFile file, FileLengthAndChecksums extent) {
    var checksums = new Checksums();
    long whole =
        Math.min(file.size(), extent.lengthBytes())
            / FileLengthAndChecksums.BLOCK
            * FileLengthAndChecksums.BLOCK;
    var buffer = ByteBuffer.allocateDirect((int) Math.min(CHUNK, whole));
    for (long at = 0; at < whole; at += CHUNK) {
      file.read(buffer.clear(), at);
      checksums.update(buffer.flip());
      if (!checksums.isLastBlockGood(extent)) {
        checksums.dropLastBlock();
        return checksums;
      }
    }
    return checksums;
  }

  /** Returns false if a block has just been completed and its checksum does not match. */
  boolean isLastBlockGood(FileLengthAndChecksums extent) {
    var block = full.size() - 1;
    return inLast != 0 || block < 0 || full.get(block).equals(extent.blockCrcs().get(block));
  }

  void dropLastBlock() {
    full.removeLast();
  }

  static StorageException damaged(Path file, int block) {
    return new StorageException(StorageFailure.Corrupt.inBlock(file, block, "checksum mismatch"));
  }

  List<Integer> values() {
    if (inLast == 0) {
      return List.copyOf(full);
    }
    var all = new ArrayList<>(full);
    all.add((int) last.getValue());
    return all;
  }

  /** Consumes the buffer's remaining bytes and adds them to the checksums. */
  void update(ByteBuffer bytes) {
    var limit = bytes.limit();
    while (bytes.position() < limit) {
      var part = Math.min(limit - bytes.position(), FileLengthAndChecksums.BLOCK - inLast);
      bytes.limit(bytes.position() + part);
      last.update(bytes);
      bytes.limit(limit);
      inLast += part;
      if (inLast == FileLengthAndChecksums.BLOCK) {
        full.add((int) last.getValue());
        last.reset();
        inLast = 0;
      }
    }
  }
}
