package io.sampo.storage.snapshot;

import io.sampo.storage.hash.Sha256;
import io.sampo.storage.io.FileCalls;
import io.sampo.storage.io.IncrementalFsync;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.StorageException;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;

/**
 * Writes a snapshot as a tar archive. The last file, {@value #SUMS}, holds the checksums of all
 * others in {@code sha256sum} format; an archive without it is truncated. Not thread-safe.
 */
public final class SnapshotWriter implements AutoCloseable {
  static final String SUMS = "SHA256SUMS";

  private final Path file;
  private final OutputStream out;
  private final MessageDigest whole = Sha256.digest();
  private final StringBuilder sums = new StringBuilder();
  private final HashingCopier chunks = new HashingCopier();
  private long written;

  /** The size and checksum of a finished snapshot. */
  public record WrittenSnapshot(long sizeBytes, String sha256) {}

  public SnapshotWriter(Path file) {
    this.file = file;
    this.out = new IncrementalFsync(LocalDisk.INSTANCE).write(file);
  }

  /** Adds a file with this name and in-memory content to the archive. */
  public void add(String name, byte[] content) {
    add(name, new ByteArrayInputStream(content), content.length);
  }

  /** Adds the next {@code lengthBytes} of a stream to the archive under this name. */
  public void add(String name, InputStream content, long lengthBytes) {
    var entry = new Tar.Entry(name, lengthBytes);
    var digest = Sha256.digest();
    try {
      write(Tar.header(entry), Tar.BLOCK);
      long lacks = chunks.move(content, lengthBytes, out, digest, whole);
      if (lacks > 0) {
        throw new EOFException(name + " ends " + lacks + " bytes early");
      }
      written += lengthBytes;
      write(new byte[Tar.BLOCK], entry.padding());
    } catch (IOException e) {
      throw StorageException.of(file, e);
    }
    sums.append(Sha256.line(Sha256.hex(digest), name));
  }

  private void write(byte[] bytes, int length) throws IOException {
    out.write(bytes, 0, length);
    whole.update(bytes, 0, length);
    written += length;
  }

  /** Writes the checksums and closes the archive. */
  public WrittenSnapshot finish() {
    add(SUMS, sums.toString().getBytes(StandardCharsets.UTF_8));
    try {
      write(new byte[2 * Tar.BLOCK], 2 * Tar.BLOCK);
      out.close();
    } catch (IOException e) {
      throw StorageException.of(file, e);
    }
    return new WrittenSnapshot(written, Sha256.hex(whole));
  }

  /** Closes the file. An unfinished archive is left on disk. */
  @Override
  public void close() {
    FileCalls.run(file, out::close);
  }
}
