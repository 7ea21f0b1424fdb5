package io.sampo.storage.io;

import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;

/** Queries the free space of a directory's file system, with one system call per query. */
record FileSystemSpaceProbe(Path folder, FileStore store) implements DiskBudget.Volume {
  /** Creates a free space probe for the file system of an existing directory. */
  static FileSystemSpaceProbe of(Path folder) {
    return FileCalls.get(
        folder, () -> new FileSystemSpaceProbe(folder, Files.getFileStore(folder)));
  }

  boolean isSameVolume(DiskBudget.Volume other) {
    return other instanceof FileSystemSpaceProbe probe && store.equals(probe.store);
  }

  @Override
  public long usedBytes() {
    return FileCalls.get(folder, () -> store.getTotalSpace() - store.getUnallocatedSpace());
  }

  @Override
  public long usableBytes() {
    return FileCalls.get(folder, store::getUsableSpace);
  }

  @Override
  public long totalBytes() {
    return FileCalls.get(folder, store::getTotalSpace);
  }
}
