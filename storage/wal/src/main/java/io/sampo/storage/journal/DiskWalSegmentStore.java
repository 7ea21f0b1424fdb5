package io.sampo.storage.journal;

import io.sampo.storage.io.DiskBudget;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.LockFile;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** WAL segment files in a local directory, which is locked against other journals while open. */
final class DiskWalSegmentStore implements WalSegmentStore {
  private static final Pattern NAME = Pattern.compile("(\\d{10})\\.log");
  private static final String DRAFT = "draft.tmp";

  /** The alignment of uncached reads, and the limit of the JDK's native buffer for other reads. */
  private static final int CHUNK_BYTES = 1 << 20;

  private final Path folder;
  private final Closeable lock;
  private final DiskBudget budget;

  private DiskWalSegmentStore(Path folder, Closeable lock, DiskBudget budget) {
    this.folder = folder;
    this.lock = lock;
    this.budget = budget;
  }

  /** Locks the directory, creating it if needed. */
  static DiskWalSegmentStore open(Path folder) {
    LocalDisk.INSTANCE.createFolder(folder);
    return new DiskWalSegmentStore(
        folder, LockFile.acquire(folder.resolve("lock")), DiskBudget.of(folder));
  }

  @Override
  public List<Integer> segments() throws IOException {
    var numbers = new ArrayList<Integer>();
    try (var entries = Files.newDirectoryStream(folder)) {
      for (Path entry : entries) {
        var name = NAME.matcher(entry.getFileName().toString());
        if (name.matches()) {
          numbers.add(Integer.parseInt(name.group(1)));
        }
      }
    } catch (DirectoryIteratorException e) {
      throw e.getCause();
    }
    numbers.sort(null);
    return numbers;
  }

  @Override
  public WalSegmentFile create(int segment) throws IOException {
    return new DiskLogFile(
        FileChannel.open(path(segment), StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE));
  }

  @Override
  public WalSegmentFile open(int segment) throws IOException {
    return new DiskLogFile(FileChannel.open(path(segment), StandardOpenOption.WRITE));
  }

  @Override
  public ByteBuffer map(int segment, Arena arena) throws IOException {
    try (var channel = FileChannel.open(path(segment), StandardOpenOption.READ)) {
      return channel
          .map(FileChannel.MapMode.READ_ONLY, 0, channel.size(), arena)
          .asByteBuffer()
          .order(ByteOrder.LITTLE_ENDIAN);
    }
  }

  @Override
  public ByteBuffer read(int segment, int offset, int length) throws IOException {
    var bytes = ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN);
    try (var channel = FileChannel.open(path(segment), StandardOpenOption.READ)) {
      while (bytes.position() < length) {
        bytes.limit(Math.min(length, bytes.position() + CHUNK_BYTES));
        if (channel.read(bytes, (long) offset + bytes.position()) < 0) {
          throw new EOFException(
              "%s has no %d bytes from byte %d on".formatted(path(segment), length, offset));
        }
      }
    }
    return bytes.flip();
  }

  @Override
  public ByteBuffer readUncached(int segment, int offset, int length) {
    int before = offset % CHUNK_BYTES;
    var bytes = ByteBuffer.allocate(before + length);
    LocalDisk.INSTANCE.readUncached(path(segment), offset - before, bytes.capacity(), bytes::put);
    return bytes.slice(before, length).order(ByteOrder.LITTLE_ENDIAN);
  }

  @Override
  public long size(int segment) throws IOException {
    try {
      return Files.size(path(segment));
    } catch (NoSuchFileException _) {
      return 0;
    }
  }

  @Override
  public long modifiedMillis(int segment) throws IOException {
    try {
      return Files.getLastModifiedTime(path(segment)).toMillis();
    } catch (NoSuchFileException _) {
      return 0;
    }
  }

  @Override
  public void delete(int segment) throws IOException {
    Files.deleteIfExists(path(segment));
  }

  @Override
  public WalSegmentFile createDraft() throws IOException {
    deleteDraft();
    return new DiskLogFile(
        FileChannel.open(
            folder.resolve(DRAFT), StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE));
  }

  @Override
  public void replaceWithDraft(int segment) throws IOException {
    var draft = folder.resolve(DRAFT);
    Files.setLastModifiedTime(draft, Files.getLastModifiedTime(path(segment)));
    Files.move(draft, path(segment), StandardCopyOption.ATOMIC_MOVE);
  }

  @Override
  public void deleteDraft() throws IOException {
    Files.deleteIfExists(folder.resolve(DRAFT));
  }

  @Override
  public void forceFolder() throws IOException {
    try (var channel = FileChannel.open(folder, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }

  @Override
  public long usableBytes() {
    return budget.room(DiskBudget.Use.LOG);
  }

  @Override
  public boolean isShortOfSpace() {
    // History must be gone before it makes the disk full.
    return budget.room(DiskBudget.Use.BULK) < budget.floorBytes(DiskBudget.Use.REPLICATION);
  }

  @Override
  public Path path(int segment) {
    return folder.resolve(String.format(Locale.ROOT, "%010d.log", segment));
  }

  @Override
  public void close() throws IOException {
    lock.close();
  }

  private record DiskLogFile(FileChannel channel) implements WalSegmentFile {
    @Override
    public void write(ByteBuffer source, long offset) throws IOException {
      long at = offset;
      while (source.hasRemaining()) {
        at += channel.write(source, at);
      }
    }

    @Override
    public void force() throws IOException {
      channel.force(false);
    }

    @Override
    public void truncate(long length) throws IOException {
      channel.truncate(length);
    }

    @Override
    public long size() throws IOException {
      return channel.size();
    }

    @Override
    public void close() throws IOException {
      channel.close();
    }
  }
}
