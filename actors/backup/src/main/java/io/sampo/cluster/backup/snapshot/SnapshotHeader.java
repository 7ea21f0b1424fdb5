package io.sampo.cluster.backup.snapshot;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.sampo.cluster.control.catalog.CatalogCodec;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.ShardKeyEntry;
import io.sampo.cluster.control.catalog.ShardKeyPlacement;
import io.sampo.cluster.control.catalog.ShardKeyProperties;
import io.sampo.cluster.control.ring.HashRing;
import io.sampo.runtime.JsonMappers;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.snapshot.BadSnapshotException;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The metadata of a snapshot, stored as the first file of the archive.
 *
 * @param format format version, raised when older releases cannot read the new layout
 * @param aliases alias to collection name; only in full snapshots
 */
public record SnapshotHeader(
    int format, Kind kind, List<Content> collections, Map<String, String> aliases) {
  public static final String NAME = "snapshot.json";
  public static final int FORMAT = 1;

  /** The format of content with foreign points, which older releases would restore twice. */
  static final int FOREIGN_POINTS_FORMAT = 2;

  private static final ObjectMapper JSON = CatalogCodec.newMapper();

  public enum Kind {
    COLLECTION,
    SHARD,
    NODE,
    /**
     * A partial snapshot of one shard, which contains only the files that the requesting server
     * lacks.
     */
    PARTIAL
  }

  /**
   * A collection's settings and the shards of it that the snapshot contains.
   *
   * @param indexes payload indexes by path
   * @param shardCount the collection's total number of shards, including those not in the snapshot
   * @param foreignPoints true if shards may store points that they do not own, as during a
   *     resharding
   * @param keyProperties of the keys that are unfilled, which {@code keys} omits, and of those with
   *     a placement or a number of replicas of their own
   */
  public record Content(
      String name,
      CollectionConfig config,
      Map<String, FieldSchema> indexes,
      List<ShardKeyEntry> keys,
      int shardCount,
      List<Integer> shards,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean foreignPoints,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) List<ShardKeyProperties> keyProperties) {

    public Content {
      keyProperties = keyProperties == null ? List.of() : keyProperties; // absent before 0.4.0
    }

    /** Describes the collection as if it had only its {@link ReadableShards}. */
    public static Content of(CollectionEntry entry, List<Integer> shards) {
      var readable =
          ReadableShards.of(entry).stream().map(ShardId::value).collect(Collectors.toSet());
      return new Content(
          entry.name(),
          entry.isKeyed() ? entry.config() : entry.config().withShardNumber(readable.size()),
          entry.indexes(),
          entry.keys().stream()
              .map(key ->
                  new ShardKeyEntry(
                      key.key(), key.shards().stream().filter(readable::contains).toList()))
              .filter(key -> !key.shards().isEmpty())
              .toList(),
          readable.size(),
          shards,
          entry.resharding() != null,
          entry.keys().stream()
              .map(key -> ShardKeyProperties.of(entry, key))
              .filter(Content::needsProperties)
              .toList());
    }

    private static boolean needsProperties(ShardKeyProperties key) {
      return key.unfilled() || key.replicas() != null || !key.placement().isEmpty();
    }

    /** Returns the properties of all keys: those in {@code keys}, and then the unfilled ones. */
    public List<ShardKeyProperties> allKeys() {
      var stored = new HashMap<ShardKey, ShardKeyProperties>();
      keyProperties.forEach(key -> stored.put(key.key(), key));
      var filled =
          keys.stream()
              .map(key -> {
                var own = stored.get(key.key());
                return new ShardKeyProperties(
                    key.key(),
                    key.shards().size(),
                    false,
                    own == null ? null : own.replicas(),
                    own == null ? List.of() : own.placement());
              });
      return Stream.concat(filled, keyProperties.stream().filter(ShardKeyProperties::unfilled))
          .toList();
    }

    /** Adds the placements that the keys of a collection have now. */
    public Content withPlacements(CatalogState state, UUID collection) {
      return withPlacements(key -> ShardKeyPlacement.of(state, collection, key).peers());
    }

    public Content withPlacements(Function<ShardKey, List<Long>> peersOf) {
      var properties =
          allKeys().stream()
              .map(key -> key.withPlacement(peersOf.apply(key.key())))
              .filter(Content::needsProperties)
              .toList();
      return new Content(
          name, config, indexes, keys, shardCount, shards, foreignPoints, properties);
    }

    /** Returns the content with these settings and shards, which store only their own points. */
    public Content settled(CollectionConfig newConfig, List<Integer> newShards) {
      return new Content(
          name, newConfig, indexes, keys, shardCount, newShards, false, keyProperties);
    }

    /** Returns a test for the stored points of a shard that are to be restored. */
    public Predicate<PointId> ownedBy(int shard) {
      if (!foreignPoints) {
        return _ -> true;
      }
      var ring =
          new HashRing(
              keys.stream()
                  .filter(key -> key.shards().contains(shard))
                  .map(ShardKeyEntry::shardIds)
                  .findFirst()
                  .orElseGet(() -> IntStream.range(0, shardCount).mapToObj(ShardId::new).toList()));
      return id -> ring.owner(id).value() == shard;
    }
  }

  /**
   * Returns a shard's path in the archive. {@code collection} is an index into the header's list of
   * collections.
   */
  public static String folder(int collection, int shard) {
    return "collections/" + collection + "/" + shard;
  }

  /** Returns the oldest format that can hold these collections. */
  public static int formatOf(List<Content> collections) {
    return collections.stream().anyMatch(Content::foreignPoints) ? FOREIGN_POINTS_FORMAT : FORMAT;
  }

  public static void requireReadable(int format, int newest) throws BadSnapshotException {
    if (format < FORMAT || format > newest) {
      throw new BadSnapshotException(
          "it has format %d, and this version of Sampo reads up to %d".formatted(format, newest));
    }
  }

  byte[] toBytes() {
    return JsonMappers.bytes(JSON.writerWithDefaultPrettyPrinter(), this);
  }

  public static SnapshotHeader read(byte[] bytes) throws BadSnapshotException {
    try {
      var json = JSON.readTree(bytes);
      requireReadable(json.path("format").asInt(), FOREIGN_POINTS_FORMAT);
      var header = JSON.treeToValue(json, SnapshotHeader.class);
      SnapshotHeaderValidator.check(header);
      return header;
    } catch (IOException | IllegalArgumentException e) {
      throw new BadSnapshotException("its header cannot be read: " + e.getMessage());
    }
  }
}
