package io.sampo.cluster.backup.store;

import io.sampo.storage.io.BulkInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.function.LongFunction;

/** A download of known length that continues at the same offset when its connection breaks. */
final class ResumableDownloadStream extends BulkInputStream {
  /**
   * The maximum number of consecutive reconnects that deliver no data. Each reconnect may itself
   * retry its request.
   */
  private static final int MAX_RESUMES = 5;

  private final long lengthBytes;
  private final LongFunction<InputStream> reopen;
  private InputStream in;
  private long position;

  /** Wraps an open connection; {@code reopen} opens the same content at a given offset. */
  ResumableDownloadStream(InputStream in, long lengthBytes, LongFunction<InputStream> reopen) {
    this.in = in;
    this.lengthBytes = lengthBytes;
    this.reopen = reopen;
  }

  @Override
  public int read(byte[] into, int at, int length) throws IOException {
    if (position == lengthBytes) {
      return length == 0 ? 0 : -1;
    }
    for (int resumes = 0; ; resumes++) {
      try {
        int read = in.read(into, at, (int) Math.min(length, lengthBytes - position));
        if (read < 0) {
          throw new EOFException("the download ends at byte " + position + " of " + lengthBytes);
        }
        position += read;
        return read;
      } catch (IOException e) {
        if (resumes == MAX_RESUMES) {
          throw e;
        }
        resume();
      }
    }
  }

  private void resume() {
    try {
      in.close();
    } catch (IOException _) {
      // Ignore the error from closing, because the connection is already broken.
    }
    in = reopen.apply(position);
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
