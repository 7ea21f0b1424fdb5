package io.sampo.storage.journal;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;

/** One WAL segment file, open for writing. Not thread-safe. */
interface WalSegmentFile extends Closeable {
  /** Writes the remaining bytes of {@code source} at file position {@code offset}. */
  void write(ByteBuffer source, long offset) throws IOException;

  /** Makes everything written so far durable. */
  void force() throws IOException;

  /** Truncates the file. The change is not durable until {@link #force}. */
  void truncate(long length) throws IOException;

  long size() throws IOException;
}
