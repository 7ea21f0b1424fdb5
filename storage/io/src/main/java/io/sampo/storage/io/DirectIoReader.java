package io.sampo.storage.io;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.Consumer;

/** Reads files with direct I/O, or through the page cache if the file system has no direct I/O. */
final class DirectIoReader {
  /** A multiple of the block size of common file systems. */
  private static final int ALIGNMENT = 64 << 10;

  private static final int CHUNK_BYTES = 1 << 20;

  private DirectIoReader() {}

  static void read(Path file, long offsetBytes, long lengthBytes, Consumer<ByteBuffer> chunks) {
    try (var arena = Arena.ofConfined();
        var channel = open(file)) {
      var buffer =
          arena
              .allocate(
                  Math.clamp(
                      Math.ceilDiv(lengthBytes, ALIGNMENT) * ALIGNMENT, ALIGNMENT, CHUNK_BYTES),
                  ALIGNMENT)
              .asByteBuffer();
      long end = offsetBytes + lengthBytes;
      for (long at = offsetBytes; at < end; at += CHUNK_BYTES) {
        int wanted = (int) Math.min(CHUNK_BYTES, end - at);
        fill(channel, file, buffer.clear(), at, wanted);
        chunks.accept(buffer.position(0).limit(wanted));
      }
    } catch (IOException e) {
      throw StorageException.ofRead(file, 0, e);
    }
  }

  private static void fill(FileChannel channel, Path file, ByteBuffer buffer, long at, int wanted) {
    try {
      while (buffer.position() < wanted) {
        if (channel.size() < at + wanted || channel.read(buffer, at + buffer.position()) < 0) {
          throw StorageException.corrupt(file, channel.size(), "the file ends early");
        }
      }
    } catch (IOException e) {
      throw StorageException.ofRead(file, at, e);
    }
  }

  private static FileChannel open(Path file) throws IOException {
    try {
      if (ALIGNMENT % Files.getFileStore(file).getBlockSize() == 0) {
        return FileChannel.open(file, StandardOpenOption.READ, directOption());
      }
    } catch (IOException | UnsupportedOperationException | ReflectiveOperationException _) {
      // Fall back to buffered I/O. If the error has another cause, the next open throws it again.
    }
    return FileChannel.open(file);
  }

  /**
   * Returns the JDK's open option for direct I/O. Uses reflection, because referring to the
   * option's package causes a javac warning that cannot be suppressed.
   */
  private static OpenOption directOption() throws ReflectiveOperationException {
    return (OpenOption)
        Class.forName("com.sun.nio.file.ExtendedOpenOption").getField("DIRECT").get(null);
  }
}
