package io.sampo.node.cli.importer;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.node.cli.collection.CollectionDefinition;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The source of an import: a running server, a snapshot or a storage folder. */
public abstract class ImportSource {
  ImportSource() {}

  /**
   * Returns the source's location: the URL of a server, or the absolute path of a file or folder.
   */
  abstract String location();

  /** Returns the names of the collections in ascending order. */
  abstract List<String> collections();

  /** Maps aliases to collections. Empty if this kind of source does not record aliases. */
  abstract Optional<Map<String, String>> aliases();

  abstract CollectionDefinition describe(String collection);

  /**
   * Returns the points of one shard key.
   *
   * @param shardKey one of {@link CollectionDefinition#partitions}
   */
  abstract SourcePointReader points(CollectionDefinition collection, JsonNode shardKey);
}
