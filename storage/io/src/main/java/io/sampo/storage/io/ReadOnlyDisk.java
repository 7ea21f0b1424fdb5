package io.sampo.storage.io;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

/**
 * A view of the local disk for inspecting files that a shard may be appending to. Opening a segment
 * truncates and extends its files, which this view ignores. Closing it ends its mappings.
 */
public final class ReadOnlyDisk implements Disk, AutoCloseable {
  private static final Disk DISK = LocalDisk.INSTANCE;

  private final Arena mappings = Arena.ofShared();

  @Override
  public DiskFile open(Path file) {
    return new ReadOnlyFile(DISK.open(file), mappings);
  }

  @Override
  public void unshare(Path file, long lengthBytes) {}

  @Override
  public boolean isReadOnly() {
    return true;
  }

  @Override
  public boolean exists(Path file) {
    return DISK.exists(file);
  }

  @Override
  public byte[] read(Path file) {
    return DISK.read(file);
  }

  @Override
  public List<String> list(Path folder) {
    return DISK.list(folder);
  }

  @Override
  public DiskFile create(Path file) {
    throw readOnly(file);
  }

  @Override
  public MemorySegment scratch(Path file, long bytes, Arena arena) {
    throw readOnly(file);
  }

  @Override
  public void replace(Path file, byte[] content) {
    throw readOnly(file);
  }

  @Override
  public void replaceWithoutSync(Path file, byte[] content) {
    throw readOnly(file);
  }

  @Override
  public void createFolder(Path folder) {
    throw readOnly(folder);
  }

  @Override
  public void forceFolder(Path folder) {
    throw readOnly(folder);
  }

  @Override
  public void delete(Path path) {
    throw readOnly(path);
  }

  private static IllegalStateException readOnly(Path path) {
    return new IllegalStateException(path + " is open only for reading");
  }

  @Override
  public void close() {
    mappings.close();
  }

  private record ReadOnlyFile(DiskFile file, Arena mappings) implements DiskFile {
    @Override
    public Path path() {
      return file.path();
    }

    @Override
    public long size() {
      return file.size();
    }

    @Override
    public void read(ByteBuffer into, long offsetBytes) {
      file.read(into, offsetBytes);
    }

    /** Maps the part of the range that the file has. */
    @Override
    public MemorySegment map(long offsetBytes, long lengthBytes) {
      long end = Math.min(offsetBytes + lengthBytes, size());
      return ImmutableFileOperations.map(path(), end, mappings).asSlice(offsetBytes);
    }

    @Override
    public void write(ByteBuffer from, long offsetBytes) {
      throw readOnly(path());
    }

    @Override
    public void fetch(long offsetBytes, long lengthBytes) {}

    @Override
    public void force() {}

    @Override
    public void truncate(long sizeBytes) {}

    @Override
    public void close() {
      file.close();
    }
  }
}
