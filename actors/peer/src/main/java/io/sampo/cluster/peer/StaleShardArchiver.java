package io.sampo.cluster.peer;

import io.sampo.storage.io.Disk;
import io.sampo.storage.io.ImmutableFileOperations;
import io.sampo.storage.io.PortableFileNames;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Archives the old shard data of a peer that rejoins the cluster without any assigned replicas.
 *
 * <p>The shards must not be reopened, because they may hold points that were deleted since. They
 * must not be deleted either, because after a forced removal they may be the only copy. They are
 * moved to {@code former/<n>} together with the WAL and the metadata, so that the archive is a
 * complete storage folder.
 */
final class StaleShardArchiver {
  private static final Logger LOG = LoggerFactory.getLogger(StaleShardArchiver.class);

  /**
   * The folders to archive, in order. The Raft folder is last, so that after a crash the peer
   * repeats the join and archives the remaining folders.
   */
  private static final List<String> MOVED =
      List.of("collections", "journal", "replicas", "arrivals", "raft");

  private static final String PEER_ID = "peer_id";

  private final Disk disk;
  private final Path storage;
  private final Path former;
  private final Path unfinished;

  StaleShardArchiver(Disk disk, Path storage) {
    this.disk = disk;
    this.storage = storage;
    this.former = storage.resolve("former");
    this.unfinished = former.resolve("unfinished");
  }

  /** Moves the shards and WAL out of the storage folder. Idempotent; the WAL must not be open. */
  void setAside() {
    if (!hasShards() && !disk.exists(unfinished)) {
      disk.delete(storage.resolve("journal"));
      disk.delete(storage.resolve("replicas"));
      return;
    }
    disk.createFolder(unfinished);
    disk.replace(unfinished.resolve(PEER_ID), disk.read(storage.resolve(PEER_ID)));
    for (var name : MOVED) {
      if (disk.exists(storage.resolve(name)) && !disk.exists(unfinished.resolve(name))) {
        ImmutableFileOperations.publish(storage.resolve(name), unfinished.resolve(name));
        disk.forceFolder(storage);
      }
    }
    int number = 1;
    while (disk.exists(former.resolve(Integer.toString(number)))) {
      number++;
    }
    ImmutableFileOperations.publish(unfinished, former.resolve(Integer.toString(number)));
  }

  /** Logs a warning for each archived folder that still exists. */
  void warn() {
    for (var folder : folders(former)) {
      LOG.warn(
          "{} holds the shards that this peer had before it joined the cluster again. They are not"
              + " in use. To read them, start a node without cluster.enabled on that folder;"
              + " otherwise delete it",
          folder);
    }
  }

  private boolean hasShards() {
    return folders(storage.resolve("collections")).stream()
        .anyMatch(collection -> !folders(collection).isEmpty());
  }

  private List<Path> folders(Path parent) {
    return ImmutableFileOperations.isFolder(parent)
        ? PortableFileNames.children(parent).stream()
            .filter(ImmutableFileOperations::isFolder)
            .toList()
        : List.of();
  }
}
