package io.sampo.node.cli.load;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.sampo.node.cli.collection.CollectionDefinition;
import java.util.Optional;
import java.util.UUID;

/**
 * How far a load has come. It is stored in the collection's metadata, so that deleting the
 * collection deletes it too.
 *
 * @param input a hash of the files and options
 * @param rows the number of leading rows that are all written or rejected
 * @param rejectsBytes the length of the rejects file for those rows
 */
record LoadCheckpoint(String input, long rows, long rejected, long rejectsBytes) {
  static final String METADATA_KEY = "load_checkpoint";

  static LoadCheckpoint start(String identity) {
    return new LoadCheckpoint(UUID.nameUUIDFromBytes(identity.getBytes(UTF_8)).toString(), 0, 0, 0);
  }

  /** Returns the checkpoint that an earlier load of the same input has left in a collection. */
  Optional<LoadCheckpoint> findIn(CollectionDefinition collection) {
    var stored = storedIn(collection);
    return stored.path("input").asText().equals(input)
        ? Optional.of(
            new LoadCheckpoint(
                input,
                stored.path("rows").asLong(),
                stored.path("rejected").asLong(),
                stored.path("rejects_bytes").asLong()))
        : Optional.empty();
  }

  /**
   * Returns true if a load that used row numbers as ids has filled the collection. Such a load
   * leaves a checkpoint with 0 rows when it has finished.
   */
  static boolean hasNumberedRows(CollectionDefinition collection) {
    return storedIn(collection).path("rows").asLong(-1) == 0;
  }

  /** Returns true if a load of any input could resume. */
  static boolean isUnfinished(CollectionDefinition collection) {
    return storedIn(collection).path("rows").asLong() > 0;
  }

  private static JsonNode storedIn(CollectionDefinition collection) {
    return collection.config().path("metadata").path(METADATA_KEY);
  }

  JsonNode toJson() {
    return JsonNodeFactory.instance
        .objectNode()
        .put("input", input)
        .put("rows", rows)
        .put("rejected", rejected)
        .put("rejects_bytes", rejectsBytes);
  }
}
