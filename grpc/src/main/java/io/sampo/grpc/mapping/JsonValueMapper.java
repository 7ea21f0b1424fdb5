package io.sampo.grpc.mapping;

import io.sampo.grpc.error.InvalidArgumentException;
import io.sampo.proto.JsonWithInt;
import io.sampo.proto.JsonWithInt.Value;
import io.sampo.storage.model.Payload;
import io.sampo.storage.payload.CborReader;
import io.sampo.storage.payload.CborWriter;
import io.sampo.storage.payload.Payloads;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Converts JSON values between protobuf's {@code Value} and either the CBOR of stored payloads or
 * plain Java objects. Payloads are transcoded directly; Java objects are for small values such as
 * metadata.
 */
public final class JsonValueMapper {
  private JsonValueMapper() {}

  /** Encodes payload fields as CBOR. */
  static Payload payload(Map<String, Value> fields) {
    if (fields.isEmpty()) {
      return Payload.EMPTY;
    }
    var writer = new CborWriter();
    object(writer, fields);
    return writer.toPayload();
  }

  private static void object(CborWriter writer, Map<String, Value> fields) {
    writer.beginMap();
    for (var field : fields.entrySet()) {
      writer.key(field.getKey());
      write(writer, field.getValue());
    }
    writer.end();
  }

  private static void write(CborWriter writer, Value value) {
    switch (value.getKindCase()) {
      case NULL_VALUE, KIND_NOT_SET -> writer.writeNull();
      case DOUBLE_VALUE -> writer.real(finite(value.getDoubleValue()));
      case INTEGER_VALUE -> writer.integer(value.getIntegerValue());
      case STRING_VALUE -> writer.string(value.getStringValue());
      case BOOL_VALUE -> writer.bool(value.getBoolValue());
      case STRUCT_VALUE -> object(writer, value.getStructValue().getFieldsMap());
      case LIST_VALUE -> {
        writer.beginArray();
        for (var element : value.getListValue().getValuesList()) {
          write(writer, element);
        }
        writer.end();
      }
    }
  }

  static double finite(double value) {
    if (!Double.isFinite(value)) {
      throw new InvalidArgumentException("cannot convert to json number");
    }
    return value;
  }

  /** Passes each top-level field of a payload to {@code put}. */
  static void members(Payload payload, BiConsumer<String, Value> put) {
    if (payload.isEmpty()) {
      return;
    }
    var reader = new CborReader(payload);
    for (int left = reader.beginMap(); left > 0; left--) {
      var name = reader.string();
      var start = reader.copy();
      try {
        put.accept(name, read(reader, 1));
      } catch (TooDeepException _) {
        reader = start;
        put.accept(name, Value.newBuilder().setStringValue(Payloads.toJsonText(reader)).build());
      }
    }
  }

  /**
   * Signals a stored value that exceeds the nesting limit, which older data may contain. Protobuf
   * clients could not parse it, so it is sent as JSON text instead of failing the response.
   */
  private static final class TooDeepException extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  private static Value read(CborReader reader, int depth) {
    if (depth > Payloads.MAX_DEPTH) {
      throw new TooDeepException();
    }
    var value = Value.newBuilder();
    switch (reader.type()) {
      case NULL -> {
        reader.readNull();
        value.setNullValue(JsonWithInt.NullValue.NULL_VALUE);
      }
      case BOOL -> value.setBoolValue(reader.bool());
      case INTEGER -> value.setIntegerValue(reader.integer());
      case UNSIGNED ->
          value.setDoubleValue(
              new BigInteger(Long.toUnsignedString(reader.integer())).doubleValue());
      case REAL -> value.setDoubleValue(reader.real());
      case STRING -> value.setStringValue(reader.string());
      case ARRAY -> {
        var list = value.getListValueBuilder();
        for (int left = reader.beginArray(); left > 0; left--) {
          list.addValues(read(reader, depth + 1));
        }
      }
      case MAP -> {
        var struct = value.getStructValueBuilder();
        for (int left = reader.beginMap(); left > 0; left--) {
          struct.putFields(reader.string(), read(reader, depth + 1));
        }
      }
    }
    return value.build();
  }

  /** Converts the fields of a JSON object to plain Java values. */
  static Map<String, @Nullable Object> toJava(Map<String, Value> fields) {
    var result = LinkedHashMap.<String, @Nullable Object>newLinkedHashMap(fields.size());
    fields.forEach((name, value) -> result.put(name, toJava(value)));
    return result;
  }

  static @Nullable Object toJava(Value value) {
    return switch (value.getKindCase()) {
      case NULL_VALUE, KIND_NOT_SET -> null;
      case DOUBLE_VALUE -> finite(value.getDoubleValue());
      case INTEGER_VALUE -> value.getIntegerValue();
      case STRING_VALUE -> value.getStringValue();
      case BOOL_VALUE -> value.getBoolValue();
      case STRUCT_VALUE -> toJava(value.getStructValue().getFieldsMap());
      case LIST_VALUE -> {
        var list = new ArrayList<@Nullable Object>();
        for (var element : value.getListValue().getValuesList()) {
          list.add(toJava(element));
        }
        yield list;
      }
    };
  }
}
