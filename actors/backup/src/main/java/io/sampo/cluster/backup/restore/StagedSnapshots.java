package io.sampo.cluster.backup.restore;

import io.sampo.cluster.api.backup.RestoreOptions;
import io.sampo.cluster.api.backup.SnapshotScope;
import io.sampo.cluster.backup.snapshot.JsonMemoryEstimator;
import io.sampo.cluster.backup.snapshot.PinnedReplicaFiles;
import io.sampo.cluster.backup.snapshot.SnapshotHeader;
import io.sampo.cluster.backup.store.JsonChecksum;
import io.sampo.cluster.backup.store.TemporaryFiles;
import io.sampo.cluster.backup.task.BackupContext;
import io.sampo.cluster.control.catalog.CatalogCodec;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.RestoreEntry;
import io.sampo.cluster.control.catalog.RestoreRules;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.hash.Sha256;
import io.sampo.storage.io.Disk;
import io.sampo.storage.io.ImmutableFileOperations;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.snapshot.BadSnapshotException;
import io.sampo.storage.snapshot.SnapshotReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The snapshots that this peer has received for restores, one folder each. Unlike other temporary
 * files, they outlast a restart. Thread-safe; methods block.
 */
public final class StagedSnapshots {
  private static final Disk DISK = LocalDisk.INSTANCE;
  private static final String PLAN = "restore.json";

  /**
   * What a peer needs to take up the restore of a snapshot after a restart.
   *
   * @param qdrantArchive the path of a snapshot of Qdrant, or {@code null} if shards are extracted
   */
  record Contents(
      List<RestorePlan> plans,
      Map<String, String> aliases,
      RestoreSource.Retention retention,
      @Nullable String qdrantArchive) {
    RestoreSource.Outline outline(UUID id) {
      return new RestoreSource.Outline(
          id, new RestoreEntry.Source.Snapshot(), plans, aliases, retention);
    }
  }

  private final TemporaryFiles files;
  private final BackupContext context;
  private final Set<UUID> leftovers = ConcurrentHashMap.newKeySet();

  public StagedSnapshots(BackupContext context) {
    this.context = context;
    files = context.temporary().sibling("restores");
    leftovers.addAll(files.operations());
  }

  /**
   * Extracts a snapshot of Sampo, and validates its header, its compatibility with existing
   * collections, all checksums and every shard. Changes no collection.
   *
   * @param own pins the local replica's files, to complete a partial snapshot
   */
  public RestoreSource extract(
      SnapshotScope scope,
      InputStream archive,
      RestoreOptions options,
      Supplier<PinnedReplicaFiles> own) {
    return stage((id, folder) -> {
      var in = Sha256.hashing(archive);
      in.on(options.checksum() != null);
      try (var reserved = context.memory().open(MemoryBudget.Use.REQUEST)) {
        var reader = new SnapshotReader(in, reserved);
        var json = JsonMemoryEstimator.reserved(reader.first(SnapshotHeader.NAME), reserved);
        var header = SnapshotHeader.read(json);
        var plans = fits(scope, header, options, in);
        reader.extract(folder);
        compareChecksum(in, options.checksum());
        var extracted = new ExtractedShardsDirectory(folder, reserved);
        if (header.kind() == SnapshotHeader.Kind.PARTIAL) {
          extracted.complete(plans.getFirst(), own);
        }
        extracted.validate(plans);
        var contents = store(id, scope, header, options, null);
        return new SampoSnapshotSource(context, contents.outline(id), folder, true);
      } catch (BadSnapshotException e) {
        compareChecksum(in, options.checksum());
        throw e;
      }
    });
  }

  /**
   * Plans the restore, and rejects a snapshot that is incompatible with its target. If the checksum
   * is also wrong, the checksum error is reported instead.
   */
  private List<RestorePlan> fits(
      SnapshotScope scope, SnapshotHeader header, RestoreOptions options, DigestInputStream archive)
      throws BadSnapshotException {
    try {
      return RestorePlan.check(scope, header, context.state(), options.overwrites());
    } catch (RejectedException e) {
      compareChecksum(archive, options.checksum());
      throw e;
    }
  }

  static RejectedException broken(BadSnapshotException cause) {
    return RejectedException.badInput("This file cannot be restored: " + cause.getMessage());
  }

  /** Reads the rest of the archive and verifies its checksum, if one is expected. */
  static void compareChecksum(DigestInputStream archive, @Nullable String expected) {
    if (expected == null) {
      return;
    }
    try {
      var actual = Sha256.rest(archive);
      if (!actual.equalsIgnoreCase(expected)) {
        throw RejectedException.badInput(
            "Snapshot checksum mismatch: expected " + expected + ", got " + actual);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Validates a snapshot of Qdrant, which is read in place. Changes no collection.
   *
   * @param isTemporary true if the caller will delete the file
   */
  public RestoreSource readQdrant(
      SnapshotScope scope, Path file, boolean isTemporary, RestoreOptions options) {
    return stage((id, folder) -> {
      DISK.createFolder(folder);
      var archive = isTemporary ? folder.resolve("archive") : file.toAbsolutePath();
      if (isTemporary) {
        ImmutableFileOperations.link(file, archive);
      }
      var reader = QdrantSnapshot.open(archive, options.checksum(), folder, context.memory());
      try {
        var header = reader.header(scope, context.state());
        reader.validate(RestorePlan.check(scope, header, context.state(), options.overwrites()));
        return new QdrantSnapshot.Source(
            store(id, scope, header, options, archive.toString()).outline(id), reader);
      } catch (BadSnapshotException | RuntimeException e) {
        reader.close();
        throw e;
      }
    });
  }

  private interface Staging {
    RestoreSource run(UUID id, Path folder) throws BadSnapshotException;
  }

  private RestoreSource stage(Staging staging) {
    var id = files.ids().get();
    try {
      return staging.run(id, files.of(id));
    } catch (BadSnapshotException e) {
      delete(id);
      throw broken(e);
    } catch (RuntimeException e) {
      delete(id);
      throw e;
    }
  }

  private Contents store(
      UUID id,
      SnapshotScope scope,
      SnapshotHeader header,
      RestoreOptions options,
      @Nullable String qdrantArchive)
      throws BadSnapshotException {
    var state = context.state();
    var plans = RestorePlan.check(scope, header, state, options.overwrites());
    var existing =
        scope
            .named()
            .flatMap(state::resolve)
            .filter(_ -> options.priority() == RestoreOptions.Priority.REPLICA);
    var indexes =
        existing.isPresent()
            ? RestoreSource.Retention.Indexes.ALL
            : RestoreSource.Retention.Indexes.ADDITIONAL;
    var retention =
        new RestoreSource.Retention(
            header.kind() == SnapshotHeader.Kind.PARTIAL
                ? RestoreSource.Retention.Indexes.NONE
                : indexes,
            existing.map(entry -> keptShards(entry, plans.getFirst())).orElse(Set.of()));
    var contents = new Contents(plans, header.aliases(), retention, qdrantArchive);
    DISK.createFolder(files.of(id)); // a snapshot without shards extracts nothing
    DISK.replace(
        files.of(id).resolve(PLAN), JsonChecksum.add(CatalogCodec.write(contents, Contents.class)));
    return contents;
  }

  /** Returns the shards whose points have priority: those of other peers, and of listeners. */
  private Set<ShardId> keptShards(CollectionEntry entry, RestorePlan plan) {
    return plan.targets(entry).stream()
        .filter(shard -> isFilled(entry, shard))
        .filter(shard ->
            entry
                    .holders(shard, ReplicaState::mayLeadWrites)
                    .anyMatch(peer -> !peer.equals(files.self()))
                || context.incarnations().hasListenerPoints(entry, shard))
        .collect(Collectors.toSet());
  }

  /** Tools upload the snapshots of all peers at once, so the first one may still be running. */
  private static boolean isFilled(CollectionEntry entry, ShardId shard) {
    return RestoreRules.unfilled(entry)
        .or(() -> entry.keyOf(shard).flatMap(key -> RestoreRules.unfilled(entry, key)))
        .or(() -> RestoreRules.unfilled(entry, shard))
        .isEmpty();
  }

  /** Opens a snapshot that was staged before a restart. */
  public RestoreSource reopen(UUID id) {
    var folder = files.find(id).orElse(null);
    if (folder == null || !DISK.exists(folder.resolve(PLAN))) {
      throw RejectedException.notFound(
          "The snapshot to restore is no longer on peer " + files.self());
    }
    try {
      var plan = DISK.read(folder.resolve(PLAN));
      JsonChecksum.verify(plan);
      var contents = CatalogCodec.read(plan, Contents.class);
      var archive = contents.qdrantArchive();
      return archive == null
          ? new SampoSnapshotSource(context, contents.outline(id), folder, false)
          : new QdrantSnapshot.Source(
              contents.outline(id),
              QdrantSnapshot.open(Path.of(archive), null, folder, context.memory()));
    } catch (BadSnapshotException e) {
      throw broken(e);
    }
  }

  /** Returns the jobs whose snapshots were here at startup, and still are. */
  Set<UUID> leftovers() {
    return Set.copyOf(leftovers);
  }

  void delete(UUID id) {
    files.find(id).ifPresent(DISK::delete);
    leftovers.remove(id);
  }
}
