package io.sampo.cluster.peer;

import static io.sampo.storage.model.Payload.EMPTY;
import static io.sampo.storage.model.UpdateRequest.UpdateMode.UPSERT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.sampo.cluster.api.points.PointRead;
import io.sampo.cluster.api.points.Query;
import io.sampo.cluster.api.points.QueryRequest;
import io.sampo.cluster.api.points.ReadOptions;
import io.sampo.cluster.api.points.UpdateFixtures;
import io.sampo.cluster.api.points.UpdateOptions;
import io.sampo.cluster.api.points.VectorInput;
import io.sampo.cluster.api.settings.StorageKeys;
import io.sampo.cluster.api.upkeep.Issue;
import io.sampo.cluster.raft.TestInstruments;
import io.sampo.shard.model.WriteOptions;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.journal.JournalExtension;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointSelector;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.model.SearchParams;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.UpdateResult;
import io.sampo.storage.model.VectorSelector;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.payload.Payloads;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.HnswConfig;
import io.sampo.storage.schema.NewCollection;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.SparseVectorParams;
import io.sampo.storage.schema.VectorParams;
import io.sampo.storage.schema.VectorsConfig;
import io.sampo.storage.schema.WalConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LocalNodeTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final UpdateOptions NO_WAIT =
      UpdateFixtures.options(false, WriteOptions.Ordering.WEAK);

  @TempDir Path storage = Path.of(".");
  private ActorTestKit kit;
  private final TestInstruments instruments = new TestInstruments();
  private @Nullable LocalNode running;

  @AfterEach
  void stop() {
    await(node().stop());
    kit.shutdownTestKit();
  }

  @BeforeEach
  void startNode() {
    kit =
        ActorTestKit.create(
            ConfigFactory.parseMap(
                    Map.of(
                        "pekko.persistence.journal.plugin",
                        "sampo.journal",
                        "sampo.journal.dir",
                        storage.resolve("journal").toString()))
                .withFallback(ConfigFactory.load()));
    running =
        await(
            LocalNode.start(
                kit.system(),
                new TestSettings(storage)
                    .with(StorageKeys.SEARCH_THREADS, 2)
                    .instruments(instruments)
                    .flushInterval(Duration.ofHours(1))
                    .build(4711)));
    await(node().loaded());
  }

  private LocalNode node() {
    var node = running;
    if (node == null) {
      throw new IllegalStateException("not started");
    }
    return node;
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void pointsOfAllShardsAreFoundCountedAndDeleted(int shards) {
    create("c", shards);
    var points = new ArrayList<Point>();
    for (long id = 0; id < 100; id++) {
      points.add(point(id, (float) id, 1));
    }
    assertThat(
            update(new UpdateRequest.Upsert(points, UpdateRequest.UpdateMode.UPSERT, null, null)))
        .isEqualTo(UpdateResult.Status.COMPLETED);
    assertThat(count(null)).isEqualTo(100);
    assertThat(nearest(50, 3)).containsExactly(50L, 49L, 51L);
    var odd = Filter.must(Condition.Field.match("odd", new Condition.Match.Bool(true)));
    assertThat(count(odd)).isEqualTo(50);
    update(new UpdateRequest.Delete(new PointSelector.Matching(odd), null));
    assertThat(count(null)).isEqualTo(50);
    assertThat(nearest(50, 3)).containsExactly(50L, 48L, 52L);
    assertThat(scrolled(60, 3)).containsExactly(60L, 62L, 64L);
    var info = await(node().collections().info("c"));
    assertThat(info.pointsCount()).isEqualTo(50);
  }

  @Test
  void aRestartBringsEverythingBackAndADeletedCollectionStaysGone() {
    create("c", 2);
    create("gone", 1);
    update(
        new UpdateRequest.Upsert(
            LongStream.range(0, 20).mapToObj(id -> point(id, (float) id, 1)).toList(),
            UpdateRequest.UpdateMode.UPSERT,
            null,
            null));
    assertThat(await(node().collections().delete("gone", null))).isTrue();
    await(node().stop());
    kit.shutdownTestKit();
    startNode();
    assertThat(node().collections().list()).containsExactly("c");
    assertThat(count(null)).isEqualTo(20);
    assertThat(nearest(7, 1)).containsExactly(7L);
  }

  @Test
  void instrumentsRecordWhatANodeWritesAndAgreesOn() {
    long before = instruments.counted("sampo_journal_commits_total");
    long committed = instruments.times("sampo_raft_commit_seconds");
    create("c", 1);
    update(
        new UpdateRequest.Upsert(
            List.of(point(1, 1, 1)), UpdateRequest.UpdateMode.UPSERT, null, null));

    assertThat(instruments.counted("sampo_journal_commits_total")).isGreaterThan(before);
    assertThat(instruments.counted("sampo_journal_written_bytes_total")).isPositive();
    assertThat(instruments.times("sampo_raft_commit_seconds")).isGreaterThan(committed);
    assertThat(instruments.times("sampo_raft_append_seconds")).isPositive();
    assertThat(instruments.counted("sampo_raft_leader_changes_total")).isEqualTo(1);
  }

  @Test
  void aDamagedWalRecordThatIsFlushedCostsNothing() {
    onePointThenRemove();
    WalFaults.flipBit(storage, "odd");

    startNode();

    assertThat(count(null)).isEqualTo(1);
  }

  @Test
  void aDamagedWalRecordThatIsNotFlushedSetsOnlyItsShardAside() {
    create("other", 1);
    onePointThenRemove("collections/c", "replicas");
    var file = WalFaults.flipBit(storage, "odd");
    startNode();
    stop();

    startNode();

    assertThatThrownBy(() -> count(null))
        .hasMessageContainingAll("set aside", file + " is damaged");
    var all = new PointRead.Count(null, true, null);
    assertThat(await(node().points().read("other", all, ReadOptions.DEFAULT))).isZero();
  }

  @Test
  void aReplicaIsFlushedWhenTheScrubFindsItsWalDamaged() {
    onePointThenRemove("collections", "replicas");
    startNode();
    var file = WalFaults.flipBit(storage, "odd");

    node().scrubNow();

    var id = node().catalog().require("c").replica(new ShardId(0)).persistenceId();
    var wal = JournalExtension.get(kit.system());
    Polling.await(() -> wal.firstLive(id) > wal.lastLogged(id));
    assertThat(node().upkeep().issues().list()).asString().contains(file.getFileName().toString());
  }

  @Test
  void segmentsWithoutTheirLogAreNotServed() {
    onePointThenRemove("journal");
    kit.shutdownTestKit();
    startNode();
    assertThatThrownBy(() -> count(null))
        .hasMessageContainingAll(
            "shard 0 is set aside",
            "its log in journal/ ends at operation 0, its segments and log together at 2: one of them was"
                + " removed or replaced");
  }

  @ParameterizedTest
  @ValueSource(strings = {"collections journal", "collections", "collections/c/0"})
  void aShardWhoseFilesHaveVanishedIsSetAsideUntilItsCollectionIsDeleted(String folders) {
    onePointThenRemove(folders.split(" "));
    startNode();
    stop(); // the first start must not leave an empty shard behind
    startNode();

    assertThatThrownBy(() -> count(null))
        .hasMessageContainingAll("shard 0 is set aside", "vanished");
    assertThat(node().upkeep().issues().list())
        .hasAtLeastOneElementOfType(Issue.UnopenableShard.class);

    assertThat(await(node().collections().delete("c", null))).isTrue();
    create("c", 1);
    assertThat(count(null)).isZero();
    assertThat(LocalDisk.INSTANCE.list(storage.resolve("replicas"))).hasSize(1);
  }

  @Test
  void aLogThatHoldsEverythingBringsLostSegmentsBack() {
    onePointThenRemove("collections", "replicas");
    startNode();
    assertThat(count(null)).isEqualTo(1);
  }

  @Test
  void aRestoreRefillsAShardWhoseFilesHaveVanished() {
    create("c", 1);
    update(
        new UpdateRequest.Upsert(
            List.of(point(1, 1, 1)), UpdateRequest.UpdateMode.UPSERT, null, null));
    var backup = await(node().snapshots().backups().create(List.of()));
    stopAndRemove("collections", "journal");
    startNode();

    await(node().snapshots().backups().restore(backup.name(), List.of(), null, _ -> {}));

    assertThat(count(null)).isEqualTo(1);
  }

  @Test
  void shardsOfOlderReleasesAndUnwrittenShardsOpen() {
    create("c", 8);
    update(
        new UpdateRequest.Upsert(
            List.of(point(1, 1, 1)), UpdateRequest.UpdateMode.UPSERT, null, null));
    stopAndRemove("replicas");
    startNode();
    stop();
    startNode();

    assertThat(count(null)).isEqualTo(1);
    assertThat(LocalDisk.INSTANCE.list(storage.resolve("replicas"))).hasSize(8);
  }

  private void onePointThenRemove(String... folders) {
    create("c", 1);
    update(
        new UpdateRequest.Upsert(
            List.of(point(1, 1, 1)), UpdateRequest.UpdateMode.UPSERT, null, null));
    stopAndRemove(folders);
  }

  private void stopAndRemove(String... folders) {
    stop();
    List.of(folders).forEach(folder -> LocalDisk.INSTANCE.delete(storage.resolve(folder)));
  }

  @Test
  void aCollectionMadeAnewUnderAnOldNameIsEmpty() {
    for (int round = 0; round < 5; round++) {
      create("c", 1);
      assertThat(count(null)).isZero();
      update(
          new UpdateRequest.Upsert(
              List.of(point(1, 1, 1)), UpdateRequest.UpdateMode.UPSERT, null, null));
      assertThat(count(null)).isEqualTo(1);
      assertThat(await(node().collections().delete("c", null))).isTrue();
    }
  }

  @Test
  void aWrongDimensionIsRejectedBeforeItIsLogged() {
    create("c", 1);
    var wrong =
        new Point(
            PointId.num(1),
            Map.of("", new VectorValue.Dense(new float[] {1, 2, 3})),
            Payload.EMPTY);
    var request =
        new UpdateRequest.Upsert(List.of(wrong), UpdateRequest.UpdateMode.UPSERT, null, null);
    assertThatThrownBy(() -> await(node().points().update("c", request, NO_WAIT)))
        .hasRootCauseInstanceOf(RejectedException.class)
        .hasMessageContaining("expected dim: 2, got 3");
  }

  /** For every kind of vector, an acknowledged write must be readable afterwards. */
  @Test
  void whatIsAcknowledgedIsStored() {
    create("c", 1, Map.of("words", new SparseVectorParams(null, null)));
    var sparse = new VectorValue.Sparse(new int[] {3, 7}, new float[] {0.5f, 0.2f});
    var dense = new VectorValue.Dense(new float[] {1, 2});
    var rows = new VectorValue.Multi(new float[] {1, 2, 3, 4}, 2);
    var written =
        List.<Map<String, VectorValue>>of(
            Map.of("", dense),
            Map.of("", dense, "words", sparse),
            Map.of("", dense, "unknown", dense),
            Map.of("", rows),
            Map.of("", sparse),
            Map.of("", dense, "words", dense));
    var acknowledged = 0;
    for (int i = 0; i < written.size(); i++) {
      var points =
          List.of(point(2L * i, 1, 1), new Point(PointId.num(2L * i + 1), written.get(i), EMPTY));
      if (isAcknowledged(new UpdateRequest.Upsert(points, UPSERT, null, null))) {
        acknowledged += 2;
      }
    }
    update(new UpdateRequest.Upsert(List.of(point(100, 1, 1)), UPSERT, null, null));
    assertThat(count(null)).isEqualTo(acknowledged + 1).isBetween(3L, 5L);
    assertThat(isAcknowledged(new UpdateRequest.DeleteVectors(ids(0), null, List.of("?"), null)))
        .isFalse();
  }

  private static List<PointId> ids(long id) {
    return List.of(PointId.num(id));
  }

  private boolean isAcknowledged(UpdateRequest request) {
    try {
      await(node().points().update("c", request, NO_WAIT));
      return true;
    } catch (CompletionException e) {
      assertThat(e).hasCauseInstanceOf(RejectedException.class);
      return false;
    }
  }

  private void create(String name, int shards) {
    create(name, shards, Map.of());
  }

  private void create(String name, int shards, Map<String, SparseVectorParams> sparse) {
    var settings =
        new NewCollection(
            VectorsConfig.unnamed(VectorParams.of(2, Distance.EUCLID)),
            sparse,
            shards,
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
    assertThat(await(node().collections().create(name, settings, null))).isTrue();
  }

  private UpdateResult.Status update(UpdateRequest request) {
    return await(node().points().update("c", request, UpdateFixtures.WAIT)).status();
  }

  private long count(@Nullable Filter filter) {
    return await(
        node().points().read("c", new PointRead.Count(filter, true, null), ReadOptions.DEFAULT));
  }

  private List<Long> nearest(float x, int limit) {
    var query =
        new QueryRequest(
            List.of(),
            new Query.Nearest(
                new VectorInput.Raw(new VectorValue.Dense(new float[] {x - 0.1f, 1})), null),
            "",
            null,
            SearchParams.DEFAULT,
            null,
            limit,
            0,
            PayloadSelector.ALL,
            VectorSelector.NONE,
            null,
            null,
            false);
    return await(node().points().read("c", query, ReadOptions.DEFAULT)).stream()
        .map(ScoredPoint::id)
        .map(LocalNodeTest::number)
        .toList();
  }

  private List<Long> scrolled(long from, int limit) {
    var request =
        new PointRead.Scroll(
            PointId.num(from), limit, null, PayloadSelector.ALL, VectorSelector.NONE, null, null);
    return await(node().points().read("c", request, ReadOptions.DEFAULT)).points().stream()
        .map(point -> number(point.id()))
        .toList();
  }

  @Test
  void aLargePageComesInPartsAndIsTheSame() {
    create("c", 2);
    var points = new ArrayList<Point>();
    for (long id = 0; id < 1300; id++) {
      points.add(point(id, (float) id, 1));
    }
    update(new UpdateRequest.Upsert(points, UpdateRequest.UpdateMode.UPSERT, null, null));
    var request =
        new PointRead.Scroll(
            PointId.num(10), 1200, null, PayloadSelector.ALL, VectorSelector.NONE, null, null);
    var ids = new ArrayList<Long>();
    int parts = 1;
    var pages = await(node().points().readPages("c", request, ReadOptions.DEFAULT));
    for (var more = pages.next(); more != null; more = pages.next()) {
      pages.content().points().forEach(point -> ids.add(number(point.id())));
      pages = await(more.get());
      parts++;
    }
    pages.content().points().forEach(point -> ids.add(number(point.id())));

    assertThat(parts).isEqualTo(3);
    assertThat(ids).isEqualTo(LongStream.range(10, 1210).boxed().toList());
    assertThat(pages.content().next()).isEqualTo(PointId.num(1210));
  }

  private static long number(PointId id) {
    return ((PointId.Num) id).value();
  }

  private static Point point(long id, float x, float y) {
    return new Point(
        PointId.num(id),
        Map.of("", new VectorValue.Dense(new float[] {x, y})),
        Payloads.encode(Map.of("odd", id % 2 == 1)));
  }

  private static <T> T await(CompletionStage<T> stage) {
    return stage.toCompletableFuture().orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).join();
  }
}
