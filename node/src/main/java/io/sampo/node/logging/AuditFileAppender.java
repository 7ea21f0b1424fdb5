package io.sampo.node.logging;

import ch.qos.logback.core.rolling.RollingFileAppender;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the audit files, and retains a number of them. Logback's own retention goes by their
 * dates, so a clock that steps forward would delete them all.
 */
final class AuditFileAppender extends RollingFileAppender<byte[]> {
  private static final Logger LOG = LoggerFactory.getLogger(AuditFileAppender.class);

  private final int maxFiles;

  /** Creates an appender that retains at least two files, or all if {@code maxFiles} is 0. */
  AuditFileAppender(int maxFiles) {
    this.maxFiles = maxFiles == 0 ? Integer.MAX_VALUE : Math.max(maxFiles, 2);
  }

  @Override
  public void start() {
    super.start();
    deleteSurplus();
  }

  @Override
  public void rollover() {
    super.rollover();
    deleteSurplus();
  }

  private void deleteSurplus() {
    var active = Path.of(getFile()).toAbsolutePath();
    try (var files = Files.list(active.resolveSibling(""))) {
      var surplus =
          files
              .filter(file -> AuditFileSearch.isAuditFile(file) && !file.equals(active))
              .sorted(Comparator.reverseOrder())
              .skip(maxFiles - 1L)
              .toList();
      for (var file : surplus) {
        Files.deleteIfExists(file);
      }
    } catch (IOException | UncheckedIOException e) {
      LOG.warn("Cannot delete old audit files: {}", e.toString());
    }
  }
}
