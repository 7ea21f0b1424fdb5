package io.sampo.cluster.control.catalog;

import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.SerializationFeature;
import io.sampo.runtime.JsonMappers;
import io.sampo.storage.hash.Sha256;
import java.util.List;
import java.util.TreeMap;

/**
 * Hashes what users have defined in a catalog: collections with their settings, indexes, shards and
 * restores, aliases, a standby's link, quotas, backup schedules, and their own metadata keys. It
 * leaves out what the cluster changes by itself, such as the states and places of replicas.
 */
public final class CatalogFingerprint {
  private static final ObjectWriter JSON =
      CatalogCodec.newMapper().writer().with(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS);

  private CatalogFingerprint() {}

  /** Returns the hash. It visits every shard, so it is for rare events. */
  public static String of(CatalogState catalog) {
    var digest = Sha256.digest();
    for (var entry : catalog.collections().values()) {
      var incarnations = new TreeMap<Integer, Long>();
      for (var shard : entry.shardIds()) {
        incarnations.put(shard.value(), entry.epochsOf(shard).incarnation());
      }
      var parts = List.of(entry.uuid(), entry.config(), entry.indexes(), incarnations);
      digest.update(JsonMappers.bytes(JSON, parts));
      entry
          .runningRestore()
          .ifPresent(restore -> digest.update(JsonMappers.bytes(JSON, restore.started())));
    }
    var keys = new TreeMap<>(catalog.keys());
    keys.keySet().removeIf(key -> !isDefinedByUsers(key));
    // The cluster changes the other components of a link by itself.
    StandbyKey.LINK
        .get(catalog)
        .ifPresent(link -> keys.put(StandbyKey.LINK.name(), link.id().toString()));
    digest.update(JsonMappers.bytes(JSON, List.of(new TreeMap<>(catalog.aliases()), keys)));
    return Sha256.hex(digest);
  }

  private static boolean isDefinedByUsers(String key) {
    return !CatalogState.isReservedKey(key)
        || key.equals(CatalogState.QUOTAS_KEY)
        || key.startsWith(CatalogState.BACKUP_SCHEDULES_PREFIX);
  }
}
