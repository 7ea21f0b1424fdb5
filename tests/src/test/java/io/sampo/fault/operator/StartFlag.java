package io.sampo.fault.operator;

import java.util.Locale;

/** The server's flags that the steps use. */
enum StartFlag {
  URI,
  BOOTSTRAP,
  REINIT,
  DISCARD_METADATA,
  CONFIG_PATH,
  SNAPSHOT,
  STORAGE_SNAPSHOT,
  FORCE_SNAPSHOT,
  DISABLE_TELEMETRY,
  STACKTRACE;

  String text() {
    return "--" + name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
