package io.sampo.cluster.standby;

import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.ShardKeyEntry;
import io.sampo.cluster.control.catalog.ShardKeyProperties;
import io.sampo.cluster.control.catalog.StandbyConfigs;
import io.sampo.cluster.standby.remote.Definition;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.schema.NewVector;
import io.sampo.storage.schema.ShardingMethod;
import io.sampo.storage.schema.VectorsConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Gives a followed collection its source's definition. Methods block. */
record DefinitionMirror(Site site, UUID collection, long term) {

  /** Fails if no change of the local collection can give it the source's definition. */
  static void checkCompatible(CollectionEntry entry, CollectionConfig source) {
    if (entry.isKeyed() != (source.params().shardingMethod() == ShardingMethod.CUSTOM)
        || !isSame(
            NewVector.of(source.params()).get(VectorsConfig.UNNAMED),
            NewVector.of(entry.config().params()).get(VectorsConfig.UNNAMED))) {
      throw RejectedException.badRequest(
          "Collection `%s` has another sharding method or unnamed vector than the remote's. Delete it instead"
              .formatted(entry.name()));
    }
  }

  void apply(Definition source) {
    var entry = site.entry(collection);
    var commands = new ArrayList<CatalogCommand>();
    if (!StandbyConfigs.mirrored(source.config(), entry.config()).equals(entry.config())) {
      commands.add(new CatalogCommand.MirrorConfig(collection, source.config()));
    }
    changeIndexes(entry, source.indexes(), commands);
    var wanted = source.keys().stream().map(ShardKeyProperties::key).collect(Collectors.toSet());
    entry.keys().stream()
        .map(ShardKeyEntry::key)
        .filter(key -> !wanted.contains(key))
        .forEach(key -> commands.add(new CatalogCommand.DropShardKey(entry.name(), key)));
    site.commitInTerm(collection, term, commands);
    if (!commands.isEmpty()) {
      // Wait for the other peers, because the next merge may use a new vector, which a peer rejects
      // until its catalog has it.
      site.awaitPropagation();
    }
    createKeys(source);
  }

  /** Deletes the points of shard keys that the source has deleted, and perhaps created again. */
  void emptyKeys(List<ShardKey> keys, Definition source) {
    var entry = site.entry(collection);
    site.commitInTerm(
        collection,
        term,
        keys.stream()
            .filter(key -> entry.key(key).isPresent())
            .<CatalogCommand>map(key -> new CatalogCommand.DropShardKey(entry.name(), key))
            .toList());
    createKeys(source);
  }

  /**
   * Returns true if a vector can keep its values. Any two sparse vectors count as the same, because
   * their settings can be changed in place.
   */
  private static boolean isSame(@Nullable NewVector one, @Nullable NewVector other) {
    return Objects.equals(one, other)
        || (one instanceof NewVector.Sparse && other instanceof NewVector.Sparse);
  }

  private static void changeIndexes(
      CollectionEntry entry, Map<String, FieldSchema> wanted, List<CatalogCommand> commands) {
    for (var field : entry.indexes().keySet()) {
      if (!wanted.containsKey(field)) {
        commands.add(new CatalogCommand.DropIndex(entry.name(), JsonPath.of(field)));
      }
    }
    wanted.forEach((field, schema) -> {
      if (!schema.equals(entry.indexes().get(field))) {
        commands.add(new CatalogCommand.CreateIndex(entry.name(), JsonPath.of(field), schema));
      }
    });
  }

  /**
   * Creates the source's shard keys that are missing here. Unfilled keys are left out: their copies
   * would be Active and empty, and would take the requests that their fallback keys must serve.
   */
  private void createKeys(Definition source) {
    for (var key : source.keys()) {
      var entry = site.entry(collection);
      if (!key.unfilled() && entry.key(key.key()).isEmpty()) {
        site.await(
            site.collections()
                .createShardKey(
                    entry.name(),
                    key.toRequest(entry.config()),
                    null,
                    command -> site.inTerm(collection, term, List.of(command))));
      }
    }
  }
}
