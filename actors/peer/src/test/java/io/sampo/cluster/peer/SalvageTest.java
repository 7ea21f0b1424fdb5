package io.sampo.cluster.peer;

import static io.sampo.cluster.peer.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.api.cluster.ReplicaPromotionApi;
import io.sampo.cluster.api.cluster.SalvageApi;
import io.sampo.cluster.api.collections.ReplicaChangeRequest;
import io.sampo.cluster.api.points.PointRead;
import io.sampo.cluster.api.points.ReadOptions;
import io.sampo.cluster.api.points.UpdateFixtures;
import io.sampo.cluster.api.upkeep.Issue;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.data.hosting.ShardFolders;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.io.ImmutableFileOperations;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.SectorChecksums;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointSelector;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.VectorSelector;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.salvage.Inventory;
import io.sampo.storage.salvage.Remains;
import io.sampo.storage.salvage.RemnantMerger;
import io.sampo.storage.segment.SegmentFiles;
import io.sampo.storage.segment.field.VectorField;
import io.sampo.transfer.model.TransferMethod;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Damages the replicas of a shard on in-process peers. A sector holds the vectors of 64 points. */
@Timeout(100)
class SalvageTest {
  private static final ShardId SHARD = new ShardId(0);
  private static final String VECTORS = "vectors-0";
  private static final SalvageApi.Options FOR_REAL = new SalvageApi.Options(false, false);

  @TempDir Path folder = Path.of(".");
  private final List<TestNode> peers = new ArrayList<>();
  private final List<TestNode> running = new ArrayList<>();
  private final Map<PointId, Float> model = new TreeMap<>();

  private void start(int count) throws IOException {
    TestNode.startAll(folder, count, running);
    peers.addAll(running);
    peer(1).create(1, count, null);
    peer(1).awaitVoters();
    upsert(0, 300, 1);
    delete(7);
  }

  @AfterEach
  void stopAll() {
    running.reversed().forEach(TestNode::close);
    running.clear();
  }

  @Test
  void theOnlyReplicaKeepsItsIntactPointsAndItsDamagedFiles() throws IOException {
    start(1);
    stopAll();
    zero(1, VECTORS, 1);
    restart(1);
    awaitSetAside(1);
    assertThatThrownBy(() -> points(1)).hasMessageContaining("sampo salvage");
    assertThat(salvage(1, new SalvageApi.Options(true, false)).lostPoints()).isEqualTo(64);
    assertThat(storage(1).resolve("salvaged")).doesNotExist();

    var report = salvage(1, FOR_REAL);

    var lost = LongStream.range(64, 128).mapToObj(PointId::num).toList();
    lost.forEach(model::remove);
    assertThat(report.lostIds()).hasToString(lost.toString());
    assertThat(report.points()).isEqualTo(model.size());
    var kept = Path.of(Objects.requireNonNull(report.keptIn()));
    assertThat(kept.resolve("0/segment-0/" + VECTORS)).exists();
    assertThat(kept.resolve("losses.txt")).content().startsWith("lost 64\n").hasLineCount(64);
    assertThat(points(1)).isEqualTo(model);
    assertThatThrownBy(() -> salvage(1, FOR_REAL)).hasMessageContaining("needs no salvage");
    upsert(60, 70, 2);
    stopAll();
    restart(1);
    awaitWhole();
  }

  @ParameterizedTest
  @ValueSource(strings = {"journal", "collections/c/0/manifest.json"})
  void aLossThatCannotBeCountedIsReportedAsUnknown(String path) throws IOException {
    start(1);
    stopAll();
    LocalDisk.INSTANCE.delete(storage(1).resolve(path));
    restart(1);
    awaitSetAside(1);

    var report = salvage(1, FOR_REAL);

    assertThat(path.equals("journal") ? report.lostWalRecords() : report.unnamedPoints()).isNull();
    upsert(60, 70, 2);
    awaitWhole();
  }

  @Test
  void replicasThatAreAllDamagedRepairEachOther() throws IOException {
    start(2);
    stopAll();
    zero(1, VECTORS, 0);
    zero(2, "rows", 20);
    restart(1, 2);
    awaitWhole();
  }

  @Test
  @Tag("extended")
  void aDamagedReplicaOutlastsASourceThatIsDamagedUnnoticed() throws IOException {
    start(2);
    var backups = peer(1).node().snapshots().backups();
    get(
        backups.restore(
            get(backups.create(List.of())).name(),
            List.of(),
            null,
            _ -> {})); // so no WAL has the points
    awaitWhole();
    stopAll();
    zero(2, VECTORS, 0);
    restart(1);
    Polling.await(() -> replicas().getFirst().isOpen());
    zero(1, VECTORS, 2);

    restart(2);

    Polling.await(() -> Files.exists(storage(2).resolve("replaced")));
    awaitWhole();
  }

  @Test
  @Tag("extended")
  void staleReplicasReviveNothingAndAreWaitedFor() throws IOException {
    start(3);
    execute(new CatalogCommand.DropReplica(entry().uuid(), SHARD, peer(2).id()));
    Polling.await(() -> !Files.exists(storage(2).resolve("collections/c/0")));
    stop(3);
    upsert(2, 4, 2);
    delete(5);
    stop(1);
    zero(1, "rows", 0);
    restart(1);
    awaitSetAside(1);
    Polling.await(() -> peer(2).node().parts.calls.canAsk(peer(1).id()));
    assertThatThrownBy(() -> salvage(2, FOR_REAL)).hasMessageContaining("peer 3 may have");

    restart(3);

    awaitWhole();
  }

  @Test
  @Tag("extended")
  void pointsThatNoReplicaHasAreGivenUpOnlyByTheOperator() throws IOException {
    start(2);
    stopAll();
    zero(1, VECTORS, 1);
    zero(2, VECTORS, 1);
    zero(1, VECTORS, 2);
    zero(2, VECTORS, 3);
    restart(1, 2);
    awaitKeeper();

    for (int id : List.of(1, 2)) {
      assertThatThrownBy(() -> points(id)).hasMessageContaining(VECTORS + " is damaged");
      assertThat(peer(id).node().upkeep().issues().damage())
          .anyMatch(damage -> damage.reason().contains(VECTORS));
    }
    assertThat(salvage(1, FOR_REAL).lostPoints()).isEqualTo(64);

    LongStream.range(64, 128).mapToObj(PointId::num).forEach(model::remove);
    awaitWhole();
    assertThat(entry().epochsOf(SHARD).incarnation()).isPositive();
  }

  @Test
  @Tag("extended")
  void aSalvageWithLossesKeepsTheFilesOfAStaleReplica() throws IOException {
    start(3);
    execute(new CatalogCommand.DropReplica(entry().uuid(), SHARD, peer(2).id()));
    Polling.await(() -> !Files.exists(storage(2).resolve("collections/c/0")));
    stop(3);
    upsert(2, 4, 2);
    stop(1);
    LocalDisk.INSTANCE.delete(storage(1).resolve("collections/c/0/manifest.json"));
    LocalDisk.INSTANCE.delete(storage(1).resolve("collections/c/0/segment-0"));
    LocalDisk.INSTANCE.delete(storage(1).resolve("journal"));
    restart(1, 3);
    awaitSetAside(1);
    Polling.await(() -> replicas().stream().anyMatch(one -> one.peerId() == 3 && one.isOpen()));

    assertThat(salvage(1, FOR_REAL).uncertainPoints()).isEqualTo(299);
    model.clear();
    awaitWhole();

    var kept = ShardFolders.subfolders(storage(3).resolve("salvaged"));
    assertThat(kept).hasSize(1);
    assertThat(kept.getFirst().resolve("config.json")).exists();
    try (var remains =
        Remains.open(LocalDisk.INSTANCE, kept.getFirst().resolve("0"), entry().config())) {
      assertThat(
              new RemnantMerger(List.of(RemnantMerger.Source.of(remains)), _ -> false)
                  .merge(_ -> {})
                  .saved())
          .isEqualTo(299);
    }
  }

  @Test
  @Tag("extended")
  void replicasThatHaveOnlyLostTheirManifestsRepairEachOther() throws IOException {
    start(2);
    stopAll();
    LocalDisk.INSTANCE.delete(storage(1).resolve("collections/c/0/manifest.json"));
    LocalDisk.INSTANCE.delete(storage(2).resolve("collections/c/0/manifest.json"));
    restart(1, 2);

    awaitWhole();
    assertThat(peer(1).node().upkeep().issues().damage())
        .singleElement()
        .asString()
        .contains("c/0/manifest.json");
  }

  @Test
  @Tag("extended")
  void replicasWithoutManifestsThatLackTheSameWritesWaitForTheOperator() throws IOException {
    start(2);
    stopAll();
    for (int id : List.of(1, 2)) {
      var old = Files.createDirectory(folder.resolve("old-" + id));
      var shard = storage(id).resolve("collections/c/0");
      var segment =
          Inventory.readManifest(LocalDisk.INSTANCE, shard).orElseThrow().segments().getFirst();
      segment
          .files()
          .extents()
          .forEach((name, extent) ->
              ImmutableFileOperations.copy(
                  shard.resolve("segment-0/" + name), extent.lengthBytes(), old.resolve(name)));
    }
    restart(1, 2);
    awaitWhole();
    upsertAndAwaitFlush(300);
    upsertAndAwaitFlush(301); // so the first flush has truncated the WAL
    stopAll();
    for (int id : List.of(1, 2)) {
      var shard = storage(id).resolve("collections/c/0");
      LocalDisk.INSTANCE.delete(shard.resolve("manifest.json"));
      ShardFolders.subfolders(shard).forEach(LocalDisk.INSTANCE::delete);
      Files.move(folder.resolve("old-" + id), shard.resolve("segment-0"));
    }
    restart(1, 2);
    awaitKeeper();

    assertThat(salvage(1, FOR_REAL).unnamedPoints()).isNull();
  }

  @Test
  @Tag("extended")
  void aStreamFromADamagedSourceDoesNotEraseItsTarget() throws IOException {
    start(2);
    stopAll();
    restart(1, 2);
    awaitWhole();
    zero(1, VECTORS, 2);

    execute(
        new CatalogCommand.SetReplicaStates(
            entry().uuid(),
            List.of(SHARD),
            peer(2).id(),
            ReplicaState.ACTIVE,
            ReplicaState.PARTIAL));
    var route = new ReplicaChangeRequest.TransferRoute(SHARD, null, peer(1).id(), peer(2).id());
    var stream = new ReplicaChangeRequest.Transfer(route, true, TransferMethod.STREAM_RECORDS);
    get(peer(1).node().collections().changeShards("c", stream, TestNode.PATIENCE));

    Polling.await(() -> Files.exists(storage(2).resolve("replaced")));
    awaitWhole();
  }

  @Test
  @Tag("extended")
  void theCopyOfADroppedReplicaStaysUntilAnotherIsVerified() throws IOException {
    start(2);
    stopAll();
    zero(2, VECTORS, 0);
    var copy = Files.createDirectory(folder.resolve(entry().uuid() + "-0-0"));
    Files.move(storage(2).resolve("collections/c/0"), copy.resolve("0"));
    restart(1, 2);
    awaitWhole();
    execute(new CatalogCommand.DropReplica(entry().uuid(), SHARD, peer(2).id()));
    Polling.await(() -> !Files.exists(storage(2).resolve("collections/c/0")));
    stop(2);
    var kept = Files.move(copy, storage(2).resolve("replaced").resolve(copy.getFileName()));
    zero(1, VECTORS, 2);

    restart(2);

    Polling.await(() -> !Files.exists(kept));
    awaitWhole();
  }

  @Test
  @Tag("extended")
  void aLossIsAnnouncedEvenIfAnEarlierReleaseStoppedRightAfterItsSalvage() throws IOException {
    start(2);
    var marker = storage(1).resolve("replaced/lossy-" + entry().uuid() + "-0-0");
    stopAll();
    Files.createDirectories(marker.getParent());
    Files.createFile(marker);
    Files.move(
        storage(1).resolve("collections/c/0/copy"),
        storage(1).resolve("collections/c/0/collection-" + entry().uuid()));

    restart(1, 2);

    Polling.await(() -> entry().epochsOf(SHARD).incarnation() > 0);
    assertThat(marker).doesNotExist();
    assertThat(peer(2).node().upkeep().listIssues())
        .hasAtLeastOneElementOfType(Issue.MissingPoints.class);
    awaitWhole();
  }

  @Test
  void aKeptCopyGoesOnlyWithAProvenDeletion() throws IOException {
    start(1);
    var deleted = entry().uuid();
    var unknown = new UUID(1, 1);
    get(peer(1).node().collections().delete("c", TestNode.PATIENCE));
    stopAll();
    for (var collection : List.of(deleted, unknown)) {
      Files.createDirectories(storage(1).resolve("replaced/" + collection + "-0-0/0"));
    }

    restart(1);

    Polling.await(() -> ShardFolders.subfolders(storage(1).resolve("replaced")).isEmpty());
    assertThat(ShardFolders.subfolders(storage(1).resolve("salvaged")))
        .singleElement()
        .asString()
        .contains(unknown.toString());
  }

  private TestNode peer(int id) {
    return peers.get(id - 1);
  }

  private Path storage(int id) {
    return folder.resolve("peer-" + id);
  }

  private CollectionEntry entry() {
    return peer(1).node().catalog().resolve("c").orElseThrow();
  }

  private void execute(CatalogCommand command) {
    get(peer(1).node().metadataPlane().commands().execute(command, TestNode.PATIENCE));
  }

  private void zero(int id, String file, long sector) {
    var shard = storage(id).resolve("collections/c/0");
    var segment =
        Inventory.readManifest(LocalDisk.INSTANCE, shard).orElseThrow().segments().getFirst();
    var path = SegmentFiles.folder(shard, segment.number()).resolve(file);
    try (var open = LocalDisk.INSTANCE.open(path)) {
      open.write(ByteBuffer.allocate(SectorChecksums.SECTOR), sector * SectorChecksums.SECTOR);
    }
  }

  private void stop(int id) {
    running.remove(peer(id));
    get(peer(id).node().handOver());
    peer(id).close();
  }

  private void restart(int... ids) {
    for (int id : ids) {
      var bootstrap = Optional.of(peer(1).uri()).filter(_ -> id != 1);
      peers.set(id - 1, TestNode.start(folder, id, peer(id).port(), bootstrap, 0));
      running.add(peer(id));
    }
  }

  private SalvageApi.SalvageReport salvage(int id, SalvageApi.Options options) {
    return get(peer(id).node().parts.salvages.salvage("c", SHARD, options));
  }

  private List<ReplicaPromotionApi.Replica> replicas() {
    return get(peer(1).node().parts.incarnations.replicas("c", SHARD)).replicas();
  }

  private void awaitSetAside(int id) {
    Polling.await(
        () -> replicas().stream().anyMatch(one -> one.peerId() == id && one.error() != null));
  }

  /** Waits until both replicas are set aside, and both peers know which one stays in sync. */
  private void awaitKeeper() {
    awaitSetAside(1);
    awaitSetAside(2);
    Polling.await(() -> entry().holders(SHARD, ReplicaState::isActive).count() == 1);
    Polling.await(() -> peer(2).node().catalog().index() == peer(1).node().catalog().index());
  }

  /** Waits until all replicas serve and no copy is kept, and compares them with the model. */
  private void awaitWhole() {
    Polling.await(
        () -> replicas().stream().allMatch(one -> one.state().equals("Active") && one.isOpen()));
    for (int id = 1; id <= peers.size(); id++) {
      var replaced = storage(id).resolve("replaced");
      Polling.await(() -> ShardFolders.subfolders(replaced).isEmpty());
      assertThat(points(id)).isEqualTo(model);
    }
    assertThat(replicas()).allSatisfy(one -> assertThat(one.pointsCount()).isEqualTo(model.size()));
  }

  private Map<PointId, Float> points(int id) {
    var scroll =
        new PointRead.Scroll(
            null, 1000, Filter.ALL, PayloadSelector.NONE, VectorSelector.ALL, null, null);
    var points = new TreeMap<PointId, Float>();
    for (var point :
        get(peer(id).node().points().read("c", scroll, ReadOptions.DEFAULT)).points()) {
      Objects.requireNonNull(point.vectors())
          .values()
          .forEach(vector -> points.put(point.id(), VectorField.dense(vector)[1]));
    }
    return points;
  }

  private void upsert(int from, int to, int round) {
    var points = new ArrayList<Point>();
    for (int id = from; id < to; id++) {
      float value = 1000f * round + id;
      model.put(PointId.num(id), value);
      points.add(
          new Point(
              PointId.num(id),
              Map.of("", new VectorValue.Dense(new float[] {1, value})),
              Payload.EMPTY));
    }
    update(new UpdateRequest.Upsert(points, UpdateRequest.UpdateMode.UPSERT, null, null));
  }

  private void upsertAndAwaitFlush(int point) {
    upsert(point, point + 1, 2);
    for (int id = 1; id <= peers.size(); id++) {
      var shard = storage(id).resolve("collections/c/0");
      Polling.await(() -> {
        try (var remains = Remains.open(LocalDisk.INSTANCE, shard, entry().config())) {
          return remains.remnants().anyMatch(one -> one.point().id().equals(PointId.num(point)));
        }
      });
    }
  }

  private void delete(int id) {
    model.remove(PointId.num(id));
    update(new UpdateRequest.Delete(new PointSelector.Ids(List.of(PointId.num(id))), null));
  }

  private void update(UpdateRequest request) {
    get(peer(1).node().points().update("c", request, UpdateFixtures.WAIT));
  }
}
