package io.sampo.cluster.peer;

import static io.sampo.cluster.peer.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.api.cluster.ReplicaPromotionApi;
import io.sampo.cluster.api.collections.ReplicaChangeRequest;
import io.sampo.cluster.api.points.UpdateFixtures;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.shard.model.PeerUse;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointSelector;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.VectorValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests restores, promotions, drops and vanished files on three in-process peers that all hold one
 * shard.
 */
@Timeout(240)
class IncarnationsTest {
  private static final ShardId SHARD = new ShardId(0);

  @TempDir Path folder = Path.of(".");
  private final List<TestNode> peers = new ArrayList<>();
  private final List<TestNode> running = new ArrayList<>();

  @BeforeEach
  void start() throws IOException {
    TestNode.startAll(folder, 3, running);
    peers.addAll(running);
    peer(1).create(1, 3, null);
    peer(1).awaitVoters();
    upsert(1, 0, 100);
  }

  @AfterEach
  void stopAll() {
    running.reversed().forEach(TestNode::close);
  }

  @Test
  @Tag("extended")
  void aDroppedReplicaDoesNotUndoARestoreByFiles() {
    var backups = peer(1).node().snapshots().backups();
    var backup = get(backups.create(List.of()));
    delete(60);
    stop(3);
    execute(new CatalogCommand.DropReplica(entry(1).uuid(), SHARD, peer(3).id()));
    Polling.await(() -> !peer(1).node().metadataPlane().peers().allows(PeerUse.CALL, peer(3).id()));
    get(backups.restore(backup.name(), List.of(), null, _ -> {}));

    restart(3);

    Polling.await(() -> !Files.exists(shardFolder(3)));
    awaitPoints(100);
  }

  @Test
  @Tag("long")
  void aDeadReplicaIsRebuiltAfterARestoreByWrites() {
    var backups = peer(1).node().snapshots().backups();
    var backup = get(backups.create(List.of()));
    delete(60);
    stop(3);
    upsert(1, 100, 101);
    awaitState(3, ReplicaState.DEAD);
    get(backups.restore(backup.name(), List.of(), null, _ -> {}));

    restart(3);

    awaitPoints(100);
    assertThat(shardFolder(3).resolve("copy"))
        .content()
        .contains("\"incarnation\":" + entry(1).epochsOf(SHARD).incarnation() + ",");
  }

  @Test
  @Tag("long")
  void aPromotedReplicaReplacesTheLostOneThatReturns() {
    var promotions = peer(1).node().parts.incarnations;
    execute(new CatalogCommand.DropReplica(entry(1).uuid(), SHARD, peer(1).id()));
    stop(2);
    upsert(3, 100, 150);
    awaitState(2, ReplicaState.DEAD);
    assertThatThrownBy(() -> get(promotions.promote("c", SHARD, peer(2).id(), null)))
        .hasMessageContaining("healthy in-sync replica on peer 3");
    stop(3);
    restart(2);
    Polling.await(() -> replicas(1).getFirst().isOpen() && replicas(1).getLast().isLost());
    assertThat(replicas(1).getFirst().pointsCount()).isEqualTo(100L);
    Polling.await(() -> peer(1).node().metadataPlane().peers().isUpToDate());

    get(promotions.promote("c", SHARD, peer(2).id(), TestNode.PATIENCE));
    upsert(1, 200, 210);
    restart(3);

    awaitPoints(110);
  }

  @Test
  @Tag("long")
  void staleReplicasDoNotUndoTheRestoreOfALostShard() {
    var backups = peer(1).node().snapshots().backups();
    var backup = get(backups.create(List.of()));
    delete(60);
    stop(2);
    upsert(1, 100, 101);
    awaitState(2, ReplicaState.DEAD);
    execute(new CatalogCommand.DropReplica(entry(1).uuid(), SHARD, peer(1).id()));
    Polling.await(() -> !Files.exists(shardFolder(1)));
    stop(3);
    LocalDisk.INSTANCE.delete(folder.resolve("peer-3/collections"));
    restart(3);
    Polling.await(() -> replicas(1).getLast().status().matches("open|set_aside"));

    get(backups.restore(backup.name(), List.of(), null, _ -> {}));
    restart(2);

    awaitPoints(100);
  }

  @Test
  void aPeerThatHasJustStoppedDoesNotCountAsACopy() {
    execute(new CatalogCommand.DropReplica(entry(1).uuid(), SHARD, peer(1).id()));
    Polling.await(() -> !Files.exists(shardFolder(1)));
    stop(3);

    assertThatThrownBy(() -> change(new ReplicaChangeRequest.Drop(SHARD, peer(2).id())))
        .hasMessageContaining("Peer 2 has the last reachable in-sync replica");
    assertThat(entry(1).stateAt(peer(2).id(), SHARD)).contains(ReplicaState.ACTIVE);
  }

  @Test
  void aDroppedReplicaIsKeptAndPromotedOnceTheOthersAreLost() {
    execute(new CatalogCommand.DropReplica(entry(1).uuid(), SHARD, peer(1).id()));
    Polling.await(() -> !Files.exists(shardFolder(1)));
    stop(3);
    execute(new CatalogCommand.DropReplica(entry(1).uuid(), SHARD, peer(3).id()));
    stop(2);
    restart(3);
    Polling.await(() -> replicas(1).size() == 2 && replicas(1).getFirst().isLost());
    get(peer(1).node().cluster().removePeer(peer(2).id(), true, TestNode.PATIENCE));
    stop(3);
    restart(3);
    Polling.await(() -> replicas(1).stream().anyMatch(ReplicaPromotionApi.Replica::isOpen));
    Polling.await(() -> peer(1).node().metadataPlane().peers().isUpToDate());

    get(peer(1).node().parts.incarnations.promote("c", SHARD, peer(3).id(), TestNode.PATIENCE));

    awaitPoints(100);
  }

  @Test
  @Tag("long")
  void aDeadReplicaRefersItsCleanupToAnActiveOne() {
    execute(new CatalogCommand.DropReplica(entry(1).uuid(), SHARD, peer(2).id()));
    stop(3);
    execute(
        new CatalogCommand.SetReplicaStates(
            entry(1).uuid(), List.of(SHARD), peer(1).id(), ReplicaState.ACTIVE, ReplicaState.DEAD));

    assertThatThrownBy(() -> get(peer(1).node().collections().cleanShard("c", SHARD, true, null)))
        .hasMessageContainingAll("temporarily unavailable", "a peer whose replica is Active");
  }

  private void change(ReplicaChangeRequest request) {
    get(peer(1).node().collections().changeShards("c", request, TestNode.PATIENCE));
  }

  @Test
  @Tag("long")
  void vanishedFilesAreRecoveredFromAnotherReplica() {
    stop(3);
    LocalDisk.INSTANCE.delete(folder.resolve("peer-3/collections"));
    LocalDisk.INSTANCE.delete(folder.resolve("peer-3/journal"));

    restart(3);

    awaitPoints(100);
  }

  private TestNode peer(int id) {
    return peers.get(id - 1);
  }

  private void stop(int id) {
    running.remove(peer(id));
    get(peer(id).node().handOver());
    peer(id).close();
  }

  private void restart(int id) {
    peers.set(id - 1, TestNode.start(folder, id, peer(id).port(), Optional.of(peer(1).uri()), 0));
    running.add(peer(id));
  }

  private Path shardFolder(int id) {
    return folder.resolve("peer-" + id + "/collections/c/0");
  }

  private CollectionEntry entry(int id) {
    return peer(id).node().catalog().resolve("c").orElseThrow();
  }

  private void execute(CatalogCommand command) {
    get(peer(1).node().metadataPlane().commands().execute(command, TestNode.PATIENCE));
  }

  private List<ReplicaPromotionApi.Replica> replicas(int id) {
    return get(peer(id).node().parts.incarnations.replicas("c", SHARD)).replicas();
  }

  private void awaitState(int id, ReplicaState state) {
    Polling.await(() -> entry(1).stateAt(peer(id).id(), SHARD).equals(Optional.of(state)));
  }

  /** Waits until all replicas are Active and equal, and checks their number of points. */
  private void awaitPoints(long expected) {
    Polling.await(() ->
        replicas(1).stream()
            .allMatch(one ->
                one.state().equals("Active")
                    && one.isOpen()
                    && Objects.equals(one.operationsBehind(), 0L)));
    assertThat(replicas(1)).allSatisfy(one -> assertThat(one.pointsCount()).isEqualTo(expected));
  }

  private void upsert(int id, long from, long to) {
    var points =
        LongStream.range(from, to)
            .mapToObj(number ->
                new Point(
                    PointId.num(number),
                    Map.of("", new VectorValue.Dense(new float[] {1, number})),
                    Payload.EMPTY))
            .toList();
    update(id, new UpdateRequest.Upsert(points, UpdateRequest.UpdateMode.UPSERT, null, null));
  }

  private void delete(long count) {
    update(
        1,
        new UpdateRequest.Delete(
            new PointSelector.Ids(LongStream.range(0, count).mapToObj(PointId::num).toList()),
            null));
  }

  private void update(int id, UpdateRequest request) {
    get(peer(id).node().points().update("c", request, UpdateFixtures.WAIT));
  }
}
