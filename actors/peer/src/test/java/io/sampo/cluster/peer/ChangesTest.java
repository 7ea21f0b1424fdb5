package io.sampo.cluster.peer;

import static io.sampo.cluster.peer.TestNode.PATIENCE;
import static io.sampo.cluster.peer.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.api.access.Rights;
import io.sampo.cluster.api.changes.Change;
import io.sampo.cluster.api.changes.ChangesApi;
import io.sampo.cluster.api.collections.CollectionsApi;
import io.sampo.cluster.api.collections.NewShardKey;
import io.sampo.cluster.api.collections.ReplicaChangeRequest;
import io.sampo.cluster.api.collections.ReshardingControlRequest;
import io.sampo.cluster.api.places.Place;
import io.sampo.cluster.api.points.PointRead;
import io.sampo.cluster.api.points.ReadOptions;
import io.sampo.cluster.api.points.RequestContext;
import io.sampo.cluster.api.points.RequestHeaders;
import io.sampo.cluster.api.points.UpdateFixtures;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.data.feed.ChangeStream;
import io.sampo.cluster.data.feed.FeedCursor;
import io.sampo.cluster.data.feed.FeedOperation;
import io.sampo.cluster.data.feed.FeedResult;
import io.sampo.cluster.data.feed.Gap;
import io.sampo.cluster.raft.TestInstruments;
import io.sampo.cluster.wire.FreePortAllocator;
import io.sampo.shard.core.UpdatedPointIdExtractor;
import io.sampo.shard.model.Origin;
import io.sampo.shard.model.VersionVector;
import io.sampo.shard.residency.ResidencySettings;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.PointSelector;
import io.sampo.storage.model.ProfileStep;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.model.ShardKeySelector;
import io.sampo.storage.model.Stamp;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.VectorSelector;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.payload.Payloads;
import io.sampo.storage.schema.CollectionDiff;
import io.sampo.storage.schema.ShardingMethod;
import io.sampo.transfer.model.TransferMethod;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the change stream and the feed beneath it on peers in this process. */
@Timeout(240)
class ChangesTest {
  private static final ShardKey A = new ShardKey.Name("a");
  private static final ShardKey B = new ShardKey.Num(7);

  @TempDir Path folder = Path.of(".");

  private final List<TestNode> peers = new ArrayList<>();
  private final Map<Id, String> copy = new HashMap<>();
  private @Nullable String cursor;
  private Rights rights = Rights.ALL;
  private int limit = 37;
  private Function<LocalNode, ChangesApi> changes = node -> node.parts.changes;
  private long version;
  private volatile Duration clockAhead = Duration.ZERO;

  private record Id(@Nullable ShardKey key, PointId id) {}

  @AfterEach
  void stop() {
    peers.reversed().forEach(TestNode::close);
  }

  private TestNode start(long id, int port, ResidencySettings residency) {
    var bootstrap = peers.stream().findFirst().map(TestNode::uri);
    InstantSource clock = () -> Instant.now().plus(clockAhead);
    peers.add(
        TestNode.start(
            folder,
            id,
            port,
            bootstrap,
            0,
            Optional.empty(),
            clock,
            new TestInstruments(),
            residency));
    get(peers.getLast().node().loaded());
    return peers.getLast();
  }

  private TestNode startAlone(int shards, @Nullable ShardingMethod method) {
    var peer = start(1, FreePortAllocator.next(), ResidencySettings.UNLIMITED);
    create(shards, 1, method);
    return peer;
  }

  private void create(int shards, int replicas, @Nullable ShardingMethod method) {
    peers.getFirst().create(shards, replicas, method);
    configure("sampo_changes", Map.of("retain_sec", 3600));
  }

  private void configure(String key, Object value) {
    var diff = CollectionDiff.ofMetadata(Map.of(key, value));
    get(collections().update("c", diff, PATIENCE));
  }

  private CollectionsApi collections() {
    long index =
        peers.stream().mapToLong(peer -> peer.node().catalog().index()).max().orElseThrow();
    Polling.await(() -> peers.stream().allMatch(peer -> peer.node().catalog().index() >= index));
    return peers.getFirst().node().collections();
  }

  private CollectionEntry entry() {
    return peers.getFirst().node().catalog().resolve("c").orElseThrow();
  }

  private static List<PointId> ids(long from, long to) {
    return LongStream.range(from, to).mapToObj(PointId::num).toList();
  }

  private void write(UpdateRequest request) {
    get(peers.getFirst().node().points().update("c", request, UpdateFixtures.WAIT));
  }

  private void upsert(long from, long to, @Nullable ShardKey key) {
    Map<String, VectorValue> vectors = Map.of("", new VectorValue.Dense(new float[] {1, 1}));
    var payload = Payloads.encode(Map.of("v", ++version, "at", Instant.now().toString()));
    var points = ids(from, to).stream().map(id -> new Point(id, vectors, payload)).toList();
    write(
        new UpdateRequest.Upsert(
            points,
            UpdateRequest.UpdateMode.UPSERT,
            null,
            key == null ? null : new ShardKeySelector(List.of(key), null)));
  }

  /** Upserts 100 points, edits 10 of them, and deletes 10 others by a filter. */
  private void churn(long from) {
    upsert(from, from + 100, null);
    write(
        new UpdateRequest.SetPayload(
            Payloads.encode(Map.of("edit", ++version)),
            new PointSelector.Ids(ids(from, from + 10)),
            null,
            null));
    write(
        new UpdateRequest.Delete(
            new PointSelector.Matching(
                Filter.must(new Condition.HasId(Set.copyOf(ids(from + 10, from + 20))))),
            null));
  }

  private CompletionStage<ChangesApi.Page> request(
      TestNode peer, ChangesApi.Start start, Duration timeout) {
    var request =
        new ChangesApi.Request(
            cursor, start, limit, timeout, PayloadSelector.ALL, VectorSelector.ALL, null);
    return changes.apply(peer.node()).read("c", request, context());
  }

  private RequestContext context() {
    return new RequestContext(
        rights,
        RequestHeaders.NONE,
        Reservation.UNLIMITED,
        null,
        ProfileStep.NONE,
        null,
        Place.NONE);
  }

  private ChangesApi.Page apply(ChangesApi.Page page) {
    assertThat(page.changes()).hasSizeLessThanOrEqualTo(limit);
    for (var change : page.changes()) {
      switch (change) {
        case Change.Upsert(var point) ->
            copy.put(new Id(point.shardKey(), point.id()), content(point));
        case Change.Delete(var id, var key) -> copy.remove(new Id(key, id));
        case Change.DeleteShardKey(var key) -> copy.keySet().removeIf(id -> key.equals(id.key()));
      }
    }
    cursor = page.cursor();
    return page;
  }

  /** Reads from the peers in turn until nothing is left, and returns the number of changes. */
  private int drain() {
    int count = 0;
    boolean more = true;
    for (int turn = 0; more; turn++) {
      try {
        var page =
            apply(
                get(request(peers.get(turn % peers.size()), ChangesApi.Start.SCAN, Duration.ZERO)));
        count += page.changes().size();
        more = page.more();
      } catch (CompletionException e) {
        // A busy machine can make a peer look down.
        if (!(e.getCause() instanceof RejectedException rejected
                && rejected.rejection() instanceof Rejection.ShardUnavailable)
            || turn > 100) {
          throw e;
        }
      }
    }
    return count;
  }

  private void assertCopyIsEqual() {
    var scroll =
        new PointRead.Scroll(
            null, 10_000, null, PayloadSelector.ALL, VectorSelector.NONE, null, null);
    var stored = new HashMap<Id, String>();
    get(peers.getFirst().node().points().read("c", scroll, ReadOptions.DEFAULT))
        .points()
        .forEach(point -> stored.put(new Id(point.shardKey(), point.id()), content(point)));
    assertThat(copy).isEqualTo(stored);
  }

  private static String content(PointRecord point) {
    return new String(Objects.requireNonNull(point.payload()).cbor(), StandardCharsets.ISO_8859_1);
  }

  private void assertRejected(String text) {
    assertThatThrownBy(this::drain).hasMessageContaining(text);
  }

  private void reshard(int shards) {
    get(collections().reshard("c", ReshardingControlRequest.Start.to(shards, null), PATIENCE));
    Polling.await(() -> entry().resharding() == null);
  }

  private void moveAway(int shard, TransferMethod method) {
    var holders = Objects.requireNonNull(entry().shards().get(shard)).keySet();
    var from =
        peers.stream()
            .filter(peer -> holders.contains(peer.id().value()))
            .findFirst()
            .orElseThrow();
    var to =
        peers.stream()
            .filter(peer -> !holders.contains(peer.id().value()))
            .findFirst()
            .orElseThrow();
    var route =
        new ReplicaChangeRequest.TransferRoute(new ShardId(shard), null, from.id(), to.id());
    get(
        collections()
            .changeShards("c", new ReplicaChangeRequest.Transfer(route, false, method), PATIENCE));
    var id = entry().replica(new ShardId(shard));
    Polling.await(() -> from.node().dataPlane().registry.find(id).isEmpty());
  }

  @Test
  void deliversEveryKindOfWriteOnceInBoundedPages() {
    var peer = startAlone(2, null);
    upsert(1000, 1010, null);
    assertThat(apply(get(request(peer, ChangesApi.Start.NOW, Duration.ZERO))).changes()).isEmpty();
    upsert(0, 300, null);

    assertThat(drain()).as("an operation larger than a page is not repeated").isEqualTo(300);
    assertThat(drain()).isZero();

    write(new UpdateRequest.ClearPayload(new PointSelector.Ids(ids(1000, 1010)), null));
    churn(50);
    drain();
    assertCopyIsEqual();

    var waiting = request(peer, ChangesApi.Start.NOW, Duration.ofDays(1));
    write(new UpdateRequest.DeleteVectors(ids(3, 4), null, List.of(""), null));
    assertThat(apply(get(waiting)).changes())
        .singleElement()
        .isInstanceOfSatisfying(
            Change.Upsert.class, upsert -> assertThat(upsert.point().vectors()).isEmpty());

    configure("sampo_expiry", Map.of("field", "at", "after_sec", 60));
    clockAhead = Duration.ofMinutes(5);
    var before = peer.node().parts.feed.head(entry().uuid(), null);
    Polling.await(() -> {
      peer.node().dataPlane().expiredPoints.runRound();
      drain();
      return copy.size() == 10;
    });
    assertCopyIsEqual();
    assertThat(readFeed(before)).extracting(FeedOperation::origin).containsOnly(Origin.EXPIRY);
  }

  @Test
  void aDamagedChangeComesFromAnotherCopy() throws IOException {
    TestNode.startAll(folder, 2, peers);
    create(1, 2, null);
    drain();
    limit = 1000; // the first page, which peer 1 serves, reaches the damage
    churn(0);

    var file = WalFaults.flipBit(folder.resolve("peer-1"), "edit");
    drain();

    assertCopyIsEqual();
    assertThat(peers.getFirst().node().upkeep().issues().list())
        .asString()
        .contains(file.getFileName().toString());
  }

  @Test
  void aScanMissesNothingThatChangesMeanwhile() {
    var peer = startAlone(3, null);
    upsert(0, 500, null);
    for (int page = 0; page < 4; page++) {
      assertThat(apply(get(request(peer, ChangesApi.Start.SCAN, Duration.ZERO))).more()).isTrue();
      churn(page * 40L);
    }
    drain();
    assertCopyIsEqual();
  }

  @Test
  void rejectsBadCursorsAndReportsARestoreOrANewCollectionAsGone() {
    var peer = startAlone(1, null);
    churn(0);
    drain();
    var good = Objects.requireNonNull(cursor);
    for (var bad :
        List.of(
            "",
            "?",
            good.substring(1),
            good.substring(0, good.length() - 2),
            good.replaceFirst(".{20}", "$0AAAA"),
            peer.node().parts.feed.head(entry().uuid(), null).encode())) {
      cursor = bad;
      assertRejected("the cursor is malformed");
    }
    var head = peer.node().parts.feed.head(entry().uuid(), null);
    var log = head.positions().firstEntry();
    cursor =
        ChangeStream.cursorOf(
            "c",
            head.with(
                Map.of(log.getKey(), log.getValue().with(new Stamp(new PeerId(9), 1, 1, 1)))));
    assertRejected("Gone: shard 0 has lost writes that this cursor has seen");
    cursor = good;

    var backup = get(peer.node().snapshots().backups().create(List.of("c")));
    get(peer.node().snapshots().backups().restore(backup.name(), List.of(), null, _ -> {}));
    assertRejected("Gone: the content of shard 0 was replaced");
    cursor = null;
    drain();
    churn(200);
    drain();
    assertCopyIsEqual();

    get(peer.fork("other"));
    var request =
        new ChangesApi.Request(
            cursor,
            ChangesApi.Start.NOW,
            1,
            Duration.ZERO,
            PayloadSelector.ALL,
            VectorSelector.ALL,
            null);
    assertThatThrownBy(() -> get(peer.node().parts.changes.read("other", request, context())))
        .hasMessageContaining("belongs to another collection");

    configure("sampo_changes", Map.of());
    assertRejected("has no change stream");
    get(collections().delete("c", PATIENCE));
    assertRejected("doesn't exist");
    create(1, 1, null);
    assertRejected("Gone: the cursor is of an earlier collection");
  }

  @Test
  void followsShardKeysAndShowsATenantOnlyItsOwn() {
    startAlone(1, ShardingMethod.CUSTOM);
    createKey(A);
    upsert(0, 50, A);
    drain();
    createKey(B);
    upsert(100, 160, B);
    get(collections().deleteShardKey("c", A, PATIENCE));
    createKey(A);
    upsert(40, 45, A);
    drain();
    assertCopyIsEqual();

    rights = new Rights.PerCollection(Map.of("c", Rights.Level.READ), Map.of("c", Set.of(A)));
    assertRejected("Access to all shard keys of collection c is required");
    cursor = null;
    copy.clear();
    assertThat(drain()).isEqualTo(5);
    upsert(0, 3, A);
    upsert(0, 9, B);
    assertThat(drain()).isEqualTo(3);
    assertThat(copy.keySet()).extracting(Id::key).containsOnly(A);

    rights = new Rights.PerCollection(Map.of("c", Rights.Level.READ), Map.of("c", Set.of(B)));
    assertRejected("Access to shard key \"a\"");
  }

  private void createKey(ShardKey key) {
    get(collections().createShardKey("c", new NewShardKey(key, 2, 1, null, null), PATIENCE));
  }

  @Test
  @Tag("long")
  void resumesAfterARestartAndOpensNoIdleReplica() {
    var eager = new ResidencySettings(Duration.ofMillis(100), 100);
    var first = start(1, FreePortAllocator.next(), eager);
    create(2, 1, null);
    drain();
    churn(0);
    Polling.await(() -> first.node().dataPlane().registry.counts().open() == 0);
    peers.removeLast().close();
    var peer = start(1, first.port(), ResidencySettings.UNLIMITED);
    var head = peer.node().parts.feed.head(entry().uuid(), null);
    var empty = new TreeMap<>(head.positions());
    empty.replaceAll((_, _) -> VersionVector.NONE);

    assertThat(
            readFeed(
                new FeedCursor(head.collection(), head.index(), null, empty, head.migration(), 0)))
        .extracting(FeedOperation::origin)
        .contains(Origin.CLIENT);
    var old = cursor;
    cursor = null;
    apply(get(request(peer, ChangesApi.Start.NOW, Duration.ZERO)));
    assertThat(get(request(peer, ChangesApi.Start.NOW, Duration.ofMillis(100))).more()).isFalse();
    assertThat(peer.node().dataPlane().registry.counts().open()).isZero();

    cursor = old;
    drain();
    assertCopyIsEqual();
  }

  @Test
  @Tag("long")
  void aReaderThatPausesCatchesUpAcrossMovesAndReshardings() throws IOException {
    TestNode.startAll(folder, 2, peers);
    create(2, 1, null);
    upsert(0, 1000, null);
    drain();
    var before = peers.getFirst().node().parts.feed.head(entry().uuid(), null);

    churn(0);
    moveAway(0, TransferMethod.SNAPSHOT);
    churn(50);
    moveAway(0, TransferMethod.STREAM_RECORDS);
    moveAway(1, TransferMethod.SNAPSHOT);
    reshard(4); // shard 3 comes and goes unseen, and so does a first shard 2
    churn(100);
    reshard(1);
    churn(150);
    reshard(3);
    churn(200);

    assertThat(drain()).as("migrated points are not repeated").isLessThanOrEqualTo(5 * 120);
    assertCopyIsEqual();
    var operations = readFeed(FeedCursor.decode(before.encode()));
    assertThat(operations)
        .extracting(FeedOperation::origin)
        .containsOnly(Origin.CLIENT, Origin.MIGRATION);
    assertThat(
            operations.stream()
                .filter(operation -> operation.update() instanceof UpdateOperation.Upsert)
                .mapToInt(operation -> UpdatedPointIdExtractor.of(operation.update()).size())
                .sum())
        .isEqualTo(5 * 100);
  }

  @Test
  @Tag("long")
  void operationsThatNoPeerRetainsAreAGapUnlessAnArchiveHasThem() throws IOException {
    TestNode.startAll(folder, 2, peers);
    peers
        .getFirst()
        .create(1, 1, null); // without the setting, neither a WAL nor an archive is kept
    var feed = peers.getFirst().node().parts.feed;
    var before = feed.head(entry().uuid(), null);
    cursor = ChangeStream.cursorOf("c", before);
    churn(0);
    var archived = readFeed(before);
    moveAway(0, TransferMethod.SNAPSHOT);
    configure("sampo_changes", Map.of("retain_sec", 3600));
    churn(50);

    Polling.await(() -> feed.read(before, 1 << 20, Duration.ZERO) instanceof Gap);
    assertRejected("Gone: operations of shard 0 are no longer retained");

    changes =
        node ->
            node.parts.newChanges(
                node.parts.newFeed((_, _, known, _, _) ->
                    archived.stream().filter(operation -> !known.has(operation.stamp())).toList()));
    drain();
    assertCopyIsEqual();
  }

  @Test
  @Tag("long")
  void deliversMovedPointsWhileAReshardingWaitsForADownPeer() throws IOException {
    TestNode.startAll(folder, 3, peers);
    peers.getFirst().awaitVoters();
    create(3, 2, null);
    upsert(0, 200, null);
    churn(0);
    peers.removeLast().close();
    churn(50);
    drain();

    get(collections().reshard("c", ReshardingControlRequest.Start.to(4, null), PATIENCE));
    Polling.await(() -> entry().ring() != 0);
    churn(100);
    drain();
    assertCopyIsEqual();
    cursor = null;
    copy.clear();
    drain();

    assertCopyIsEqual();
    assertThat(entry().resharding()).isNotNull();
  }

  private List<FeedOperation> readFeed(FeedCursor from) {
    var operations = new ArrayList<FeedOperation>();
    var next = from;
    while (true) {
      var page =
          (FeedResult.Page) peers.getLast().node().parts.feed.read(next, 2000, Duration.ZERO);
      page.logs().forEach(log -> operations.addAll(log.operations()));
      next = page.next();
      if (page.pending() == 0 && page.unavailable().isEmpty()) {
        return operations;
      }
    }
  }

  /** A key puts its stamp and the next ones ahead of the clock. The first rounds warm up. */
  @Test
  @Tag("long")
  void aMomentHasEveryWriteThatWasAcknowledgedBeforeIt() {
    var first = start(1, FreePortAllocator.next(), ResidencySettings.UNLIMITED);
    start(2, FreePortAllocator.next(), ResidencySettings.UNLIMITED);
    create(1, 2, null);
    var archives = first.node().snapshots().archives();
    Polling.await(
        () -> get(archives.list(_ -> {})).stream().anyMatch(one -> !one.ranges().isEmpty()));
    for (int round = 0; round < 20; round++) {
      var delete = new UpdateRequest.Delete(new PointSelector.Ids(ids(1000, 1001)), null);
      get(
          first
              .node()
              .points()
              .update("c", delete, UpdateFixtures.withKey(UpdateFixtures.WAIT, "k" + round)));
      upsert(round, round + 1, null);
    }
    var moment = Instant.now();
    Polling.await(() -> Instant.now().isAfter(moment.plusMillis(1)));
    upsert(20, 21, null);

    get(archives.restore("c", moment.toString(), "r", _ -> {}));

    assertThat(BackupsTest.points(first, "r")).hasSize(20);
  }
}
