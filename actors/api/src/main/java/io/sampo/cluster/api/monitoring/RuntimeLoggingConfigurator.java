package io.sampo.cluster.api.monitoring;

import java.nio.file.Path;
import java.util.function.UnaryOperator;

/** Reads and changes this process's logging. Changes last until it exits. Thread-safe. */
public interface RuntimeLoggingConfigurator {
  enum Format {
    TEXT,
    JSON
  }

  /** The settings of the console or of the log file. */
  record Output(LogFilter filter, Format format) {}

  /** The settings that can change at run time. */
  record Settings(Output console, boolean diskEnabled, Output disk) {}

  Settings settings();

  /**
   * Returns the path of the log file. The path cannot change at run time, so that a client cannot
   * make the server write to another file.
   */
  Path file();

  /** Applies a change atomically. If it throws, nothing has changed. */
  void update(UnaryOperator<Settings> change);
}
