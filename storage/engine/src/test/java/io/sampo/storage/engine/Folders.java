package io.sampo.storage.engine;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** File helpers for shard directories in tests. */
public final class Folders {
  private Folders() {}

  /** Copies a shard directory, which is the state that a kill at this moment would leave. */
  public static void copy(Path from, Path to) {
    try (var files = Files.walk(from)) {
      Files.createDirectories(to.toAbsolutePath().getParent());
      for (var file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file).toString()));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
