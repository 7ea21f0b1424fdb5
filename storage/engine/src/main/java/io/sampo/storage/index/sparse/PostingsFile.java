package io.sampo.storage.index.sparse;

import static io.sampo.storage.io.LittleEndian.INT;
import static io.sampo.storage.io.LittleEndian.LONG;

import io.sampo.storage.io.AppendFile;
import io.sampo.storage.io.Disk;
import io.sampo.storage.io.FileLengthAndChecksums;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;

/// The sparse inverted index of a sealed segment, mapped from its file. Little-endian:
///
/// | bytes | content |
/// |---|---|
/// | 5 to 8 per posting | per dimension, ascending: its 4-byte rows, then their encoded weights |
/// | 16 per dimension | the dimension index, its posting count, its 8-byte offset |
/// | 8 | the number of dimensions and the number of non-empty rows |
public final class PostingsFile implements InvertedIndex {
  private static final int ENTRY = 16;
  private static final int TRAILER = 8;
  static final long CHUNK = 32L << 20;

  private final AppendFile file;
  private final WeightEncoding encoding;
  private final MemorySegment memory;
  private final int indices;
  private final int rows;
  private final long directory;

  PostingsFile(AppendFile file, WeightEncoding encoding) {
    this.encoding = encoding;
    this.file = file;
    memory = file.whole();
    long end = memory.byteSize() - TRAILER;
    indices = memory.get(INT, end);
    rows = memory.get(INT, end + Integer.BYTES);
    directory = end - (long) indices * ENTRY;
  }

  public static PostingsFile open(
      Disk disk, Path path, FileLengthAndChecksums extent, WeightEncoding encoding) {
    return new PostingsFile(AppendFile.openSealed(disk, path, CHUNK, extent), encoding);
  }

  /** Returns true if every posting list is within the file, sorted, and refers to existing rows. */
  public static boolean isValid(MemorySegment file, int rows, WeightEncoding encoding) {
    long end = file.byteSize() - TRAILER;
    long directory = end < 0 ? -1 : end - Integer.toUnsignedLong(file.get(INT, end)) * ENTRY;
    if (directory < 0) {
      return false;
    }
    for (long entry = directory; entry < end; entry += ENTRY) {
      long count = Integer.toUnsignedLong(file.get(INT, entry + Integer.BYTES));
      long start = file.get(LONG, entry + Long.BYTES);
      if (start < 0
          || start > directory - encoding.listBytes(count)
          || !ascends(file.asSlice(start, count * Integer.BYTES), rows)) {
        return false;
      }
    }
    return true;
  }

  private static boolean ascends(MemorySegment list, int rows) {
    int previous = 0;
    for (long at = 0; at < list.byteSize(); at += Integer.BYTES) {
      int row = list.get(INT, at);
      if (row < previous || row >= rows) {
        return false;
      }
      previous = row;
    }
    return true;
  }

  public WeightEncoding encoding() {
    return encoding;
  }

  public AppendFile file() {
    return file;
  }

  @Override
  public int rows() {
    return rows;
  }

  @Override
  public Postings find(int index) {
    int low = 0;
    int high = indices - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      long entry = directory + (long) middle * ENTRY;
      int order = Integer.compareUnsigned(memory.get(INT, entry), index);
      if (order == 0) {
        int count = memory.get(INT, entry + 4);
        return new Mapped(memory, memory.get(LONG, entry + 8), count, encoding.forList(count));
      }
      if (order < 0) {
        low = middle + 1;
      } else {
        high = middle - 1;
      }
    }
    return AppendablePostingList.EMPTY;
  }

  private record Mapped(MemorySegment memory, long rowsAt, int count, WeightEncoding encoding)
      implements Postings {
    @Override
    public int row(int position) {
      return memory.get(INT, rowsAt + (long) position * Integer.BYTES);
    }

    @Override
    public int add(int position, int end, float factor, BlockScores sums) {
      long weightsAt = rowsAt + (long) count * Integer.BYTES;
      int at = position;
      for (; at < count; at++) {
        int row = row(at);
        if (row >= end) {
          break;
        }
        sums.add(row, factor * encoding.decode(memory, weightsAt, count, at));
      }
      return at;
    }
  }
}
