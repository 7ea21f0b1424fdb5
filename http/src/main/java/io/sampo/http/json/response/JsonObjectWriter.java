package io.sampo.http.json.response;

import com.fasterxml.jackson.core.JsonGenerator;
import io.sampo.cluster.api.json.ApiJson;
import java.io.IOException;
import java.util.Collection;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Writes a JSON object that no record describes, because its fields depend on the request or come
 * from several records. The value of a field is anything that {@link ApiJson} binds.
 */
public record JsonObjectWriter(JsonGenerator out) {

  @FunctionalInterface
  public interface Writer {
    void write(JsonObjectWriter members) throws IOException;
  }

  /** Writes the fields of the object that stands for an item. */
  @FunctionalInterface
  public interface ItemWriter<T> {
    void write(T item, JsonObjectWriter members) throws IOException;
  }

  /** Writes a JSON object whose fields {@code writer} supplies. */
  public static void object(JsonGenerator out, Writer writer) throws IOException {
    out.writeStartObject();
    writer.write(new JsonObjectWriter(out));
    out.writeEndObject();
  }

  JsonObjectWriter optional(String name, @Nullable Object value) throws IOException {
    return value == null ? this : field(name, value);
  }

  <T> JsonObjectWriter optional(String name, @Nullable T item, ItemWriter<T> writer)
      throws IOException {
    return item == null ? this : object(name, item, writer);
  }

  JsonObjectWriter unlessEmpty(String name, Collection<?> values) throws IOException {
    return values.isEmpty() ? this : field(name, values);
  }

  /** Writes a field even if its value is {@code null}. Scalars are too small for the binder. */
  JsonObjectWriter field(String name, @Nullable Object value) throws IOException {
    out.writeFieldName(name);
    switch (value) {
      case null -> out.writeNull();
      case String text -> out.writeString(text);
      case Boolean flag -> out.writeBoolean(flag);
      case Integer number -> out.writeNumber(number);
      case Long number -> out.writeNumber(number);
      case Double number -> out.writeNumber(number);
      default -> ApiJson.write(value, out);
    }
    return this;
  }

  JsonObjectWriter object(String name, Writer writer) throws IOException {
    out.writeFieldName(name);
    object(out, writer);
    return this;
  }

  /** Writes the item as an object, or {@code null} if there is none. */
  <T> JsonObjectWriter object(String name, @Nullable T item, ItemWriter<T> writer)
      throws IOException {
    return item == null ? field(name, null) : object(name, members -> writer.write(item, members));
  }

  /** Writes an array with an object for each item. */
  <T> JsonObjectWriter array(String name, Collection<T> items, ItemWriter<T> writer)
      throws IOException {
    out.writeArrayFieldStart(name);
    for (var item : items) {
      object(out, members -> writer.write(item, members));
    }
    out.writeEndArray();
    return this;
  }

  /** Writes an object that has an object for each entry, under the text of its key. */
  <V> JsonObjectWriter map(String name, Map<?, V> entries, ItemWriter<V> writer)
      throws IOException {
    return map(name, entries, Object::toString, writer);
  }

  <K, V> JsonObjectWriter map(
      String name, Map<K, V> entries, Function<K, String> key, ItemWriter<V> writer)
      throws IOException {
    out.writeObjectFieldStart(name);
    for (var entry : entries.entrySet()) {
      object(key.apply(entry.getKey()), entry.getValue(), writer);
    }
    out.writeEndObject();
    return this;
  }
}
