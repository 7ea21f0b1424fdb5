package io.sampo.cluster.backup.store;

import io.sampo.runtime.ClusterClock;
import io.sampo.storage.io.Disk;
import io.sampo.storage.io.ImmutableFileOperations;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.model.PeerId;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The unfinished or unverified files of snapshots and backups. Any nodes may share the folder, so a
 * name has the peer id, the operation and a hash of the storage path. The hash tells a peer from a
 * node that runs on a copy of its storage. Names of releases up to 0.4.0 lack it.
 */
public record TemporaryFiles(Path root, PeerId self, Path storage, Supplier<UUID> ids) {
  private static final Disk DISK = LocalDisk.INSTANCE;

  /** Far longer than the day after which a task of a backup or restore times out. */
  private static final Duration ABANDONED_AFTER = Duration.ofDays(7);

  /** Returns this node's files in a folder beside this one. */
  public TemporaryFiles sibling(String name) {
    return new TemporaryFiles(root.resolveSibling(name), self, storage, ids);
  }

  /**
   * Deletes this node's files, and those that other nodes have abandoned. A node that has not run
   * for long cannot tell whether its clock is ahead, and leaves the latter alone.
   */
  public void deleteLeftovers(ClusterClock clock) {
    var horizon = Instant.ofEpochMilli(clock.horizonMillis(ABANDONED_AFTER));
    for (var name : DISK.listIfExists(root)) {
      if (ownOperation(name).isPresent()) {
        DISK.delete(root.resolve(name));
      } else if (clock.hasRunFor(ABANDONED_AFTER)) {
        deleteIfAbandoned(root.resolve(name), horizon);
      }
    }
  }

  private static void deleteIfAbandoned(Path file, Instant horizon) {
    try {
      if (ImmutableFileOperations.statusChanged(file).isBefore(horizon)) {
        DISK.delete(file);
      }
    } catch (StorageException _) {
      // Another node has deleted the file meanwhile, or owns it as another user.
    }
  }

  /** Returns the operations for which this node has files. */
  public List<UUID> operations() {
    return DISK.listIfExists(root).stream().flatMap(name -> ownOperation(name).stream()).toList();
  }

  private Optional<UUID> ownOperation(String name) {
    var own =
        Pattern.compile(self + "_([0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12})(" + suffix() + ")?");
    return Optional.of(own.matcher(name))
        .filter(Matcher::matches)
        .map(match -> UUID.fromString(match.group(1)));
  }

  /** Finds the file of an operation that may have begun under another storage path or release. */
  public Optional<Path> find(UUID operation) {
    return DISK.listIfExists(root).stream()
        .filter(name -> name.startsWith(self + "_" + operation))
        .findFirst()
        .map(root::resolve);
  }

  /** Creates and returns the folder. */
  public Path folder() {
    DISK.createFolder(root);
    return root;
  }

  /** Returns an unused path. */
  public Path next() {
    return of(ids.get());
  }

  /** Returns this node's path for an operation. */
  public Path of(UUID operation) {
    return folder().resolve(self + "_" + operation + suffix());
  }

  private String suffix() {
    return "_"
        + HexFormat.of().toHexDigits(storage.toAbsolutePath().normalize().toString().hashCode());
  }
}
