package io.sampo.cluster.api.monitoring;

import io.sampo.storage.hash.Sha256;
import java.nio.ByteBuffer;

/** Controls whether telemetry reports names and counts verbatim or anonymized. */
public enum TelemetryAnonymizationMode {
  /** Reports names and counts verbatim. */
  NONE,

  /** Replaces names with stable hashes and rounds counts to one significant digit. */
  FULL;

  /** Returns a user-defined name, or its hash if anonymization is on. */
  public String name(String name) {
    return this == NONE
        ? name
        : Long.toUnsignedString(ByteBuffer.wrap(Sha256.hash(name)).getLong());
  }

  /** Returns a non-negative count, rounded to one significant digit if anonymization is on. */
  public long count(long count) {
    if (this == NONE) {
      return count;
    }
    long unit = 1;
    while (count / unit >= 10) {
      unit *= 10;
    }
    return (count + unit / 2) / unit * unit;
  }

  /** Returns the mode for a request's {@code anonymize} flag. */
  public static TelemetryAnonymizationMode of(boolean wanted) {
    return wanted ? FULL : NONE;
  }
}
