package io.sampo.cluster.peer;

import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.membership.JoinClient;
import io.sampo.cluster.control.metadata.ClusterState;
import io.sampo.cluster.control.metadata.ClusterStateHolder;
import io.sampo.cluster.control.metadata.MembersFile;
import io.sampo.cluster.control.metadata.MembershipStore;
import io.sampo.cluster.control.metadata.PeerRemovedMarkerFile;
import io.sampo.cluster.control.metadata.StoredMembership;
import io.sampo.cluster.control.start.StoredVolume;
import io.sampo.cluster.data.custody.StoredReplicas;
import io.sampo.cluster.data.hosting.ShardFolders;
import io.sampo.cluster.raft.MemberId;
import io.sampo.runtime.Scheduler;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.io.Disk;
import io.sampo.storage.io.ImmutableFileOperations;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.StorageFailure;
import io.sampo.storage.keyvalue.LevelDbStore;
import io.sampo.storage.keyvalue.LostStoreException;
import io.sampo.storage.model.PeerId;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * A storage folder before Raft runs on it: what it holds, and the changes that a start can make.
 * Each change returns the resulting membership, and can be repeated after a crash.
 */
record PeerVolume(Disk disk, Path storage, Scheduler scheduler) {
  Path raftFolder() {
    return MembershipStore.folder(storage);
  }

  PeerIdFile peerId() {
    return new PeerIdFile(disk, storage);
  }

  MembersFile members() {
    return new MembersFile(disk, storage);
  }

  PeerRemovedMarkerFile removal() {
    return PeerRemovedMarkerFile.in(disk, storage);
  }

  /** Reads a storage folder, and changes nothing in it except to repair its Raft store. */
  static StoredVolume read(Disk disk, Path storage) {
    boolean hasShards = !disk.listIfExists(storage.resolve("collections")).isEmpty();
    var raft = MembershipStore.folder(storage);
    Optional<StoredMembership> current = Optional.empty();
    Optional<StoredMembership> saved = Optional.empty();
    Optional<LostStoreException> loss = Optional.empty();
    var repairs = new ArrayList<StorageFailure>();
    if (disk.exists(raft)) {
      try (var store = LevelDbStore.open(raft, repairs::add)) {
        current = new MembershipStore(store).read();
        saved = new MembershipStore(store).readSaved();
      } catch (LostStoreException e) {
        loss = Optional.of(e);
      } catch (UncheckedIOException e) {
        throw new StorageException(new StorageFailure.Corrupt(raft, 0, e.toString()), e);
      }
    }
    return new StoredVolume(
        current,
        saved,
        PeerRemovedMarkerFile.in(disk, storage).isSet(),
        hasShards,
        current.isPresent() ? Optional.empty() : new MembersFile(disk, storage).read(),
        loss,
        repairs);
  }

  static boolean hasMetadata(Disk disk, Path storage) {
    return disk.exists(MembershipStore.folder(storage))
        && (new MembersFile(disk, storage).read().isPresent()
            || read(disk, storage).current().isPresent());
  }

  /** Moves a Raft store that is beyond repair to {@code raft.damaged}, in place of an older one. */
  void setRaftAside() {
    var kept = storage.resolve("raft.damaged");
    disk.delete(kept);
    ImmutableFileOperations.publish(raftFolder(), kept);
  }

  StoredMembership found(PeerId self, UUID cluster) {
    peerId().write(self);
    removal().clear();
    return change(store -> store.found(MemberId.of(self, 0), cluster));
  }

  StoredMembership reinit(UUID cluster) {
    var membership = change(store -> store.reinit(cluster, scratchMetadata()));
    removal().clear();
    return membership;
  }

  StoredMembership detach(UUID successor) {
    return change(store -> store.detach(successor, scratchMetadata()));
  }

  StoredMembership restoreSaved() {
    return change(MembershipStore::restoreSaved);
  }

  StoredMembership dropSaved() {
    return change(MembershipStore::dropSaved);
  }

  /** Takes on the membership that a cluster has granted. The Raft state changes last. */
  StoredMembership join(JoinClient.Admitted admitted, CatalogState known) {
    var self = admitted.member().peer();
    peerId().write(self);
    replicas(known).join(admitted);
    removal().clear();
    return change(store ->
        store.join(admitted.member(), admitted.leader(), admitted.lineage(), admitted.peers()));
  }

  /**
   * Keeps a member that has nothing but its metadata from serving its replicas as empty. In a
   * cluster of several peers, a new replica becomes Active only once its files exist.
   */
  void markLostIfWiped(StoredMembership membership) {
    var self = membership.member().peer();
    var replicas = replicas(membership.state().catalog());
    if (replicas.hasNoTrace()) {
      for (var entry : membership.state().catalog().collections().values()) {
        replicas.markLost(
            entry.shardIds().stream()
                .filter(
                    shard -> entry.stateAt(self, shard).equals(Optional.of(ReplicaState.ACTIVE)))
                .map(entry::replica)
                .toList());
      }
    }
  }

  /** Returns the replicas' folders; {@code known} is the catalog that this volume has. */
  StoredReplicas replicas(CatalogState known) {
    return new StoredReplicas(disk, new ShardFolders(storage), known);
  }

  private ClusterStateHolder scratchMetadata() {
    return new ClusterStateHolder(ClusterState.EMPTY, scheduler);
  }

  private StoredMembership change(Consumer<MembershipStore> change) {
    try (var store = LevelDbStore.open(raftFolder())) {
      var memberships = new MembershipStore(store);
      change.accept(memberships);
      return memberships.read().orElseThrow();
    }
  }
}
