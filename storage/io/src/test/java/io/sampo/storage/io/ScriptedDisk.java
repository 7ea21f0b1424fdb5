package io.sampo.storage.io;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/** A wrapper of the local disk with a space limit and a hook before each fsync. */
public final class ScriptedDisk implements Disk {
  private DiskBudget budget = DiskBudget.UNLIMITED;
  private long roomBytes = Long.MAX_VALUE;
  private Consumer<Path> beforeForce = _ -> {};
  private Consumer<Path> onCreate = _ -> {};

  public void budget(DiskBudget budget) {
    this.budget = budget;
  }

  @Override
  public DiskBudget budget(Path path) {
    return budget;
  }

  /** Sets how many more bytes can be written. */
  public void room(long bytes) {
    roomBytes = bytes;
  }

  public void beforeForce(Consumer<Path> action) {
    beforeForce = action;
  }

  /** Sets a callback that receives each created file. */
  public void onCreate(Consumer<Path> action) {
    onCreate = action;
  }

  @Override
  public DiskFile create(Path file) {
    onCreate.accept(file);
    return new File(LocalDisk.INSTANCE.create(file));
  }

  @Override
  public DiskFile open(Path file) {
    return new File(LocalDisk.INSTANCE.open(file));
  }

  @Override
  public void unshare(Path file, long lengthBytes) {
    LocalDisk.INSTANCE.unshare(file, lengthBytes);
  }

  @Override
  public MemorySegment scratch(Path file, long bytes, Arena arena) {
    take(file, bytes);
    return LocalDisk.INSTANCE.scratch(file, bytes, arena);
  }

  @Override
  public boolean exists(Path file) {
    return LocalDisk.INSTANCE.exists(file);
  }

  @Override
  public byte[] read(Path file) {
    return LocalDisk.INSTANCE.read(file);
  }

  @Override
  public void replace(Path file, byte[] content) {
    take(file, content.length);
    LocalDisk.INSTANCE.replace(file, content);
  }

  @Override
  public void replaceWithoutSync(Path file, byte[] content) {
    take(file, content.length);
    LocalDisk.INSTANCE.replaceWithoutSync(file, content);
  }

  @Override
  public void createFolder(Path folder) {
    LocalDisk.INSTANCE.createFolder(folder);
  }

  @Override
  public void forceFolder(Path folder) {
    LocalDisk.INSTANCE.forceFolder(folder);
  }

  @Override
  public void delete(Path path) {
    LocalDisk.INSTANCE.delete(path);
  }

  @Override
  public List<String> list(Path folder) {
    return LocalDisk.INSTANCE.list(folder);
  }

  private void take(Path file, long bytes) {
    if (bytes > roomBytes) {
      roomBytes = 0;
      throw new StorageException(new StorageFailure.DiskFull(file, 0));
    }
    roomBytes -= bytes;
  }

  private final class File implements DiskFile {
    private final DiskFile file;

    File(DiskFile file) {
      this.file = file;
    }

    @Override
    public Path path() {
      return file.path();
    }

    @Override
    public long size() {
      return file.size();
    }

    /** Writes only the bytes that fit, as a full disk does. */
    @Override
    public void write(ByteBuffer from, long offsetBytes) {
      var fits = (int) Math.min(from.remaining(), roomBytes);
      var rest = from.remaining() - fits;
      file.write(from.duplicate().limit(from.position() + fits), offsetBytes);
      roomBytes -= fits;
      take(path(), rest);
      from.position(from.limit());
    }

    @Override
    public void read(ByteBuffer into, long offsetBytes) {
      file.read(into, offsetBytes);
    }

    @Override
    public MemorySegment map(long offsetBytes, long lengthBytes) {
      return file.map(offsetBytes, lengthBytes);
    }

    @Override
    public void fetch(long offsetBytes, long lengthBytes) {
      file.fetch(offsetBytes, lengthBytes);
    }

    @Override
    public void force() {
      beforeForce.accept(path());
      file.force();
    }

    @Override
    public void truncate(long sizeBytes) {
      file.truncate(sizeBytes);
    }

    @Override
    public void close() {
      file.close();
    }
  }
}
