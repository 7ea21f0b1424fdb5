package io.sampo.storage.io;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Objects;
import org.apache.commons.io.function.IORunnable;
import org.apache.commons.io.function.IOSupplier;

/** Runs calls of the JDK on a file, and throws their errors as {@link StorageException}. */
public final class FileCalls {
  private FileCalls() {}

  public static <T> T get(Path file, IOSupplier<T> query) {
    try {
      return query.get();
    } catch (IOException e) {
      throw StorageException.of(file, e);
    } catch (UncheckedIOException e) {
      throw StorageException.of(file, Objects.requireNonNull(e.getCause()));
    }
  }

  public static void run(Path file, IORunnable action) {
    get(
        file,
        () -> {
          action.run();
          return true;
        });
  }
}
