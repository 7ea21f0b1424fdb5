package io.sampo.cluster.backup.archive;

import java.lang.foreign.Arena;
import java.nio.BufferOverflowException;
import java.nio.ByteBuffer;

/**
 * A buffer outside the heap, into which a round encodes each of its chunks. A file can be written
 * from there without a copy, while each heap array of that size would make the garbage collector
 * start a cycle. One thread uses it.
 */
final class ChunkBuffer implements AutoCloseable {
  private static final int MIN_BYTES = 4096;

  private Arena arena = Arena.ofConfined();
  private ByteBuffer buffer = ByteBuffer.allocate(0);

  /** Returns the stored form of a chunk, which is valid until the next call. */
  @SuppressWarnings("MustBeClosedChecker") // the arena is closed with this buffer
  ByteBuffer encode(Chunk chunk) {
    var header = ChunkCodec.header(chunk);
    long size = ChunkCodec.estimateBytes(header, chunk);
    while (true) {
      if (buffer.capacity() < size) {
        arena.close();
        arena = Arena.ofConfined();
        buffer = arena.allocate(MIN_BYTES + size + size / 8).asByteBuffer();
      }
      try {
        ChunkCodec.write(header, chunk, buffer.clear());
        return buffer.flip();
      } catch (BufferOverflowException _) {
        size = 2L * buffer.capacity();
      }
    }
  }

  @Override
  public void close() {
    arena.close();
  }
}
