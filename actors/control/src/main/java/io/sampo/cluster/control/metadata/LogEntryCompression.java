package io.sampo.cluster.control.metadata;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * Compresses large log entries with gzip. These are collection definitions and alias lists, which
 * shrink to about a tenth. The gzip magic byte distinguishes them from plain JSON.
 */
final class LogEntryCompression {
  /** The minimum size at which a log entry is compressed. */
  static final int MIN_BYTES = 60 << 10;

  private static final byte PACKED = 0x1F;

  private LogEntryCompression() {}

  static byte[] pack(byte[] entry) {
    if (entry.length < MIN_BYTES) {
      return entry;
    }
    var packed = new ByteArrayOutputStream(entry.length / 4);
    try (var out = new GZIPOutputStream(packed)) {
      out.write(entry);
    } catch (IOException e) {
      throw new UncheckedIOException("memory cannot fail", e);
    }
    return packed.toByteArray();
  }

  static byte[] unpack(byte[] entry) {
    if (entry.length == 0 || entry[0] != PACKED) {
      return entry;
    }
    try (var in = new GZIPInputStream(new ByteArrayInputStream(entry))) {
      return in.readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException("an entry of the log cannot be unpacked", e);
    }
  }
}
