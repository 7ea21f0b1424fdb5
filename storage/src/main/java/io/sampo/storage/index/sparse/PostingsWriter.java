package io.sampo.storage.index.sparse;

import io.sampo.storage.io.AppendFile;
import io.sampo.storage.io.Disk;
import io.sampo.storage.io.WriteBuffer;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.vector.SparseVectorRows;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * Writes the {@link PostingsFile} of a sealed segment. Each pass over the rows collects as many
 * dimensions as fit in a buffer. Not thread-safe.
 */
public final class PostingsWriter {
  /** Buffer size per pass, exceeded only if a single posting list is larger. */
  private static final long BUFFER_BYTES = 128L << 20;

  private static final long POSTING_BYTES = Integer.BYTES + Float.BYTES;

  private final SparseVectorRows rows;
  private final int rowCount;
  private final WeightEncoding encoding;
  private final long bufferBytes;
  private final PostingCountsByDimension counts;

  /**
   * The next write offset in the buffer for each sparse dimension, indexed by hash table slot. It
   * is -1 for dimensions that the current pass does not write.
   */
  private long[] next = {};

  /** Number of rows with a non-empty vector. */
  private int weighted;

  PostingsWriter(
      SparseVectorRows rows,
      int rowCount,
      WeightEncoding encoding,
      long bufferBytes,
      Reservation memory) {
    this.counts = new PostingCountsByDimension(memory);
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
    var writer = new PostingsWriter(rows, rowCount, encoding, BUFFER_BYTES, memory);
    var file = AppendFile.create(disk, path, PostingsFile.CHUNK);
    try {
      return writer.write(file);
    } catch (RuntimeException e) {
      file.close();
      throw e;
    } finally {
      writer.counts.release();
    }
  }

  PostingsFile write(AppendFile file) {
    for (int row = 0; row < rowCount; row++) {
      var weights = rows.memory(row);
      int size = SparseVectorRows.size(weights);
      weighted += size == 0 ? 0 : 1;
      for (int i = 0; i < size; i++) {
        counts.add(SparseVectorRows.index(weights, i));
      }
    }
    var places = counts.places();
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
    writeDirectory(file, places);
    file.seal();
    return new PostingsFile(file, encoding);
  }

  private void append(AppendFile file, int[] places, int from, int to, long bytes) {
    Arrays.fill(next, -1);
    long begin = 0;
    for (int i = from; i < to; i++) {
      next[places[i]] = begin;
      begin += counts.count(places[i]) * POSTING_BYTES;
    }
    try (var arena = Arena.ofConfined()) {
      var buffer = arena.allocate(bytes, Long.BYTES);
      for (int row = 0; row < rowCount; row++) {
        put(row, buffer);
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

  private void put(int row, MemorySegment buffer) {
    var weights = rows.memory(row);
    int size = SparseVectorRows.size(weights);
    for (int i = 0; i < size; i++) {
      int place = counts.place(SparseVectorRows.index(weights, i));
      long at = next[place];
      if (at >= 0) {
        buffer.set(PostingsFile.INT, at, row);
        long toWeight = (long) counts.count(place) * Integer.BYTES;
        buffer.set(PostingsFile.FLOAT, at + toWeight, SparseVectorRows.weight(weights, i));
        next[place] = at + Integer.BYTES;
      }
    }
  }

  private void writeDirectory(AppendFile file, int[] places) {
    var directory = new WriteBuffer((places.length + 1L) * PostingsFile.ENTRY);
    long begin = 0;
    for (int place : places) {
      directory.putInt(counts.index(place));
      directory.putInt(counts.count(place));
      directory.putLong(begin);
      begin += encoding.listBytes(counts.count(place));
    }
    directory.putInt(places.length);
    directory.putInt(weighted);
    file.append(directory.content());
  }
}
