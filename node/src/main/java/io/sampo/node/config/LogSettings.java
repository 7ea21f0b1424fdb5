package io.sampo.node.config;

import io.sampo.cluster.operations.diagnostics.LogControl.Format;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.event.Level;

/**
 * Logging settings.
 *
 * @param level the minimum level on the console; empty disables console logging
 * @param disk an additional log file
 */
public record LogSettings(Optional<Level> level, Format format, Disk disk) {

  /** A log file; lines are appended. A disabled one can be enabled at run time. */
  public record Disk(boolean enabled, Path file, Optional<Level> level, Format format) {}
}
