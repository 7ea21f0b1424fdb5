package io.sampo.cluster.control.catalog;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.Module;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies.SnakeCaseStrategy;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import com.fasterxml.jackson.databind.module.SimpleModule;
import io.sampo.cluster.api.collections.AliasAction;
import io.sampo.cluster.wire.PeerCodec;
import io.sampo.runtime.JsonMappers;
import io.sampo.storage.payload.Payloads;
import io.sampo.storage.schema.CollectionDiff.QuantizationDiff;
import io.sampo.storage.schema.NewVector;
import io.sampo.storage.schema.OptimizersConfig.OptimizationThreads;
import io.sampo.storage.schema.QuantizationConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The JSON codec for catalog state, events and commands in the log, on disk and between peers.
 * Unknown fields are ignored for forward compatibility. A {@code kind} field identifies a subtype
 * by its simple name in snake case, so these names are part of the format.
 */
public final class CatalogCodec {
  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
  private interface ByKind {}

  /** A kind never changes, so a renamed record is added here. */
  private static final Map<Class<?>, String> RENAMED =
      Map.of(CatalogCommand.ReviveShard.Renewal.Promote.class, "promote_replica");

  private static final ObjectMapper JSON = newMapper();

  private CatalogCodec() {}

  /** Returns a mapper that supports all catalog types, for messages that embed them. */
  public static ObjectMapper newMapper() {
    var mapper =
        JsonMapper.builder(factory())
            .configure(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES, false)
            .addModule(new CatalogJacksonModule())
            .addModule(new SimpleModule().addDeserializer(Object.class, new UserValue()))
            .build();
    nameKinds(
        mapper,
        CatalogEvent.class,
        CatalogCommand.class,
        CatalogCommand.ReviveShard.Renewal.class,
        RestoreEntry.Source.class,
        AliasAction.class,
        QuantizationConfig.class,
        QuantizationDiff.class,
        OptimizationThreads.class,
        NewVector.class);
    return mapper;
  }

  /** Gives the records of these sealed interfaces a {@code kind} field. */
  public static void nameKinds(ObjectMapper mapper, Class<?>... types) {
    for (var type : types) {
      mapper.addMixIn(type, ByKind.class);
      register(mapper, type);
    }
  }

  private static void register(ObjectMapper mapper, Class<?> type) {
    if (type.isSealed()) {
      List.of(type.getPermittedSubclasses()).forEach(permitted -> register(mapper, permitted));
    } else {
      var name = SnakeCaseStrategy.INSTANCE.translate(type.getSimpleName());
      mapper.registerSubtypes(new NamedType(type, RENAMED.getOrDefault(type, name)));
    }
  }

  /**
   * Returns a JSON factory that can parse all of its own output. Jackson's default factory cannot:
   * it limits the length of names and strings, fails on names with colliding hashes, and rejects
   * escaped surrogate pairs in names. Disabling name canonicalization avoids the last problem by
   * selecting Jackson's character-based parser.
   */
  private static JsonFactory factory() {
    return JsonFactory.builder()
        // Older releases cannot parse an escaped surrogate pair in a field name.
        .enable(JsonWriteFeature.COMBINE_UNICODE_SURROGATES_IN_UTF8)
        .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
        .streamReadConstraints(
            StreamReadConstraints.builder()
                .maxNameLength(Integer.MAX_VALUE)
                .maxStringLength(Integer.MAX_VALUE)
                .build())
        .build();
  }

  /** Deserializes the values of a collection's metadata with the same rules as payload values. */
  private static final class UserValue extends JsonDeserializer<Object> {
    @Override
    public @Nullable Object deserialize(JsonParser json, DeserializationContext context)
        throws IOException {
      return Payloads.valueFromJson(json);
    }
  }

  /** Returns the Jackson module for ids, paths and errors, for use in other mappers. */
  public static Module values() {
    return new CatalogJacksonModule();
  }

  /**
   * Serializes a value to JSON as the given type. For a sealed type, the JSON includes a {@code
   * kind} field that names the subtype.
   */
  public static byte[] write(Object value, Class<?> as) {
    return JsonMappers.bytes(JSON.writerFor(as), value);
  }

  /** Returns a record's JSON, as the value of a metadata key. */
  public static String text(Object value) {
    return new String(write(value, value.getClass()), StandardCharsets.UTF_8);
  }

  /** Returns the codec of a message to another peer that embeds catalog types. */
  public static <T> PeerCodec<T> peerCodec(Class<T> type) {
    return PeerCodec.of(
        value -> write(value, type),
        body -> JsonMappers.read(JSON, body, type, "a peer's message"));
  }

  /**
   * Deserializes the output of {@link #write}.
   *
   * @throws UncheckedIOException if the input is malformed
   */
  public static <T> T read(byte[] bytes, Class<T> as) {
    return JsonMappers.read(JSON, bytes, as, "metadata");
  }
}
