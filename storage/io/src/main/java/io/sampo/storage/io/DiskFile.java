package io.sampo.storage.io;

import io.sampo.storage.memory.HugePageAllocator;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/** One open file. All methods throw {@link StorageException}. */
public interface DiskFile extends AutoCloseable {
  Path path();

  long size();

  /** Writes the remaining bytes without mmap, so a full disk throws instead of raising SIGBUS. */
  void write(ByteBuffer from, long offsetBytes);

  /** Fills {@code into}. Fails with {@link StorageFailure.Corrupt} if the file is too short. */
  void read(ByteBuffer into, long offsetBytes);

  /**
   * Maps a range read-only; later writes are visible in it. A shorter file is extended with a hole.
   * The mapping lives until it is garbage collected or {@linkplain Mappings#unmap unmapped}, even
   * if the file is deleted.
   */
  MemorySegment map(long offsetBytes, long lengthBytes);

  /**
   * Preloads a range as {@linkplain HugePageAllocator huge pages}, on a best-effort basis; the
   * first access to a page determines its size. A shorter file is extended with a hole.
   *
   * @param offsetBytes a multiple of the huge page size
   */
  void fetch(long offsetBytes, long lengthBytes);

  void force();

  /** Fsyncs at least the given range. */
  default void force(long offsetBytes, long lengthBytes) {
    force();
  }

  void truncate(long sizeBytes);

  @Override
  void close();
}
