package io.sampo.storage.io;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/**
 * Reads a file of a shard, and compares each block with the manifest's checksum. The read that
 * completes a damaged block throws a {@link StorageException} with {@code Corrupt}, so a caller
 * must publish nothing before it has read the last byte. A local file that is missing, short or
 * unreadable counts as damaged too. Not thread-safe.
 */
public final class VerifyingInputStream extends BulkInputStream {
  private static final int BLOCK = FileLengthAndChecksums.BLOCK;

  private final InputStream in;
  private final Path file;
  private final FileLengthAndChecksums extent;
  private final boolean isLocal;
  private final CRC32C crc = new CRC32C();
  private long offsetBytes;

  private VerifyingInputStream(
      InputStream in, Path file, FileLengthAndChecksums extent, boolean isLocal) {
    this.in = in;
    this.file = file;
    this.extent = extent;
    this.isLocal = isLocal;
  }

  /** Opens a local file. The stream ends at the extent's length, even if the file has grown. */
  public static VerifyingInputStream open(Path file, FileLengthAndChecksums extent) {
    try {
      return new VerifyingInputStream(Files.newInputStream(file), file, extent, true);
    } catch (IOException e) {
      throw StorageException.ofRead(file, 0, e);
    }
  }

  /** Wraps a download. Its I/O errors come from the connection, so they do not count as damage. */
  public static VerifyingInputStream ofDownload(
      InputStream in, Path name, FileLengthAndChecksums extent) {
    return new VerifyingInputStream(in, name, extent, false);
  }

  /** Verifies the block of a local file that contains an offset. */
  public static void verifyBlock(Path file, FileLengthAndChecksums extent, long offsetBytes) {
    try (var stream = open(file, extent)) {
      stream.offsetBytes =
          stream.in.skip(Math.min(offsetBytes, extent.lengthBytes()) / BLOCK * BLOCK);
      stream.transferUpTo(stream.blockEnd(), OutputStream.nullOutputStream());
    } catch (IOException e) {
      throw StorageException.of(file, e);
    }
  }

  /** Verifies the rest of the file. */
  public void drain() {
    FileCalls.run(file, () -> transferTo(OutputStream.nullOutputStream()));
  }

  /** Passes every byte through the heap, so the file system cannot clone the file instead. */
  @Override
  public long transferTo(OutputStream out) throws IOException {
    long start = offsetBytes;
    transferUpTo(extent.lengthBytes(), out);
    return offsetBytes - start;
  }

  private void transferUpTo(long end, OutputStream out) throws IOException {
    var buffer = new byte[(int) Math.min(Checksums.CHUNK, end - offsetBytes)];
    while (offsetBytes < end) {
      out.write(buffer, 0, read(buffer, 0, buffer.length));
    }
  }

  @Override
  public int read(byte[] to, int offset, int length) {
    long end = blockEnd();
    if (length == 0 || offsetBytes == end) {
      return length == 0 ? 0 : -1;
    }
    int block = (int) (offsetBytes / BLOCK);
    int read = readUnverified(to, offset, (int) Math.min(length, end - offsetBytes));
    if (read < 0) {
      var detail = "the file should have " + extent.lengthBytes() + " bytes";
      throw StorageException.corrupt(file, offsetBytes, detail);
    }
    crc.update(to, offset, read);
    offsetBytes += read;
    if (offsetBytes == end) {
      if ((int) crc.getValue() != extent.blockCrcs().get(block)) {
        throw Checksums.damaged(file, block);
      }
      crc.reset();
    }
    return read;
  }

  private int readUnverified(byte[] to, int offset, int length) {
    try {
      return in.read(to, offset, length);
    } catch (IOException e) {
      throw isLocal ? StorageException.ofRead(file, offsetBytes, e) : StorageException.of(file, e);
    }
  }

  private long blockEnd() {
    return Math.min(extent.lengthBytes(), (offsetBytes / BLOCK + 1) * BLOCK);
  }

  @Override
  public void close() {
    FileCalls.run(file, in::close);
  }
}
