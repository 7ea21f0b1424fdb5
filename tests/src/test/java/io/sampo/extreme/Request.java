package io.sampo.extreme;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import java.nio.charset.StandardCharsets;
import org.apache.commons.io.function.Uncheck;
import org.jspecify.annotations.Nullable;

/** A request that is ready to be sent. */
sealed interface Request {
  int MAX_PRINTED_BYTES = 1500;

  /** The request for a report, with the beginning of its body. */
  String describe();

  /** A REST request; the target includes the query string. */
  final class Rest implements Request {
    /** Sorts keys, because the order of {@code Map.of} differs between runs. */
    private static final ObjectMapper JSON =
        new ObjectMapper().enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS);

    final String method;
    final String target;
    final byte[] body;

    Rest(String method, String target, @Nullable Object body) {
      this.method = method;
      this.target = target;
      this.body = body == null ? new byte[0] : Uncheck.get(() -> JSON.writeValueAsBytes(body));
    }

    @Override
    public String describe() {
      int printed = Math.min(body.length, MAX_PRINTED_BYTES);
      return "%s %s (%d bytes) %s"
          .formatted(
              method,
              start(target),
              body.length,
              new String(body, 0, printed, StandardCharsets.UTF_8));
    }
  }

  /** A call of a gRPC method, such as {@code qdrant.Points/Query}. */
  final class Grpc implements Request {
    /** Printing a larger message takes too long. */
    private static final int MAX_DECODED_BYTES = 1 << 20;

    final String method;
    final byte[] message;
    private final Descriptor type;

    Grpc(String method, Message message) {
      this.method = method;
      this.message = message.toByteArray();
      this.type = message.getDescriptorForType();
    }

    @Override
    public String describe() {
      var content = message.length > MAX_DECODED_BYTES ? "" : start(json());
      return "%s (%d bytes) %s".formatted(method, message.length, content);
    }

    private String json() {
      try {
        return JsonFormat.printer()
            .omittingInsignificantWhitespace()
            .preservingProtoFieldNames()
            .print(DynamicMessage.parseFrom(type, message));
      } catch (InvalidProtocolBufferException e) {
        return e.toString();
      }
    }
  }

  private static String start(String text) {
    return text.substring(0, Math.min(text.length(), MAX_PRINTED_BYTES));
  }
}
