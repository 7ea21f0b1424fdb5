package io.sampo.cluster.api.json;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.module.SimpleModule;
import io.sampo.cluster.api.cluster.ClusterTelemetry.History;
import io.sampo.runtime.JsonMappers;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.model.VersionVectorSummary;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.schema.Distance;
import java.io.IOException;
import java.math.BigInteger;
import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;

/**
 * Binds the records of the API to the JSON of responses, for the server and the commands alike.
 * Thread-safe.
 *
 * <p>Fields are a record's components, in their order and in snake case. One that is {@code null}
 * is omitted, unless it has {@link JsonInclude}. Enum constants are in lower case, except that
 * distances and replica states are written as Qdrant spells them. A reader may be of another
 * release than the writer, so it skips unknown fields, and reads a missing list as empty and an
 * unknown constant as {@code null}. A word that the commands print is therefore a {@code String}.
 */
public final class ApiJson {
  private static final DateTimeFormatter TO_SECONDS =
      DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss", Locale.ROOT);

  private static final ObjectMapper MAPPER =
      JsonMappers.lenient()
          .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
          .defaultPropertyInclusion(
              JsonInclude.Value.construct(JsonInclude.Include.NON_NULL, JsonInclude.Include.ALWAYS))
          .visibility(PropertyAccessor.IS_GETTER, JsonAutoDetect.Visibility.NONE)
          .withConfigOverride(
              List.class,
              list -> list.setSetterInfo(JsonSetter.Value.forValueNulls(Nulls.AS_EMPTY)))
          .enable(MapperFeature.ACCEPT_CASE_INSENSITIVE_ENUMS)
          .enable(DeserializationFeature.READ_UNKNOWN_ENUM_VALUES_AS_NULL)
          .disable(SerializationFeature.FLUSH_AFTER_WRITE_VALUE)
          .addModule(
              new SimpleModule("api")
                  .addSerializer(Enum.class, new StandInSerializer<>(ApiJson::nameOf))
                  .addSerializer(PeerId.class, new StandInSerializer<>(PeerId::value))
                  .addSerializer(LocalDateTime.class, new StandInSerializer<>(TO_SECONDS::format))
                  .addSerializer(ShardKey.class, new StandInSerializer<>(ApiJson::scalar))
                  .addSerializer(VersionVectorSummary.class, new StandInSerializer<>(History::of))
                  .addDeserializer(ShardKey.class, new ShardKeyDeserializer()))
          .build();

  private ApiJson() {}

  /** Writes a record, or a list or map of them. */
  public static void write(Object value, JsonGenerator out) throws IOException {
    try {
      MAPPER.writeValue(out, value);
    } catch (JsonMappingException e) {
      // The output may reject the response, such as for lack of memory.
      if (e.getCause() instanceof RuntimeException cause) {
        throw cause;
      }
      throw e;
    }
  }

  /** Reads a record or an array of them, or throws if the JSON has another shape. */
  public static <T> T read(JsonNode json, Class<T> type) throws JsonProcessingException {
    var value = MAPPER.treeToValue(json, type);
    if (value == null) {
      throw new JsonMappingException(null, "the value is null");
    }
    return value;
  }

  /** Returns the name of a constant in JSON. Jackson's own lower case depends on the locale. */
  public static String nameOf(Enum<?> constant) {
    return switch (constant) {
      case Distance distance ->
          switch (distance) {
            case COSINE -> "Cosine";
            case EUCLID -> "Euclid";
            case DOT -> "Dot";
            case MANHATTAN -> "Manhattan";
          };
      case ReplicaState state -> state.label();
      default -> constant.name().toLowerCase(Locale.ROOT);
    };
  }

  private static Object scalar(ShardKey key) {
    return switch (key) {
      case ShardKey.Name(var name) -> name;
      case ShardKey.Num(var number) -> new BigInteger(Long.toUnsignedString(number));
    };
  }

  /** Writes a value as the string, number or record that stands for it. */
  private static final class StandInSerializer<T> extends JsonSerializer<T> {
    private final Function<T, Object> standIn;

    StandInSerializer(Function<T, Object> standIn) {
      this.standIn = standIn;
    }

    @Override
    public void serialize(T value, JsonGenerator out, SerializerProvider provider)
        throws IOException {
      provider.defaultSerializeValue(standIn.apply(value), out);
    }
  }

  private static final class ShardKeyDeserializer extends JsonDeserializer<ShardKey> {
    @Override
    public ShardKey deserialize(JsonParser in, DeserializationContext context) throws IOException {
      return in.hasToken(JsonToken.VALUE_STRING)
          ? new ShardKey.Name(in.getText())
          : new ShardKey.Num(in.getBigIntegerValue().longValue());
    }
  }
}
