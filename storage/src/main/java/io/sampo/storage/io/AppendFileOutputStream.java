package io.sampo.storage.io;

import java.io.OutputStream;
import java.nio.ByteBuffer;

/** A buffered output stream to an append-only file. {@link #close} flushes it. */
public final class AppendFileOutputStream extends OutputStream {
  private static final int CHUNK = 1 << 16;

  private final AppendFile file;
  private final ByteBuffer buffer = ByteBuffer.allocateDirect(CHUNK);

  public AppendFileOutputStream(AppendFile file) {
    this.file = file;
  }

  @Override
  public void write(int value) {
    if (!buffer.hasRemaining()) {
      flush();
    }
    buffer.put((byte) value);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) {
    int done = 0;
    while (done < length) {
      if (!buffer.hasRemaining()) {
        flush();
      }
      var part = Math.min(buffer.remaining(), length - done);
      buffer.put(bytes, offset + done, part);
      done += part;
    }
  }

  @Override
  public void flush() {
    file.append(buffer.flip());
    buffer.clear();
  }

  @Override
  public void close() {
    flush();
  }
}
