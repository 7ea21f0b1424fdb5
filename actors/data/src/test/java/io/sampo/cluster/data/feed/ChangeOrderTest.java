package io.sampo.cluster.data.feed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.api.changes.Change;
import io.sampo.cluster.api.changes.ChangesApi;
import io.sampo.cluster.api.points.RequestContext;
import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CatalogFixtures;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.MigratedShard;
import io.sampo.cluster.control.catalog.ReshardingStage;
import io.sampo.cluster.data.admission.Admission;
import io.sampo.cluster.data.resharding.MigratedPointVersionAdjuster;
import io.sampo.cluster.data.resharding.ReshardingHashRings;
import io.sampo.runtime.SystemScheduler;
import io.sampo.shard.codec.VersionVectorCodec;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.model.SequenceNumberSet;
import io.sampo.shard.model.VersionVector;
import io.sampo.shard.replication.ClusterMembershipView;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.PointWriteTimestamps;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.Stamp;
import io.sampo.storage.model.VectorSelector;
import io.sampo.storage.payload.Payloads;
import io.sampo.storage.schema.CollectionDiff;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the change stream in fixed schedules of replicas and reshardings. */
@Timeout(240)
class ChangeOrderTest {
  private static final PeerId SELF = new PeerId(1);
  private static final UUID COLLECTION = CatalogFixtures.COLLECTION_ID;

  private final Catalog catalog = new Catalog(CatalogState.EMPTY, SystemScheduler.INSTANCE);
  private ScriptedPeer peer = new ScriptedPeer();
  private final ClusterFeed feed =
      new ClusterFeed(
          catalog,
          new CatalogBarrier(catalog, CompletableFuture::new),
          new FeedPeers(SELF, ClusterMembershipView.alone(SELF), _ -> peer),
          (_, _, _, _, _) -> List.of(),
          InstantSource.system(),
          SystemScheduler.INSTANCE,
          Runnable::run);
  private final ChangeStream stream =
      new ChangeStream(catalog, feed, new Admission(List.of()), Runnable::run);
  private @Nullable String cursor;

  private void subscribe(int shards) {
    catalog.publish(CatalogFixtures.withShards(shards));
    retain(true);
    read(1);
  }

  private void retain(boolean isOn) {
    Map<String, @Nullable Object> metadata =
        Map.of("sampo_changes", isOn ? Map.of("retain_sec", 60) : Map.of());
    commit(new CatalogCommand.UpdateCollection("c", CollectionDiff.ofMetadata(metadata)));
  }

  private void commit(CatalogCommand command) {
    catalog.publish(CatalogFixtures.after(catalog.state(), command));
  }

  private ReshardingHashRings rings() {
    return ReshardingHashRings.of(CatalogFixtures.entry(catalog.state())).orElseThrow();
  }

  private void startResharding(int from, int to) {
    commit(CatalogFixtures.resize(from, to, true));
    if (to > from) {
      catalog.publish(CatalogFixtures.opened(catalog.state()));
    }
  }

  private void switchRings() {
    for (var stage :
        List.of(
            ReshardingStage.HANDING_OVER,
            ReshardingStage.READ_HASH_RING_COMMITTED,
            ReshardingStage.WRITE_HASH_RING_COMMITTED)) {
      var change = rings().change();
      commit(
          new CatalogCommand.AdvanceResharding(COLLECTION, change.number(), change.since(), stage));
    }
  }

  private void endResharding(Map<Integer, String> versions) {
    commit(new CatalogCommand.EndResharding(COLLECTION, rings().change().number(), versions));
  }

  private PointId movingPoint() {
    return LongStream.range(0, 100)
        .mapToObj(PointId::num)
        .filter(rings()::moves)
        .findFirst()
        .orElseThrow();
  }

  private ChangesApi.Page read(int limit) {
    return read(ChangesApi.Start.NOW, limit);
  }

  private ChangesApi.Page read(ChangesApi.Start start, int limit) {
    var request =
        new ChangesApi.Request(
            cursor, start, limit, Duration.ZERO, PayloadSelector.ALL, VectorSelector.ALL, null);
    var page = FeedPeers.join(stream.read("c", request, RequestContext.INTERNAL));
    cursor = page.cursor();
    return page;
  }

  private static Stamp stamp(int writer, long tick, long millis) {
    return new Stamp(new PeerId(writer), 1, tick, millis << 16);
  }

  private static ReplicatedPoint point(PointId id, PointWriteTimestamps stamps, String text) {
    return new ReplicatedPoint(id, stamps, Payloads.encode(Map.of("text", text)), Map.of());
  }

  private static List<ReplicatedPoint> points(long from, long to, Stamp stamp, String text) {
    return LongStream.range(from, to)
        .mapToObj(id -> point(PointId.num(id), PointWriteTimestamps.put(stamp), text))
        .toList();
  }

  private static Change upsert(ReplicatedPoint state) {
    return new Change.Upsert(new PointRecord(state.id(), state.payload(), null, null, null));
  }

  @Test
  void holdsAMovedPointBackUntilAnEditThatTheReaderHasSeenIsForwarded() {
    subscribe(1);
    startResharding(1, 2);
    long number = rings().change().number();
    var id = movingPoint();
    var original = point(id, PointWriteTimestamps.put(stamp(1, 1, 10)), "original");
    var isolated =
        point(
            id,
            original.stamps().joined(PointWriteTimestamps.keys(List.of("a"), stamp(2, 1, 20))),
            "a");
    peer.log(0, stamp(1, 1, 10), List.of(original));
    peer.log(0, stamp(2, 1, 20), List.of(isolated));
    assertThat(read(10).changes()).containsExactly(upsert(isolated));

    switchRings();
    var later =
        MigratedPointVersionAdjuster.given(original, number)
            .stamps()
            .joined(PointWriteTimestamps.keys(List.of("b"), stamp(1, 1, 30)));
    peer.log(1, stamp(1, 1, 30), List.of(point(id, later, "b")));
    var staying =
        points(0, 100, stamp(1, 2, 30), "").stream()
            .filter(state -> !rings().moves(state.id()))
            .findFirst()
            .orElseThrow();
    peer.log(0, stamp(1, 2, 30), List.of(staying));
    var held = read(10);
    assertThat(held.changes()).containsExactly(upsert(staying));
    assertThat(held.more()).isTrue();

    var both =
        point(
            id,
            later.joined(MigratedPointVersionAdjuster.given(isolated, number).stamps()),
            "a, b");
    peer.log(1, stamp(1, 2, 40), List.of(both));
    assertThat(read(10).changes()).containsExactly(upsert(both));
  }

  @Test
  void reportsAGapIfARemovedShardHasEndedWithoutAWriteThatTheReaderHasSeen() {
    subscribe(2);
    startResharding(2, 1);
    peer.log(1, stamp(1, 1, 10), List.of());
    var last = versionsOf(1);
    peer.log(
        1,
        stamp(2, 1, 20),
        List.of(point(movingPoint(), PointWriteTimestamps.put(stamp(2, 1, 20)), "lost")));
    assertThat(read(10).changes()).hasSize(1);

    switchRings();
    endResharding(last);

    assertThatThrownBy(() -> read(10)).hasMessageContaining("Gone: shard 1 has lost writes");
  }

  /** The dropped replica hands its operations over, so the source's version vector has them. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void reportsAGapIfARemainingShardHasNotMigratedAWriteThatTheReaderHasSeen(
      boolean readsMeanwhile) {
    subscribe(1);
    startResharding(1, 2);
    peer.log(0, stamp(1, 1, 10), List.of());
    var migrated = versionsOf(0);
    var unaware = cursor;
    peer.log(
        0,
        stamp(2, 1, 20),
        List.of(point(movingPoint(), PointWriteTimestamps.put(stamp(2, 1, 20)), "lost")));
    assertThat(read(10).changes()).hasSize(1);
    switchRings();
    if (readsMeanwhile) {
      assertThat(read(10).more()).isFalse();
    }
    endResharding(migrated);
    startResharding(2, 3);
    switchRings();
    endResharding(versionsOf(0, 1));

    assertThatThrownBy(() -> read(10)).hasMessageContaining("Gone: shard 0 has lost writes");
    cursor = unaware;
    assertThat(read(10).more()).isFalse();
  }

  @Test
  void writesToASourceAfterItsLastMigrationAreNoGap() {
    subscribe(1);
    peer.log(0, stamp(1, 1, 10), List.of());
    read(10);
    startResharding(1, 2);
    switchRings();
    var migrated = versionsOf(0);
    peer.log(0, stamp(1, 2, 20), List.of());
    read(10);
    read(10);
    endResharding(migrated);

    assertThat(read(10).more()).isFalse();
    assertThat(read(10).more()).isFalse();
  }

  @Test
  void reportsAGapIfTheCatalogHasForgottenAMigration() {
    subscribe(MigratedShard.MAX_REMEMBERED / 2);
    for (int more = 0; more < 2; more++) {
      int from = MigratedShard.MAX_REMEMBERED / 2 + more;
      startResharding(from, from + 1);
      switchRings();
      endResharding(Map.of());
    }

    assertThatThrownBy(() -> read(10)).hasMessageContaining("Gone: more shards were resharded");
  }

  @Test
  void theFeedReportsAGapIfNoReplicaHasAnOperationThatItHasDelivered() {
    subscribe(1);
    peer.log(0, stamp(1, 1, 10), List.of());
    var head = feed.head(COLLECTION, null);
    assertThat(feed.read(head, 1, Duration.ZERO)).isInstanceOf(FeedResult.Page.class);

    peer = new ScriptedPeer();

    assertThat(feed.read(head, 1, Duration.ZERO))
        .isEqualTo(Gap.ofLostWrites(head.positions().firstKey()));
  }

  private static List<ReplicatedPoint> written(PointId id, Stamp stamp) {
    return List.of(point(id, PointWriteTimestamps.put(stamp), ""));
  }

  private FeedCursor readFeed(FeedCursor from) {
    var page = (FeedResult.Page) feed.read(from, 1 << 20, Duration.ZERO);
    return FeedCursor.decode(page.next().encode());
  }

  /** The reader gets the write before the switch of reads (0), after it (1), or after the end. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void theFeedReportsAGapForAWriteThatAReshardingHasNotMigrated(int stage) {
    subscribe(1);
    var position = feed.head(COLLECTION, null);
    startResharding(1, 2);
    var moving = movingPoint();
    peer.log(0, stamp(1, 1, 10), List.of());
    var migrated = versionsOf(0);
    Runnable write = () -> peer.logDeletion(0, stamp(2, 1, 20), moving);
    if (stage == 0) {
      write.run();
    }
    position = readFeed(position);
    switchRings();
    position = readFeed(position);
    if (stage == 1) {
      write.run();
      position = readFeed(position);
    }
    endResharding(migrated);
    if (stage == 2) {
      position = readFeed(position);
      write.run();
    }

    assertThat(feed.read(position, 1 << 20, Duration.ZERO))
        .isEqualTo(Gap.ofLoss(position.positions().firstKey()));
    readFeed(feed.head(COLLECTION, null));
  }

  @Test
  void theFeedPassesMigratedWritesAndLaterOnesToPointsThatStay() {
    subscribe(1);
    var start = feed.head(COLLECTION, null);
    startResharding(1, 2);
    var staying =
        LongStream.range(0, 100)
            .mapToObj(PointId::num)
            .filter(id -> !rings().moves(id))
            .findFirst()
            .orElseThrow();
    peer.logDeletion(0, stamp(1, 1, 10), movingPoint());
    switchRings();
    var migrated = versionsOf(0);
    peer.logDeletion(0, stamp(1, 2, 20), staying);
    var during = readFeed(start);
    endResharding(migrated);
    peer.logDeletion(0, stamp(1, 3, 30), staying);

    assertThat(readFeed(during)).isEqualTo(readFeed(start)).isEqualTo(feed.head(COLLECTION, null));
  }

  @Test
  void reportsAGapIfAReshardingHasEndedWithoutAChangeStream() {
    subscribe(2);
    startResharding(2, 3);
    peer.log(1, stamp(2, 1, 20), written(movingPoint(), stamp(2, 1, 20)));
    assertThat(read(10).changes()).hasSize(1);
    retain(false);
    switchRings();
    endResharding(Map.of());
    retain(true);

    assertThatThrownBy(() -> read(10))
        .hasMessageContaining("resharded while sampo_changes was off");
    cursor = null;
    read(10);
    assertThat(read(10).more()).isFalse();
  }

  @Test
  void theEndOfTheFeedIncludesARemovedShard() {
    subscribe(2);
    var start = feed.head(COLLECTION, null);
    startResharding(2, 1);
    peer.logDeletion(1, stamp(1, 1, 10), movingPoint());
    switchRings();
    endResharding(versionsOf(1));
    var end = feed.end(start).orElseThrow();

    assertThat(start.covers(end)).isFalse();
    assertThat(readFeed(start).covers(end)).isTrue();
  }

  private Map<Integer, String> versionsOf(int... shards) {
    var versions = new HashMap<Integer, String>();
    for (int shard : shards) {
      var bytes = VersionVectorCodec.write(peer.versions(new ShardId(shard)));
      versions.put(shard, Base64.getEncoder().encodeToString(bytes));
    }
    return versions;
  }

  @Test
  void reportsAGapIfAShardHasComeAndGoneWithoutAChangeStream() {
    subscribe(1);
    retain(false);
    for (int shards : List.of(2, 1)) {
      startResharding(3 - shards, shards);
      switchRings();
      endResharding(Map.of());
    }
    retain(true);

    assertThatThrownBy(() -> read(10)).hasMessageContaining("Gone: shard 1 was removed");
    cursor = null;
    read(10);
    assertThat(read(10).more()).isFalse();
  }

  @Test
  void advancesWhileAlternatingBetweenReplicasThatOrderLargeWritesDifferently() {
    subscribe(1);
    var replicas = List.of(new ScriptedPeer(), new ScriptedPeer());
    for (int turn = 0; turn < 2; turn++) {
      for (int replica = 0; replica < 2; replica++) {
        int writer = (replica + turn) % 2;
        var stamp = stamp(1 + writer, 1, 10);
        replicas.get(replica).log(0, stamp, points(100L * writer, 100L * writer + 30, stamp, ""));
      }
    }

    var changes = new ArrayList<Change>();
    for (int page = 0; page < 6; page++) {
      peer = replicas.get(page % 2);
      changes.addAll(read(10).changes());
    }

    assertThat(changes).hasSize(60).doesNotHaveDuplicates();
    assertThat(read(10).more()).isFalse();
  }

  @Test
  void endsAPageAtItsSizeAlthoughItsFirstPointsAreSmall() {
    subscribe(1);
    peer.log(0, stamp(1, 1, 10), points(0, 16, stamp(1, 1, 10), ""));
    peer.log(0, stamp(1, 2, 20), points(16, 36, stamp(1, 2, 20), "x".repeat(1 << 20)));

    int first = read(1000).changes().size();

    assertThat(first).isBetween(17, 16 + 8);
    assertThat(first + read(1000).changes().size() + read(1000).changes().size()).isEqualTo(36);
  }

  @Test
  void doesNotScanAShardWithoutReplicasAsEmpty() {
    catalog.publish(
        CatalogFixtures.with(List.of(Map.of(), Map.of(1L, ReplicaState.ACTIVE)), List.of()));
    retain(true);

    assertThatThrownBy(() -> read(ChangesApi.Start.SCAN, 10))
        .hasMessageContaining("no in-sync replica of shard 0");
  }

  @Test
  void rejectsACursorWithAnImplausibleVersionVector() {
    subscribe(1);
    var head = StreamCursor.decode(Objects.requireNonNull(cursor)).feed();
    var runs =
        LongStream.rangeClosed(1, 2000)
            .mapToObj(run -> new SequenceNumberSet.Run(2 * run, 2 * run))
            .toList();
    var holes = Map.of(new VersionVector.Clock(SELF, 1), new SequenceNumberSet(0, runs));
    var writers = new HashMap<VersionVector.Clock, SequenceNumberSet>();
    IntStream.range(0, 20_000)
        .forEach(
            clock -> writers.put(new VersionVector.Clock(SELF, clock), SequenceNumberSet.upTo(1)));

    for (var clocks : List.of(holes, writers)) {
      cursor =
          ChangeStream.cursorOf(
              "c", head.with(Map.of(head.positions().firstKey(), new VersionVector(clocks))));
      assertThatThrownBy(() -> read(1)).hasMessageContaining("the cursor is malformed");
    }
  }
}
