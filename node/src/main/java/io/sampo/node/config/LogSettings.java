package io.sampo.node.config;

import io.sampo.cluster.api.monitoring.RuntimeLoggingConfigurator.Format;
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

  /**
   * The settings of the log file, which is opened in append mode. A disabled log file can be
   * enabled at run time.
   */
  public record Disk(boolean enabled, Path file, Optional<Level> level, Format format) {}
}
