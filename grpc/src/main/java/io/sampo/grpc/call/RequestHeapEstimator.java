package io.sampo.grpc.call;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.util.Objects;
import java.util.Set;

/**
 * Estimates the heap that an encoded request uses until its call ends: the parsed message, the
 * request model and the WAL record. Two encoded bytes can become several objects, so the estimate
 * walks the fields. It skips the content of strings and vectors.
 */
final class RequestHeapEstimator {
  private static final int MESSAGE = 128;
  private static final int STRING = 64;
  private static final int STRING_BYTE = 4;

  /** Heap per 32-bit list element, which is copied for parsing, normalization and the WAL. */
  private static final int NARROW_NUMBER = 12;

  /** Heap per 64-bit list element, which is boxed and put into a set. */
  private static final int WIDE_NUMBER = 80;

  private static final int UNKNOWN_FIELD = 256;

  /** Heap per byte of an unknown field, which the parser retains. */
  private static final int UNKNOWN_BYTE = 2;

  /** Heap per byte of a tokenized text, in the worst case of short, distinct words. */
  private static final int TOKENIZED_BYTE = 16;

  private static final Set<String> TOKENIZED_FIELDS =
      Set.of(
          "qdrant.Document.text",
          "qdrant.TextQuery.query",
          "qdrant.Match.text",
          "qdrant.Match.text_any",
          "qdrant.Match.phrase");

  /** The recursion limit of the protobuf parser. */
  private static final int MAX_DEPTH = 100;

  private final CodedInputStream in;
  private long bytes;

  /**
   * Size of the request's longest full-text string. It determines the peak memory for tokenizing,
   * because strings are tokenized one at a time.
   */
  private long maxTextBytes;

  private RequestHeapEstimator(CodedInputStream in) {
    this.in = in;
  }

  /** Returns the estimate in bytes. A malformed message is counted up to the error. */
  static long of(ProtobufFieldsByTag layout, CodedInputStream in) {
    var cost = new RequestHeapEstimator(in);
    try {
      cost.message(layout, 0);
    } catch (IOException _) {
      // The parser stops at the same place, and reports the error.
    }
    return cost.bytes + TOKENIZED_BYTE * cost.maxTextBytes;
  }

  private void message(ProtobufFieldsByTag layout, int depth) throws IOException {
    bytes += MESSAGE;
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      var field = layout.field(tag);
      if (field == null) {
        unknown(tag);
      } else if (WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
        int outer = in.pushLimit(in.readRawVarint32());
        delimited(field, depth);
        in.skipRawBytes(in.getBytesUntilLimit());
        in.popLimit(outer);
      } else {
        bytes += field.isRepeated() ? number(field) : 0;
        in.skipField(tag);
      }
    }
  }

  private void unknown(int tag) throws IOException {
    bytes += UNKNOWN_FIELD;
    int start = in.getTotalBytesRead();
    try {
      in.skipField(tag);
    } finally {
      boolean group = WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_START_GROUP;
      bytes += (long) (in.getTotalBytesRead() - start) * (group ? UNKNOWN_FIELD : UNKNOWN_BYTE);
    }
  }

  private void delimited(ProtobufFieldsByTag.Field field, int depth) throws IOException {
    long length = in.getBytesUntilLimit();
    switch (field.type()) {
      case MESSAGE -> {
        if (depth <= MAX_DEPTH) {
          message(Objects.requireNonNull(field.message()), depth + 1);
        }
      }
      case STRING, BYTE_STRING -> {
        bytes += STRING + STRING_BYTE * length;
        if (length > maxTextBytes && TOKENIZED_FIELDS.contains(field.fullName())) {
          maxTextBytes = length;
        }
      }
      case FLOAT -> bytes += length / Float.BYTES * NARROW_NUMBER;
      case DOUBLE -> bytes += length / Double.BYTES * WIDE_NUMBER;
      case INT, LONG, BOOLEAN, ENUM -> {
        while (!in.isAtEnd()) {
          in.readRawVarint64();
          bytes += number(field);
        }
      }
    }
  }

  private static int number(ProtobufFieldsByTag.Field field) {
    return switch (field.type()) {
      case INT, FLOAT -> NARROW_NUMBER;
      default -> WIDE_NUMBER;
    };
  }
}
