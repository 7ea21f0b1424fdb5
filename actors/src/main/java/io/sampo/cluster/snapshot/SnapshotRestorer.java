package io.sampo.cluster.snapshot;

import io.sampo.cluster.catalog.Catalog;
import io.sampo.cluster.catalog.CollectionEntry;
import io.sampo.cluster.catalog.KeyEntry;
import io.sampo.cluster.collection.Restoration;
import io.sampo.cluster.collection.api.CollectionsApi;
import io.sampo.cluster.collection.api.NewShardKey;
import io.sampo.cluster.snapshot.SnapshotHeader.Content;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.port.EngineFactory;
import io.sampo.storage.io.Disk;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.model.AliasAction;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Refusal;
import io.sampo.storage.model.RefusedException;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.WriteOptions;
import io.sampo.storage.segment.ShardAdoption;
import io.sampo.storage.shard.ShardEngine;
import io.sampo.storage.snapshot.BadSnapshotException;
import io.sampo.storage.snapshot.Sha256;
import io.sampo.storage.snapshot.SnapshotReader;
import io.sampo.transfer.files.LocalFiles;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restores snapshots in two phases. The first extracts the archive and changes nothing: it
 * validates the header, compatibility with existing collections, all checksums and every shard. The
 * second creates missing collections, shard keys and indexes, and fills the shards. A shard whose
 * only replica is local adopts the snapshot's files and indexes; other shards receive the points as
 * replicated writes. Methods block.
 */
record SnapshotRestorer(
    PeerId self,
    Catalog catalog,
    CollectionsApi collections,
    Restoration restoration,
    LostShards lost,
    LocalFiles files,
    EngineFactory shards) {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotRestorer.class);

  /**
   * Extracts and validates an archive.
   *
   * @param folder the destination, which must not exist yet
   * @param own pins the local replica's files, to complete a partial snapshot
   */
  SnapshotHeader extract(
      SnapshotScope scope,
      InputStream archive,
      Path folder,
      Recovery recovery,
      Supplier<HeldReplica> own,
      Reservation memory) {
    var in = Sha256.hashing(archive);
    in.on(recovery.checksum() != null);
    try {
      var reader = new SnapshotReader(in, memory);
      var header =
          SnapshotHeader.read(JsonMemory.reserved(reader.first(SnapshotHeader.NAME), memory));
      var wanted = fits(scope, header, recovery, in);
      reader.extract(folder);
      compareChecksum(in, recovery.checksum());
      var extracted = new ExtractedShards(folder, memory);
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

  /** Plans the restore. A checksum mismatch takes precedence over an incompatibility error. */
  private List<SnapshotFit> fits(
      SnapshotScope scope, SnapshotHeader header, Recovery recovery, DigestInputStream archive)
      throws BadSnapshotException {
    try {
      return SnapshotFit.check(scope, header, catalog.state(), recovery.overwrites());
    } catch (RefusedException e) {
      compareChecksum(archive, recovery.checksum());
      throw e;
    }
  }

  private static RefusedException broken(BadSnapshotException why) {
    return new RefusedException(
        new Refusal.BadInput("This file cannot be restored: " + why.getMessage()));
  }

  /** Restores an extracted shard, collection or full snapshot. */
  void restore(SnapshotScope scope, SnapshotHeader header, Path folder, Recovery recovery) {
    try {
      var wanted = SnapshotFit.check(scope, header, catalog.state(), recovery.overwrites());
      if (header.kind() == SnapshotHeader.Kind.PARTIAL) {
        dropOtherIndexes(wanted.getFirst());
      }
      restore(wanted, header.aliases(), folder, recovery);
    } catch (BadSnapshotException e) {
      throw broken(e);
    }
  }

  /** Restores shards that are already extracted and validated, then the aliases. */
  void restore(
      List<SnapshotFit> wanted, Map<String, String> aliases, Path folder, Recovery recovery) {
    wanted.forEach(one -> restore(one, folder, recovery));
    restoreAliases(aliases);
  }

  /** Reads the rest of the archive and verifies its checksum, if one is expected. */
  private static void compareChecksum(DigestInputStream archive, @Nullable String expected) {
    if (expected == null) {
      return;
    }
    try {
      var actual = Sha256.rest(archive);
      if (!actual.equalsIgnoreCase(expected)) {
        throw new RefusedException(
            new Refusal.BadInput(
                "Snapshot checksum mismatch: expected " + expected + ", got " + actual));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void restore(SnapshotFit wanted, Path folder, Recovery recovery) {
    var content = wanted.content();
    boolean othersCount =
        recovery.priority() == Recovery.Priority.REPLICA && collections.exists(wanted.collection());
    var before = made(wanted.collection(), content);
    wanted
        .shards()
        .forEach(shard -> lost.revive(before, SnapshotFit.target(before, content, shard)));
    var entry = indexed(before, content, othersCount);
    var renumbered = wanted.renumbered(entry);
    for (var key : renumbered) {
      var targets = entry.key(key.key()).orElseThrow().shardIds();
      if (!othersCount || targets.stream().noneMatch(target -> isElsewhere(before, target))) {
        divide(wanted, key, entry, targets, folder);
      }
    }
    for (int shard : wanted.shards()) {
      var target = SnapshotFit.target(entry, content, shard);
      if (renumbered.stream().anyMatch(key -> key.shards().contains(shard))) {
        continue;
      }
      if (othersCount && isElsewhere(before, target)) {
        continue;
      }
      var copy = folder.resolve(SnapshotHeader.folder(wanted.place(), shard));
      if (takesFiles(entry, target, content) && ShardAdoption.isComplete(copy)) {
        join(files.adopt(entry.replica(target), copy, () -> true));
      } else {
        try (var engine = shards.open(copy, content.config())) {
          restoration.fill(entry, target, engine.view());
        }
      }
      LOG.info("Restored shard {} of collection {}", target, entry.name());
    }
  }

  /**
   * Redistributes the points of a shard key over the target's shards, whose ids differ from the
   * snapshot's.
   */
  private void divide(
      SnapshotFit wanted, KeyEntry key, CollectionEntry entry, List<ShardId> targets, Path folder) {
    var opened = new ArrayList<ShardEngine>();
    try {
      for (int shard : key.shards()) {
        if (wanted.shards().contains(shard)) {
          var copy = folder.resolve(SnapshotHeader.folder(wanted.place(), shard));
          opened.add(shards.open(copy, wanted.content().config()));
        }
      }
      restoration.fill(
          entry,
          targets,
          opened.stream().map(ShardEngine::view).toList(),
          opened.size() == targets.size());
      LOG.info("Restored shard key {} of collection {}", key.key().shown(), entry.name());
    } finally {
      opened.forEach(ShardEngine::close);
    }
  }

  /**
   * Returns true if the shard can adopt the snapshot's files: its only replica is local and Active,
   * and the payload indexes match.
   */
  private boolean takesFiles(CollectionEntry entry, ShardId shard, Content content) {
    return entry
            .shards()
            .getOrDefault(shard.value(), Map.of())
            .equals(Map.of(self.value(), ReplicaState.ACTIVE))
        && entry.indexes().equals(content.indexes());
  }

  private void restoreAliases(Map<String, String> aliases) {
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
  private boolean isElsewhere(CollectionEntry entry, ShardId shard) {
    return entry.shards().getOrDefault(shard.value(), Map.of()).entrySet().stream()
        .anyMatch(replica -> replica.getValue().isActive() && replica.getKey() != self.value());
  }

  /** Creates the collection and the snapshot's shard keys if they are missing. */
  private CollectionEntry made(String name, Content content) {
    if (!collections.exists(name)) {
      join(restoration.create(name, content.config()));
    }
    var entry = SnapshotPlaces.entry(catalog.state(), name);
    for (KeyEntry key : content.keys()) {
      if (entry.key(key.key()).isEmpty()) {
        join(
            collections.createShardKey(
                name, new NewShardKey(key.key(), key.shards().size(), null, null, null), null));
      }
    }
    return SnapshotPlaces.entry(catalog.state(), name);
  }

  /**
   * Creates the snapshot's payload indexes in the collection.
   *
   * @param keepsOwn true to keep an existing index whose definition differs
   */
  private CollectionEntry indexed(CollectionEntry entry, Content content, boolean keepsOwn) {
    content
        .indexes()
        .forEach(
            (field, schema) -> {
              var own = entry.indexes().get(field);
              if (own == null || !(keepsOwn || own.equals(schema))) {
                join(restoration.createFieldIndex(entry.name(), JsonPath.of(field), schema));
              }
            });
    return SnapshotPlaces.entry(catalog.state(), entry.name());
  }

  /** Drops the payload indexes that the source of a partial snapshot does not have. */
  private void dropOtherIndexes(SnapshotFit fit) {
    for (var field : SnapshotPlaces.entry(catalog.state(), fit.collection()).indexes().keySet()) {
      if (!fit.content().indexes().containsKey(field)) {
        join(collections.deleteFieldIndex(fit.collection(), JsonPath.of(field), WriteOptions.WAIT));
      }
    }
  }

  private static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }
}
