package io.sampo.cluster.backup.snapshot;

import io.sampo.cluster.api.backup.ShardManifest;
import io.sampo.cluster.api.backup.SnapshotEntry.OmittedShard;
import io.sampo.cluster.api.backup.SnapshotScope;
import io.sampo.cluster.backup.snapshot.SnapshotSelector.Part;
import io.sampo.cluster.control.catalog.CatalogCodec;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.runtime.Futures;
import io.sampo.storage.engine.ShardSnapshotFileEntry;
import io.sampo.storage.engine.ShardSnapshotFileEntry.Keys;
import io.sampo.storage.io.Disk;
import io.sampo.storage.io.ImmutableFileOperations;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.shard.ShardSnapshotFiles;
import io.sampo.storage.snapshot.SnapshotWriter;
import io.sampo.storage.snapshot.UnpackedSnapshot;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates snapshots of local replicas. It first hard-links the files of all replicas, which is
 * fast, and then copies them into an archive or links them into a folder. Methods block.
 *
 * @param frozen a folder on the same file system as the shards, for hard links; emptied at startup
 */
public record SnapshotCreator(SnapshotSelector selector, ListenerCatchUp listener, Path frozen) {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotCreator.class);
  private static final Disk DISK = LocalDisk.INSTANCE;

  /** Enough for every stage of a resharding to begin during an attempt. */
  private static final int MAX_ATTEMPTS = 7;

  /** A snapshot, and the shards that it should hold but lacks. */
  public record Created<T>(T snapshot, List<OmittedShard> omitted) {}

  private record Frozen(CollectionEntry entry, ShardId id, String name, ShardSnapshotFiles files) {}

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
    var folder = frozen.resolve(String.valueOf(file.getFileName()));
    try {
      var capture = capture(scope, folder);
      return new Created<>(
          write(capture.header(), capture.shards(), Set.of(), file), capture.omitted());
    } finally {
      DISK.delete(folder);
    }
  }

  /** Creates a snapshot as a folder instead of an archive, hard-linking immutable segment files. */
  public Created<UnpackedSnapshot> link(SnapshotScope scope, Path into) {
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
      return new Created<>(snapshot, capture.omitted());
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
      if (parts.stream().allMatch(selector::isUnchanged)) {
        for (var shard : shards) {
          ReadableShards.requireRestorable(
              shard.entry(), shard.id(), DISK.read(shard.files().manifest()));
        }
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
