package io.sampo.node.cli.importer;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sampo.node.cli.collection.CollectionDefinition;
import io.sampo.storage.schema.CollectionSetting;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Builds the bodies of create-collection and update-collection requests from the source
 * collection's settings.
 */
public final class CollectionConfigRequestBuilder {
  private static final String QUANTIZATION = "quantization_config";

  /**
   * Sharding and replication parameters. An import does not change them on an existing collection,
   * because the target cluster manages them.
   */
  private static final List<String> TOPOLOGY =
      List.of("shard_number", "sharding_method", "replication_factor", "write_consistency_factor");

  private CollectionConfigRequestBuilder() {}

  /** Returns the body of {@code PUT /collections/NAME}. */
  public static ObjectNode creation(CollectionDefinition wanted) {
    var body = sections(wanted);
    if (body.has("metadata")) {
      body.set("metadata", plainMetadata(wanted));
    }
    body.setAll((ObjectNode) body.remove("params"));
    return body.remove(List.of("read_fan_out_factor", "read_fan_out_delay_ms")); // PATCH only
  }

  /**
   * Returns the body of the PATCH request that applies the wanted settings to the target. The body
   * is empty if the settings already match. Settings that the source leaves unset keep the target's
   * values.
   */
  static ObjectNode update(CollectionDefinition wanted, CollectionDefinition target) {
    var from = updatable(wanted);
    var to = updatable(target);
    var patch = changes(from, to);
    var metadata = plainMetadata(wanted);
    var present = plainMetadata(target);
    metadata.forEachEntry((key, value) -> {
      if (!value.isNull() && !PointEquivalenceChecker.sameJson(value, present.path(key))) {
        patch.withObjectProperty("metadata").set(key, value);
      }
    });
    present.forEachEntry((key, value) -> {
      if (!wanted.partial() && !value.isNull() && !metadata.hasNonNull(key)) {
        patch.withObjectProperty("metadata").putNull(key);
      }
    });
    return patch;
  }

  /**
   * Returns the metadata without the keys of Sampo's settings. Sending one would put it into
   * effect, and the source does not tell whether it was in effect there.
   */
  private static JsonNode plainMetadata(CollectionDefinition collection) {
    var metadata = collection.config().path("metadata");
    return metadata instanceof ObjectNode all
        ? all.deepCopy()
            .remove(CollectionSetting.all().stream().map(CollectionSetting::key).toList())
        : metadata;
  }

  /** Describes the settings of the source that the user must decide on, since none is copied. */
  public static List<String> uncopiedSettings(CollectionDefinition wanted, JsonNode targetConfig) {
    var metadata = wanted.config().path("metadata");
    return CollectionSetting.all().stream()
        .map(CollectionSetting::key)
        .filter(key -> metadata.hasNonNull(key) && !targetConfig.path("metadata").hasNonNull(key))
        .map(key ->
            "the setting '%s' (%s) is not copied; set it on the target"
                .formatted(key, metadata.get(key)))
        .toList();
  }

  /** Returns true if {@code actual} has every value that is set in {@code wanted}. */
  static boolean includes(JsonNode actual, JsonNode wanted) {
    if (wanted.isObject()) {
      return wanted
          .propertyStream()
          .allMatch(field -> includes(actual.path(field.getKey()), field.getValue()));
    }
    if (wanted.isFloatingPointNumber()) {
      return actual.isNumber() && wanted.floatValue() == actual.floatValue();
    }
    if (wanted.isArray()) { // compare arrays as sets, because the order of stop words is irrelevant
      return wanted
          .valueStream()
          .collect(Collectors.toSet())
          .equals(actual.valueStream().collect(Collectors.toSet()));
    }
    return wanted.isNull() || wanted.equals(actual);
  }

  private static ObjectNode changes(JsonNode wanted, JsonNode actual) {
    var changes = PointJsonCodec.object();
    wanted.forEachEntry((name, value) -> {
      var present = actual.path(name);
      if (name.equals(QUANTIZATION) && value.isObject()) {
        // A quantization config has one key, the method's name. Send the whole config, because
        // an update replaces all parameters of the method.
        if (!includes(present, value)
            || !value.propertyStream().allMatch(method -> present.has(method.getKey()))) {
          changes.set(name, value);
        }
      } else if (value.isObject()) {
        var inner = changes(value, present);
        if (!inner.isEmpty()) {
          changes.set(name, inner);
        }
      } else if (!includes(present, value)) {
        changes.set(name, value);
      }
    });
    return changes;
  }

  /**
   * Returns the settings in the format of an update request. Disabled features are set explicitly
   * instead of being omitted.
   */
  private static ObjectNode updatable(CollectionDefinition collection) {
    var settings = sections(collection).remove(List.of("wal_config", "metadata"));
    var params = settings.withObjectProperty("params").remove(TOPOLOGY);
    params.remove("vectors");
    settings.set("sparse_vectors", params.remove("sparse_vectors"));
    var vectors = settings.putObject("vectors");
    collection
        .denseVectors()
        .forEach((name, vector) ->
            vectors.set(
                name,
                vector
                    .<ObjectNode>deepCopy()
                    .remove(List.of("size", "distance", "datatype", "multivector_config"))));
    if (settings.has("hnsw_config")) { // the files of a single shard lack collection-wide settings
      Stream.concat(Stream.of(settings), vectors.valueStream())
          .filter(section -> !section.hasNonNull(QUANTIZATION))
          .forEach(section -> ((ObjectNode) section).put(QUANTIZATION, "Disabled"));
      spellOut(settings.withObjectProperty("strict_mode_config"), "enabled");
      spellOut(settings.withObjectProperty("optimizers_config"), "prevent_unoptimized");
    }
    return settings;
  }

  private static void spellOut(ObjectNode section, String flag) {
    section.put(flag, section.path(flag).asBoolean());
  }

  private static ObjectNode sections(CollectionDefinition collection) {
    ObjectNode sections = collection.config().deepCopy();
    sections.set("optimizers_config", sections.remove("optimizer_config"));
    sections.remove("uuid"); // the API does not accept this field in requests
    return sections.removeNulls();
  }
}
