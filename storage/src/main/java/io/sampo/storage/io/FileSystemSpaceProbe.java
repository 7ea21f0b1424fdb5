package io.sampo.storage.io;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;

/** Queries the free space of a directory's file system, with one system call per query. */
public final class FileSystemSpaceProbe {
  private final Path folder;
  private final FileStore store;

  private FileSystemSpaceProbe(Path folder, FileStore store) {
    this.folder = folder;
    this.store = store;
  }

  /** Creates a free space probe for the file system of an existing directory. */
  public static FileSystemSpaceProbe of(Path folder) {
    try {
      return new FileSystemSpaceProbe(folder, Files.getFileStore(folder));
    } catch (IOException e) {
      throw new StorageException(new StorageFailure.Lost(folder, e.toString()), e);
    }
  }

  /** Returns the bytes available to this process. */
  public long usableBytes() {
    try {
      return store.getUsableSpace();
    } catch (IOException e) {
      throw new StorageException(new StorageFailure.Lost(folder, e.toString()), e);
    }
  }

  /** Returns the size of the file system in bytes. */
  public long totalBytes() {
    try {
      return store.getTotalSpace();
    } catch (IOException e) {
      throw new StorageException(new StorageFailure.Lost(folder, e.toString()), e);
    }
  }
}
