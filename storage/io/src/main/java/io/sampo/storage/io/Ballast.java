package io.sampo.storage.io;

import io.sampo.storage.hash.SplitMix64;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file that holds disk space for the day when the volume has none left. Its content means
 * nothing, and is random so that no file system or copying tool compresses it or makes it sparse.
 * Thread-safe.
 */
final class Ballast {
  static final String NAME = "disk_reserve";

  private static final Logger LOG = LoggerFactory.getLogger(Ballast.class);
  private static final Disk DISK = LocalDisk.INSTANCE;
  private static final int BLOCK_BYTES = 64 << 10;

  private final Path path;
  private volatile long bytes;

  private Ballast(Path path) {
    this.path = path;
    bytes = DISK.exists(path) ? ImmutableFileOperations.size(path) : 0;
  }

  /** Returns the ballast of a storage folder, which is empty if it has no file yet. */
  static Ballast in(Path folder) {
    return new Ballast(folder.resolve(NAME));
  }

  long bytes() {
    return bytes;
  }

  /** Writes what the file lacks, also if it was deleted by hand. */
  synchronized void growTo(long wantedBytes) {
    bytes = DISK.exists(path) ? ImmutableFileOperations.size(path) : 0;
    if (bytes >= wantedBytes) {
      return;
    }
    var block = ByteBuffer.allocate(BLOCK_BYTES);
    try (var file = bytes > 0 ? DISK.open(path) : DISK.create(path)) {
      while (bytes < wantedBytes) {
        long at = bytes;
        block.clear();
        while (block.hasRemaining()) {
          block.putLong(SplitMix64.mix(at + block.position()));
        }
        int length = (int) Math.min(BLOCK_BYTES, wantedBytes - at);
        file.write(block.flip().limit(length), at);
        bytes = at + length;
      }
    }
  }

  /** Frees the space beyond a length. If that fails, the caller only finds less room. */
  synchronized void shrinkTo(long wantedBytes) {
    long keptBytes = Math.max(0, wantedBytes);
    if (keptBytes >= bytes) {
      return;
    }
    try {
      if (keptBytes == 0) {
        DISK.delete(path);
      } else {
        try (var file = DISK.open(path)) {
          file.truncate(keptBytes);
        }
      }
      LOG.info("Freed {} bytes of {}", bytes - keptBytes, path);
      bytes = keptBytes;
    } catch (StorageException e) {
      LOG.warn("Cannot free the disk reserve: {}", e.getMessage());
      bytes = 0;
    }
  }
}
