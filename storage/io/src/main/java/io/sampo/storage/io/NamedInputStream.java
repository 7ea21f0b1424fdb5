package io.sampo.storage.io;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;

/**
 * A file's stream whose read errors are {@link StorageException}s that name it. Code that copies
 * from a plain stream cannot tell those from the errors of its target.
 */
public final class NamedInputStream extends BulkInputStream {
  private final Path file;
  private final InputStream in;

  public NamedInputStream(Path file, InputStream in) {
    this.file = file;
    this.in = in;
  }

  @Override
  public int read(byte[] to, int offset, int length) {
    try {
      return in.read(to, offset, length);
    } catch (IOException e) {
      throw StorageException.of(file, e);
    }
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
