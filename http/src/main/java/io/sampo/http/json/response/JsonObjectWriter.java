package io.sampo.http.json.response;

import com.fasterxml.jackson.core.JsonGenerator;
import io.sampo.http.json.JsonEnumNames;
import io.sampo.storage.model.ShardKey;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Writes the fields of a JSON object, either omitting or keeping {@code null} values. */
final class JsonObjectWriter {
  private final JsonGenerator out;

  private JsonObjectWriter(JsonGenerator out) {
    this.out = out;
  }

  @FunctionalInterface
  interface Writer {
    void write(JsonObjectWriter members) throws IOException;
  }

  /** Writes a JSON object whose fields {@code writer} supplies. */
  static void object(JsonGenerator out, Writer writer) throws IOException {
    out.writeStartObject();
    writer.write(new JsonObjectWriter(out));
    out.writeEndObject();
  }

  JsonObjectWriter optional(String name, @Nullable Object value) throws IOException {
    if (value != null) {
      field(name, value);
    }
    return this;
  }

  /** Writes a field even if its value is {@code null}. */
  JsonObjectWriter field(String name, @Nullable Object value) throws IOException {
    out.writeFieldName(name);
    switch (value) {
      case null -> out.writeNull();
      case String text -> out.writeString(text);
      case Boolean bool -> out.writeBoolean(bool);
      case Integer number -> out.writeNumber(number);
      case Long number -> out.writeNumber(number);
      case Double number -> out.writeNumber(number);
      case Float number -> out.writeNumber(number);
      case ShardKey.Name(var word) -> out.writeString(word);
      case ShardKey.Num(var number) -> PointJsonWriter.unsigned(number, out);
      case Enum<?> word -> out.writeString(JsonEnumNames.of(word));
      default -> throw new IllegalArgumentException("no member: " + value.getClass());
    }
    return this;
  }

  JsonObjectWriter integers(String name, int[] values) throws IOException {
    out.writeFieldName(name);
    out.writeArray(values, 0, values.length);
    return this;
  }

  JsonObjectWriter object(String name, Writer writer) throws IOException {
    out.writeFieldName(name);
    object(out, writer);
    return this;
  }

  JsonGenerator out() {
    return out;
  }
}
