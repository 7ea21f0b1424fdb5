package io.sampo.cluster.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.typesafe.config.ConfigFactory;
import io.sampo.cluster.api.access.Rights;
import io.sampo.cluster.api.backup.BackupSchedule;
import io.sampo.cluster.api.backup.RestoreOptions;
import io.sampo.cluster.api.backup.ShardManifest;
import io.sampo.cluster.api.backup.SnapshotCounts;
import io.sampo.cluster.api.backup.SnapshotEntry;
import io.sampo.cluster.api.backup.SnapshotScope;
import io.sampo.cluster.api.backup.SnapshotSource;
import io.sampo.cluster.api.collections.AliasAction;
import io.sampo.cluster.api.collections.NewShardKey;
import io.sampo.cluster.api.points.PointRead;
import io.sampo.cluster.api.points.ReadOptions;
import io.sampo.cluster.api.points.UpdateFixtures;
import io.sampo.cluster.api.settings.StorageKeys;
import io.sampo.cluster.api.settings.StorageKeys.SnapshotStorage;
import io.sampo.cluster.backup.store.BucketSettings;
import io.sampo.cluster.backup.store.TestBucket;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.shard.model.WriteOptions;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.PointSelector;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.model.ShardKeySelector;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.VectorSelector;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.schema.HnswConfig;
import io.sampo.storage.schema.NewCollection;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.ShardingMethod;
import io.sampo.storage.schema.VectorParams;
import io.sampo.storage.schema.VectorsConfig;
import io.sampo.storage.schema.WalConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalSnapshotsTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final SnapshotScope C = new SnapshotScope.OfCollection("c");
  private static final int POINTS = 1000;

  @TempDir Path folder = Path.of(".");
  private ActorTestKit kit;
  private @Nullable LocalNode running;

  @BeforeEach
  void start() {
    open(Optional.empty(), false);
    create("c", 2, 2);
    write("c", LongStream.range(0, POINTS).mapToObj(id -> point(id, 1)).toList());
  }

  private void open(Optional<BucketSettings> bucket) {
    open(bucket, false);
  }

  private void open(Optional<BucketSettings> bucket, boolean linked) {
    if (running != null) {
      kit.shutdownTestKit();
    }
    kit =
        ActorTestKit.create(
            ConfigFactory.parseMap(
                    Map.of(
                        "pekko.persistence.journal.plugin",
                        "sampo.journal",
                        "sampo.journal.dir",
                        folder.resolve("storage/journal").toString()))
                .withFallback(ConfigFactory.load()));
    running =
        await(
            LocalNode.start(
                kit.system(),
                new TestSettings(folder.resolve("storage"))
                    .with(StorageKeys.SNAPSHOTS_PATH, folder.resolve("snapshots").toString())
                    .with(
                        StorageKeys.SNAPSHOTS_STORAGE,
                        linked ? SnapshotStorage.LINKS : SnapshotStorage.LOCAL)
                    .with(StorageKeys.SEARCH_THREADS, 2)
                    .bucket(bucket)
                    .build(4711)));
    await(node().loaded());
  }

  @AfterEach
  void stop() {
    await(node().stop());
    kit.shutdownTestKit();
  }

  @Test
  void whatIsMadeIsListedWithItsChecksumAndCanBeRemoved() {
    var first = await(node().snapshots().create(C));
    var second = await(node().snapshots().create(C));

    assertThat(await(node().snapshots().list(C))).containsExactly(first, second);
    assertThat(await(node().telemetry().collections()).getFirst().snapshots())
        .isEqualTo(new SnapshotCounts(0, 0, 2));
    assertThat(first.name()).matches("c-4711-[-0-9]{19}\\.snapshot");
    assertThat(first.checksum()).hasSize(64);
    assertThat(file(first)).hasSize(first.sizeBytes());

    await(node().snapshots().delete(C, first.name()));
    assertThat(await(node().snapshots().list(C))).containsExactly(second);
    assertThat(file(first)).doesNotExist();
    assertThatThrownBy(() -> await(node().snapshots().file(C, "../c/" + second.name())))
        .hasMessageContaining("not found");
  }

  @Test
  void aStartKeepsTheTemporaryFilesOfOtherPeers() throws IOException {
    var unfinished = Files.createDirectories(folder.resolve("snapshots/tmp/unfinished"));
    var own = Files.createFile(unfinished.resolve("4711_" + new UUID(1, 2)));
    var foreign = Files.createFile(unfinished.resolve("7_" + new UUID(1, 2)));

    await(node().stop());
    open(Optional.empty());

    assertThat(own).doesNotExist();
    assertThat(foreign).exists();
  }

  private SnapshotEntry linked() {
    await(node().stop());
    open(Optional.empty(), true);
    return await(node().snapshots().create(C));
  }

  @Test
  void aHardLinkSnapshotOutlivesItsCollectionAndDownloadsAsAnArchive() throws Exception {
    var before = points("c");
    var snapshot = linked();
    write("c", LongStream.range(500, 1500).mapToObj(id -> point(id, 2)).toList());
    await(node().collections().delete("c", null));

    recover(C, file(snapshot), null);
    assertThat(points("c")).isEqualTo(before);
    assertThat(file(snapshot)).isDirectory();
    assertThat(await(node().snapshots().list(C))).containsExactly(snapshot);

    var fetched = folder.resolve("snapshots/fetched");
    try (var content = await(node().snapshots().file(C, snapshot.name())).content().get()) {
      assertThat(Files.copy(content, fetched)).isEqualTo(snapshot.sizeBytes());
    }
    var stored =
        Objects.requireNonNull(await(node().snapshots().file(C, snapshot.name())).stored());
    try (var rest = stored.ranges().open(5000, snapshot.sizeBytes() - 5000)) {
      var whole = Files.readAllBytes(fetched);
      assertThat(rest.readAllBytes()).isEqualTo(Arrays.copyOfRange(whole, 5000, whole.length));
    }
    await(node().snapshots().delete(C, snapshot.name()));
    assertThat(file(snapshot)).doesNotExist();
    recover(new SnapshotScope.OfCollection("d"), fetched, null);
    assertThat(points("d")).isEqualTo(before);
  }

  /**
   * Archive checksums are computed from the damaged file, so only the manifest's checksums detect
   * the damage.
   */
  @Test
  void aHardLinkSnapshotWithADamagedFileIsRejectedBeforeAnyChange() throws Exception {
    var snapshot = linked();
    write("c", LongStream.range(0, POINTS).mapToObj(id -> point(id, 2)).toList());
    var before = points("c");
    try (var files = Files.walk(file(snapshot).resolve("collections/0/1"))) {
      var vectors = files.filter(one -> one.endsWith("vectors-0")).findFirst().orElseThrow();
      var bytes = Files.readAllBytes(vectors);
      bytes[0]++;
      Files.write(vectors, bytes);
    }

    assertThatThrownBy(() -> recover(C, file(snapshot), null)).hasMessageContaining("vectors-0");
    assertThat(points("c")).isEqualTo(before);
  }

  @Test
  void aCollectionThatIsGoneComesBackWithItsIndexes() {
    await(
        node()
            .collections()
            .createFieldIndex(
                "c",
                JsonPath.of("city"),
                FieldSchema.of(FieldSchema.FieldType.KEYWORD),
                WriteOptions.WAIT));
    var before = points("c");
    var snapshot = await(node().snapshots().create(C));
    await(node().collections().delete("c", null));

    recover(C, file(snapshot), snapshot.checksum());

    assertThat(points("c")).isEqualTo(before).hasSize(POINTS);
    var info = await(node().collections().info("c"));
    assertThat(info.payloadSchema()).containsKey(JsonPath.of("city"));
    assertThat(info.config().params().shardNumber()).isEqualTo(2);
  }

  @Test
  void aCollectionThatChangedIsAsItWasAgain() {
    var before = points("c");
    var snapshot = await(node().snapshots().create(C));
    write("c", LongStream.range(500, 1500).mapToObj(id -> point(id, 2)).toList());
    var gone = LongStream.range(0, 100).mapToObj(PointId::num).toList();
    await(
        node()
            .points()
            .update(
                "c",
                new UpdateRequest.Delete(new PointSelector.Ids(gone), null),
                UpdateFixtures.WAIT));

    recover(C, file(snapshot), null);

    assertThat(points("c")).isEqualTo(before);
  }

  /**
   * A newly created collection renumbers the shards of its keys, and points must be routed by the
   * new ids.
   */
  @Test
  void pointsOfAShardKeyAreFoundInTheShardsThatItHasNow() {
    create("k", 1, 2, ShardingMethod.CUSTOM);
    var gone = new ShardKey.Name("gone");
    var here = new ShardKey.Name("here");
    await(node().collections().createShardKey("k", new NewShardKey(gone, 1, 1, null, null), null));
    await(node().collections().createShardKey("k", new NewShardKey(here, 3, 1, null, null), null));
    await(node().collections().deleteShardKey("k", gone, null));
    var ids = LongStream.range(0, POINTS).mapToObj(PointId::num).toList();
    var selector = new ShardKeySelector(List.of(here), null);
    var written =
        new UpdateRequest.Upsert(
            LongStream.range(0, POINTS).mapToObj(id -> point(id, 1)).toList(),
            UpdateRequest.UpdateMode.UPSERT,
            null,
            selector);
    await(node().points().update("k", written, UpdateFixtures.WAIT));
    var snapshot = await(node().snapshots().create(new SnapshotScope.OfCollection("k")));
    await(node().collections().delete("k", null));

    recover(
        new SnapshotScope.OfCollection("k"),
        folder.resolve("snapshots/k").resolve(snapshot.name()),
        null);

    assertThat(points("k")).hasSize(POINTS);
    assertThat(
            await(
                node()
                    .points()
                    .read(
                        "k",
                        new PointRead.Retrieve(
                            ids, PayloadSelector.NONE, VectorSelector.NONE, selector),
                        ReadOptions.DEFAULT)))
        .hasSize(POINTS);
  }

  @Test
  @Tag("extended")
  void aRestoreFinishesAfterARestartWithoutItsSnapshotFile() {
    var before = points("c");
    var snapshot = await(node().snapshots().create(C));
    write("c", LongStream.range(500, 1500).mapToObj(id -> point(id, 2)).toList());
    var halfway = new CompletableFuture<Void>();
    var steps = node().parts.executors.restores();
    node()
        .metadataPlane()
        .metadata()
        .catalog()
        .guardCollections(state -> {
          if (state
              .resolve("c")
              .flatMap(CollectionEntry::runningRestore)
              .filter(restore -> restore.step().done() == 1)
              .isPresent()) {
            steps.shutdown();
            halfway.complete(null);
          }
        });
    var _ =
        node()
            .snapshots()
            .recover(
                C,
                new SnapshotSource.Stored(snapshot.name()),
                new RestoreOptions(RestoreOptions.Priority.SNAPSHOT, null, null));
    await(halfway);
    await(node().snapshots().delete(C, snapshot.name()));
    assertThat(points("c")).isNotEqualTo(before);

    await(node().stop());
    open(Optional.empty());

    await(
        node()
            .metadataPlane()
            .metadata()
            .catalog()
            .await(state -> state.busyCollections().isEmpty(), PATIENCE));
    assertThat(node().snapshots().restores().get("c", Rights.ALL).stage()).isEqualTo("finished");
    assertThat(points("c")).isEqualTo(before);
  }

  @Test
  void snapshotsOfOneCollectionThatArriveAtOnceTakeTurns() {
    var before = points("c");
    var options = new RestoreOptions(RestoreOptions.Priority.SNAPSHOT, null, null);
    var snapshots = new HashMap<SnapshotScope, SnapshotSource>();
    for (int shard = 0; shard < 2; shard++) {
      var scope = new SnapshotScope.OfShard("c", new ShardId(shard));
      snapshots.put(
          scope, new SnapshotSource.Stored(await(node().snapshots().create(scope)).name()));
    }
    write("c", LongStream.range(500, 1500).mapToObj(id -> point(id, 2)).toList());

    snapshots.entrySet().stream()
        .map(one -> node().snapshots().recover(one.getKey(), one.getValue(), options))
        .toList()
        .forEach(LocalSnapshotsTest::await);

    assertThat(points("c")).isEqualTo(before);
    assertThat(folder.resolve("snapshots/tmp/restores")).isEmptyDirectory();
  }

  @Test
  void aStandaloneNodeRunsItsBackupSchedules() {
    var backups = node().snapshots().backups();

    await(backups.schedules().put("s", new BackupSchedule(List.of(), 86_400, 0, 1, false)));

    await(
        node()
            .metadataPlane()
            .metadata()
            .catalog()
            .await(_ -> backups.schedules().list().getFirst().lastBackup() != null, PATIENCE));
    assertThat(await(backups.list(_ -> {}))).isNotEmpty();
  }

  @Test
  void aShardIsRestoredAndTheOthersStay() {
    var shard = new SnapshotScope.OfShard("c", new ShardId(0));
    var snapshot = await(node().snapshots().create(shard));
    write("c", LongStream.range(0, POINTS).mapToObj(id -> point(id, 2)).toList());
    var file = folder.resolve("snapshots/c/shards/0").resolve(snapshot.name());

    recover(shard, file, null);

    long old = points("c").stream().filter(text -> text.contains("[1.0, 1.0]")).count();
    assertThat(old).isBetween(1L, POINTS - 1L);
    assertThat(points("c")).hasSize(POINTS);
  }

  @Test
  void aFullSnapshotBringsCollectionsAndAliasesBack() {
    create("d", 1, 2);
    write("d", List.of(point(7, 7)));
    await(node().collections().changeAliases(List.of(new AliasAction.Create("c", "also")), null));
    var all = new SnapshotScope.OfNode();
    var before = points("c");
    var snapshot = await(node().snapshots().create(all));
    var given =
        new SnapshotSource.StartupFile(folder.resolve("snapshots").resolve(snapshot.name()));
    var careful = new RestoreOptions(RestoreOptions.Priority.SNAPSHOT, null, null, false);

    assertThatThrownBy(() -> await(node().snapshots().recover(all, given, careful)))
        .hasMessageContaining("Collection c already exists. Use --force-snapshot");
    await(node().collections().delete("c", null));
    await(node().collections().delete("d", null));
    await(node().snapshots().recover(all, given, careful));

    assertThat(points("also")).isEqualTo(before);
    assertThat(points("d")).hasSize(1);
  }

  @Test
  void snapshotsAreStoredInTheBucketInsteadOfTheFolder() throws Exception {
    try (var bucket = TestBucket.start()) {
      await(node().stop());
      open(Optional.of(bucket.settings()));
      var before = points("c");

      var snapshot = await(node().snapshots().create(C));
      var shard = await(node().snapshots().create(new SnapshotScope.OfShard("c", new ShardId(1))));

      assertThat(await(node().snapshots().list(C))).containsExactly(snapshot);
      assertThat(shard.name()).contains("-shard-1-4711-");
      assertThat(file(snapshot)).doesNotExist();
      var download = await(node().snapshots().file(C, snapshot.name()));
      try (var content = download.content().get()) {
        assertThat(content.readAllBytes()).hasSize(Math.toIntExact(snapshot.sizeBytes()));
      }
      await(node().collections().delete("c", null));
      var location = URI.create("s3://backups/c/" + snapshot.name());
      assertThatThrownBy(() -> recover(C, URI.create("s3://others/c/x.snapshot"), null))
          .hasMessageContaining("only taken from the bucket s3://backups");
      assertThatThrownBy(() -> recover(C, URI.create("s3://backups/c/x.snapshot"), null))
          .hasMessageContaining("does not exist");
      recover(C, location, snapshot.checksum());
      assertThat(points("c")).isEqualTo(before).hasSize(POINTS);
      await(node().snapshots().delete(C, snapshot.name()));
      assertThat(await(node().snapshots().list(C))).isEmpty();
      assertThat(folder.resolve("snapshots/tmp/unfinished")).isEmptyDirectory();
    }
  }

  @Test
  void aPartialSnapshotHoldsWhatAShardLacks() throws IOException {
    create("d", 2, 2);
    var source = new SnapshotScope.OfShard("c", new ShardId(0));
    var target = new SnapshotScope.OfShard("d", new ShardId(0));
    follow(source, target);
    var first = await(node().snapshots().manifest(target));
    assertThat(first).isEqualTo(await(node().snapshots().manifest(source)));
    assertThat(await(node().snapshots().createTemporary(source, first))).isEmpty();

    write("c", List.of(point(POINTS + 1, 7), point(POINTS + 2, 7), point(POINTS + 3, 7)));
    var missed = folder.resolve("snapshots/missed");
    save(source, first, missed);
    follow(source, target);

    assertThat(
            await(
                node()
                    .snapshots()
                    .createTemporary(source, await(node().snapshots().manifest(target)))))
        .isEmpty();
    var copied = points("d");
    assertThat(points("c")).containsAll(copied);
    assertThat(copied).hasSizeBetween(POINTS / 4, POINTS - 1);
    write("d", LongStream.range(0, POINTS).mapToObj(id -> point(id, 3)).toList());
    var before = points("d");
    assertThatThrownBy(() -> recover(new SnapshotScope.OfCollection("d"), missed, null))
        .hasMessageContaining("it is a partial snapshot");
    assertThat(points("d")).isEqualTo(before);
  }

  @Test
  void aPartialSnapshotBringsRedefinedAndDeletedPayloadIndexes() throws IOException {
    create("d", 2, 2);
    var source = new SnapshotScope.OfShard("c", new ShardId(0));
    var target = new SnapshotScope.OfShard("d", new ShardId(0));
    var year = JsonPath.of("year");
    var collections = node().collections();

    for (var type : List.of(FieldSchema.FieldType.INTEGER, FieldSchema.FieldType.KEYWORD)) {
      await(collections.createFieldIndex("c", year, FieldSchema.of(type), WriteOptions.WAIT));
      follow(source, target);
      assertThat(await(collections.info("d")).payloadSchema())
          .containsOnlyKeys(year)
          .isEqualTo(await(collections.info("c")).payloadSchema());
    }
    await(collections.deleteFieldIndex("c", year, WriteOptions.WAIT));
    follow(source, target);

    assertThat(await(collections.info("d")).payloadSchema()).isEmpty();
    assertThat(
            await(
                node()
                    .snapshots()
                    .createTemporary(source, await(node().snapshots().manifest(target)))))
        .isEmpty();
  }

  /** Syncs the target shard from the source with a partial snapshot, as a client would. */
  private void follow(SnapshotScope.OfShard source, SnapshotScope.OfShard target)
      throws IOException {
    var file = folder.resolve("snapshots/partial");
    save(source, await(node().snapshots().manifest(target)), file);
    recover(target, file, null);
    Files.delete(file);
  }

  private void save(SnapshotScope.OfShard source, ShardManifest known, Path file)
      throws IOException {
    var made = await(node().snapshots().createTemporary(source, known)).orElseThrow();
    try (var content = made.content().get()) {
      assertThat(Files.copy(content, file)).isEqualTo(made.sizeBytes());
    }
  }

  @Test
  void aShardFollowsThatOfAnotherServer() throws IOException {
    create("d", 2, 2);
    var source = new SnapshotScope.OfShard("c", new ShardId(1));
    var target = new SnapshotScope.OfShard("d", new ShardId(1));
    var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/collections/d/shards/1/snapshot/partial/create", call -> passOthers(source, call));
    server.start();
    try {
      var address = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
      var client = InetAddress.getLoopbackAddress();
      var remote = InetAddress.ofLiteral("203.0.113.9");
      assertThatThrownBy(() -> await(node().snapshots().follow(target, address, "key", remote)))
          .hasMessageContaining("loopback port");
      assertThat(await(node().snapshots().follow(target, address, "key", client))).isTrue();
      assertThat(points("c")).containsAll(points("d"));
      assertThat(points("d")).isNotEmpty();
      assertThat(await(node().snapshots().follow(target, address, "key", client))).isFalse();
      assertThatThrownBy(() -> await(node().snapshots().follow(target, address, "wrong", client)))
          .hasMessageContaining("it answers with status 401");
    } finally {
      server.stop(0);
    }
    assertThat(folder.resolve("storage/frozen")).isEmptyDirectory();
  }

  private void passOthers(SnapshotScope.OfShard source, HttpExchange call) throws IOException {
    try (call) {
      var known = new HashSet<String>();
      new ObjectMapper()
          .readTree(call.getRequestBody())
          .path("files")
          .forEach(key -> known.add(key.asText()));
      if (!"key".equals(call.getRequestHeaders().getFirst("api-key"))) {
        call.sendResponseHeaders(401, -1);
        return;
      }
      var made =
          await(node().snapshots().createTemporary(source, new ShardManifest(known, null, null)));
      if (made.isEmpty()) {
        call.sendResponseHeaders(304, -1);
        return;
      }
      call.sendResponseHeaders(200, made.get().sizeBytes());
      try (var content = made.get().content().get()) {
        content.transferTo(call.getResponseBody());
      }
    }
  }

  @Test
  void whatDoesNotFitOrIsBrokenChangesNothing() throws IOException {
    var snapshot = await(node().snapshots().create(C));
    create("other", 2, 3);
    create("single", 1, 2);
    var before = points("c");
    var broken = folder.resolve("snapshots/broken");
    var bytes = Files.readAllBytes(file(snapshot));
    Files.write(broken, Arrays.copyOf(bytes, bytes.length / 2));

    assertThatThrownBy(() -> recover(C, broken, null)).hasMessageContaining("cut short");
    assertThatThrownBy(() -> recover(new SnapshotScope.OfCollection("new"), broken, null))
        .hasMessageContaining("cut short");
    assertThatThrownBy(() -> recover(C, file(snapshot), "0".repeat(64)))
        .hasMessageContaining("checksum mismatch");
    assertThatThrownBy(() -> recover(new SnapshotScope.OfCollection("other"), file(snapshot), null))
        .hasMessageContaining("its vectors differ");
    assertThatThrownBy(
            () -> recover(new SnapshotScope.OfCollection("single"), file(snapshot), null))
        .hasMessageContaining("2 shards, and the collection has 1");
    assertThatThrownBy(
            () -> recover(new SnapshotScope.OfCollection("a/../b"), file(snapshot), null))
        .hasMessageContaining("collection_name");
    assertThat(points("c")).isEqualTo(before);
    assertThat(node().collections().list()).containsExactly("c", "other", "single");
    assertThat(folder.resolve("snapshots/tmp/restores")).isEmptyDirectory();
    assertThat(folder.resolve("storage/frozen")).isEmptyDirectory();
  }

  @Test
  void invalidSettingsAreRejectedBeforeACollectionIsCreated() throws IOException {
    var snapshot = file(await(node().snapshots().create(C)));
    var vector = "/collections/0/config/params/vectors/byName//";
    var faults =
        new String[][] {
          {vector + "size", "0", "must be from 1 to 65536"},
          {vector + "size", "3", "differ from the settings"},
          {vector + "distance", "null", "distance: is missing"},
          {"/collections/0/config", "null", "config: is missing"},
          {"/collections/0/config/params/shardNumber", "0", "shard_number: value 0"},
          {"/collections/0/config/params/replicationFactor", "0", "replication_factor: value 0"},
          {"/collections/0/config/hnsw", "{}", "hnsw_config: is incomplete"},
          {"/collections/0/config/optimizers/deletedThreshold", "2", "deleted_threshold"},
          {"/collections/0/config/strictMode", "{\"readRateLimit\":0}", "read_rate_limit"},
          {"/collections/0/indexes", "{\"a[\":{\"type\":\"BOOL\",\"params\":{}}}", "not a path"},
          {"/collections/0/indexes", "{\"a\":{}}", "type: is missing"},
          {"/collections/0/shards", "[0,0]", "shard 0 is listed twice"},
          {"/collections/0/shards", "[2]", "does not belong"},
          {"/collections/0/keys", "null", "keys: is missing"},
          {"/collections", "[]", "must be exactly one"},
          {"/aliases", "{\"production\":\"c\"}", "full snapshots only"},
          {"/kind", "null", "kind: is missing"}
        };
    for (var fault : faults) {
      var tampered = new TamperedSnapshot(snapshot).header(fault[0], fault[1]);
      assertRejected(new SnapshotScope.OfCollection("new"), tampered, fault[2]);
    }
    for (var name : List.of(".", "..")) {
      assertRejected(
          new SnapshotScope.OfCollection(name), new TamperedSnapshot(snapshot), "cannot be named");
    }
    assertThat(node().collections().list()).containsExactly("c");
    assertThat(node().collections().aliases()).isEmpty();
  }

  @Test
  void oneInvalidShardLeavesAllShardsAsTheyWere() throws IOException {
    var snapshot = file(await(node().snapshots().create(C)));
    write("c", LongStream.range(0, POINTS).mapToObj(id -> point(id, 2)).toList());
    var before = points("c");
    var empty = "{\"length\":0,\"crc32c\":[]}";
    var faults =
        new String[][] {
          {"/segments/0/files/rows", null, "does not list `rows`"},
          {"/segments/0/files/..~1..~1..~1..~1planted", empty, "not a valid file name"},
          {"/segments/0/files/vectors-0", empty, "`vectors-0` has 0 records"},
          {"/segments/0/files/absent", empty, "missing or too short"},
          {"/segments/0/number", "4294967296", "manifest.json in it is damaged"},
          {"/replica_state", "\"AAAA\"", "replica state of shard 1"}
        };
    for (var fault : faults) {
      assertRejected(C, new TamperedSnapshot(snapshot).manifest(1, fault[0], fault[1]), fault[2]);
    }
    var manifest = "collections/0/1/manifest.json";
    assertRejected(C, new TamperedSnapshot(snapshot).file(manifest, null), "is missing");
    assertRejected(C, new TamperedSnapshot(snapshot).file(manifest, "garbled"), "is damaged");

    assertThat(points("c")).isEqualTo(before);
    write("c", List.of(point(1, 3)));
  }

  @Test
  void aBackupStoresAFileAgainThatFailedVerification() throws IOException {
    var backups = node().snapshots().backups();
    var first = await(backups.create(List.of()));
    try (var files = Files.list(folder.resolve("snapshots/backups/files/0"))) {
      var file = files.max(Comparator.comparingLong(one -> one.toFile().length())).orElseThrow();
      var content = Files.readAllBytes(file);
      content[0]++;

      Files.write(file, content);
    }

    assertBadInput(() -> await(backups.verify(first.name())), "is damaged");
    var second = await(backups.create(List.of()));

    assertThat(await(backups.verify(second.name())).sizeBytes()).isEqualTo(second.sizeBytes());
    assertThat(folder.resolve("snapshots/tmp/unfinished")).isEmptyDirectory();
  }

  @Test
  void aBackupInTheLayoutOfTheFirstReleaseIsRestoredAndDeleted() throws IOException {
    var backups = node().snapshots().backups();
    var before = points("c");
    var name = await(backups.create(List.of())).name();
    var root = folder.resolve("snapshots/backups");
    var record = root.resolve(name + ".json");
    Files.writeString(
        record,
        readWithoutChecksum(record)
            .replace("\"peer\":0", "\"peer\":77")
            .replace("\"origin\"", "\"unknown\""));
    Files.move(root.resolve("files/0"), root.resolve("files/77"));
    await(node().collections().delete("c", null));

    await(
        backups.restore(await(backups.list(_ -> {})).getFirst().name(), List.of(), null, _ -> {}));
    await(backups.delete(name));

    assertThat(points("c")).isEqualTo(before);
    assertThat(root.resolve("files/77")).isEmptyDirectory();
  }

  @Test
  void deletingABackupSparesTheFilesOfAPendingOneUntilThatIsAbandoned() throws IOException {
    var backups = node().snapshots().backups();
    var name = await(backups.create(List.of())).name();
    var root = folder.resolve("snapshots/backups");
    var record = root.resolve(name + ".json");
    var pending = Files.copy(record, root.resolve("pending/other.json"));

    await(backups.delete(name));
    Files.copy(pending, record);
    assertThat(await(backups.verify(name)).files()).isPositive();

    Files.setLastModifiedTime(pending, FileTime.fromMillis(0));
    await(backups.delete(name));
    assertThat(root.resolve("files/0")).isEmptyDirectory();
  }

  @Test
  void anInvalidBackupIsRejectedAndCanBeDeleted() throws IOException {
    var backups = node().snapshots().backups();
    var backup = await(backups.create(List.of()));
    var record = folder.resolve("snapshots/backups/" + backup.name() + ".json");
    var intact = readWithoutChecksum(record);
    await(node().collections().delete("c", null));
    var faults =
        new String[][] {
          {"\"name\":\"c\"", "\"name\":\"..\"", "cannot be named"},
          {"\"size\":2", "\"size\":3", "differ from the settings"},
          {"\"replicationFactor\":1", "\"replicationFactor\":0", "replication_factor"},
          {"rows", "../rows", "manifest.json in it is damaged"},
          {"\"manifests\"", "\"other\"", "its record is incomplete"}
        };
    for (var fault : faults) {
      Files.writeString(record, intact.replace(fault[0], fault[1]));
      assertBadInput(
          () -> await(backups.restore(backup.name(), List.of(), null, _ -> {})), fault[2]);
    }

    assertThat(node().collections().list()).isEmpty();
    assertThat(await(backups.list(_ -> {}))).isEmpty();
    await(backups.delete(backup.name()));
    assertThat(record).doesNotExist();
  }

  @Test
  void aMissingCollectionIsReportedBeforeTheSnapshotOfAShardIsRead() {
    var shard = new SnapshotScope.OfShard("absent", new ShardId(0));

    assertThatThrownBy(() -> recover(shard, folder.resolve("snapshots/none"), null))
        .hasMessageContaining("Collection `absent` doesn't exist");
  }

  private void assertRejected(SnapshotScope scope, TamperedSnapshot snapshot, String message)
      throws IOException {
    var file = snapshot.writeTo(folder.resolve("snapshots/tampered"));
    assertBadInput(() -> recover(scope, file, null), message);
  }

  private static void assertBadInput(Runnable action, String message) {
    assertThatThrownBy(action::run)
        .cause()
        .hasMessageContaining(message)
        .isInstanceOfSatisfying(
            RejectedException.class,
            e -> assertThat(e.rejection()).isInstanceOf(Rejection.BadInput.class));
  }

  private void recover(SnapshotScope scope, Path file, @Nullable String checksum) {
    recover(scope, file.toUri(), checksum);
  }

  private void recover(SnapshotScope scope, URI location, @Nullable String checksum) {
    var recovery = new RestoreOptions(RestoreOptions.Priority.SNAPSHOT, checksum, null);
    await(
        node()
            .snapshots()
            .recover(
                scope,
                new SnapshotSource.Location(location, InetAddress.getLoopbackAddress()),
                recovery));
  }

  private Path file(SnapshotEntry snapshot) {
    return folder.resolve("snapshots/c").resolve(snapshot.name());
  }

  private LocalNode node() {
    var node = running;
    if (node == null) {
      throw new IllegalStateException("not started");
    }
    return node;
  }

  private void create(String name, int shards, int dimensions) {
    create(name, shards, dimensions, ShardingMethod.AUTO);
  }

  private void create(String name, int shards, int dimensions, ShardingMethod sharding) {
    var settings =
        new NewCollection(
            VectorsConfig.unnamed(VectorParams.of(dimensions, Distance.EUCLID)),
            Map.of(),
            shards,
            sharding,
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
    await(node().collections().create(name, settings, null));
  }

  private static Point point(long id, float x) {
    return new Point(
        PointId.num(id), Map.of("", new VectorValue.Dense(new float[] {x, 1})), Payload.EMPTY);
  }

  private void write(String collection, List<Point> points) {
    var request = new UpdateRequest.Upsert(points, UpdateRequest.UpdateMode.UPSERT, null, null);
    await(node().points().update(collection, request, UpdateFixtures.WAIT));
  }

  /** Returns all points of the collection as strings. */
  private List<String> points(String collection) {
    var scroll =
        new PointRead.Scroll(
            null, 10_000, Filter.ALL, PayloadSelector.ALL, VectorSelector.ALL, null, null);
    return await(node().points().read(collection, scroll, ReadOptions.DEFAULT)).points().stream()
        .map(LocalSnapshotsTest::words)
        .toList();
  }

  private static String words(PointRecord point) {
    var vectors = Objects.requireNonNull(point.vectors());
    return vectors.get("") instanceof VectorValue.Dense(var values)
        ? point.id() + " " + Arrays.toString(values)
        : point.id().toString();
  }

  private static <T> T await(CompletionStage<T> stage) {
    return stage.toCompletableFuture().orTimeout(PATIENCE.toMillis(), TimeUnit.MILLISECONDS).join();
  }

  /** Reads a backup's descriptor as releases up to 0.5.0 wrote it. */
  private static String readWithoutChecksum(Path descriptor) throws IOException {
    return Files.readString(descriptor).replaceFirst("\"crc32c\":\"\\w+\",", "");
  }
}
