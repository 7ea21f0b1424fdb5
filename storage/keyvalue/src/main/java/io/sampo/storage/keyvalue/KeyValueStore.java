package io.sampo.storage.keyvalue;

import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A persistent sorted map of byte strings, with one writer thread and any number of readers.
 * Methods throw {@code StorageException}. After a failed write all writes fail until the store is
 * reopened from disk.
 */
public interface KeyValueStore extends AutoCloseable {
  byte @Nullable [] get(byte[] key);

  /** Visits all entries with this key prefix, in unsigned byte order. */
  void scan(byte[] prefix, BiConsumer<byte[], byte[]> visitor);

  /**
   * Applies a batch atomically. A power failure can lose only a suffix of the writes.
   *
   * @param sync true to make this and all earlier writes survive a power failure; otherwise they
   *     survive only a process crash
   */
  void write(KeyValueBatch changes, boolean sync);

  @Override
  void close();
}
