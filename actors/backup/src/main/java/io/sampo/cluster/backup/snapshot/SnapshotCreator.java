package io.sampo.cluster.backup.snapshot;

import io.sampo.cluster.api.backup.ShardManifest;
import io.sampo.cluster.api.backup.SnapshotScope;
import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CatalogCodec;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.RestoreRules;
import io.sampo.runtime.Futures;
import io.sampo.shard.handle.ReplicaHandle;
import io.sampo.shard.hosting.ReplicaRegistry;
import io.sampo.storage.engine.ShardSnapshotFileEntry;
import io.sampo.storage.engine.ShardSnapshotFileEntry.Keys;
import io.sampo.storage.io.Disk;
import io.sampo.storage.io.ImmutableFileOperations;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.shard.ShardSnapshotFiles;
import io.sampo.storage.snapshot.SnapshotWriter;
import io.sampo.storage.snapshot.UnpackedSnapshot;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * Creates snapshots of local replicas. It first hard-links the files of all replicas, which is
 * fast, and then copies them into an archive or links them into a folder. Methods block.
 *
 * @param frozen a folder on the same file system as the shards, for hard links; emptied at startup
 */
public record SnapshotCreator(Catalog catalog, ReplicaRegistry replicas, Path frozen) {
  private static final Disk DISK = LocalDisk.INSTANCE;

  /** Enough for every stage of a resharding to begin during an attempt. */
  private static final int MAX_ATTEMPTS = 7;

  /** A collection and its local Active replicas. */
  private record Part(CollectionEntry entry, Map<ShardId, ReplicaHandle> replicas) {}

  private record Frozen(CollectionEntry entry, ShardId id, String name, ShardSnapshotFiles files) {}

  private record Capture(SnapshotHeader header, List<Part> parts, List<Frozen> shards) {}

  /** Writes a snapshot archive to a new file. */
  public SnapshotWriter.WrittenSnapshot write(SnapshotScope scope, Path file) {
    var folder = frozen.resolve(String.valueOf(file.getFileName()));
    try {
      var capture = capture(scope, folder);
      return write(capture.header(), capture.shards(), Set.of(), file);
    } finally {
      DISK.delete(folder);
    }
  }

  /** Creates a snapshot as a folder instead of an archive, hard-linking immutable segment files. */
  public UnpackedSnapshot link(SnapshotScope scope, Path into) {
    var folder = frozen.resolve(String.valueOf(into.getFileName()));
    try {
      var capture = capture(scope, folder);
      var names = new ArrayList<>(List.of(SnapshotHeader.NAME));
      DISK.createFolder(into);
      DISK.replaceWithoutSync(into.resolve(SnapshotHeader.NAME), capture.header().toBytes());
      for (var shard : capture.shards()) {
        link(shard.files(), into.resolve(shard.name()));
        shard.files().lengths().keySet().forEach(name -> names.add(shard.name() + "/" + name));
      }
      var snapshot = new UnpackedSnapshot(into);
      snapshot.seal(names);
      return snapshot;
    } finally {
      DISK.delete(folder);
    }
  }

  private static void link(ShardSnapshotFiles files, Path into) {
    DISK.createFolder(into);
    ImmutableFileOperations.link(files.manifest(), into.resolve(ShardSnapshotFileEntry.MANIFEST));
    for (var file : ShardSnapshotFileEntry.of(DISK.read(files.manifest()))) {
      var to = into.resolve(file.path());
      DISK.createFolder(to.resolveSibling(""));
      file.place(files.folder().resolve(file.path()), to);
    }
  }

  /**
   * Writes a partial snapshot with the files that are missing from the manifest {@code known}. If
   * that manifest is up to date, writes nothing and returns empty.
   */
  public Optional<SnapshotWriter.WrittenSnapshot> writePartial(
      SnapshotScope.OfShard scope, ShardManifest known, Path file) {
    var folder = frozen.resolve(String.valueOf(file.getFileName()));
    try {
      var capture = capture(scope, folder);
      var shard = capture.shards().getFirst();
      var manifest = DISK.read(shard.files().manifest());
      var left = new HashSet<String>();
      // A server of 0.3.0 knows its files by their checksums.
      for (var keys : Keys.values()) {
        var files = ShardSnapshotFileEntry.of(manifest, keys);
        if (known.isUpToDateWith(manifest(files, capture.parts().getFirst().entry()))) {
          return Optional.empty();
        }
        files.stream()
            .filter(one -> known.files().contains(one.key()))
            .forEach(one -> left.add(one.path()));
      }
      var header = header(SnapshotHeader.Kind.PARTIAL, capture.header().collections());
      return Optional.of(write(header, List.of(shard), left, file));
    } finally {
      DISK.delete(folder);
    }
  }

  /**
   * Hard-links the files into {@code folder}, and starts over if a resharding advances meanwhile.
   */
  private Capture capture(SnapshotScope scope, Path folder) {
    for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
      var state = catalog.state();
      var parts = parts(scope, state);
      var shards = freeze(parts, folder);
      if (parts.stream()
          .allMatch(part -> ReadableShards.areUnchanged(part.entry(), catalog.state()))) {
        for (var shard : shards) {
          ReadableShards.requireRestorable(
              shard.entry(), shard.id(), DISK.read(shard.files().manifest()));
        }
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
        var files = shard.files();
        files
            .lengths()
            .forEach((name, length) -> {
              if (!left.contains(name)) {
                writer.add(shard.name() + "/" + name, files.folder().resolve(name), length);
              }
            });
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
                    part.replicas().keySet().stream().map(ShardId::value).sorted().toList()))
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

  private List<Part> parts(SnapshotScope scope, CatalogState state) {
    return switch (scope) {
      case SnapshotScope.OfCollection(var name) -> List.of(part(state.require(name)));
      case SnapshotScope.OfShard(var name, var shard) -> {
        var entry = state.require(name);
        if (!ReadableShards.of(entry).contains(shard)) {
          throw new RejectedException(
              new Rejection.BadInput(
                  "Shard "
                      + shard
                      + " is being added or removed; the other shards have its points"));
        }
        var replica =
            complete(entry, shard)
                .orElseThrow(() ->
                    new RejectedException(
                        new Rejection.BadInput(
                            "Shard " + shard + " is not a local or queue proxy shard")));
        yield List.of(new Part(entry, Map.of(shard, replica)));
      }
      case SnapshotScope.OfNode() -> state.collections().values().stream().map(this::part).toList();
    };
  }

  private Part part(CollectionEntry entry) {
    var unfilled = RestoreRules.unfilled(entry);
    if (unfilled.isPresent()) {
      throw new RejectedException(unfilled.get());
    }

    var here = new LinkedHashMap<ShardId, ReplicaHandle>();
    ReadableShards.of(entry)
        .forEach(shard -> complete(entry, shard).ifPresent(at -> here.put(shard, at)));
    return new Part(entry, here);
  }

  /**
   * Returns the local replica if it is Active. Other replicas are excluded from snapshots, because
   * they may be missing writes.
   */
  private Optional<ReplicaHandle> complete(CollectionEntry entry, ShardId shard) {
    return replicas.find(entry.replica(shard)).filter(replica -> replica.state().isActive());
  }

  /**
   * Takes a point-in-time copy of each replica using hard links. The copies are taken concurrently,
   * so that they are close together in time.
   */
  private static List<Frozen> freeze(List<Part> parts, Path folder) {
    var all = new ArrayList<CompletableFuture<Frozen>>();
    for (int i = 0; i < parts.size(); i++) {
      for (var replica : parts.get(i).replicas().entrySet()) {
        var entry = parts.get(i).entry();
        var name = SnapshotHeader.folder(i, replica.getKey().value());
        all.add(
            replica
                .getValue()
                .files()
                .freeze(folder.resolve(name))
                .thenApply(files -> new Frozen(entry, replica.getKey(), name, files))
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
