package io.sampo.cluster.data.hosting;

import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.ShardContent;
import io.sampo.cluster.control.membership.StoredReplica;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.io.Disk;
import io.sampo.storage.io.ImmutableFileOperations;
import io.sampo.storage.io.PortableFileNames;
import io.sampo.storage.model.PeerId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** The replicas in a storage folder, for a peer that joins and so has no catalog to go by. */
public final class StoredReplicas {
  private final ShardFolders folders;
  private final ReplicaMarkers markers;
  private final ShardFolderOwnerMarker owners;

  public StoredReplicas(Disk disk, ShardFolders folders, PeerId self) {
    this.folders = folders;
    this.markers = new ReplicaMarkers(disk, folders, self, () -> CatalogState.EMPTY);
    this.owners = new ShardFolderOwnerMarker(disk, folders);
  }

  /** Lists the folders that hold a shard. Changes nothing. */
  public List<StoredReplica> list() {
    var replicas = new ArrayList<StoredReplica>();
    for (var collection : ShardFolders.subfolders(folders.collections())) {
      var name = PortableFileNames.name(collection);
      // An old release has used the collection's name, which is migrated after the join.
      var folder = PortableFileNames.isHashed(name) ? name : PortableFileNames.portable(name);
      for (var shard : ShardFolders.shardsIn(collection)) {
        if (markers.hasShard(shard)) {
          replicas.add(
              new StoredReplica(
                  folder,
                  owners.owner(shard).orElse(null),
                  ShardFolders.shardOf(shard).value(),
                  markers.stored(shard)));
        }
      }
    }
    return replicas;
  }

  /** Also lists the shards that a resharding has removed, if their copies are retained. */
  public List<StoredReplica> listWithCopies() {
    var replicas = new LinkedHashMap<String, StoredReplica>();
    list().forEach(replica -> replicas.put(replica.folder() + "/" + replica.shard(), replica));
    for (var name : ReshardingCopies.namesIn(folders)) {
      var copy =
          new StoredReplica(
              ShardFolders.collectionIn(folders.resharded().resolve(name.toString())),
              name.id().collection(),
              name.id().shard().value(),
              ShardContent.ofNumber(name.number()).incarnation());
      replicas.putIfAbsent(copy.folder() + "/" + copy.shard(), copy);
    }
    return List.copyOf(replicas.values());
  }

  /** Returns true if there are neither shard folders nor markers of shards that were there. */
  public boolean hasNoTrace() {
    return !ImmutableFileOperations.isFolder(folders.markers())
        && ShardFolders.subfolders(folders.collections()).isEmpty();
  }

  /** Moves the folders of these replicas to {@code orphans/}, for good. */
  public void moveAside(Set<ReplicaId> replicas) {
    owners
        .stored()
        .forEach((folder, id) -> {
          if (replicas.contains(id)) {
            markers.remember(id);
            owners.moveAside(folder, id.collection(), false);
          }
        });
  }

  /** Records that these replicas are {@linkplain ArrivalFence diverged}. */
  public void markDiverged(Set<ReplicaId> replicas) {
    ArrivalMarkers.ofDivergence(markers.disk(), folders)
        .raise(replicas.stream().collect(Collectors.toMap(id -> id, _ -> 1L)));
  }

  /** Records that these replicas have lost their files, so that they do not open as empty ones. */
  public void markLost(List<ReplicaId> lost) {
    lost.forEach(markers::remember);
  }
}
