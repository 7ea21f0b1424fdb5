package io.sampo.cluster.operations.snapshot.restore;

import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.ShardKeyEntry;
import io.sampo.cluster.data.collection.RestoredPointWriter;
import io.sampo.cluster.data.collection.api.CollectionsApi;
import io.sampo.cluster.data.collection.api.NewShardKey;
import io.sampo.cluster.operations.incarnation.ShardIncarnations;
import io.sampo.cluster.operations.snapshot.api.RestoreOptions;
import io.sampo.cluster.operations.snapshot.api.ShardCollectionOrNodeRef;
import io.sampo.cluster.operations.snapshot.archive.JsonMemoryEstimator;
import io.sampo.cluster.operations.snapshot.archive.PinnedReplicaFiles;
import io.sampo.cluster.operations.snapshot.archive.SnapshotCollectionResolver;
import io.sampo.cluster.operations.snapshot.archive.SnapshotHeader;
import io.sampo.cluster.operations.snapshot.archive.SnapshotHeader.Content;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.port.EngineFactory;
import io.sampo.storage.model.AliasAction;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.WriteOptions;
import io.sampo.storage.shard.ShardEngine;
import io.sampo.storage.snapshot.BadSnapshotException;
import io.sampo.storage.snapshot.Sha256;
import io.sampo.storage.snapshot.SnapshotReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restores snapshots in two phases. The first extracts the archive and changes nothing: it
 * validates the header, compatibility with existing collections, all checksums and every shard. The
 * second creates missing collections, shard keys and indexes, and fills the shards. A shard adopts
 * the snapshot's files and indexes where its {@link RestoreSource} can install them, and otherwise
 * receives the points as replicated writes. Methods block.
 */
public record SnapshotRestorer(
    PeerId self,
    Catalog catalog,
    CollectionsApi collections,
    RestoredPointWriter restoration,
    LostShardRecreator lost,
    ShardIncarnations incarnations,
    SoleReplicaFiles files,
    EngineFactory shards) {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotRestorer.class);

  /**
   * Extracts and validates an archive.
   *
   * @param folder the destination, which must not exist yet
   * @param own pins the local replica's files, to complete a partial snapshot
   */
  public SnapshotHeader extract(
      ShardCollectionOrNodeRef scope,
      InputStream archive,
      Path folder,
      RestoreOptions recovery,
      Supplier<PinnedReplicaFiles> own,
      Reservation memory) {
    var in = Sha256.hashing(archive);
    in.on(recovery.checksum() != null);
    try {
      var reader = new SnapshotReader(in, memory);
      var header =
          SnapshotHeader.read(
              JsonMemoryEstimator.reserved(reader.first(SnapshotHeader.NAME), memory));
      var wanted = fits(scope, header, recovery, in);
      reader.extract(folder);
      compareChecksum(in, recovery.checksum());
      var extracted = new ExtractedShardsDirectory(folder, memory);
      if (header.kind() == SnapshotHeader.Kind.PARTIAL) {
        extracted.complete(wanted.getFirst(), own);
      }
      extracted.validate(wanted);
      return header;
    } catch (BadSnapshotException e) {
      compareChecksum(in, recovery.checksum());
      throw broken(e);
    }
  }

  /**
   * Plans the restore, and rejects a snapshot that is incompatible with its target. If the checksum
   * is also wrong, the checksum error is reported instead.
   */
  private List<RestorePlan> fits(
      ShardCollectionOrNodeRef scope,
      SnapshotHeader header,
      RestoreOptions recovery,
      DigestInputStream archive)
      throws BadSnapshotException {
    try {
      return RestorePlan.check(scope, header, catalog.state(), recovery.overwrites());
    } catch (RejectedException e) {
      compareChecksum(archive, recovery.checksum());
      throw e;
    }
  }

  static RejectedException broken(BadSnapshotException why) {
    return new RejectedException(
        new Rejection.BadInput("This file cannot be restored: " + why.getMessage()));
  }

  /** Restores an extracted shard, collection or full snapshot. */
  public void restore(
      ShardCollectionOrNodeRef scope, SnapshotHeader header, Path folder, RestoreOptions recovery) {
    try {
      var wanted = RestorePlan.check(scope, header, catalog.state(), recovery.overwrites());
      if (header.kind() == SnapshotHeader.Kind.PARTIAL) {
        dropOtherIndexes(wanted.getFirst());
      }
      restore(wanted, header.aliases(), new Extracted(folder, files), recovery);
    } catch (BadSnapshotException e) {
      throw broken(e);
    }
  }

  private record Extracted(Path root, SoleReplicaFiles files) implements RestoreSource {
    @Override
    public Path folder(RestorePlan plan, int shard) {
      return root.resolve(SnapshotHeader.folder(plan.place(), shard));
    }

    @Override
    public boolean install(RestorePlan plan, int shard, ReplicaId target) {
      return files.replace(target, folder(plan, shard));
    }
  }

  /** Restores shards that are already validated, then the aliases. */
  public void restore(
      List<RestorePlan> wanted,
      Map<String, String> aliases,
      RestoreSource source,
      RestoreOptions recovery) {
    wanted.forEach(one -> restore(one, source, recovery));
    restoreAliases(aliases);
  }

  /** Reads the rest of the archive and verifies its checksum, if one is expected. */
  static void compareChecksum(DigestInputStream archive, @Nullable String expected) {
    if (expected == null) {
      return;
    }
    try {
      var actual = Sha256.rest(archive);
      if (!actual.equalsIgnoreCase(expected)) {
        throw new RejectedException(
            new Rejection.BadInput(
                "Snapshot checksum mismatch: expected " + expected + ", got " + actual));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * A collection that has been prepared to receive a snapshot's points.
   *
   * @param keeps returns true for shards that keep their current data instead of being restored
   */
  record Target(CollectionEntry entry, Predicate<ShardId> keeps) {}

  /** Creates the missing collection, shard keys, replicas and payload indexes. */
  Target prepare(RestorePlan wanted, RestoreOptions recovery) {
    var content = wanted.content();
    // The collection may have changed while the files were downloaded.
    catalog
        .state()
        .resolve(wanted.collection())
        .ifPresent(entry -> RestorePlan.compare(entry, content));
    boolean othersCount =
        recovery.priority() == RestoreOptions.Priority.REPLICA
            && collections.exists(wanted.collection());
    var before = ensureCollection(wanted.collection(), content);
    for (int shard : wanted.shards()) {
      var target = RestorePlan.target(before, content, shard);
      lost.revive(
          before, target, othersCount ? List.of() : incarnations.setAsideElsewhere(before, target));
    }
    var indexed = ensureIndexes(before, content, othersCount);
    SnapshotCollectionResolver.requireNotResharding(indexed);
    SnapshotCollectionResolver.requireNotReshardedSince(before, catalog.state());
    return new Target(indexed, shard -> othersCount && hasRemoteActiveReplica(before, shard));
  }

  private void restore(RestorePlan wanted, RestoreSource source, RestoreOptions recovery) {
    var content = wanted.content();
    var prepared = prepare(wanted, recovery);
    var entry = prepared.entry();
    boolean canRestoreByFileSwap =
        !content.foreignPoints() && entry.indexes().equals(content.indexes());
    var renumbered = wanted.renumbered(entry);
    for (var key : renumbered) {
      var targets = entry.key(key.key()).orElseThrow().shardIds();
      if (targets.stream().noneMatch(prepared.keeps())) {
        divide(wanted, key, entry, targets, source);
      }
    }
    for (int shard : wanted.shards()) {
      var target = RestorePlan.target(entry, content, shard);
      if (renumbered.stream().anyMatch(key -> key.shards().contains(shard))) {
        continue;
      }
      if (prepared.keeps().test(target)) {
        continue;
      }
      if (!canRestoreByFileSwap || !source.install(wanted, shard, entry.replica(target))) {
        try (var engine = shards.open(source.folder(wanted, shard), content.config())) {
          incarnations.beginRestore(entry.replica(target));
          restoration.fill(
              entry, target, new RestoredPointWriter.Source(engine.view(), content.ownedBy(shard)));
        }
      }
      SnapshotCollectionResolver.requireNotReshardedSince(entry, catalog.state());
      LOG.info("Restored shard {} of collection {}", target, entry.name());
    }
  }

  /**
   * Restores a shard key's points by hashing each point to a target shard. Used when the target's
   * shard ids differ from those in the snapshot.
   */
  private void divide(
      RestorePlan wanted,
      ShardKeyEntry key,
      CollectionEntry entry,
      List<ShardId> targets,
      RestoreSource source) {
    var points = new ArrayList<RestoredPointWriter.Source>();
    var opened = new ArrayList<ShardEngine>();
    try {
      for (int shard : key.shards()) {
        if (wanted.shards().contains(shard)) {
          opened.add(shards.open(source.folder(wanted, shard), wanted.content().config()));
          points.add(
              new RestoredPointWriter.Source(
                  opened.getLast().view(), wanted.content().ownedBy(shard)));
        }
      }
      targets.forEach(target -> incarnations.beginRestore(entry.replica(target)));
      restoration.fill(entry, targets, points, opened.size() == targets.size());
      SnapshotCollectionResolver.requireNotReshardedSince(entry, catalog.state());
      LOG.info("Restored shard key {} of collection {}", key.key().shown(), entry.name());
    } finally {
      opened.forEach(ShardEngine::close);
    }
  }

  void restoreAliases(Map<String, String> aliases) {
    if (!aliases.isEmpty()) {
      join(
          collections.changeAliases(
              aliases.entrySet().stream()
                  .<AliasAction>map(
                      alias -> new AliasAction.Create(alias.getValue(), alias.getKey()))
                  .toList(),
              null));
    }
  }

  /** Returns true if another peer has an Active replica of the shard. */
  private boolean hasRemoteActiveReplica(CollectionEntry entry, ShardId shard) {
    return entry.shards().getOrDefault(shard.value(), Map.of()).entrySet().stream()
        .anyMatch(replica -> replica.getValue().isActive() && replica.getKey() != self.value());
  }

  /** Creates the collection and the snapshot's shard keys if they are missing. */
  private CollectionEntry ensureCollection(String name, Content content) {
    if (!collections.exists(name)) {
      join(restoration.create(name, content.config()));
    }
    var entry = SnapshotCollectionResolver.entry(catalog.state(), name);
    for (ShardKeyEntry key : content.keys()) {
      if (entry.key(key.key()).isEmpty()) {
        join(
            collections.createShardKey(
                name, new NewShardKey(key.key(), key.shards().size(), null, null, null), null));
      }
    }
    return SnapshotCollectionResolver.entry(catalog.state(), name);
  }

  /**
   * Creates the snapshot's payload indexes in the collection.
   *
   * @param keepsOwn true to keep an existing index whose definition differs
   */
  private CollectionEntry ensureIndexes(CollectionEntry entry, Content content, boolean keepsOwn) {
    content
        .indexes()
        .forEach(
            (field, schema) -> {
              var own = entry.indexes().get(field);
              if (own == null || !(keepsOwn || own.equals(schema))) {
                join(restoration.createFieldIndex(entry.name(), JsonPath.of(field), schema));
              }
            });
    return SnapshotCollectionResolver.entry(catalog.state(), entry.name());
  }

  /** Drops the collection's payload indexes that the partial snapshot does not define. */
  private void dropOtherIndexes(RestorePlan fit) {
    for (var field :
        SnapshotCollectionResolver.entry(catalog.state(), fit.collection()).indexes().keySet()) {
      if (!fit.content().indexes().containsKey(field)) {
        join(collections.deleteFieldIndex(fit.collection(), JsonPath.of(field), WriteOptions.WAIT));
      }
    }
  }

  private static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }
}
