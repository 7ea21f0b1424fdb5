package io.sampo.storage.io;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.function.ObjLongConsumer;

/** Writes copies of files so that blocks of zeros, such as absent vectors, take no disk space. */
final class FileHoles {
  private static final int BLOCK = 4 << 10;
  private static final ByteBuffer ZEROS = ByteBuffer.allocate(BLOCK);

  private FileHoles() {}

  /**
   * Writes bytes where the file has none yet, and leaves the buffer as it is. It skips zeros that
   * reach from one end of a block, or of the buffer, to the other. The caller sets the final
   * length.
   *
   * @param write gets each part and its offset in the file
   */
  static void write(ByteBuffer bytes, long offsetBytes, ObjLongConsumer<ByteBuffer> write) {
    var all = bytes.slice();
    int unwritten = 0;
    for (int at = 0; at < all.limit(); ) {
      int length = (int) Math.min(BLOCK - (offsetBytes + at) % BLOCK, all.limit() - at);
      if (all.get(at) == 0 && all.slice(at, length).equals(ZEROS.slice(0, length))) {
        if (unwritten < at) {
          write.accept(all.slice(unwritten, at - unwritten), offsetBytes + unwritten);
        }
        unwritten = at + length;
      }
      at += length;
    }
    if (unwritten < all.limit()) {
      write.accept(all.position(unwritten), offsetBytes + unwritten);
    }
  }

  /** Returns an unbuffered stream to an empty file, which has its full length once it is closed. */
  static OutputStream stream(FileChannel empty) {
    return new OutputStream() {
      private long lengthBytes;

      @Override
      public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
      }

      @Override
      public void write(byte[] bytes, int from, int length) throws IOException {
        try {
          FileHoles.write(ByteBuffer.wrap(bytes, from, length), lengthBytes, this::put);
        } catch (UncheckedIOException e) {
          throw e.getCause();
        }
        lengthBytes += length;
      }

      private void put(ByteBuffer part, long offsetBytes) {
        try {
          for (long at = offsetBytes; part.hasRemaining(); ) {
            at += empty.write(part, at);
          }
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
      }

      @Override
      public void close() throws IOException {
        try (empty) {
          if (empty.isOpen() && empty.size() < lengthBytes) {
            empty.write(ByteBuffer.allocate(1), lengthBytes - 1);
          }
        }
      }
    };
  }
}
