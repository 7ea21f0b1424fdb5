package io.sampo.cluster.api.monitoring;

import io.sampo.storage.hash.Sha256;
import java.nio.ByteBuffer;

/** Controls whether telemetry reports names and counts verbatim or anonymized. */
public enum TelemetryAnonymizationMode {
  /** Reports names and counts verbatim. */
  NONE {
    @Override
    public String name(String name) {
      return name;
    }

    @Override
    public long count(long count) {
      return count;
    }
  },

  /** Replaces names with stable hashes and rounds counts to one significant digit. */
  FULL {
    @Override
    public String name(String name) {
      return Long.toUnsignedString(ByteBuffer.wrap(Sha256.hash(name)).getLong());
    }

    @Override
    public long count(long count) {
      long unit = 1;
      while (count / unit >= 10) {
        unit *= 10;
      }
      return (count + unit / 2) / unit * unit;
    }
  };

  /** Returns a user-defined name, or its hash if anonymization is on. */
  public abstract String name(String name);

  /** Returns a non-negative count, rounded to one significant digit if anonymization is on. */
  public abstract long count(long count);

  /** Returns the mode for a request's {@code anonymize} flag. */
  public static TelemetryAnonymizationMode of(boolean wanted) {
    return wanted ? FULL : NONE;
  }
}
