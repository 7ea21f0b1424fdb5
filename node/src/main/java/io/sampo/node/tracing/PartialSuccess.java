package io.sampo.node.tracing;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sampo.runtime.ByteReader;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;

/**
 * The spans that a receiver has rejected in a successful response. The SDK does not read OTLP's
 * {@code ExportTraceServiceResponse}, and ships no class for its three fields.
 */
record PartialSuccess(long rejectedSpans, String message) {
  static final PartialSuccess NONE = new PartialSuccess(0, "");

  // Protobuf's tags: the field's number, and its wire type in the lowest three bits.
  private static final int PARTIAL_SUCCESS = 0x0A;
  private static final int REJECTED_SPANS = 0x08;
  private static final int ERROR_MESSAGE = 0x12;

  /** Reads a response. Any other body, such as a receiver's plain "OK", rejects nothing. */
  static PartialSuccess parse(byte[] body) {
    try {
      var response = ByteBuffer.wrap(body);
      if (response.get() != PARTIAL_SUCCESS) {
        return NONE;
      }
      var fields = ByteBuffer.wrap(readBytes(response));
      long rejected = 0;
      var message = "";
      // Encoders write fields by their numbers, so those of later versions come last.
      while (fields.hasRemaining()) {
        int tag = fields.get();
        if (tag == REJECTED_SPANS) {
          rejected = new ByteReader(fields).varint(Long.MAX_VALUE);
        } else if (tag == ERROR_MESSAGE) {
          message = new String(readBytes(fields), UTF_8);
        } else {
          break;
        }
      }
      return new PartialSuccess(rejected, message);
    } catch (BufferUnderflowException | IllegalArgumentException _) {
      return NONE;
    }
  }

  private static byte[] readBytes(ByteBuffer in) {
    var bytes = new byte[Math.clamp(new ByteReader(in).varint(Long.MAX_VALUE), 0, in.remaining())];
    in.get(bytes);
    return bytes;
  }
}
