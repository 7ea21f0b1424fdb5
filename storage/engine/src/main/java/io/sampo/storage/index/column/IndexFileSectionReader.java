package io.sampo.storage.index.column;

import io.sampo.storage.hash.Crc32c;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/**
 * Reads the sections of a file written by {@link IndexFileSectionWriter}, in order. Only the
 * section directory at the end of the file is parsed. A malformed file causes a {@link
 * RuntimeException}. Not thread-safe.
 */
public final class IndexFileSectionReader {
  /** Sanity limit on a file's section count, more than any format uses. */
  private static final int MAX_SECTIONS = 64;

  private final MemorySegment content;
  private final Longs ends;
  private int next;

  /** Opens a file and checks that its footer has the magic number {@code format}. */
  public IndexFileSectionReader(MemorySegment file, int format) {
    long footerStart = file.byteSize() - IndexFileSectionWriter.FOOTER_BYTES;
    require(footerStart >= 0, "the file is too short");
    var footer = Ints.of(file.asSlice(footerStart));
    require(footer.get(2) == format, "the file has an unknown format");
    int count = footer.get(0);
    long start = footerStart - (long) count * Long.BYTES;
    require(count > 0 && count <= MAX_SECTIONS && start >= 0, "the section count is invalid");
    var directory = file.asSlice(start, footerStart - start);
    require(
        footer.get(1) == Crc32c.of(directory.toArray(ValueLayout.JAVA_BYTE)),
        "the checksum of the section directory differs");
    content = file.asSlice(0, start);
    ends = Longs.of(directory);
  }

  public MemorySegment next() {
    return section(next++);
  }

  public Ints nextInts() {
    return Ints.of(next());
  }

  public Longs nextLongs() {
    return Longs.of(next());
  }

  /** Returns the number of sections that have not been read. */
  public int remaining() {
    return ends.size() - next;
  }

  /**
   * Returns the file's last section. It is cheap to read, because it lies next to the section
   * directory, which has already been loaded.
   */
  public MemorySegment last() {
    return section(ends.size() - 1);
  }

  private MemorySegment section(int index) {
    long start = index == 0 ? 0 : IndexFileSectionWriter.align(ends.get(index - 1));
    return content.asSlice(start, ends.get(index) - start);
  }

  /** Throws {@link IllegalArgumentException} if a condition on a file's content is false. */
  public static void require(boolean condition, String violation) {
    if (!condition) {
      throw new IllegalArgumentException(violation);
    }
  }
}
