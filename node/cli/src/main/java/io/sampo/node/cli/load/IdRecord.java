package io.sampo.node.cli.load;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.sampo.node.cli.collection.CollectionDefinition;
import java.util.Optional;
import java.util.UUID;

/**
 * What a collection's metadata records of where earlier loads took their ids from.
 *
 * @param metadata a missing node if the collection has none, or does not exist
 */
record IdRecord(JsonNode metadata) {
  /** The key of the column that {@code --id} has last named. */
  static final String COLUMN_KEY = "load_id_column";

  /**
   * The key of the last input whose rows were numbered. Earlier releases also stored the progress
   * of an interrupted load there, as a number of {@code rows} above 0.
   */
  static final String NUMBERED_KEY = "load_checkpoint";

  static IdRecord of(Optional<CollectionDefinition> collection) {
    return new IdRecord(
        collection.map(found -> found.config().path("metadata")).orElse(MissingNode.getInstance()));
  }

  /** Returns the value of {@link #NUMBERED_KEY} for a text that identifies files and options. */
  static JsonNode numbered(String identity) {
    return JsonNodeFactory.instance
        .objectNode()
        .put("input", UUID.nameUUIDFromBytes(identity.getBytes(UTF_8)).toString())
        .put("rows", 0)
        .put("rejected", 0)
        .put("rejects_bytes", 0);
  }

  Optional<String> column() {
    return Optional.ofNullable(metadata.path(COLUMN_KEY).textValue());
  }

  /** Returns true if a load has used row numbers as ids. */
  boolean hasNumberedRows() {
    return metadata.path(NUMBERED_KEY).path("rows").asLong(-1) == 0;
  }

  /** Returns true if the last load that numbered its rows had these files and options. */
  boolean hasNumbered(String identity) {
    return metadata.path(NUMBERED_KEY).path("input").equals(numbered(identity).path("input"));
  }
}
