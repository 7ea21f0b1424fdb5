package io.sampo.storage.qdrant;

import io.sampo.storage.model.ShardKey;
import io.sampo.storage.qdrant.segment.FormatVersion;
import io.sampo.storage.qdrant.source.ImportMemoryTracker;
import io.sampo.storage.qdrant.source.ParsedJsonValue;
import io.sampo.storage.qdrant.source.SourceFolder;
import io.sampo.storage.qdrant.source.UnreadableQdrantDataException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/** Reads the settings of a collection and finds its shards, which are in numbered folders. */
record QdrantCollectionReader(
    SourceFolder folder, QdrantReaderDependencies context, ImportMemoryTracker heap) {
  static final String CONFIG = "config.json";

  private static final int NEWEST_MINOR_VERSION = 4;

  /** The states of a replica that has all acknowledged writes. */
  private static final Set<String> IN_SYNC =
      Set.of("Active", "ActiveRead", "Initializing", "Listener", "ReshardingScaleDown");

  /** The states of a replica that is outdated or still being copied. */
  private static final Set<String> OUT_OF_SYNC =
      Set.of("Dead", "Partial", "PartialSnapshot", "Recovery", "ManualRecovery", "Resharding");

  /** Reads the folder of a single shard as a collection. */
  QdrantCollection readShard() {
    var settings = new ShardConfigReconstructor(folder, heap);
    var config = settings.config();
    var schema = new QdrantCollectionSchema(config, settings.indexes(), context.json());
    var shard = newShard(0, folder, schema);
    return new QdrantCollection(
        "", config.toMap(), plain(settings.indexes()), Map.of(), List.of(shard), List.of());
  }

  QdrantCollection read(String name) {
    folder
        .find(FormatVersion.FILE)
        .ifPresent(file -> FormatVersion.requireAtMost(file, "collection", NEWEST_MINOR_VERSION));
    if (!optional(folder, "resharding_state.json").isNull()) {
      throw UnreadableQdrantDataException.unsupported(
          folder.path(), "the layout of unfinished resharding");
    }
    var config = ParsedJsonValue.json(folder.file(CONFIG), heap);
    var keys = shardKeys();
    var keyedShards = new TreeSet<Integer>();
    keys.values().forEach(keyedShards::addAll);
    var local = new ArrayList<Integer>();
    var missing = new ArrayList<Integer>();
    shardIds(config.get("params"), keyedShards)
        .forEach(id -> (hasInSyncReplica(id) ? local : missing).add(id));
    requireNoOtherShards(local.size() + missing.size());
    var indexes = indexes(local);
    var schema = new QdrantCollectionSchema(config, indexes, context.json());
    var shards = local.stream().map(id -> newShard(id, shard(id), schema)).toList();
    return new QdrantCollection(name, config.toMap(), plain(indexes), keys, shards, missing);
  }

  /**
   * Returns the name of the file that is next to a shard's folder while Qdrant replaces its
   * content. Qdrant serves nothing from such a shard, whatever its replica state.
   */
  static String initializingFlag(String shard) {
    return "shard_" + shard + ".initializing";
  }

  private QdrantShard newShard(int id, SourceFolder files, QdrantCollectionSchema schema) {
    return new QdrantShard(id, () -> new QdrantShardPointReader(files, schema, context));
  }

  private SourceFolder shard(int id) {
    return folder.folder(Integer.toString(id));
  }

  private static IntStream shardIds(ParsedJsonValue params, Set<Integer> ofKeys) {
    if (params.get("sharding_method").textOr("auto").equals("custom")) {
      return ofKeys.stream().mapToInt(Integer::intValue);
    }
    var number = params.get("shard_number");
    return IntStream.range(0, number.isNull() ? 1 : (int) number.integer(1, Integer.MAX_VALUE));
  }

  /**
   * Rejects a collection with more shard folders than its settings list. Extra folders are
   * tolerated outside archives if at least one shard is expected, because dropped shards can leave
   * them behind.
   */
  private void requireNoOtherShards(int expected) {
    long found = folder.names().stream().filter(name -> name.matches("\\d+")).count();
    if (found > expected && (folder.isArchived() || expected == 0)) {
      throw UnreadableQdrantDataException.damaged(
          folder.path(), "it has more shards than its settings list");
    }
  }

  /**
   * Reads the shard ids of each shard key. Accepts both the current list format and the older map
   * format, which has only string keys.
   */
  private Map<ShardKey, List<Integer>> shardKeys() {
    var mapping = optional(folder, "shard_key_mapping.json");
    var keys = new LinkedHashMap<ShardKey, List<Integer>>();
    if (mapping.value() instanceof List) {
      for (var entry : mapping.elements()) {
        var key = entry.get("key");
        keys.put(
            key.value() instanceof String text
                ? new ShardKey.Name(text)
                : new ShardKey.Num(key.unsigned()),
            ids(entry.get("shard_ids")));
      }
    } else {
      mapping.members().forEach((key, shards) -> keys.put(new ShardKey.Name(key), ids(shards)));
    }
    var ordered = new LinkedHashMap<ShardKey, List<Integer>>();
    keys.entrySet().stream()
        .filter(entry -> !entry.getValue().isEmpty())
        .sorted(Comparator.comparing(entry -> entry.getValue().getFirst()))
        .forEach(entry -> ordered.put(entry.getKey(), entry.getValue()));
    return ordered;
  }

  private static List<Integer> ids(ParsedJsonValue list) {
    return list.elements().stream()
        .map(id -> (int) id.integer(0, Integer.MAX_VALUE))
        .sorted()
        .toList();
  }

  /**
   * Returns true if the shard folder holds an in-sync replica. Every Qdrant peer has a folder for
   * every shard, but the folder has data only if the peer hosts a replica.
   */
  private boolean hasInSyncReplica(int id) {
    if (folder.find(initializingFlag(Integer.toString(id))).isPresent()) {
      return false;
    }
    var shard = shard(id);
    if (shard.names().isEmpty()) {
      throw UnreadableQdrantDataException.missing("shard " + shard.path());
    }
    var replicas = optional(shard, "replica_state.json");
    if (replicas.isNull()) {
      return true;
    }
    if (!replicas.get("is_local").as(Boolean.class)) {
      return false;
    }
    var self = Long.toUnsignedString(replicas.get("this_peer_id").unsigned());
    var state = replicas.get("peers").get(self).textOr("Active");
    if (!IN_SYNC.contains(state) && !OUT_OF_SYNC.contains(state)) {
      throw UnreadableQdrantDataException.unsupported(
          replicas.path(), "the replica state `" + state + "`");
    }
    return IN_SYNC.contains(state);
  }

  /**
   * Returns the payload index schemas by field. Falls back to the first local shard, because old
   * Qdrant versions record the indexes only in the segments.
   */
  private Map<String, ParsedJsonValue> indexes(List<Integer> local) {
    var schema = optional(folder, "payload_index.json").get("schema");
    return schema.isNull() && !local.isEmpty()
        ? new ShardConfigReconstructor(shard(local.getFirst()), heap).indexes()
        : schema.members();
  }

  private static Map<String, Object> plain(Map<String, ParsedJsonValue> indexes) {
    var plain = new TreeMap<String, Object>();
    indexes.forEach((field, schema) -> plain.put(field, schema.as(Object.class)));
    return plain;
  }

  private ParsedJsonValue optional(SourceFolder parent, String name) {
    return ParsedJsonValue.jsonOrNull(parent, name, heap);
  }
}
