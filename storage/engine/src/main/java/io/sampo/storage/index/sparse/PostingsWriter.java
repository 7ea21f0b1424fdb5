package io.sampo.storage.index.sparse;

import static io.sampo.storage.io.LittleEndian.FLOAT;
import static io.sampo.storage.io.LittleEndian.INT;

import io.sampo.storage.io.AppendFile;
import io.sampo.storage.io.Disk;
import io.sampo.storage.io.WriteBuffer;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.vector.SparseVectorRows;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.stream.IntStream;

/**
 * Writes the {@link PostingsFile} of a sealed segment in bounded memory, by ranges of dimensions.
 * One pass over the rows counts the postings of as many dimensions as fit in the heap, and each
 * further one collects as many of those as fit in a buffer. Not thread-safe.
 */
public final class PostingsWriter {
  /** Buffer size per pass, exceeded only if a single posting list is larger. */
  private static final long BUFFER_BYTES = 128L << 20;

  private static final long POSTING_BYTES = Integer.BYTES + Float.BYTES;

  private static final int DIRECTORY_BUFFER_BYTES = 1 << 20;

  private final SparseVectorRows rows;
  private final int rowCount;
  private final WeightEncoding encoding;
  private final long bufferBytes;
  private final PostingCountsByDimension counts;

  /** The next write offset in the buffer for each sparse dimension, indexed by hash table slot. */
  private long[] next = {};

  /** The first dimension of the range that {@link #counts} holds, or -1. */
  private long countedFrom = -1;

  PostingsWriter(
      SparseVectorRows rows,
      int rowCount,
      WeightEncoding encoding,
      long bufferBytes,
      PostingCountsByDimension counts) {
    this.counts = counts;
    this.rows = rows;
    this.rowCount = rowCount;
    this.encoding = encoding;
    this.bufferBytes = bufferBytes;
  }

  /** Writes the index of the rows below {@code rowCount}. */
  public static PostingsFile write(
      Disk disk,
      Path path,
      SparseVectorRows rows,
      int rowCount,
      WeightEncoding encoding,
      Reservation memory) {
    var counts =
        new PostingCountsByDimension(memory, PostingCountsByDimension.MAX_UNRESERVED_SLOTS);
    var writer = new PostingsWriter(rows, rowCount, encoding, BUFFER_BYTES, counts);
    var file = AppendFile.create(disk, path, PostingsFile.CHUNK);
    try {
      return writer.write(file);
    } catch (RuntimeException e) {
      file.close();
      throw e;
    } finally {
      counts.release();
    }
  }

  PostingsFile write(AppendFile file) {
    for (long from = 0; from < PostingCountsByDimension.END; from = counts.end()) {
      writeLists(file, count(from));
    }
    writeDirectory(file);
    file.seal();
    return new PostingsFile(file, encoding);
  }

  /** Counts the range that begins with a dimension, and returns its slots in order. */
  private int[] count(long from) {
    if (from != countedFrom) {
      countedFrom = from;
      counts.clear();
      for (int row = 0; row < rowCount; row++) {
        var weights = rows.memory(row);
        int size = SparseVectorRows.size(weights);
        int i = SparseVectorRows.seek(weights, (int) from);
        while (i < size && counts.add(SparseVectorRows.index(weights, i))) {
          i++;
        }
      }
    }
    return counts.places();
  }

  private void writeLists(AppendFile file, int[] places) {
    next = new long[counts.capacity()];
    for (int from = 0; from < places.length; ) {
      int to = from;
      long bytes = 0;
      do {
        bytes += counts.count(places[to++]) * POSTING_BYTES;
      } while (to < places.length
          && bytes + counts.count(places[to]) * POSTING_BYTES <= bufferBytes);
      append(file, places, from, to, bytes);
      from = to;
    }
  }

  private void append(AppendFile file, int[] places, int from, int to, long bytes) {
    long begin = 0;
    for (int i = from; i < to; i++) {
      next[places[i]] = begin;
      begin += counts.count(places[i]) * POSTING_BYTES;
    }
    try (var arena = Arena.ofConfined()) {
      var buffer = arena.allocate(bytes, Long.BYTES);
      for (int row = 0; row < rowCount; row++) {
        put(row, counts.index(places[from]), counts.index(places[to - 1]), buffer);
      }
      long length = encode(buffer, places, from, to);
      for (long at = 0; at < length; at += PostingsFile.CHUNK) {
        file.append(buffer.asSlice(at, Math.min(PostingsFile.CHUNK, length - at)).asByteBuffer());
      }
    }
  }

  /**
   * Encodes the weights of the buffered posting lists in place, and closes the gaps between the
   * lists. Returns their new total size in bytes.
   */
  private long encode(MemorySegment buffer, int[] places, int from, int to) {
    long read = 0;
    long written = 0;
    for (int i = from; i < to; i++) {
      int count = counts.count(places[i]);
      encoding.forList(count).encode(buffer.asSlice(read + (long) count * Integer.BYTES), count);
      MemorySegment.copy(buffer, read, buffer, written, encoding.listBytes(count));
      read += count * POSTING_BYTES;
      written += encoding.listBytes(count);
    }
    return written;
  }

  /** Buffers a row's postings of the dimensions from {@code first} to {@code last}. */
  private void put(int row, int first, int last, MemorySegment buffer) {
    var weights = rows.memory(row);
    int size = SparseVectorRows.size(weights);
    for (int i = SparseVectorRows.seek(weights, first); i < size; i++) {
      int index = SparseVectorRows.index(weights, i);
      if (Integer.compareUnsigned(index, last) > 0) {
        return;
      }
      int place = counts.place(index);
      long at = next[place];
      buffer.set(INT, at, row);
      long toWeight = (long) counts.count(place) * Integer.BYTES;
      buffer.set(FLOAT, at + toWeight, SparseVectorRows.weight(weights, i));
      next[place] = at + Integer.BYTES;
    }
  }

  /** The directory follows all lists, so a vocabulary of several ranges is counted again. */
  private void writeDirectory(AppendFile file) {
    var directory = new WriteBuffer(4 << 10);
    long begin = 0;
    int dimensions = 0;
    for (long from = 0; from < PostingCountsByDimension.END; from = counts.end()) {
      for (int place : count(from)) {
        directory.putInt(counts.index(place));
        directory.putInt(counts.count(place));
        directory.putLong(begin);
        begin += encoding.listBytes(counts.count(place));
        dimensions++;
        if (directory.position() >= DIRECTORY_BUFFER_BYTES) {
          directory.drainTo(file);
        }
      }
    }
    directory.putInt(dimensions);
    directory.putInt(
        (int) IntStream.range(0, rowCount).filter(row -> rows.memory(row).byteSize() > 0).count());
    file.append(directory.content());
  }
}
