package io.sampo.node.logging;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Reads the lines of a UTF-8 file from the last to the first, in constant memory. */
final class ReverseLineReader {
  /** The number of bytes read at a time. A line longer than this is returned in several pieces. */
  private static final int BLOCK_BYTES = 64 << 10;

  private final RandomAccessFile file;
  private final byte[] block = new byte[BLOCK_BYTES];
  private long unreadBytes;

  private ReverseLineReader(RandomAccessFile file) throws IOException {
    this.file = file;
    unreadBytes = file.length();
  }

  /**
   * Returns the file's lines from last to first, ignoring lines appended later. The caller must
   * close the stream.
   */
  static Stream<String> lines(Path path) throws IOException {
    var reader = new ReverseLineReader(new RandomAccessFile(path.toFile(), "r"));
    return Stream.generate(reader::previousLines)
        .takeWhile(lines -> !lines.isEmpty())
        .flatMap(List::stream)
        .onClose(reader::close);
  }

  /**
   * Reads the preceding block of the file, and returns its complete lines in reverse order. Returns
   * an empty list once the start of the file has been reached.
   */
  private List<String> previousLines() {
    int length = (int) Math.min(BLOCK_BYTES, unreadBytes);
    long offset = unreadBytes - length;
    try {
      file.seek(offset);
      file.readFully(block, 0, length);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    int start = offset == 0 ? 0 : secondLine();
    unreadBytes = offset + start;
    return new String(block, start, length - start, StandardCharsets.UTF_8)
        .lines()
        .toList()
        .reversed();
  }

  /**
   * Returns the offset of the second line in the current block, or 0 if the block has only one
   * line.
   */
  private int secondLine() {
    for (int i = 1; i < BLOCK_BYTES; i++) {
      if (block[i - 1] == '\n') {
        return i;
      }
    }
    return 0;
  }

  private void close() {
    try {
      file.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
