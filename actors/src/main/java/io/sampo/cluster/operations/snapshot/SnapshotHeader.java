package io.sampo.cluster.operations.snapshot;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.sampo.cluster.control.catalog.CatalogCodec;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.ShardKeyEntry;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.snapshot.BadSnapshotException;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/**
 * The metadata of a snapshot, stored as the first file of the archive.
 *
 * @param format format version, raised when older releases cannot read the new layout
 * @param aliases alias to collection name; only in full snapshots
 */
record SnapshotHeader(
    int format, Kind kind, List<Content> collections, Map<String, String> aliases) {
  static final String NAME = "snapshot.json";
  static final int FORMAT = 1;

  private static final ObjectMapper JSON = CatalogCodec.newMapper();

  /** The scope of the snapshot. */
  enum Kind {
    COLLECTION,
    SHARD,
    NODE,
    /** Only the files of one shard that the requesting server lacks. */
    PARTIAL
  }

  /**
   * A collection's settings and the shards of it that the snapshot contains.
   *
   * @param indexes payload indexes by path
   * @param shardCount the collection's total number of shards, including those not in the snapshot
   */
  record Content(
      String name,
      CollectionConfig config,
      Map<String, FieldSchema> indexes,
      List<ShardKeyEntry> keys,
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

  /**
   * Returns a shard's path in the archive. {@code collection} is an index into the header's list of
   * collections.
   */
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
      SnapshotHeaderValidator.check(header);
      return header;
    } catch (IOException | IllegalArgumentException e) {
      throw new BadSnapshotException("its header cannot be read: " + e.getMessage());
    }
  }
}
