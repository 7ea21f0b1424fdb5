package io.sampo.cluster.data.custody;

import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.membership.JoinClient;
import io.sampo.cluster.control.membership.StoredReplica;
import io.sampo.cluster.data.custody.Copy.Place;
import io.sampo.cluster.data.custody.CopyRecord.Reason;
import io.sampo.cluster.data.hosting.ShardFolders;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.io.Disk;
import io.sampo.storage.io.ImmutableFileOperations;
import io.sampo.storage.io.PortableFileNames;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The replicas in a storage folder, for a peer that joins and so has no catalog to go by. */
public final class StoredReplicas {
  private final ShardFolders folders;
  private final CopyRecords records;
  private final CopyStore store;

  /** Creates the view; {@code known} is the volume's own catalog, or empty if it has none. */
  public StoredReplicas(Disk disk, ShardFolders folders, CatalogState known) {
    this.folders = folders;
    records = new CopyRecords(disk, folders, () -> known, _ -> {});
    store = new CopyStore(records, this);
  }

  /** Lists the folders that hold a shard. Changes nothing. */
  public List<StoredReplica> list() {
    return records.list(Place.COLLECTIONS).stream()
        .filter(copy -> records.hasShard(copy.folder()))
        .map(StoredReplicas::describe)
        .toList();
  }

  /** Lists the replicas whose folders name them. */
  Stream<ReplicaId> ids() {
    return records.list(Place.COLLECTIONS).stream()
        .map(Copy::record)
        .filter(Objects::nonNull)
        .map(CopyRecord::id);
  }

  /** Also lists the shards that a resharding has removed, if their copies are retained. */
  public List<StoredReplica> listWithCopies() {
    var replicas = new LinkedHashMap<String, StoredReplica>();
    Stream.concat(
            list().stream(), records.list(Place.RESHARDED).stream().map(StoredReplicas::describe))
        .forEach(
            replica -> replicas.putIfAbsent(replica.folder() + "/" + replica.shard(), replica));
    return List.copyOf(replicas.values());
  }

  private static StoredReplica describe(Copy copy) {
    var name = ShardFolders.collectionIn(copy.parent());
    // An old release has used the collection's name, which is migrated after the join.
    var folder = PortableFileNames.isHashed(name) ? name : PortableFileNames.portable(name);
    int shard = ShardFolders.shardOf(copy.folder()).value();
    return copy.record() == null
        ? new StoredReplica(folder, null, shard, 0)
        : new StoredReplica(folder, copy.known().collection(), shard, copy.known().incarnation());
  }

  /** Returns true if there are neither shard folders nor twins of shards that were there. */
  public boolean hasNoTrace() {
    return !ImmutableFileOperations.isFolder(folders.markers())
        && ShardFolders.subfolders(folders.collections()).isEmpty();
  }

  /** Records that these replicas have lost their files, so that they do not open as empty ones. */
  public void markLost(List<ReplicaId> lost) {
    lost.forEach(records::markHeld);
  }

  /**
   * Prepares the folder for a membership that a cluster has granted. Can be repeated after a crash.
   *
   * <p>If none of its shards is assigned to the peer, they move to {@code former/}. They may hold
   * points that were deleted since, and after a forced removal they may be the only copy.
   */
  public void join(JoinClient.Admitted admitted) {
    var altered = Set.copyOf(admitted.altered());
    // The copies of earlier releases get their records now, while the volume's catalog still
    // exists.
    for (var copy : records.list(Place.COLLECTIONS)) {
      Optional.ofNullable(copy.record())
          .ifPresent(record -> markIfAltered(copy.folder(), record, altered));
    }
    for (var copy : records.list(Place.RESHARDED)) {
      var folder =
          folders
              .collections()
              .resolve(describe(copy).folder())
              .resolve(copy.folder().getFileName());
      if (admitted.lost().stream().filter(altered::contains).anyMatch(copy::isOf)
          && records.read(folder, Place.COLLECTIONS).isEmpty()) {
        markIfAltered(folder, copy.known(), altered);
      }
    }
    if (!admitted.keepsReplicas()) {
      store.retire();
    }
    markLost(admitted.lost());
  }

  private void markIfAltered(Path folder, CopyRecord record, Set<ReplicaId> altered) {
    store.create(
        folder, altered.contains(record.id()) ? record.withReason(Reason.DIVERGED, 0) : record);
  }
}
