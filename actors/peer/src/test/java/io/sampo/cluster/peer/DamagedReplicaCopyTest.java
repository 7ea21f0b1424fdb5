package io.sampo.cluster.peer;

import static io.sampo.cluster.peer.BackupsTest.backup;
import static io.sampo.cluster.peer.BackupsTest.backups;
import static io.sampo.cluster.peer.BackupsTest.entry;
import static io.sampo.cluster.peer.BackupsTest.points;
import static io.sampo.cluster.peer.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.api.backup.RestoreOptions;
import io.sampo.cluster.api.backup.ShardManifest;
import io.sampo.cluster.api.backup.SnapshotScope;
import io.sampo.cluster.api.backup.SnapshotSource;
import io.sampo.cluster.api.collections.ReplicaChangeRequest;
import io.sampo.cluster.backup.store.FolderSnapshotStore;
import io.sampo.cluster.backup.store.TestBucket;
import io.sampo.shard.handle.DamagedReplicaException;
import io.sampo.shard.handle.FrozenReplica;
import io.sampo.shard.handle.ReplicaHandle;
import io.sampo.shard.model.PeerUse;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.io.ImmutableFileOperations;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import io.sampo.transfer.model.TransferMethod;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests backups, snapshots, forks and transfers of replicas whose damage nobody has noticed yet.
 */
class DamagedReplicaCopyTest extends CopyFixture {
  private static final String VECTORS = "vectors-0";
  private static final SnapshotScope COLLECTION = new SnapshotScope.OfCollection("c");
  private static final SnapshotScope.OfShard SHARD = new SnapshotScope.OfShard("c", new ShardId(0));

  @Test
  void everyCopyOfTheOnlyReplicaFailsWithTheFileAndSetsItAside() throws IOException {
    var node = start(1);
    var snapshots = node.node().snapshots();
    List<Supplier<CompletionStage<?>>> copies =
        List.of(
            () -> snapshots.backups().create(List.of()),
            () -> snapshots.create(COLLECTION),
            () -> snapshots.create(new SnapshotScope.OfNode()),
            () -> snapshots.createTemporary(SHARD),
            () -> snapshots.createTemporary(SHARD, new ShardManifest(Set.of(), "", null)),
            () -> node.fork("fork"));
    var faults = List.of(Fault.values());
    for (var copy : copies) {
      fill();
      var file = live(node, VECTORS);
      faults.get(copies.indexOf(copy) % faults.size()).apply(file);

      assertThatThrownBy(() -> get(copy.get())).hasMessageContaining(file.toString());
      awaitSetAside(node);
      assertThatThrownBy(() -> backup(node, "c")).hasMessageContaining(VECTORS);
      assertThat(get(snapshots.list(COLLECTION))).isEmpty();
      get(node.node().collections().delete("c", null));
    }
    assertThat(FolderSnapshotStore.open(folder.resolve("peer-1/snapshots")).list("backups/files/0"))
        .isEmpty();
    assertThat(backups(node)).isEmpty();
  }

  /** Both peers take a backup, so the damaged replica is once local and once remote. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aBackupUsesAnotherReplica(boolean hasBucket) throws Exception {
    bucket = hasBucket ? TestBucket.start() : null;
    var first = start(1, 2);
    for (var asked : peers) {
      var before = fill();
      var preferred = entry(first).holders(new ShardId(0), _ -> true).findFirst().orElseThrow();
      var damaged = replica(peer(preferred));
      Fault.FLIPPED.apply(live(peer(preferred), VECTORS));

      var backup = backup(asked);

      Polling.await(() -> !replica(peer(preferred)).equals(damaged));
      assertRestores(asked, backup, before);
      get(first.node().collections().delete("c", null));
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"FLIPPED", "MISSING"})
  void aSnapshotTakesTheShardFromAnotherPeer(Fault fault) throws IOException {
    var node = start(1, 2);
    var before = fill();
    fault.apply(live(node, VECTORS));

    var snapshot = get(node.node().snapshots().create(COLLECTION));

    get(
        node.node()
            .snapshots()
            .recover(
                new SnapshotScope.OfCollection("copy"),
                new SnapshotSource.StartupFile(
                    folder.resolve("peer-1/snapshots/c/" + snapshot.name())),
                new RestoreOptions(RestoreOptions.Priority.SNAPSHOT, null, null)));
    assertThat(points(node, "copy")).isEqualTo(before);
  }

  @Test
  void aSnapshotIsWorthARetryWhileTheIntactReplicaIsUnavailable() throws IOException {
    var node = start(1, 2);
    fill();
    peers.removeLast().close();
    Polling.await(() -> !node.node().metadataPlane().peers().allows(PeerUse.WORK, new PeerId(2)));
    Fault.FLIPPED.apply(live(node, VECTORS));

    assertThatThrownBy(() -> get(node.node().snapshots().create(COLLECTION)))
        .hasMessageContaining("temporarily unavailable");
  }

  @Test
  void aForkRecoversTheReplicaWhoseSourceIsDamaged() throws IOException {
    var node = start(1, 2);
    var before = fill();
    Fault.FLIPPED.apply(live(node, VECTORS));

    get(node.fork("fork"));

    Polling.await(() ->
        node.node()
                .catalog()
                .require("fork")
                .holders(new ShardId(0), ReplicaState.ACTIVE::equals)
                .count()
            == 2);
    assertThat(points(node, "fork")).isEqualTo(before);
  }

  @Test
  void theSourceOfATransferReportsItsDamage() throws IOException {
    var source = start(1);
    fill();
    start(2);
    Fault.FLIPPED.apply(live(source, VECTORS));
    var route =
        new ReplicaChangeRequest.TransferRoute(new ShardId(0), null, source.id(), new PeerId(2));

    get(
        source
            .node()
            .collections()
            .changeShards(
                "c",
                new ReplicaChangeRequest.Transfer(route, false, TransferMethod.SNAPSHOT),
                null));

    awaitSetAside(source);
  }

  /** Damage after the freeze stands for that of an index too large to be verified by the freeze. */
  @Test
  void anIndexThatACopyFindsDamagedIsRebuilt() throws IOException {
    var node = start(1);
    var before = fill();
    var frozen =
        get(
            FrozenReplica.freeze(
                entry(node).replica(new ShardId(0)),
                replica(node).orElseThrow(),
                folder.resolve("frozen")));
    var index = live(node, "ids");
    Fault.FLIPPED.apply(index);

    assertThatThrownBy(() -> frozen.files().forEach(frozen::verify))
        .hasMessageContaining(index.toString())
        .isInstanceOfSatisfying(
            DamagedReplicaException.class, e -> assertThat(e.isIndex()).isTrue());

    Polling.await(() -> Files.exists(index) && !ImmutableFileOperations.isLinked(index));
    assertRestores(node, backup(node), before);
  }

  private static void awaitSetAside(TestNode peer) {
    Polling.await(() ->
        replica(peer)
            .flatMap(ReplicaHandle::damage)
            .filter(reason -> reason.contains(VECTORS))
            .isPresent());
  }
}
