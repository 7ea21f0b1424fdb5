package io.sampo.runtime;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;

/**
 * The Jackson mappers that need no types of their own. They are shared, so never configure one:
 * derive a reader or a writer from it. Thread-safe.
 */
public final class JsonMappers {
  /** Jackson's defaults, for trees and for values that only one class reads and writes. */
  public static final ObjectMapper PLAIN = new ObjectMapper();

  private JsonMappers() {}

  /** Returns the mapper of messages between peers, which a standalone node need not build. */
  public static ObjectMapper peers() {
    return Peers.MAPPER;
  }

  /**
   * Starts a mapper for records that other releases also read and write: it skips unknown fields,
   * and an {@link Instant} is ISO 8601 text.
   */
  public static JsonMapper.Builder lenient() {
    return JsonMapper.builder()
        .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
        .addModule(
            new SimpleModule("instants")
                .addSerializer(Instant.class, ToStringSerializer.instance)
                .addDeserializer(Instant.class, new InstantDeserializer()));
  }

  /** Encodes a value whose type the writer supports, so that a failure is a bug. */
  public static byte[] bytes(ObjectWriter writer, Object value) {
    try {
      return writer.writeValueAsBytes(value);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("cannot encode " + value.getClass(), e);
    }
  }

  /** Decodes a value. If that fails, the {@link UncheckedIOException} calls it {@code what}. */
  public static <T> T read(ObjectMapper mapper, byte[] bytes, Class<T> as, String what) {
    try {
      return mapper.readValue(bytes, as);
    } catch (IOException e) {
      throw new UncheckedIOException(what + " cannot be read: " + e.getMessage(), e);
    }
  }

  /**
   * Parses what may not be JSON, which gives a missing node. The parser's error is dropped, because
   * it may quote a secret.
   */
  public static JsonNode treeOrMissing(byte[] json) {
    try {
      return PLAIN.readTree(json);
    } catch (IOException _) {
      return PLAIN.missingNode();
    }
  }

  public static JsonNode treeOrMissing(String json) {
    try {
      return PLAIN.readTree(json);
    } catch (JsonProcessingException _) {
      return PLAIN.missingNode();
    }
  }

  private static final class Peers {
    static final ObjectMapper MAPPER = lenient().build();
  }

  private static final class InstantDeserializer extends JsonDeserializer<Instant> {
    @Override
    public Instant deserialize(JsonParser in, DeserializationContext context) throws IOException {
      return Instant.parse(in.getText());
    }
  }
}
