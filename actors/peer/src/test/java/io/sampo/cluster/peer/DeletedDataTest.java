package io.sampo.cluster.peer;

import static io.sampo.cluster.peer.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.Files;
import io.sampo.cluster.api.backup.RestoreOptions;
import io.sampo.cluster.api.backup.ShardManifest;
import io.sampo.cluster.api.backup.SnapshotScope;
import io.sampo.cluster.api.backup.SnapshotSource;
import io.sampo.cluster.api.backup.SnapshotsApi;
import io.sampo.cluster.api.settings.StorageKeys;
import io.sampo.cluster.wire.FreePortAllocator;
import io.sampo.runtime.settings.NodeConfig;
import io.sampo.shard.model.WriteOptions;
import io.sampo.shard.residency.ResidencySettings;
import io.sampo.storage.model.CollectionInfo;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.schema.HnswConfig;
import io.sampo.storage.schema.NewCollection;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.QuantizationConfig;
import io.sampo.storage.schema.SparseVectorParams;
import io.sampo.storage.schema.VectorParams;
import io.sampo.storage.schema.VectorsConfig;
import io.sampo.storage.schema.WalConfig;
import java.io.FileInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Deletes and overwrites {@link MarkedPoints} at random, and searches the bytes of snapshots and
 * live files for them. {@code -Dseed=N} draws other points and changes.
 */
@Timeout(240)
class DeletedDataTest {
  private static final long SEED = Long.getLong("seed", 1);
  private static final SnapshotScope COLLECTION = new SnapshotScope.OfCollection("c");
  private static final SnapshotScope.OfShard SHARD = new SnapshotScope.OfShard("c", new ShardId(0));
  private static final RestoreOptions RESTORE =
      new RestoreOptions(RestoreOptions.Priority.SNAPSHOT, null, null);
  private static final List<String> KINDS =
      List.of("dense", "float", "geo", "integer", "keyword", "multi", "sparse", "text");

  private static final int MAX_CONTENT_BYTES = 4 << 20;

  @TempDir Path folder;
  private final MarkedPoints model = new MarkedPoints(SEED);
  private final AtomicLong clockOffsetMillis = new AtomicLong();
  private final InstantSource clock = () -> Instant.now().plusMillis(clockOffsetMillis.get());
  private final int port = FreePortAllocator.next();
  private @Nullable TestNode peer;

  @AfterEach
  void stop() {
    if (peer != null) {
      peer.close();
      peer = null;
    }
  }

  @Test
  void noSnapshotHoldsThemAndEachRestoresTheModel() throws IOException {
    var node = start(settings -> settings);
    fill(node, 1);
    ArchiveFixture.configure(node, "sampo_expiry", Map.of("field", "at", "after_sec", 0));
    model.upsertExpired(node, 500, 510, clock.instant());
    assertThat(kindsOfDeletedIn("peer-1/collections")).containsAll(KINDS).contains("old");
    var snapshots = node.node().snapshots();

    for (var scope : List.of(COLLECTION, SHARD, new SnapshotScope.OfNode())) {
      assertIsClean(get(snapshots.file(scope, get(snapshots.create(scope)).name())));
    }
    assertIsClean(get(snapshots.createTemporary(SHARD)));
    var nothing = new ShardManifest(Set.of(), null, null);
    assertIsClean(get(snapshots.createTemporary(SHARD, nothing)).orElseThrow());

    restoreCopy(node);
    model.assertEqualTo(node, "copy");
  }

  @Test
  @Tag("extended")
  void aSnapshotOfLinksLacksThemToo() throws IOException {
    var node =
        start(settings ->
            settings.with(StorageKeys.SNAPSHOTS_STORAGE, StorageKeys.SnapshotStorage.LINKS));
    fill(node, 2);

    restoreCopy(node);

    assertThat(kindsOfDeletedIn("peer-1/snapshots")).isEmpty();
    model.assertEqualTo(node, "copy");
  }

  @Test
  @Tag("extended")
  void aCopyFromASnapshotWithoutThemNeedsNoPartialSnapshot() {
    var node = start(settings -> settings);
    fill(node, 1);
    get(
        CopyFixture.replica(node)
            .orElseThrow()
            .files()
            .purgeTombstones()); // as a flush would later
    restoreCopy(node);
    var snapshots = node.node().snapshots();
    var copy = new SnapshotScope.OfShard("copy", SHARD.shard());

    assertThat(get(snapshots.createTemporary(SHARD, get(snapshots.manifest(copy))))).isEmpty();
    model.change(node);
    assertThat(get(snapshots.createTemporary(SHARD, get(snapshots.manifest(copy))))).isPresent();
  }

  @Test
  void closedReplicasAndTheWalLoseThemWithinAWeekOfRestarts() {
    UnaryOperator<TestSettings> idle =
        settings ->
            settings
                .with(StorageKeys.ERASURE_LIMIT, NodeConfig.DEFAULTS.get(StorageKeys.ERASURE_LIMIT))
                .residency(new ResidencySettings(Duration.ofMillis(200), 100));
    var node = start(idle);
    fill(node, 2);
    node.node().dataPlane().eraser.runRound();
    assertThat(kindsOfDeletedIn("peer-1/collections")).containsAll(KINDS);
    assertThat(kindsOfDeletedIn("peer-1/journal")).containsAll(KINDS);

    for (int restart = 0; restart < 3; restart++) {
      var registry = node.node().dataPlane().registry;
      Polling.await(() -> registry.resident().isEmpty());
      stop();
      clockOffsetMillis.addAndGet(Duration.ofDays(2).toMillis());
      node = start(idle);
      node.node().dataPlane().eraser.runRound();
    }

    Polling.await(() -> kindsOfDeletedIn("peer-1").isEmpty());
    model.assertEqualTo(node, "c");
    get(node.node().snapshots().backups().create(List.of()));
    assertThat(kindsOfDeletedIn("peer-1/snapshots")).isEmpty();
  }

  @Test
  @Tag("long")
  void theSettingShortensTheWeek() {
    var node = start(settings -> settings.with(StorageKeys.ERASURE_LIMIT, Duration.ofSeconds(10)));
    fill(node, 1);

    Polling.await(() -> kindsOfDeletedIn("peer-1").isEmpty());

    model.assertEqualTo(node, "c");
  }

  private TestNode start(UnaryOperator<TestSettings> own) {
    var node =
        TestNode.start(
            folder,
            1,
            port,
            Optional.empty(),
            settings -> own.apply(settings.clock(clock)),
            TestNode.DiskLimits.DEFAULTS);
    peer = node;
    get(node.node().loaded());
    return node;
  }

  /** Leaves deleted data in indexed segments, in appendable ones and in tombstones. */
  private void fill(TestNode node, int shards) {
    create(node, shards);
    model.upsert(node, 0, 300L * shards);
    Polling.await(() -> {
      var info = get(node.node().collections().info("c"));
      return info.status() == CollectionInfo.Status.GREEN
          && info.indexedVectorsCount() >= 1200L * shards;
    });
    model.upsert(node, 1000, 1005);
    for (int change = 0; change < 60; change++) {
      model.change(node);
    }
    model.addAndDeleteKey(node);
    model.dropVector(node, "old");
  }

  private static void create(TestNode node, int shards) {
    int size = MarkedPoints.DIMENSION;
    var scalar = new QuantizationConfig.Scalar(null, null, null);
    var vectors =
        Map.of(
            "dense", new VectorParams(size, Distance.EUCLID, null, scalar, null, null, null, false),
            "multi", new VectorParams(size, Distance.DOT, null, scalar, null, null, null, true),
            "old", VectorParams.of(size, Distance.DOT));
    var settings =
        new NewCollection(
            new VectorsConfig(false, vectors),
            Map.of("sparse", new SparseVectorParams(null, null)),
            shards,
            null,
            null,
            null,
            null,
            null,
            HnswConfig.UNSET,
            new OptimizersConfig(null, null, null, null, null, 50L, 1L, null, null),
            WalConfig.UNSET,
            null,
            null,
            null,
            null,
            null);
    var collections = node.node().collections();
    get(collections.create("c", settings, TestNode.PATIENCE));
    MarkedPoints.INDEXES.forEach((field, type) ->
        get(
            collections.createFieldIndex(
                "c", JsonPath.of(field), FieldSchema.of(type), WriteOptions.WAIT)));
  }

  /** Restores a new snapshot as {@code copy}, which must still have its graphs. */
  private void restoreCopy(TestNode node) {
    var snapshots = node.node().snapshots();
    var file = folder.resolve("peer-1/snapshots/c/" + get(snapshots.create(COLLECTION)).name());
    get(
        snapshots.recover(
            new SnapshotScope.OfCollection("copy"), new SnapshotSource.StartupFile(file), RESTORE));
    assertThat(get(node.node().collections().info("copy")).indexedVectorsCount())
        .isGreaterThan(700);
  }

  private void assertIsClean(SnapshotsApi.Download snapshot) throws IOException {
    try (var in = snapshot.content().get()) {
      var bytes = in.readAllBytes();
      assertThat(model.kindsIn(bytes, true)).containsExactlyElementsOf(KINDS);
      assertThat(model.kindsIn(bytes, false)).as("seed %d", SEED).isEmpty();
    }
  }

  /** Open files are longer than their content, and the WAL may be renaming one. */
  private Set<String> kindsOfDeletedIn(String below) {
    var kinds = new TreeSet<String>();
    for (var file : Files.fileTraverser().breadthFirst(folder.resolve(below).toFile())) {
      try (var in = new FileInputStream(file)) {
        kinds.addAll(model.kindsIn(in.readNBytes(MAX_CONTENT_BYTES), false));
      } catch (FileNotFoundException _) {
        // It is a folder, or was deleted meanwhile.
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    return kinds;
  }
}
