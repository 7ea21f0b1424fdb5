package io.sampo.node.startup;

import io.sampo.storage.io.DiskBudget;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.StorageException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An exclusive file lock on the storage directory. The operating system releases it when the
 * process ends, even after a crash.
 */
public final class StorageLock implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(StorageLock.class);
  private static final String NAME = ".lock";
  private static final int PID_BYTES = 20; // room for a long in decimal

  private final FileChannel channel;

  private StorageLock(FileChannel channel) {
    this.channel = channel;
  }

  /**
   * Locks the storage directory, creating it if needed. If the directory contains Qdrant's data,
   * fails without modifying it.
   */
  public static StorageLock take(Path folder) throws StartFailure {
    try {
      QdrantStorageDetector.reject(folder);
      LocalDisk.INSTANCE.createFolder(folder);
      var budget = DiskBudget.open(folder);
      var _ = budget.room(DiskBudget.Use.DELETION); // frees ballast for a start on a full disk
      var channel =
          FileChannel.open(
              folder.resolve(NAME),
              StandardOpenOption.CREATE,
              StandardOpenOption.READ,
              StandardOpenOption.WRITE);
      try {
        lock(folder, channel);
        FileSystemCheck.warnIfUnfit(folder);
        budget.maintain();
        return new StorageLock(channel);
      } catch (StartFailure | IOException | StorageException e) {
        channel.close();
        throw e;
      }
    } catch (StorageException e) {
      throw unusable(folder, e.getCause() == null ? e : e.getCause());
    } catch (IOException e) {
      throw unusable(folder, e);
    }
  }

  private static void lock(Path folder, FileChannel channel) throws StartFailure, IOException {
    if (channel.tryLock() == null) {
      var owner = read(channel);
      throw new StartFailure(
          "storage folder %s is in use by another process%s: stop it, or give this one its own storage.storage_path"
              .formatted(folder, owner.isEmpty() ? "" : " (" + owner + ")"));
    }
    channel.truncate(0);
    channel.write(
        StandardCharsets.US_ASCII.encode(Long.toString(ProcessHandle.current().pid())), 0);
  }

  private static StartFailure unusable(Path folder, Throwable cause) {
    return new StartFailure("storage folder %s cannot be used: %s".formatted(folder, cause), cause);
  }

  private static String read(FileChannel channel) throws IOException {
    var bytes = ByteBuffer.allocate(PID_BYTES);
    channel.read(bytes, 0);
    return StandardCharsets.US_ASCII.decode(bytes.flip()).toString();
  }

  @Override
  public void close() {
    try {
      channel.close();
    } catch (IOException e) {
      LOG.warn("Cannot release the storage folder's lock", e);
    }
  }
}
