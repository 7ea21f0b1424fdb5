package io.sampo.cluster.backup.snapshot;

import io.sampo.cluster.api.backup.ShardManifest;
import io.sampo.cluster.api.backup.SnapshotEntry.OmittedShard;
import io.sampo.cluster.api.backup.SnapshotScope;
import io.sampo.cluster.backup.snapshot.ReplicaFilePinner.PinnedShard;
import io.sampo.cluster.backup.snapshot.ShardCapture.Capture;
import io.sampo.cluster.backup.snapshot.SnapshotHeader.Kind;
import io.sampo.cluster.backup.task.BackupContext;
import io.sampo.cluster.control.catalog.CatalogCodec;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.shard.handle.FrozenReplica;
import io.sampo.storage.engine.ShardRedactor;
import io.sampo.storage.engine.ShardSnapshotFileEntry;
import io.sampo.storage.io.Disk;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.ExpiryCutoff;
import io.sampo.storage.segment.Manifest;
import io.sampo.storage.segment.ManifestCodec;
import io.sampo.storage.segment.SegmentFiles;
import io.sampo.storage.snapshot.SnapshotWriter;
import io.sampo.storage.snapshot.UnpackedSnapshot;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates snapshots of local replicas. It takes the files of a {@link ShardCapture}, has the {@link
 * ShardRedactor} replace those with deleted data, and copies them into an archive or links them
 * into a folder. Every file is verified on the way. Methods block.
 */
public record SnapshotCreator(BackupContext context, ShardCapture captures) {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotCreator.class);
  private static final Disk DISK = LocalDisk.INSTANCE;

  /** A snapshot, and the shards that it should hold but lacks. */
  public record Created<T>(T snapshot, List<OmittedShard> omitted) {}

  /** A shard without its deleted data. Its files are in {@code copies}, or else as pinned. */
  private record Redacted(Manifest manifest, FrozenReplica pinned, FrozenReplica copies) {
    List<ShardSnapshotFileEntry> files() {
      return ShardSnapshotFileEntry.of(manifest, ShardSnapshotFileEntry.Keys.BY_ID);
    }

    FrozenReplica holder(ShardSnapshotFileEntry file) {
      return DISK.exists(copies.folder().resolve(file.path())) ? copies : pinned;
    }
  }

  /** Writes a snapshot archive to a new file. */
  public Created<SnapshotWriter.WrittenSnapshot> write(SnapshotScope scope, Path file) {
    return create(
        scope,
        file,
        capture -> {
          var header = header(scope, capture);
          try (var writer = new SnapshotWriter(file)) {
            writer.add(SnapshotHeader.NAME, header.toBytes());
            forEachShard(
                capture, header, Set.of(), (name, shard) -> add(writer, name, shard, Set.of()));
            return writer.finish();
          }
        });
  }

  /** Creates a snapshot as a folder instead of an archive, hard-linking immutable segment files. */
  public Created<UnpackedSnapshot> link(SnapshotScope scope, Path into) {
    return create(scope, into, capture -> link(capture, header(scope, capture), into));
  }

  private UnpackedSnapshot link(Capture capture, SnapshotHeader header, Path into) {
    var names = new ArrayList<String>();
    Function<String, Path> add =
        name -> {
          names.add(name);
          DISK.createFolder(into.resolve(name).resolveSibling(""));
          return into.resolve(name);
        };
    DISK.replaceWithoutSync(add.apply(SnapshotHeader.NAME), header.toBytes());
    forEachShard(
        capture,
        header,
        Set.of(),
        (name, shard) -> {
          DISK.replaceWithoutSync(
              add.apply(name + Manifest.NAME), ManifestCodec.encode(shard.manifest()));
          for (var file : shard.files()) {
            shard.holder(file).link(file, add.apply(name + file.path()));
          }
        });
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

  private Optional<SnapshotWriter.WrittenSnapshot> writePartial(
      Capture capture, ShardManifest known, Path file) {
    var header = header(Kind.PARTIAL, capture);
    var written = new ArrayList<SnapshotWriter.WrittenSnapshot>();
    forEachShard(
        capture,
        header,
        known.files(),
        (name, shard) -> {
          if (!known.isUpToDateWith(manifest(shard.files(), capture.parts().getFirst().entry()))) {
            try (var writer = new SnapshotWriter(file)) {
              writer.add(SnapshotHeader.NAME, header.toBytes());
              add(writer, name, shard, known.files());
              written.add(writer.finish());
            }
          }
        });
    return written.stream().findAny();
  }

  private static void add(SnapshotWriter writer, String name, Redacted shard, Set<String> known) {
    writer.add(name + Manifest.NAME, ManifestCodec.encode(shard.manifest()));
    for (var file : shard.files()) {
      if (!known.contains(file.key())) {
        shard
            .holder(file)
            .read(file, in -> writer.add(name + file.path(), in, file.extent().lengthBytes()));
      }
    }
  }

  private <T> Created<T> create(SnapshotScope scope, Path output, Function<Capture, T> writer) {
    return captures.ofPeer(
        scope,
        capture -> {
          DISK.delete(output); // an earlier attempt has met damage
          return new Created<>(writer.apply(capture), omitted(capture));
        });
  }

  private static List<OmittedShard> omitted(Capture capture) {
    var all = new ArrayList<OmittedShard>();
    for (var part : capture.parts()) {
      if (!part.omitted().isEmpty()) {
        LOG.warn(
            "A snapshot lacks the shards {} of collection {}, because this peer has no whole copy of them",
            part.omitted(),
            part.entry().name());
      }
      part.omitted().forEach(id -> all.add(new OmittedShard(part.entry().name(), id.value())));
    }
    return all;
  }

  /** Passes each shard with the prefix of its files' names. One at a time takes disk space. */
  private void forEachShard(
      Capture capture,
      SnapshotHeader header,
      Set<String> known,
      BiConsumer<String, Redacted> sink) {
    var shards = capture.shards().iterator();
    for (int place = 0; place < header.collections().size(); place++) {
      for (var id : capture.parts().get(place).shards()) {
        var scratch = context.temporary().next();
        try {
          sink.accept(
              SnapshotHeader.folder(place, id.value()) + "/",
              redact(shards.next(), header.collections().get(place), known, scratch));
        } finally {
          DISK.delete(scratch);
        }
      }
    }
  }

  private Redacted redact(
      PinnedShard shard, SnapshotHeader.Content content, Set<String> known, Path scratch) {
    var pinned = shard.files().local(scratch.resolve("downloaded"));
    var copies = new FrozenReplica(shard.id(), Optional.empty(), scratch.resolve("redacted"));
    var manifest = shard.manifest();
    var now = context.members().bounded(context.clock().instant());
    var cutoff = content.config().settings().expiry().map(rule -> ExpiryCutoff.of(rule, now));
    var owned =
        Optional.of(content.ownedBy(shard.shard().value())).filter(_ -> content.foreignPoints());
    var redactor = new ShardRedactor(pinned.folder(), manifest, cutoff, owned);
    try (var heap = context.memory().open(MemoryBudget.Use.BUILD)) {
      return new Redacted(redactor.redact(known, copies.folder(), heap), pinned, copies);
    } catch (RuntimeException | InternalError e) {
      pinned.files().forEach(pinned::verify); // reports the damage, if that is the cause
      throw e;
    }
  }

  private static SnapshotHeader header(SnapshotScope scope, Capture capture) {
    return switch (scope) {
      case SnapshotScope.OfCollection _ -> header(Kind.COLLECTION, capture);
      case SnapshotScope.OfShard _ -> header(Kind.SHARD, capture);
      case SnapshotScope.OfNode _ -> header(Kind.NODE, capture);
    };
  }

  private static SnapshotHeader header(Kind kind, Capture capture) {
    Map<String, String> aliases = kind == Kind.NODE ? capture.state().aliases() : Map.of();
    var contents = capture.parts().stream().map(part -> part.content(capture.state())).toList();
    return new SnapshotHeader(SnapshotHeader.formatOf(contents), kind, contents, aliases);
  }

  /** Describes a shard by its files and its collection's payload indexes. */
  public static ShardManifest manifest(
      List<ShardSnapshotFileEntry> files, CollectionEntry collection) {
    var definitions = CatalogCodec.write(new TreeMap<>(collection.indexes()), Map.class);
    var data =
        files.stream()
            .filter(file -> !SegmentFiles.isPayloadIndex(file.name()))
            .map(ShardSnapshotFileEntry::key)
            .sorted()
            .collect(Collectors.joining());
    return new ShardManifest(
        files.stream().map(ShardSnapshotFileEntry::key).collect(Collectors.toSet()),
        UUID.nameUUIDFromBytes(definitions).toString(),
        UUID.nameUUIDFromBytes(data.getBytes(StandardCharsets.UTF_8)).toString());
  }
}
