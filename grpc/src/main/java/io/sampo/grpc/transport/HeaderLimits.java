package io.sampo.grpc.transport;

import java.util.ArrayList;
import java.util.concurrent.Semaphore;
import org.apache.pekko.http.impl.engine.http2.FrameEvent.ParsedHeadersFrame;
import org.apache.pekko.http.impl.engine.http2.FrameEvent.Setting;
import org.apache.pekko.http.impl.engine.http2.FrameEvent.SettingsFrame;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import scala.jdk.javaapi.CollectionConverters;

/** Bounds the decompressed headers of each call, and of all calls of a server. Thread-safe. */
final class HeaderLimits {
  /** The limit on a call's headers, before and after decompression, with room for long JWTs. */
  static final int MAX_BYTES = 128 << 10;

  /** What RFC 9113 adds to the size of each field for its bookkeeping. */
  static final int FIELD_OVERHEAD_BYTES = 32;

  /** Headers up to this size are always admitted, so large ones cannot crowd them out. */
  private static final int MAX_UNTRACKED_BYTES = 4 << 10;

  /** The default size of an HPACK table. */
  private static final int MAX_TABLE_BYTES = 4096;

  private static final int SETTINGS_HEADER_TABLE_SIZE = 1;

  private final Semaphore freeBytes;

  HeaderLimits(long totalBytes) {
    freeBytes = new Semaphore(Math.clamp(totalBytes, MAX_BYTES, Integer.MAX_VALUE));
  }

  /** Returns the decompressed size. It stops counting above {@link #MAX_BYTES}. */
  static int measure(ParsedHeadersFrame headers) {
    int bytes = 0;
    var fields = headers.keyValuePairs().iterator();
    while (fields.hasNext() && bytes <= MAX_BYTES) {
      var field = fields.next();
      var value = field._2() instanceof HttpHeader header ? header.value() : field._2().toString();
      bytes += field._1().length() + value.length() + FIELD_OVERHEAD_BYTES;
    }
    return bytes;
  }

  boolean tryReserve(int bytes) {
    return bytes <= MAX_UNTRACKED_BYTES || freeBytes.tryAcquire(bytes);
  }

  void release(int bytes) {
    if (bytes > MAX_UNTRACKED_BYTES) {
      freeBytes.release(bytes);
    }
  }

  /** Caps the table of response headers, which Pekko lets grow as far as the client allows. */
  static SettingsFrame capTable(SettingsFrame frame) {
    var settings = new ArrayList<>(CollectionConverters.asJava(frame.settings()));
    settings.replaceAll(setting ->
        setting.identifier().id() == SETTINGS_HEADER_TABLE_SIZE
                && Integer.toUnsignedLong(setting.value()) > MAX_TABLE_BYTES
            ? new Setting(setting.identifier(), MAX_TABLE_BYTES)
            : setting);
    return new SettingsFrame(CollectionConverters.asScala(settings).toList());
  }
}
