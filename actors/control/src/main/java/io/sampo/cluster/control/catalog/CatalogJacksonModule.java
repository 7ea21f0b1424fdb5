package io.sampo.cluster.control.catalog;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.KeyDeserializer;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.CollectionDiff;
import io.sampo.storage.schema.CollectionParams;
import io.sampo.storage.schema.CollectionSettings;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.schema.HnswConfig;
import io.sampo.storage.schema.StrictModeConfig;
import io.sampo.storage.schema.VectorVersions;
import java.io.IOException;
import java.math.BigInteger;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A Jackson module for the catalog's value types. It writes ids as numbers, paths as strings, and
 * shard keys as numbers or strings. Errors are written with the name of their type.
 */
final class CatalogJacksonModule extends CodecModule {
  private static final long serialVersionUID = 1;

  /**
   * Omits empty settings and versions, so that the JSON stays identical to that of older releases.
   */
  @SuppressWarnings("unused") // Jackson reads the annotations
  private interface CollectionConfigMixin extends OmitUnsetCatalogFieldsMixin {
    @JsonInclude(value = JsonInclude.Include.CUSTOM, valueFilter = NoVersions.class)
    VectorVersions versions();

    @JsonInclude(JsonInclude.Include.NON_EMPTY)
    CollectionSettings settings();
  }

  /** Jackson omits the values that this filter equals. */
  private static final class NoVersions {
    @Override
    public boolean equals(@Nullable Object value) {
      return VectorVersions.NONE.equals(value);
    }

    @Override
    public int hashCode() {
      return VectorVersions.NONE.hashCode();
    }
  }

  /** Stores settings as an object with their keys. */
  @SuppressWarnings("unused") // Jackson reads the annotations
  private abstract static class CollectionSettingsMixin {
    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    CollectionSettingsMixin(Map<String, Object> values) {}

    @JsonValue
    abstract Map<String, Object> values();
  }

  CatalogJacksonModule() {
    super("sampo-values");
    setMixInAnnotation(FieldSchema.TextParams.class, OmitUnsetCatalogFieldsMixin.class);
    setMixInAnnotation(FieldSchema.Params.class, OmitUnsetCatalogFieldsMixin.class);
    setMixInAnnotation(CollectionParams.class, OmitUnsetCatalogFieldsMixin.class);
    setMixInAnnotation(CollectionDiff.ParamsDiff.class, OmitUnsetCatalogFieldsMixin.class);
    setMixInAnnotation(CollectionConfig.class, CollectionConfigMixin.class);
    setMixInAnnotation(CollectionSettings.class, CollectionSettingsMixin.class);
    setMixInAnnotation(CollectionDiff.class, OmitUnsetCatalogFieldsMixin.class);
    setMixInAnnotation(HnswConfig.class, OmitUnsetCatalogFieldsMixin.class);
    setMixInAnnotation(StrictModeConfig.class, OmitUnsetCatalogFieldsMixin.class);
    codec(
        PeerId.class,
        (peer, json) -> json.writeNumber(peer.value()),
        json -> new PeerId(json.getLongValue()));
    codec(
        ShardId.class,
        (shard, json) -> json.writeNumber(shard.value()),
        json -> new ShardId(json.getIntValue()));
    addKeyDeserializer(
        ShardId.class,
        new KeyDeserializer() {
          @Override
          public Object deserializeKey(String key, DeserializationContext context) {
            return new ShardId(Integer.parseInt(key));
          }
        });
    codec(
        JsonPath.class,
        (path, json) -> json.writeString(path.text()),
        json -> JsonPath.of(json.getText()));
    codec(ShardKey.class, CatalogJacksonModule::writeKey, CatalogJacksonModule::readKey);
    codec(
        Rejection.class,
        (rejection, json) -> json.writePOJO(SerializedRejection.of(rejection)),
        json -> json.readValueAs(SerializedRejection.class).rejection());
  }

  private static void writeKey(ShardKey key, JsonGenerator json) throws IOException {
    switch (key) {
      case ShardKey.Name(var word) -> json.writeString(word);
      case ShardKey.Num(var number) when number >= 0 -> json.writeNumber(number);
      case ShardKey.Num(var bits) -> json.writeNumber(new BigInteger(Long.toUnsignedString(bits)));
    }
  }

  private static ShardKey readKey(JsonParser json) throws IOException {
    return json.currentToken() == JsonToken.VALUE_STRING
        ? new ShardKey.Name(json.getText())
        : new ShardKey.Num(json.getBigIntegerValue().longValue());
  }
}
