package io.sampo.node.config;

import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.event.Level;

/**
 * Logging settings.
 *
 * @param level the minimum level on the console; empty disables console logging
 * @param disk an additional log file
 */
public record LogSettings(Optional<Level> level, Format format, Optional<Disk> disk) {
  /** The format of a log line. */
  public enum Format {
    TEXT,
    JSON
  }

  /** A log file; lines are appended. */
  public record Disk(Path file, Optional<Level> level, Format format) {}
}
