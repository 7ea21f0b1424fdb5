package io.sampo.cluster.peer;

import static io.sampo.cluster.peer.TestNode.PATIENCE;
import static io.sampo.cluster.peer.TestNode.get;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.api.collections.ReshardingControlRequest;
import io.sampo.cluster.api.points.PointRead;
import io.sampo.cluster.api.points.ReadOptions;
import io.sampo.cluster.api.points.UpdateFixtures;
import io.sampo.cluster.raft.TestInstruments;
import io.sampo.cluster.wire.FreePortAllocator;
import io.sampo.shard.model.PeerUse;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.model.ReplicaWriteRequest;
import io.sampo.shard.model.WriteTerms;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.PointSelector;
import io.sampo.storage.model.PointVectors;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.Stamp;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.UpdateResult;
import io.sampo.storage.model.VectorSelector;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.payload.Payloads;
import io.sampo.storage.schema.CollectionDiff;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests expiry on peers whose clocks the test sets. Points live for an hour. */
@Timeout(240)
class ExpiryTest {
  private static final Instant START = Instant.parse("2030-01-01T00:00:00Z");
  private static final Duration HOUR = Duration.ofHours(1);
  private static final Instant LONG_AGO = START.minus(Duration.ofDays(1));
  private static final String DELETED = "sampo_expired_points_deleted_total";

  @TempDir Path folder = Path.of(".");

  private final List<TestNode> peers = new ArrayList<>();
  private final TestInstruments instruments = new TestInstruments();
  private final AtomicReference<Instant> now = new AtomicReference<>(START);
  private final Duration untilStart = Duration.between(Instant.now(), START);

  @AfterEach
  void stop() {
    peers.reversed().forEach(TestNode::close);
  }

  private TestNode start(long id, int port, InstantSource clock) {
    var bootstrap = peers.stream().findFirst().map(TestNode::uri);
    peers.add(TestNode.start(folder, id, port, bootstrap, 0, Optional.empty(), clock, instruments));
    return peers.getLast();
  }

  private TestNode startAlone() {
    var peer = start(1, FreePortAllocator.next(), now::get);
    peer.create(1, 1, null);
    expireAfter(HOUR);
    return peer;
  }

  /** Returns a running clock, because peers time their messages with it. */
  private InstantSource clockAhead(Duration ahead) {
    return InstantSource.offset(InstantSource.system(), untilStart.plus(ahead));
  }

  private void close(TestNode peer) {
    peers.remove(peer);
    peer.close();
  }

  private void configure(String key, Object value) {
    var diff = CollectionDiff.ofMetadata(Map.of(key, value));
    get(peers.getFirst().node().collections().update("c", diff, PATIENCE));
    awaitCatalogs();
  }

  private void awaitCatalogs() {
    long index =
        peers.stream().mapToLong(peer -> peer.node().catalog().index()).max().orElseThrow();
    Polling.await(() -> peers.stream().allMatch(peer -> peer.node().catalog().index() >= index));
  }

  private void expireAfter(Duration time) {
    configure("sampo_expiry", Map.of("field", "at", "after_sec", time.toSeconds()));
  }

  private static Payload seenAt(Instant time) {
    return Payloads.encode(Map.of("at", time.toString()));
  }

  private static List<PointId> ids(long from, long to) {
    return LongStream.range(from, to).mapToObj(PointId::num).toList();
  }

  private static UpdateRequest upsert(
      List<PointId> ids, Instant seen, UpdateRequest.UpdateMode mode) {
    Map<String, VectorValue> vectors = Map.of("", new VectorValue.Dense(new float[] {1, 1}));
    var points = ids.stream().map(id -> new Point(id, vectors, seenAt(seen))).toList();
    return new UpdateRequest.Upsert(points, mode, null, null);
  }

  private static UpdateRequest upsert(List<PointId> ids, Instant seen) {
    return upsert(ids, seen, UpdateRequest.UpdateMode.UPSERT);
  }

  private static UpdateRequest renew(List<PointId> ids, Instant seen) {
    return new UpdateRequest.SetPayload(seenAt(seen), new PointSelector.Ids(ids), null, null);
  }

  private static UpdateResult write(TestNode peer, UpdateRequest request) {
    return get(peer.node().points().update("c", request, UpdateFixtures.WAIT));
  }

  private static List<PointId> visible(TestNode peer) {
    var scroll =
        new PointRead.Scroll(
            null, 10_000, null, PayloadSelector.NONE, VectorSelector.NONE, null, null);
    return get(peer.node().points().read("c", scroll, ReadOptions.DEFAULT)).points().stream()
        .map(PointRecord::id)
        .toList();
  }

  private static long stored(TestNode peer) {
    return get(peer.node().collections().info("c")).pointsCount();
  }

  private void runDeletion() {
    peers.forEach(peer -> peer.node().dataPlane().expiredPoints.runRound());
  }

  private void awaitStored(long points) {
    Polling.await(() -> {
      runDeletion();
      return peers.stream().allMatch(peer -> stored(peer) == points);
    });
  }

  private void awaitActive() {
    Polling.await(() ->
        peers.stream()
            .map(peer -> peer.node().catalog().resolve("c").orElseThrow())
            .flatMap(entry -> entry.shards().values().stream())
            .flatMap(replicas -> replicas.values().stream())
            .allMatch(ReplicaState.ACTIVE::equals));
  }

  @Test
  void pointsVanishOnTimeAndAreDeletedLaterAlsoAfterARestart() {
    var peer = startAlone();
    write(peer, upsert(ids(0, 5000), START));
    now.set(START.plus(HOUR).minusMillis(1));
    assertThat(visible(peer)).hasSize(5000);
    write(peer, renew(ids(0, 10), now.get()));

    now.set(START.plus(HOUR));
    assertThat(visible(peer)).isEqualTo(ids(0, 10));
    close(peer);
    var restarted = start(1, peer.port(), now::get);
    get(restarted.node().loaded());
    assertThat(visible(restarted)).isEqualTo(ids(0, 10));
    runDeletion();
    assertThat(stored(restarted)).isEqualTo(5000);

    now.set(START.plus(HOUR).plusSeconds(30));
    awaitStored(10);
    runDeletion(); // waits for a round that the timer has started
    assertThat(instruments.counted(DELETED)).isEqualTo(4990);
    configure("sampo_expiry", Map.of());
    assertThat(visible(restarted)).isEqualTo(ids(0, 10));
  }

  @Test
  void updatesTreatAnExpiredPointAsMissing() {
    var peer = startAlone();
    write(peer, upsert(ids(0, 3), START.minus(HOUR)));
    write(peer, upsert(ids(3, 4), START));
    var first = new PointSelector.Ids(ids(0, 1));
    var vectors = new PointVectors(PointId.num(0), Map.of("", new VectorValue.Dense(new float[2])));

    for (var edit :
        List.of(
            renew(ids(0, 4), START.plus(HOUR)),
            new UpdateRequest.SetPayload(seenAt(START), first, JsonPath.of("at"), null),
            new UpdateRequest.OverwritePayload(Payload.EMPTY, first, null),
            new UpdateRequest.DeletePayload(List.of(JsonPath.of("at")), first, null),
            new UpdateRequest.ClearPayload(first, null),
            new UpdateRequest.UpdateVectors(List.of(vectors), null, null),
            new UpdateRequest.DeleteVectors(ids(0, 1), null, List.of(""), null))) {
      assertThatThrownBy(() -> write(peer, edit)).hasMessageContaining("No point with id 0");
      assertThat(visible(peer)).as(edit.toString()).isEqualTo(ids(3, 4));
    }
    var all = new PointSelector.Matching(Filter.ALL);
    assertThat(write(peer, new UpdateRequest.ClearPayload(all, null)).changed()).isOne();
    assertThat(
            write(peer, upsert(ids(1, 2), START, UpdateRequest.UpdateMode.UPDATE_ONLY)).changed())
        .isZero();
    assertThat(
            write(peer, upsert(ids(2, 4), START, UpdateRequest.UpdateMode.INSERT_ONLY)).changed())
        .isOne();
    assertThat(visible(peer)).isEqualTo(ids(2, 4));
  }

  /** Point 0 has expired, and point 1 has not. */
  @Test
  void deletionsByFilterReachExpiredPointsAndReviveNone() {
    var peer = startAlone();
    var all = new PointSelector.Matching(Filter.ALL);
    var at = Map.of("at", START.minus(HOUR).toString());
    var meta = Map.of("at", START.minus(HOUR).toString(), "mail", "m");
    Function<String, UpdateRequest> deleteKey =
        key -> new UpdateRequest.DeletePayload(List.of(JsonPath.of(key)), all, null);
    Map<UpdateRequest, Map<String, ?>> payloadLeft =
        Map.of(
            deleteKey.apply("user"),
            Map.of("meta", meta),
            deleteKey.apply("meta.mail"),
            Map.of("user", "u", "meta", at),
            deleteKey.apply("meta.at"),
            Map.of("user", "u", "meta", meta),
            deleteKey.apply("meta"),
            Map.of("user", "u", "meta", at),
            new UpdateRequest.ClearPayload(all, null),
            Map.of("meta", at));

    payloadLeft.forEach((deletion, left) ->
        assertThat(expiredPointAfter(peer, deletion))
            .as(deletion.toString())
            .map(point -> (Object) Payloads.decode(requireNonNull(point.payload())))
            .contains(left));
    var vectors = new UpdateRequest.DeleteVectors(null, Filter.ALL, List.of(""), null);
    assertThat(expiredPointAfter(peer, vectors).orElseThrow().vectors()).isEmpty();
    assertThat(expiredPointAfter(peer, new UpdateRequest.Delete(all, null))).isEmpty();
  }

  /** Runs a deletion that matches both points, and returns point 0 once it no longer expires. */
  private Optional<PointRecord> expiredPointAfter(TestNode peer, UpdateRequest deletion) {
    configure("sampo_expiry", Map.of("field", "meta.at", "after_sec", HOUR.toSeconds()));
    write(peer, upsert(ids(0, 2), START));
    for (int id = 0; id < 2; id++) {
      var meta = Map.of("at", (id == 0 ? START.minus(HOUR) : START).toString(), "mail", "m");
      var payload = Payloads.encode(Map.of("user", "u", "meta", meta));
      write(
          peer,
          new UpdateRequest.OverwritePayload(
              payload, new PointSelector.Ids(ids(id, id + 1)), null));
    }
    var read = new PointRead.Retrieve(ids(0, 2), PayloadSelector.ALL, VectorSelector.ALL, null);
    Supplier<List<PointRecord>> points =
        () -> get(peer.node().points().read("c", read, ReadOptions.DEFAULT));
    var before = points.get();

    assertThat(write(peer, deletion).changed()).isOne();

    assertThat(points.get()).doesNotContainAnyElementsOf(before);
    assertThat(visible(peer)).doesNotContain(PointId.num(0));
    configure("sampo_expiry", Map.of());
    return points.get().stream().filter(point -> point.id().equals(PointId.num(0))).findFirst();
  }

  /**
   * The highest peer, whose clock is a year ahead, leads the shards and so deletes their points.
   */
  @Test
  @Tag("extended")
  void wrongClockOutageAndReshardingNeitherLoseNorRevivePoints() {
    var first = start(1, FreePortAllocator.next(), clockAhead(Duration.ZERO));
    var second = start(2, FreePortAllocator.next(), clockAhead(Duration.ZERO));
    var wrong = start(3, FreePortAllocator.next(), clockAhead(Duration.ofDays(365)));
    Polling.await(() -> wrong.node().metadataPlane().peers().clockSkews().size() == 2);
    first.create(1, 3, null);
    expireAfter(HOUR);
    write(first, upsert(ids(0, 50), START));
    write(first, upsert(ids(50, 100), LONG_AGO));
    peers.forEach(peer -> assertThat(visible(peer)).isEqualTo(ids(0, 50)));
    awaitStored(50);
    write(wrong, renew(ids(0, 50), START.plusSeconds(1)));

    first.awaitVoters();
    close(second);
    Polling.await(() -> !wrong.node().metadataPlane().peers().allows(PeerUse.CALL, second.id()));
    write(first, upsert(ids(100, 150), LONG_AGO));
    runDeletion();
    assertThat(stored(wrong)).as("a replica may hold renewals").isEqualTo(100);
    start(2, second.port(), clockAhead(Duration.ZERO));
    awaitActive();
    awaitStored(50);

    configure("sampo_consistency", "linearizable");
    write(first, upsert(ids(150, 200), LONG_AGO));
    var collections = first.node().collections();
    get(collections.reshard("c", ReshardingControlRequest.Start.to(2, null), PATIENCE));
    var finished = new ReshardingControlRequest.Await(ReshardingControlRequest.Step.FINISHED, null);
    get(collections.reshard("c", finished, PATIENCE));
    awaitCatalogs();
    peers.forEach(peer -> assertThat(visible(peer)).isEqualTo(ids(0, 50)));
    write(first, upsert(ids(200, 250), LONG_AGO));
    awaitStored(50);

    configure("sampo_expiry", Map.of());
    peers.forEach(peer -> assertThat(visible(peer)).isEqualTo(ids(0, 50)));
    assertThat(peers.stream().map(peer -> get(peer.node().cluster().digests("c"))).distinct())
        .hasSize(1);
  }

  @Test
  void renewalThatOnlyAnotherReplicaHasPreventsTheDeletion() {
    var first = start(1, FreePortAllocator.next(), clockAhead(Duration.ZERO));
    var second = start(2, FreePortAllocator.next(), clockAhead(Duration.ZERO));
    first.create(1, 2, null);
    write(first, upsert(ids(0, 20), LONG_AGO));
    // An elected leader does not reconcile with the other replica again.
    write(first, upsert(ids(20, 21), LONG_AGO, UpdateRequest.UpdateMode.INSERT_ONLY));
    awaitCatalogs();
    var entry = first.node().catalog().resolve("c").orElseThrow();
    var id = entry.replica(new ShardId(0));
    var leader = entry.epochsOf(id.shard()).leader() == first.id().value() ? first : second;
    var other = leader.id().equals(first.id()) ? second : first;
    var replica = other.node().dataPlane().registry.find(id).orElseThrow();
    var stamp = new Stamp(other.id(), 1, 1, get(replica.log().fsmState()).latestHlt() + 1);
    var renewal = new UpdateOperation.SetPayload(ids(0, 10), seenAt(START), null);
    get(
        replica
            .writes()
            .submit(new ReplicaWriteRequest.Copied(stamp, renewal), true, WriteTerms.NONE)
            .here()
            .applied());

    expireAfter(HOUR);
    Polling.await(() -> {
      runDeletion();
      return stored(leader) < 21;
    });

    peers.forEach(peer -> assertThat(visible(peer)).isEqualTo(ids(0, 10)));
  }
}
