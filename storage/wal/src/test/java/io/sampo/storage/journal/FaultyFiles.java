package io.sampo.storage.journal;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Real WAL files with injectable I/O failures. */
final class FaultyFiles implements WalSegmentStore {
  private final WalSegmentStore disk;
  final AtomicInteger forces = new AtomicInteger();
  final AtomicInteger writes = new AtomicInteger();
  final AtomicInteger drafts = new AtomicInteger();

  /** If set, the next write fails with this error after {@code bytesBeforeError} bytes. */
  volatile @Nullable IOException nextWrite;

  volatile int bytesBeforeError;

  /** While set, every fsync fails with this error. */
  volatile @Nullable IOException force;

  /** While set, every truncation fails with this error. */
  volatile @Nullable IOException truncate;

  /** While set, every read fails with this error. */
  volatile @Nullable IOException readError;

  /** While set, every read of this byte fails. */
  volatile @Nullable LogPosition unreadable;

  volatile @Nullable Runnable beforeForce;
  volatile @Nullable Runnable beforeRead;

  /** Numbers of the segments that have been read. */
  final Set<Integer> read = ConcurrentHashMap.newKeySet();

  volatile long usable = Long.MAX_VALUE;
  volatile boolean isShortOfSpace;

  /** Simulated capacity of the disk, which holds only the segments. */
  volatile long capacity = Long.MAX_VALUE;

  FaultyFiles(Path folder) {
    disk = DiskWalSegmentStore.open(folder);
  }

  @Override
  public List<Integer> segments() throws IOException {
    return disk.segments();
  }

  @Override
  public WalSegmentFile create(int segment) throws IOException {
    return new FaultyFile(disk.create(segment));
  }

  @Override
  public WalSegmentFile open(int segment) throws IOException {
    return new FaultyFile(disk.open(segment));
  }

  @Override
  public ByteBuffer map(int segment, Arena arena) throws IOException {
    read.add(segment);
    return disk.map(segment, arena);
  }

  @Override
  public ByteBuffer read(int segment, int offset, int length) throws IOException {
    read.add(segment);
    var before = beforeRead;
    if (before != null) {
      before.run();
    }
    fail(readError);
    var bad = unreadable;
    if (bad != null
        && bad.segment() == segment
        && bad.offset() >= offset
        && bad.offset() < offset + length) {
      throw new IOException("Input/output error");
    }
    return disk.read(segment, offset, length);
  }

  @Override
  public ByteBuffer readUncached(int segment, int offset, int length) {
    return disk.readUncached(segment, offset, length);
  }

  @Override
  public long size(int segment) throws IOException {
    return disk.size(segment);
  }

  @Override
  public long modifiedMillis(int segment) throws IOException {
    return disk.modifiedMillis(segment);
  }

  @Override
  public void delete(int segment) throws IOException {
    disk.delete(segment);
  }

  @Override
  public WalSegmentFile createDraft() throws IOException {
    drafts.incrementAndGet();
    return new FaultyFile(disk.createDraft());
  }

  @Override
  public void replaceWithDraft(int segment) throws IOException {
    disk.replaceWithDraft(segment);
  }

  @Override
  public void deleteDraft() throws IOException {
    disk.deleteDraft();
  }

  @Override
  public void forceFolder() throws IOException {
    disk.forceFolder();
  }

  @Override
  public long usableBytes() throws IOException {
    long taken = 0;
    for (int segment : disk.segments()) {
      taken += disk.size(segment);
    }
    return Math.min(Math.min(usable, disk.usableBytes()), capacity - taken);
  }

  @Override
  public boolean isShortOfSpace() {
    return isShortOfSpace;
  }

  @Override
  public Path path(int segment) {
    return disk.path(segment);
  }

  @Override
  public void close() throws IOException {
    disk.close();
  }

  private static void fail(@Nullable IOException error) throws IOException {
    if (error != null) {
      throw error;
    }
  }

  private final class FaultyFile implements WalSegmentFile {
    private final WalSegmentFile file;

    FaultyFile(WalSegmentFile file) {
      this.file = file;
    }

    @Override
    public void write(ByteBuffer source, long offset) throws IOException {
      writes.incrementAndGet();
      var error = nextWrite;
      if (error != null) {
        nextWrite = null;
        var part = source.slice(source.position(), Math.min(bytesBeforeError, source.remaining()));
        file.write(part, offset);
        throw error;
      }
      file.write(source, offset);
    }

    @Override
    public void force() throws IOException {
      var before = beforeForce;
      if (before != null) {
        before.run();
      }
      forces.incrementAndGet();
      fail(force);
      file.force();
    }

    @Override
    public void truncate(long length) throws IOException {
      fail(truncate);
      file.truncate(length);
    }

    @Override
    public long size() throws IOException {
      return file.size();
    }

    @Override
    public void close() throws IOException {
      file.close();
    }
  }
}
