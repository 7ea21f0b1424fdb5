package io.sampo.storage.io;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** An empty file whose lock excludes other users of a folder, in this process and in others. */
public final class LockFile {
  private LockFile() {}

  /** Holds the lock until the result is closed. Throws {@link StorageException} if it is taken. */
  public static Closeable acquire(Path file) {
    try {
      var channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
      boolean isLocked = false;
      try {
        isLocked = channel.tryLock() != null;
      } catch (OverlappingFileLockException _) {
        // This process has the lock already.
      } finally {
        if (!isLocked) {
          channel.close();
        }
      }
      if (!isLocked) {
        throw StorageException.unavailable(file, "its folder is in use");
      }
      return channel;
    } catch (IOException e) {
      throw StorageException.of(file, e);
    }
  }
}
