package io.sampo.cluster.snapshot;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.sampo.cluster.catalog.CatalogCodec;
import io.sampo.cluster.catalog.CollectionEntry;
import io.sampo.cluster.catalog.KeyEntry;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.snapshot.BadSnapshotException;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/**
 * What a snapshot says of itself, in its first file.
 *
 * @param format raised when older programs can no longer read what is written
 * @param aliases of a full snapshot, with their collections
 */
record SnapshotHeader(
    int format, Kind kind, List<Content> collections, Map<String, String> aliases) {
  static final String NAME = "snapshot.json";
  static final int FORMAT = 1;

  private static final ObjectMapper JSON = CatalogCodec.newMapper();

  /** What it was made of. */
  enum Kind {
    COLLECTION,
    SHARD,
    NODE,
    /** What somebody lacked of a shard who had the rest. */
    PARTIAL
  }

  /**
   * A collection, and which of its shards are in the snapshot.
   *
   * @param indexes payload indexes by path
   * @param shardCount how many shards the collection had, also those that are not here
   */
  record Content(
      String name,
      CollectionConfig config,
      Map<String, FieldSchema> indexes,
      List<KeyEntry> keys,
      int shardCount,
      List<Integer> shards) {
    static Content of(CollectionEntry entry, List<Integer> shards) {
      return new Content(
          entry.name(),
          entry.config(),
          entry.indexes(),
          entry.keys(),
          entry.shards().size(),
          shards);
    }
  }

  /** Where the files of a shard are, {@code collection} being its place in the list. */
  static String folder(int collection, int shard) {
    return "collections/" + collection + "/" + shard;
  }

  byte[] toBytes() {
    try {
      return JSON.writerWithDefaultPrettyPrinter().writeValueAsBytes(this);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("a snapshot that has no JSON form: " + this, e);
    }
  }

  static SnapshotHeader read(byte[] bytes) throws BadSnapshotException {
    try {
      var json = JSON.readTree(bytes);
      int format = json.path("format").asInt();
      if (format < 1 || format > FORMAT) {
        throw new BadSnapshotException(
            "it has format %d, and this version of Sampo reads up to %d".formatted(format, FORMAT));
      }
      var header = JSON.treeToValue(json, SnapshotHeader.class);
      HeaderRules.check(header);
      return header;
    } catch (IOException | IllegalArgumentException e) {
      throw new BadSnapshotException("its header cannot be read: " + e.getMessage());
    }
  }
}
