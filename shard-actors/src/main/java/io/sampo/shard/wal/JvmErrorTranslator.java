package io.sampo.shard.wal;

import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.StorageFailure;
import java.nio.file.Path;
import java.util.function.Supplier;

/**
 * Converts JVM errors that concern only one shard, such as a fault in a mapped file, to exceptions
 * that the shard can handle. All other errors, especially out-of-memory, propagate and end the
 * process.
 */
record JvmErrorTranslator(Path folder) {
  <T> T contain(Supplier<T> work) {
    try {
      return work.get();
    } catch (InternalError fault) { // the OS could not read a page of a mapped file
      throw new StorageException(
          new StorageFailure.Unavailable(folder, String.valueOf(fault.getMessage())), fault);
    } catch (StackOverflowError | AssertionError bug) {
      throw new IllegalStateException(bug.toString(), bug);
    }
  }
}
