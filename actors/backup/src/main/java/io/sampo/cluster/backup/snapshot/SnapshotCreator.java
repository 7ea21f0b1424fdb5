package io.sampo.cluster.backup.snapshot;

import io.sampo.cluster.api.backup.ShardManifest;
import io.sampo.cluster.api.backup.SnapshotEntry.OmittedShard;
import io.sampo.cluster.api.backup.SnapshotScope;
import io.sampo.cluster.backup.snapshot.SnapshotSelector.Part;
import io.sampo.cluster.control.catalog.CatalogCodec;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.runtime.Futures;
import io.sampo.shard.handle.DamagedReplicaException;
import io.sampo.shard.handle.FrozenReplica;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.engine.ShardSnapshotFileEntry;
import io.sampo.storage.io.Disk;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.snapshot.SnapshotWriter;
import io.sampo.storage.snapshot.UnpackedSnapshot;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates snapshots of local replicas. It first hard-links the files of all replicas, which is
 * fast, and then copies them into an archive or links them into a folder. Every file is verified on
 * the way. If one is damaged, the snapshot takes that shard from another peer, and writes its
 * output again. Methods block.
 */
public record SnapshotCreator(
    SnapshotSelector selector, ListenerCatchUp listener, ReplicaFilePinner pinner) {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotCreator.class);
  private static final Disk DISK = LocalDisk.INSTANCE;

  /** Enough for every stage of a resharding to begin during an attempt. */
  private static final int MAX_ATTEMPTS = 7;

  /** A snapshot, and the shards that it should hold but lacks. */
  public record Created<T>(T snapshot, List<OmittedShard> omitted) {}

  private record Frozen(CollectionEntry entry, String name, FrozenReplica replica) {}

  private record Capture(SnapshotHeader header, List<Part> parts, List<Frozen> shards) {
    List<OmittedShard> omitted() {
      return parts.stream()
          .flatMap(part ->
              part.omitted().stream()
                  .map(shard -> new OmittedShard(part.entry().name(), shard.value())))
          .toList();
    }
  }

  /** Writes a snapshot archive to a new file. */
  public Created<SnapshotWriter.WrittenSnapshot> write(SnapshotScope scope, Path file) {
    return create(
        scope, file, capture -> write(capture.header(), capture.shards(), Set.of(), file));
  }

  /** Creates a snapshot as a folder instead of an archive, hard-linking immutable segment files. */
  public Created<UnpackedSnapshot> link(SnapshotScope scope, Path into) {
    return create(scope, into, capture -> link(capture, into));
  }

  private static UnpackedSnapshot link(Capture capture, Path into) {
    var names = new ArrayList<String>();
    Function<String, Path> add =
        name -> {
          names.add(name);
          DISK.createFolder(into.resolve(name).resolveSibling(""));
          return into.resolve(name);
        };
    DISK.replaceWithoutSync(add.apply(SnapshotHeader.NAME), capture.header().toBytes());
    for (var shard : capture.shards()) {
      var replica = shard.replica();
      DISK.replaceWithoutSync(
          add.apply(shard.name() + "/" + ShardSnapshotFileEntry.MANIFEST), replica.manifest());
      replica
          .files()
          .forEach(file -> replica.link(file, add.apply(shard.name() + "/" + file.path())));
    }
    var snapshot = new UnpackedSnapshot(into);
    snapshot.seal(names);
    return snapshot;
  }

  /**
   * Writes a partial snapshot with the files that are missing from the manifest {@code known}. If
   * that manifest is up to date, writes nothing and returns empty.
   */
  public Optional<SnapshotWriter.WrittenSnapshot> writePartial(
      SnapshotScope.OfShard scope, ShardManifest known, Path file) {
    return create(scope, file, capture -> writePartial(capture, known, file)).snapshot();
  }

  private static Optional<SnapshotWriter.WrittenSnapshot> writePartial(
      Capture capture, ShardManifest known, Path file) {
    var shard = capture.shards().getFirst();
    var files = shard.replica().files();
    if (known.isUpToDateWith(manifest(files, capture.parts().getFirst().entry()))) {
      return Optional.empty();
    }
    var left =
        files.stream()
            .filter(one -> known.files().contains(one.key()))
            .map(ShardSnapshotFileEntry::path)
            .collect(Collectors.toSet());
    var header = header(SnapshotHeader.Kind.PARTIAL, capture.header().collections());
    return Optional.of(write(header, List.of(shard), left, file));
  }

  /** Captures the shards and has {@code writer} create {@code output}, until it meets no damage. */
  private <T> Created<T> create(SnapshotScope scope, Path output, Function<Capture, T> writer) {
    var folder = pinner.frozen().resolve(String.valueOf(output.getFileName()));
    var failures = new HashMap<ReplicaId, Integer>();
    try {
      var capture = capture(scope, folder);
      while (true) {
        try {
          return new Created<>(writer.apply(capture), capture.omitted());
        } catch (DamagedReplicaException damage) {
          if (failures.merge(damage.replica(), 1, Integer::sum)
              == ReplicaFilePinner.MAX_DAMAGED_ATTEMPTS) {
            throw damage;
          }
          LOG.warn("A snapshot starts over: {}", damage.getMessage());
          DISK.delete(output);
          capture = replace(capture, damage);
        }
      }
    } finally {
      DISK.delete(folder);
    }
  }

  /** Returns the capture with other files for the damaged shard. */
  private Capture replace(Capture capture, DamagedReplicaException damage) {
    var shards =
        capture.shards().stream()
            .map(shard ->
                shard.replica().id().equals(damage.replica()) ? replace(shard, damage) : shard)
            .toList();
    if (!isUsable(capture.parts(), shards)) {
      throw ReadableShards.changed();
    }
    return new Capture(capture.header(), capture.parts(), shards);
  }

  private Frozen replace(Frozen shard, DamagedReplicaException damage) {
    var own = shard.replica();
    if (damage.isIndex() && own.source().isPresent()) {
      DISK.delete(own.folder());
      Futures.join(own.source().get().freeze(own.folder()));
      return shard;
    }
    return new Frozen(
        shard.entry(), shard.name(), pinner.substitute(shard.entry(), damage, own.folder()));
  }

  /**
   * Returns false if the shards have changed since they were selected. Throws if one cannot be
   * restored.
   */
  private boolean isUsable(List<Part> parts, List<Frozen> shards) {
    var substituted =
        shards.stream()
            .map(Frozen::replica)
            .filter(replica -> replica.source().isEmpty())
            .map(FrozenReplica::id)
            .collect(Collectors.toSet());
    if (!parts.stream().allMatch(part -> selector.isUnchanged(part, substituted))) {
      return false;
    }
    for (var shard : shards) {
      ReadableShards.requireRestorable(
          shard.entry(), shard.replica().id().shard(), shard.replica().manifest());
    }
    return true;
  }

  /**
   * Hard-links the files into {@code folder}, and starts over if a resharding advances or a replica
   * is replaced meanwhile.
   */
  private Capture capture(SnapshotScope scope, Path folder) {
    for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
      var state = selector.awaitSettled(scope);
      var parts = selector.select(scope, state);
      var sources =
          listener.run(
              parts.stream()
                  .flatMap(part -> part.replicas().keySet().stream().map(part.entry()::replica)));
      var shards = freeze(parts, folder);
      listener.awaitCatalogOf(sources);
      if (isUsable(parts, shards)) {
        parts.stream()
            .filter(part -> !part.omitted().isEmpty())
            .forEach(part ->
                LOG.warn(
                    "A snapshot lacks the shards {} of collection {}, because this peer has no whole copy of them",
                    part.omitted(),
                    part.entry().name()));
        return new Capture(header(scope, state, parts), parts, shards);
      }
      DISK.delete(folder);
    }
    throw ReadableShards.changed();
  }

  /** Writes an archive, omitting the files named in {@code left}. */
  private static SnapshotWriter.WrittenSnapshot write(
      SnapshotHeader header, List<Frozen> shards, Set<String> left, Path file) {
    try (var writer = new SnapshotWriter(file)) {
      writer.add(SnapshotHeader.NAME, header.toBytes());
      for (var shard : shards) {
        var replica = shard.replica();
        writer.add(shard.name() + "/" + ShardSnapshotFileEntry.MANIFEST, replica.manifest());
        for (var one : replica.files()) {
          if (!left.contains(one.path())) {
            replica.read(
                one,
                in -> writer.add(shard.name() + "/" + one.path(), in, one.extent().lengthBytes()));
          }
        }
      }
      return writer.finish();
    }
  }

  private static SnapshotHeader header(SnapshotScope scope, CatalogState state, List<Part> parts) {
    var contents =
        parts.stream()
            .map(part ->
                SnapshotHeader.Content.of(
                        part.entry(),
                        part.replicas().keySet().stream().map(ShardId::value).sorted().toList())
                    .withPlacements(state, part.entry().uuid()))
            .toList();
    return switch (scope) {
      case SnapshotScope.OfCollection _ -> header(SnapshotHeader.Kind.COLLECTION, contents);
      case SnapshotScope.OfShard _ -> header(SnapshotHeader.Kind.SHARD, contents);
      case SnapshotScope.OfNode _ ->
          new SnapshotHeader(
              SnapshotHeader.formatOf(contents),
              SnapshotHeader.Kind.NODE,
              contents,
              state.aliases());
    };
  }

  private static SnapshotHeader header(
      SnapshotHeader.Kind kind, List<SnapshotHeader.Content> contents) {
    return new SnapshotHeader(SnapshotHeader.formatOf(contents), kind, contents, Map.of());
  }

  /**
   * Takes a point-in-time copy of each replica using hard links. The copies are taken concurrently,
   * so that they are close together in time.
   */
  private List<Frozen> freeze(List<Part> parts, Path folder) {
    var all = new ArrayList<CompletableFuture<Frozen>>();
    for (int i = 0; i < parts.size(); i++) {
      for (var replica : parts.get(i).replicas().entrySet()) {
        var entry = parts.get(i).entry();
        var name = SnapshotHeader.folder(i, replica.getKey().value());
        all.add(
            FrozenReplica.freeze(
                    entry.replica(replica.getKey()), replica.getValue(), folder.resolve(name))
                .exceptionallyComposeAsync(
                    failure ->
                        Futures.cause(failure) instanceof DamagedReplicaException damage
                            ? CompletableFuture.completedStage(
                                pinner.substitute(entry, damage, folder.resolve(name)))
                            : CompletableFuture.failedStage(failure),
                    Thread::startVirtualThread)
                .thenApply(files -> new Frozen(entry, name, files))
                .toCompletableFuture());
      }
    }
    return Futures.results(all).join();
  }

  /** Describes a shard by its files and its collection's payload indexes. */
  public static ShardManifest manifest(
      List<ShardSnapshotFileEntry> files, CollectionEntry collection) {
    var definitions = CatalogCodec.write(new TreeMap<>(collection.indexes()), Map.class);
    return new ShardManifest(
        files.stream().map(ShardSnapshotFileEntry::key).collect(Collectors.toSet()),
        UUID.nameUUIDFromBytes(definitions).toString());
  }
}
