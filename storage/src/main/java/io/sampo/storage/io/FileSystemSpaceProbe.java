package io.sampo.storage.io;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;

/** Queries the free space of a directory's file system, with one system call per query. */
final class FileSystemSpaceProbe implements DiskBudget.Volume {
  private final Path folder;
  private final FileStore store;

  private FileSystemSpaceProbe(Path folder, FileStore store) {
    this.folder = folder;
    this.store = store;
  }

  /** Creates a free space probe for the file system of an existing directory. */
  static FileSystemSpaceProbe of(Path folder) {
    try {
      return new FileSystemSpaceProbe(folder, Files.getFileStore(folder));
    } catch (IOException e) {
      throw new StorageException(new StorageFailure.Lost(folder, e.toString()), e);
    }
  }

  boolean isSameVolume(DiskBudget.Volume other) {
    return other instanceof FileSystemSpaceProbe probe && store.equals(probe.store);
  }

  @Override
  public long usedBytes() {
    try {
      return store.getTotalSpace() - store.getUnallocatedSpace();
    } catch (IOException e) {
      throw new StorageException(new StorageFailure.Lost(folder, e.toString()), e);
    }
  }

  @Override
  public long usableBytes() {
    try {
      return store.getUsableSpace();
    } catch (IOException e) {
      throw new StorageException(new StorageFailure.Lost(folder, e.toString()), e);
    }
  }

  @Override
  public long totalBytes() {
    try {
      return store.getTotalSpace();
    } catch (IOException e) {
      throw new StorageException(new StorageFailure.Lost(folder, e.toString()), e);
    }
  }
}
