package io.sampo.shard.residency;

import io.sampo.storage.schema.CollectionConfig;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;

/**
 * Hashes the settings that can give a replica work to do. A closed replica stores the hash, so a
 * release that changes it opens every replica once.
 */
public final class SettingsHash {
  private record Hashed(List<Object> settings, long hash) {}

  /** The replicas of a collection come one after another, and many collections are alike. */
  private static volatile Hashed last = new Hashed(List.of(), 0);

  private SettingsHash() {}

  public static long of(CollectionConfig config) {
    var params = config.params();
    var settings =
        List.<Object>of(
            new TreeMap<>(params.vectors().byName()),
            new TreeMap<>(params.sparseVectors()),
            Optional.ofNullable(params.payloadMemory()),
            Optional.ofNullable(params.idTracker()),
            config.hnsw(),
            config.optimizers(),
            Optional.ofNullable(config.quantization()),
            config.settings().expiry());
    var known = last;
    if (!known.settings().equals(settings)) {
      var digest = UUID.nameUUIDFromBytes(settings.toString().getBytes(StandardCharsets.UTF_8));
      known = new Hashed(settings, digest.getLeastSignificantBits());
      last = known;
    }
    return known.hash();
  }
}
