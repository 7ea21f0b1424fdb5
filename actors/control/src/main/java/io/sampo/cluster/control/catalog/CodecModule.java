package io.sampo.cluster.control.catalog;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.jsontype.TypeDeserializer;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import java.io.IOException;

/** A Jackson module that encodes a type with a pair of functions. */
public abstract class CodecModule extends SimpleModule {
  private static final long serialVersionUID = 1;

  /** Writes one value. */
  protected interface Write<T> {
    void write(T value, JsonGenerator json) throws IOException;
  }

  /** Reads the value at the parser's current token. */
  protected interface Read<T> {
    T read(JsonParser json) throws IOException;
  }

  protected CodecModule(String name) {
    super(name);
  }

  /** Registers the two functions for a type. They also apply where a type name is expected. */
  protected final <T> void codec(Class<T> type, Write<T> write, Read<T> read) {
    addSerializer(
        type,
        new JsonSerializer<T>() {
          @Override
          public void serialize(T value, JsonGenerator json, SerializerProvider provider)
              throws IOException {
            write.write(value, json);
          }

          @Override
          public void serializeWithType(
              T value, JsonGenerator json, SerializerProvider provider, TypeSerializer type)
              throws IOException {
            write.write(value, json);
          }
        });
    addDeserializer(
        type,
        new JsonDeserializer<T>() {
          @Override
          public T deserialize(JsonParser json, DeserializationContext context) throws IOException {
            return read.read(json);
          }

          @Override
          public Object deserializeWithType(
              JsonParser json, DeserializationContext context, TypeDeserializer type)
              throws IOException {
            return read.read(json);
          }
        });
  }
}
