package io.sampo.storage.io;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDirFactory;

/**
 * Creates the temporary directories of this module on tmpfs if available, where fsync costs
 * nothing. Tests of the page cache select {@link TempDirFactory.Standard} instead.
 */
public final class TmpfsDirFactory implements TempDirFactory {
  private static final Path MEMORY = Path.of("/dev/shm");

  /** Rules out the 64 MiB that a container has by default. */
  private static final long MIN_FREE_BYTES = 1L << 30;

  @Override
  public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext extension)
      throws IOException {
    return Files.isWritable(MEMORY) && MEMORY.toFile().getUsableSpace() >= MIN_FREE_BYTES
        ? Files.createTempDirectory(MEMORY, "sampo")
        : Files.createTempDirectory("sampo");
  }
}
