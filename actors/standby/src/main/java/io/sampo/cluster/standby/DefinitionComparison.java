package io.sampo.cluster.standby;

import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.ShardKeyProperties;
import io.sampo.cluster.control.catalog.StandbyConfigs;
import io.sampo.cluster.standby.remote.Definition;
import io.sampo.runtime.ErrorTextTruncator;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.NewVector;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Names what a {@link DefinitionMirror} would change in a collection. Pure. */
final class DefinitionComparison {
  private static final int MAX_NAMED = 10;

  private DefinitionComparison() {}

  static Optional<Difference> compare(CollectionEntry entry, Definition source) {
    var own = Definition.of(0, entry);
    var wanted = StandbyConfigs.mirrored(source.config(), own.config());
    var parts = new ArrayList<String>();
    parts.addAll(
        differing(
            "vector `%s`", NewVector.of(own.config().params()), NewVector.of(wanted.params())));
    parts.addAll(differing("payload index `%s`", own.indexes(), source.indexes()));
    parts.addAll(differing("shard key %s", keys(own), keys(source)));
    parts.addAll(differing("`%s`", settings(own.config()), settings(wanted)));
    if (parts.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        new Difference(
            Difference.Kind.DEFINITION,
            entry.name(),
            "Collection `%s` differs from the remote's in %s"
                .formatted(entry.name(), ErrorTextTruncator.list(parts, MAX_NAMED)),
            null));
  }

  private static List<String> differing(
      String format,
      Map<String, ? extends @Nullable Object> own,
      Map<String, ? extends @Nullable Object> source) {
    var names = new TreeSet<>(own.keySet());
    names.addAll(source.keySet());
    return names.stream()
        .filter(name -> !Objects.equals(own.get(name), source.get(name)))
        .map(format::formatted)
        .toList();
  }

  /**
   * Returns the names of the shard keys to compare. A standby copies neither unfilled keys nor a
   * key's number of shards, so those are no differences.
   */
  private static Map<String, Boolean> keys(Definition definition) {
    return definition.keys().stream()
        .filter(key -> !key.unfilled())
        .map(ShardKeyProperties::key)
        .collect(Collectors.toMap(key -> key.shown(), _ -> true));
  }

  private static Map<String, @Nullable Object> settings(CollectionConfig config) {
    var settings = new HashMap<String, @Nullable Object>();
    settings.put("hnsw_config", config.hnsw());
    settings.put("optimizers_config", config.optimizers());
    settings.put("wal_config", config.wal());
    settings.put("quantization_config", config.quantization());
    settings.put("strict_mode_config", config.strictMode());
    settings.put("sharding_method", config.params().shardingMethod());
    settings.put("on_disk_payload", config.params().onDiskPayload());
    if (config.metadata() != null) {
      config.metadata().forEach((key, value) -> settings.put("metadata." + key, value));
    }
    return settings;
  }
}
