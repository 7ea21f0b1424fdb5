package io.sampo.grpc.call;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.util.Objects;
import java.util.Set;

/**
 * Estimates the heap that an encoded message takes until its call ends: the parsed message, the
 * request model made of it, and its copy in the WAL. Two bytes on the wire can become several
 * objects, so the estimate walks the fields. It skips strings and vectors without reading them.
 */
final class MessageCost {
  private static final int MESSAGE = 128;
  private static final int STRING = 64;
  private static final int STRING_BYTE = 4;

  /** Per number in a list of 32-bit values: as parsed, normalised and logged. */
  private static final int NARROW_NUMBER = 12;

  /** Per number in a list of 64-bit values, which is boxed and put into a set. */
  private static final int WIDE_NUMBER = 80;

  private static final int UNKNOWN_FIELD = 256;

  /** The parser keeps a copy of each unknown field. */
  private static final int UNKNOWN_BYTE = 2;

  /** Per byte of a text that is split into tokens, if every short word is distinct. */
  private static final int TOKENIZED_BYTE = 16;

  private static final Set<String> TOKENIZED_FIELDS =
      Set.of(
          "qdrant.Document.text",
          "qdrant.TextQuery.query",
          "qdrant.Match.text",
          "qdrant.Match.text_any",
          "qdrant.Match.phrase");

  /** The parser rejects a message that is nested deeper. */
  private static final int MAX_DEPTH = 100;

  private final CodedInputStream in;
  private long bytes;

  /** Texts are tokenized one after the other, so only the longest counts. */
  private long longestTextBytes;

  private MessageCost(CodedInputStream in) {
    this.in = in;
  }

  /** The estimate in bytes; for a malformed message, that of the part which the parser reads. */
  static long of(MessageLayout layout, CodedInputStream in) {
    var cost = new MessageCost(in);
    try {
      cost.message(layout, 0);
    } catch (IOException _) {
      // The parser stops at the same place, and reports the error.
    }
    return cost.bytes + TOKENIZED_BYTE * cost.longestTextBytes;
  }

  private void message(MessageLayout layout, int depth) throws IOException {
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

  private void delimited(MessageLayout.Field field, int depth) throws IOException {
    long length = in.getBytesUntilLimit();
    switch (field.type()) {
      case MESSAGE -> {
        if (depth <= MAX_DEPTH) {
          message(Objects.requireNonNull(field.message()), depth + 1);
        }
      }
      case STRING, BYTE_STRING -> {
        bytes += STRING + STRING_BYTE * length;
        if (length > longestTextBytes && TOKENIZED_FIELDS.contains(field.fullName())) {
          longestTextBytes = length;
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

  private static int number(MessageLayout.Field field) {
    return switch (field.type()) {
      case INT, FLOAT -> NARROW_NUMBER;
      default -> WIDE_NUMBER;
    };
  }
}
