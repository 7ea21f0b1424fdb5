package io.sampo.storage.snapshot;

import io.sampo.runtime.Futures;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.security.MessageDigest;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Copies a stream while hashing it on other threads, as hashing is the slowest part of handling a
 * snapshot. Not thread-safe.
 */
final class HashingCopier {
  private static final int BYTES = 1 << 20;

  private final byte[][] buffers = {new byte[BYTES], new byte[BYTES]};
  private int turn;

  /**
   * Copies and hashes {@code lengthBytes} bytes. Returns 0, or the number of missing bytes if the
   * input ends early.
   */
  long move(InputStream in, long lengthBytes, OutputStream out, MessageDigest... digests)
      throws IOException {
    var hashed = CompletableFuture.<Void>completedFuture(null);
    try {
      long left = lengthBytes;
      while (left > 0) {
        var chunk = buffers[turn];
        turn = 1 - turn;
        int read = in.read(chunk, 0, (int) Math.min(BYTES, left));
        if (read < 0) {
          break;
        }
        hashed.join();
        hashed =
            Futures.all(
                Stream.of(digests)
                    .map(
                        digest -> CompletableFuture.runAsync(() -> digest.update(chunk, 0, read))));
        out.write(chunk, 0, read);
        left -= read;
      }
      return left;
    } finally {
      hashed.join();
    }
  }
}
