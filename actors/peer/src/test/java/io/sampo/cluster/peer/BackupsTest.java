package io.sampo.cluster.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.api.backup.BackupSchedule;
import io.sampo.cluster.api.backup.BackupsApi.Backup;
import io.sampo.cluster.api.backup.RestoreOptions;
import io.sampo.cluster.api.backup.ScheduleStatus;
import io.sampo.cluster.api.backup.SnapshotScope;
import io.sampo.cluster.api.backup.SnapshotSource;
import io.sampo.cluster.api.collections.AliasAction;
import io.sampo.cluster.api.collections.NewShardKey;
import io.sampo.cluster.api.points.PointRead;
import io.sampo.cluster.api.points.ReadOptions;
import io.sampo.cluster.api.points.UpdateFixtures;
import io.sampo.cluster.backup.store.TestBucket;
import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.RestoreStage;
import io.sampo.cluster.control.catalog.ShardKeyFixtures;
import io.sampo.cluster.data.transfer.ReplicaFileSnapshotStore;
import io.sampo.cluster.wire.FreePortAllocator;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.PointSelector;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.ShardKeySelector;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.UpdateResult;
import io.sampo.storage.model.VectorSelector;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.HnswConfig;
import io.sampo.storage.schema.NewCollection;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.ShardingMethod;
import io.sampo.storage.schema.VectorParams;
import io.sampo.storage.schema.VectorsConfig;
import io.sampo.storage.schema.WalConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests cluster backups on two in-process peers that both hold shards of the same collections. */
@Timeout(120)
class BackupsTest {
  private static final int POINTS = 2000;

  /** The interval of a schedule that runs only when it is created. */
  private static final long ONCE = Duration.ofDays(366).toSeconds();

  @TempDir Path folder;

  @Test
  void oneCallBacksUpWhatAllPeersHaveAndAnyOtherClusterTakesIt() throws IOException {
    try (var first = TestNode.start(folder, 1, FreePortAllocator.next(), Optional.empty(), 0);
        var second =
            TestNode.start(folder, 2, FreePortAllocator.next(), Optional.of(first.uri()), 0)) {
      create(first, "c");
      create(first, "d");
      write(second, "c", 0, POINTS, 1);
      write(second, "d", 0, 10, 1);
      var alias = new AliasAction.Create("c", "also");
      TestNode.get(first.node().collections().changeAliases(List.of(alias), null));
      var before = points(first, "c");

      var whole = backup(first);
      assertThat(whole.collections()).containsExactlyInAnyOrder("c", "d");
      assertThat(whole.addedBytes()).isPositive().isLessThanOrEqualTo(whole.sizeBytes());
      var again = backup(first, "also");
      assertThat(again.addedBytes()).isZero();
      assertThat(again.collections()).containsExactly("c");
      assertThat(backups(first)).containsExactly(whole, again);

      assertThat(frozen(1)).isEmpty();
      Polling.await(() -> frozen(2).isEmpty()); // the other peer releases its files asynchronously

      write(second, "c", 100, POINTS + 100, 2);
      restore(first, whole, "c");
      assertThat(points(second, "c")).isEqualTo(before).hasSize(POINTS);

      TestNode.get(first.node().snapshots().backups().delete(whole.name()));
      assertThatThrownBy(() -> restore(first, whole)).hasMessageContaining("not found");
      assertThatThrownBy(() -> restore(first, again, "d")).hasMessageContaining("no collection d");
      PeerFolders.copy(folder.resolve("peer-1/snapshots"), folder.resolve("peer-3/snapshots"));

      try (var other = TestNode.start(folder, 3, FreePortAllocator.next(), Optional.empty(), 0)) {
        restore(other, again);
        assertThat(points(other, "also")).isEqualTo(before);
        assertThat(other.node().collections().list()).containsExactly("c");
        damageOne(folder.resolve("peer-3/snapshots/backups/files/0"));
        write(other, "c", 0, 1, 9);
        var changed = points(other, "c");
        assertThatThrownBy(() -> restore(other, again))
            .hasMessageContaining("cannot be used: its file ");
        assertThat(points(other, "c")).isEqualTo(changed);
      }
    }
  }

  @Test
  void aBackupOfEverythingToleratesCollectionsThatComeAndGo() {
    try (var node = TestNode.start(folder, 1, FreePortAllocator.next(), Optional.empty(), 0)) {
      create(node, "stays");
      var changes =
          CompletableFuture.runAsync(() -> {
            for (int i = 0; i < 10; i++) {
              create(node, "brief");
              TestNode.get(node.node().collections().delete("brief", null));
            }
          });
      do {
        assertThat(backup(node).collections()).contains("stays");
      } while (!changes.isDone());
      changes.join();
    }
  }

  @Test
  @Tag("long")
  void aPeerServesTheBackupsInTheFolderOfAnother() {
    try (var first = TestNode.start(folder, 1, FreePortAllocator.next(), Optional.empty(), 0);
        var second =
            TestNode.start(folder, 2, FreePortAllocator.next(), Optional.of(first.uri()), 0)) {
      create(first, "c");
      write(first, "c", 0, POINTS, 1);
      var before = points(first, "c");
      var backup = backup(first);
      var other = second.node().snapshots().backups();
      TestNode.get(first.node().collections().delete("c", null));

      assertThat(backups(second)).containsExactly(backup);
      assertThat(TestNode.get(other.verify(backup.name())).shards()).isEqualTo(4);
      assertThatThrownBy(() -> restore(second, backup, "d"))
          .hasMessageContaining("no collection d");
      restore(second, backup);
      TestNode.get(other.delete(backup.name()));

      assertThat(points(second, "c")).isEqualTo(before);
      assertThat(folder.resolve("peer-1/snapshots/backups/files/0")).isEmptyDirectory();
    }
  }

  @Test
  @Tag("long")
  void peersUploadToABucketAndEveryReplicaIsRestoredFromFiles() throws Exception {
    try (var bucket = TestBucket.start();
        var first =
            TestNode.start(
                folder,
                1,
                FreePortAllocator.next(),
                Optional.empty(),
                0,
                Optional.of(bucket.settings()));
        var second =
            TestNode.start(
                folder,
                2,
                FreePortAllocator.next(),
                Optional.of(first.uri()),
                0,
                Optional.of(bucket.settings()))) {
      first.create(2, 2, null);
      write(first, "c", 0, POINTS, 1);
      var before = points(first, "c");
      awaitCurrent(first);
      awaitCurrent(second);
      var backup = backup(first);
      assertThat(folder.resolve("peer-2/snapshots/tmp/unfinished"))
          .as("the folder of its uploads")
          .exists();
      assertThat(backup(second).addedBytes()).isZero();
      write(second, "c", 100, POINTS + 100, 2);

      restore(second, backup);

      assertThat(points(first, "c")).isEqualTo(before);
      assertThat(points(second, "c")).isEqualTo(before);
      assertThat(entry(second).shards().values())
          .containsOnly(Map.of(1L, ReplicaState.ACTIVE, 2L, ReplicaState.ACTIVE));
      assertThat(backup(first).addedBytes())
          .as("bytes that differ from the backup's files")
          .isZero();
    }
  }

  @Test
  @Tag("long")
  void backupsAndSnapshotsDuringAReshardingHoldEachPointOnce() {
    try (var node = TestNode.start(folder, 1, FreePortAllocator.next(), Optional.empty(), 0)) {
      create(node, "c");
      write(node, "c", 0, POINTS, 1);
      var before = points(node, "c");
      var scope = new SnapshotScope.OfCollection("c");
      var options = new RestoreOptions(RestoreOptions.Priority.SNAPSHOT, null, null);
      var restores = new LinkedHashMap<Long, Runnable>();
      for (boolean up : List.of(false, true)) {
        TestNode.get(
            node.node()
                .metadataPlane()
                .commands()
                .execute(
                    new CatalogCommand.StartResharding(
                        entry(node).uuid(),
                        new UUID(0, 1),
                        up,
                        null,
                        List.of(node.id()),
                        null,
                        true),
                    null));
        // One of each size, which changes as points are copied and deleted.
        while (entry(node).resharding() != null) {
          var backup = backup(node);
          restores.putIfAbsent(backup.sizeBytes(), () -> restore(node, backup));
          var snapshot = TestNode.get(node.node().snapshots().create(scope));
          var file =
              new SnapshotSource.StartupFile(
                  folder.resolve("peer-1/snapshots/c/" + snapshot.name()));
          restores.putIfAbsent(
              snapshot.sizeBytes(),
              () -> TestNode.get(node.node().snapshots().recover(scope, file, options)));
        }
      }

      assertThat(restores).isNotEmpty();
      for (var restore : restores.values()) {
        TestNode.get(node.node().collections().delete("c", null));
        restore.run();
        assertThat(points(node, "c")).isEqualTo(before);
        assertThat(
                TestNode.get(
                    node.node()
                        .points()
                        .read(
                            "c", new PointRead.Count(Filter.ALL, true, null), ReadOptions.DEFAULT)))
            .isEqualTo(POINTS);
      }
    }
  }

  @Test
  @Tag("long")
  void aBackupDoesNotExpireUntilItsFailedRestoreIsRepeated() {
    try (var node = TestNode.start(folder, 1, FreePortAllocator.next(), Optional.empty(), 0)) {
      create(node, "c");
      write(node, "c", 0, POINTS, 1);
      var before = points(node, "c");
      create(node, "d");
      runSchedule(node, ONCE, false);
      var backup = backups(node).getFirst();
      var files = folder.resolve("peer-1/snapshots/backups/files").toFile();
      var hidden = folder.resolve("hidden").toFile();
      var staged = folder.resolve("peer-1/snapshots/tmp/unfinished");
      whenCopying(
          node,
          () -> {
            LocalDisk.INSTANCE
                .list(staged)
                .forEach(name -> LocalDisk.INSTANCE.delete(staged.resolve(name)));
            assertThat(files.renameTo(hidden)).isTrue();
          });
      assertThatThrownBy(() -> restore(node, backup)).isInstanceOf(CompletionException.class);
      assertThat(hidden.renameTo(files)).isTrue();
      restore(node, backup, "d");
      assertThatThrownBy(() -> backup(node)).hasMessageContaining("c is incomplete");
      assertThat(runSchedule(node, 1, false, "d").lastError()).isNull();
      restore(node, backup);

      assertThat(points(node, "c")).isEqualTo(before);
      runSchedule(node, 1, false); // may have applied its retention before the restore
      runSchedule(node, 1, false);
      assertThat(backups(node)).doesNotContain(backup);
    }
  }

  @Test
  @Tag("long")
  void aScheduledBackupThatFailsItsVerificationIsDeleted() throws Exception {
    try (var bucket = TestBucket.start();
        var node =
            TestNode.start(
                folder,
                1,
                FreePortAllocator.next(),
                Optional.empty(),
                0,
                Optional.of(bucket.settings()))) {
      create(node, "c");
      write(node, "c", 0, POINTS, 1);
      var manual = backup(node);
      bucket.serveZeros();

      assertThat(runSchedule(node, ONCE, true).lastError()).contains("is damaged");
      assertThat(backups(node)).containsExactly(manual);
    }
  }

  @Test
  @Tag("long")
  void aShardKeyThatStillUsesItsFallbackIsRestoredAsPartial() {
    try (var node = TestNode.start(folder, 1, FreePortAllocator.next(), Optional.empty(), 0)) {
      var collections = node.node().collections();
      node.create(1, 1, ShardingMethod.CUSTOM);
      TestNode.get(
          collections.createShardKey(
              "c", new NewShardKey(ShardKeyFixtures.A, 1, 1, null, null), null));
      TestNode.get(
          collections.createShardKey(
              "c",
              new NewShardKey(ShardKeyFixtures.SEVEN, 1, 1, null, ReplicaState.PARTIAL),
              null));

      var backup = backup(node);
      TestNode.get(collections.delete("c", null));
      restore(node, backup);

      assertThat(collections.shardKeys("c"))
          .contains(List.of(ShardKeyFixtures.A, ShardKeyFixtures.SEVEN));
      assertThat(entry(node).shards().values())
          .containsExactly(Map.of(1L, ReplicaState.ACTIVE), Map.of(1L, ReplicaState.PARTIAL));
    }
  }

  @Test
  @Tag("long")
  void aShardKeyThatARestoreCreatesTakesNoWriteUntilItIsFilled() {
    try (var node = TestNode.start(folder, 1, FreePortAllocator.next(), Optional.empty(), 0)) {
      var collections = node.node().collections();
      node.create(1, 1, ShardingMethod.CUSTOM);
      TestNode.get(
          collections.createShardKey(
              "c", new NewShardKey(ShardKeyFixtures.A, 1, 1, null, null), null));
      var backup = backup(node);
      TestNode.get(collections.deleteShardKey("c", ShardKeyFixtures.A, null));
      var delete =
          new UpdateRequest.Delete(
              new PointSelector.Ids(List.of(PointId.num(1))),
              new ShardKeySelector(List.of(ShardKeyFixtures.A), null));
      Supplier<CompletionStage<UpdateResult>> write =
          () -> node.node().points().update("c", delete, UpdateFixtures.WAIT);
      var early = new CompletableFuture<CompletionStage<UpdateResult>>();
      whenCopying(node, () -> early.complete(write.get()));

      restore(node, backup);

      assertThatThrownBy(() -> TestNode.get(TestNode.get(early)))
          .hasMessageContaining("of collection c is being restored");
      assertThat(TestNode.get(write.get()).status()).isEqualTo(UpdateResult.Status.COMPLETED);
    }
  }

  /** Runs the action once, before a restore of collection {@code c} copies its first shard. */
  private static void whenCopying(TestNode peer, Runnable action) {
    var done = new AtomicBoolean();
    catalog(peer)
        .guardCollections(state -> {
          if (state
                  .resolve("c")
                  .flatMap(CollectionEntry::runningRestore)
                  .filter(restore -> restore.stage() == RestoreStage.COPYING)
                  .isPresent()
              && !done.getAndSet(true)) {
            action.run();
          }
        });
  }

  /** Sets a schedule that keeps one backup, and waits for the end of its next run. */
  private static ScheduleStatus runSchedule(
      TestNode peer, long intervalSec, boolean verify, String... collections) {
    var schedules = peer.node().snapshots().backups().schedules();
    var lastRun = "sampo/backups/runs/s";
    var before = catalog(peer).state().keys().get(lastRun);
    TestNode.get(
        schedules.put("s", new BackupSchedule(List.of(collections), intervalSec, 0, 1, verify)));
    TestNode.get(
        catalog(peer)
            .await(
                state -> !Objects.equals(before, state.keys().get(lastRun)),
                Duration.ofMinutes(1)));
    return schedules.list().getFirst();
  }

  static Catalog catalog(TestNode peer) {
    return peer.node().metadataPlane().metadata().catalog();
  }

  /** Waits until a backup would copy the peer's replicas. It passes over those that just opened. */
  private static void awaitCurrent(TestNode peer) {
    var registry = peer.node().dataPlane().registry;
    var entry = entry(peer);
    for (int shard : entry.shards().keySet()) {
      var id = entry.replica(new ShardId(shard));
      Polling.await(
          () -> registry.find(id).filter(ReplicaFileSnapshotStore::isCurrent).isPresent());
    }
  }

  static CollectionEntry entry(TestNode peer) {
    return peer.node().catalog().resolve("c").orElseThrow();
  }

  static Backup backup(TestNode peer, String... collections) {
    return TestNode.get(peer.node().snapshots().backups().create(List.of(collections)));
  }

  static List<Backup> backups(TestNode peer) {
    return TestNode.get(peer.node().snapshots().backups().list(_ -> {}));
  }

  static void restore(TestNode peer, Backup backup, String... collections) {
    TestNode.get(
        peer.node()
            .snapshots()
            .backups()
            .restore(backup.name(), List.of(collections), null, _ -> {}));
  }

  /** Lists the replica snapshot folders that the peer retains for other peers. */
  private List<String> frozen(int peer) {
    var place = folder.resolve("peer-" + peer + "/frozen");
    return LocalDisk.INSTANCE.exists(place) ? LocalDisk.INSTANCE.list(place) : List.of();
  }

  private static void damageOne(Path files) throws IOException {
    try (var all = Files.list(files)) {
      var file = all.filter(one -> one.toFile().length() > 100).sorted().findFirst().orElseThrow();
      var content = Files.readAllBytes(file);
      content[50]++;
      Files.write(file, content);
    }
  }

  private static void create(TestNode peer, String collection) {
    var settings =
        new NewCollection(
            VectorsConfig.unnamed(VectorParams.of(2, Distance.EUCLID)),
            Map.of(),
            4,
            null,
            null,
            null,
            null,
            null,
            HnswConfig.UNSET,
            OptimizersConfig.UNSET,
            WalConfig.UNSET,
            null,
            null,
            null,
            null,
            null);
    TestNode.get(peer.node().collections().create(collection, settings, TestNode.PATIENCE));
  }

  static void write(TestNode peer, String collection, long from, long to, float x) {
    var points =
        LongStream.range(from, to)
            .mapToObj(id ->
                new Point(
                    PointId.num(id),
                    Map.of("", new VectorValue.Dense(new float[] {x, id})),
                    Payload.EMPTY))
            .toList();
    var upsert = new UpdateRequest.Upsert(points, UpdateRequest.UpdateMode.UPSERT, null, null);
    TestNode.get(peer.node().points().update(collection, upsert, UpdateFixtures.WAIT));
  }

  static List<String> points(TestNode peer, String collection) {
    var scroll =
        new PointRead.Scroll(
            null, 10_000, Filter.ALL, PayloadSelector.ALL, VectorSelector.ALL, null, null);
    return TestNode.get(peer.node().points().read(collection, scroll, ReadOptions.DEFAULT))
        .points()
        .stream()
        .map(BackupsTest::words)
        .toList();
  }

  private static String words(PointRecord point) {
    var vectors = Objects.requireNonNull(point.vectors());
    return vectors.get("") instanceof VectorValue.Dense(var values)
        ? point.id() + " " + values[0] + " " + values[1]
        : point.id().toString();
  }
}
