package io.sampo.node.tracing;

import java.util.Objects;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes the OTLP client's warnings, which give the cause of a failed export, to the node's log.
 * The client limits their rate, but would write them to standard error.
 */
final class ExporterLog extends Handler {
  /** Referenced here, because {@code java.util.logging} holds its loggers weakly. */
  private static final Logger SOURCE = Logger.getLogger("io.opentelemetry");

  private static final org.slf4j.Logger LOG = LoggerFactory.getLogger(ExporterLog.class);

  private ExporterLog() {}

  static synchronized void install() {
    if (SOURCE.getUseParentHandlers()) {
      SOURCE.setUseParentHandlers(false);
      SOURCE.setLevel(Level.WARNING);
      SOURCE.addHandler(new ExporterLog());
    }
  }

  @Override
  public void publish(LogRecord record) {
    LOG.warn("{} {}", record.getMessage(), Objects.toString(record.getThrown(), ""));
  }

  @Override
  public void flush() {}

  @Override
  public void close() {}
}
