package io.sampo.cluster.operations.diagnostics;

import java.nio.file.Path;
import java.util.function.UnaryOperator;

/** Reads and changes this process's logging. Changes last until it exits. Thread-safe. */
public interface LogControl {
  /** The format of a log line. */
  enum Format {
    TEXT,
    JSON
  }

  /** The settings of the console or of the log file. */
  record Output(LogFilter filter, Format format) {}

  /** The settings that can change at run time. */
  record Settings(Output console, boolean diskEnabled, Output disk) {}

  Settings settings();

  /** Returns the log file. Only the configuration sets it, so a client cannot write elsewhere. */
  Path file();

  /** Applies a change atomically. If it throws, nothing has changed. */
  void update(UnaryOperator<Settings> change);
}
