package io.sampo.cluster.peer;

import static io.sampo.cluster.peer.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.api.access.Rights;
import io.sampo.cluster.api.collections.CollectionsApi;
import io.sampo.cluster.api.collections.NewShardKey;
import io.sampo.cluster.api.collections.ReshardingControlRequest;
import io.sampo.cluster.api.places.Place;
import io.sampo.cluster.api.points.GroupRequest;
import io.sampo.cluster.api.points.MissingShards;
import io.sampo.cluster.api.points.PointRead;
import io.sampo.cluster.api.points.Query;
import io.sampo.cluster.api.points.QueryBatchRequest;
import io.sampo.cluster.api.points.QueryRequest;
import io.sampo.cluster.api.points.ReadOptions;
import io.sampo.cluster.api.points.RequestContext;
import io.sampo.cluster.api.points.RequestHeaders;
import io.sampo.cluster.api.points.UpdateFixtures;
import io.sampo.cluster.api.points.VectorInput;
import io.sampo.cluster.control.ring.HashRing;
import io.sampo.storage.model.Expression;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.OrderBy;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.Profile;
import io.sampo.storage.model.ProfileDetail;
import io.sampo.storage.model.ProfileStep;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.model.SearchParams;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.model.ShardKeySelector;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.VectorSelector;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.payload.Payloads;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.schema.ShardingMethod;
import io.sampo.storage.shard.InMemoryHardwareUsageCounter;
import io.sampo.storage.shard.ProfileRecorder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Searches of many shards on two peers must return what one shard would. */
class ShardedSearchTest {
  private static final int SHARDS = 12;
  private static final int POINTS = 1_200;
  private static final List<TestNode> PEERS = new ArrayList<>();

  private static final HashRing RING =
      HashRing.of(IntStream.range(0, SHARDS).mapToObj(ShardId::new).toList());

  /** Queries at which all shards are alike, and at which only two of them have points. */
  private static final int EVEN = 0;

  private static final int CORRELATED = -1_000;

  @BeforeAll
  static void start(@TempDir Path folder) throws IOException {
    TestNode.startAll(folder, 2, PEERS);
  }

  @AfterAll
  static void stop() {
    PEERS.reversed().forEach(TestNode::close);
  }

  @AfterEach
  void deleteCollection() {
    get(collections().delete("c", TestNode.PATIENCE));
  }

  private static CollectionsApi collections() {
    return PEERS.getFirst().node().collections();
  }

  /** About eight points share a position. Half of the points of two shards lie far away. */
  private static int position(long id) {
    boolean isFar = id % 2 == 0 && RING.owner(PointId.num(id)).value() < 2;
    return (int) (isFar ? CORRELATED + id / 100 : id / 8);
  }

  private static Payload payload(long id) {
    return Payloads.encode(Map.of("n", id, "group", id / 16));
  }

  private static VectorValue vector(int position) {
    return new VectorValue.Dense(new float[] {(float) position, 0});
  }

  private static void upsert(LongStream ids, @Nullable ShardKey key) {
    var points =
        ids.mapToObj(
                id -> new Point(PointId.num(id), Map.of("", vector(position(id))), payload(id)))
            .toList();
    var keys = key == null ? null : new ShardKeySelector(List.of(key), null);
    get(
        PEERS
            .getFirst()
            .node()
            .points()
            .update(
                "c",
                new UpdateRequest.Upsert(points, UpdateRequest.UpdateMode.UPSERT, null, keys),
                UpdateFixtures.WAIT));
  }

  private static void create(int replicas) {
    PEERS.getFirst().create(SHARDS, replicas, null);
    upsert(LongStream.range(0, POINTS), null);
  }

  private static QueryRequest query(
      List<QueryRequest.Prefetch> prefetch, int at, int limit, int offset) {
    return query(prefetch, new Query.Nearest(input(at), null), limit, offset);
  }

  private static VectorInput input(int at) {
    return new VectorInput.Raw(vector(at));
  }

  private static QueryRequest query(
      List<QueryRequest.Prefetch> prefetch, Query query, int limit, int offset) {
    return new QueryRequest(
        prefetch,
        query,
        "",
        null,
        SearchParams.DEFAULT,
        null,
        limit,
        offset,
        PayloadSelector.ALL,
        VectorSelector.NONE,
        null,
        null,
        false);
  }

  private static <R> R read(PointRead<R> request, ReadOptions options) {
    return get(PEERS.getFirst().node().points().read("c", request, options));
  }

  private static void assertNearest(List<ScoredPoint> hits, int at, int limit, int offset) {
    var expected =
        LongStream.range(0, POINTS)
            .boxed()
            .sorted(Comparator.comparingInt(id -> Math.abs(position(id) - at)))
            .skip(offset)
            .limit(limit)
            .toList();
    assertThat(hits)
        .as("at %d, limit %d, offset %d", at, limit, offset)
        .map(ScoredPoint::id)
        .isEqualTo(expected.stream().map(PointId::num).toList());
    assertThat(hits)
        .map(hit -> Objects.requireNonNull(hit.payload()).cbor())
        .containsExactlyElementsOf(expected.stream().map(id -> payload(id).cbor()).toList());
  }

  private static void assertAllPages(ReadOptions options) {
    for (int at : List.of(EVEN, CORRELATED, 70)) {
      for (int limit : List.of(1, 10, 100, 2 * POINTS)) {
        for (int offset : List.of(0, 3, 150)) {
          assertNearest(read(query(List.of(), at, limit, offset), options), at, limit, offset);
        }
      }
    }
  }

  private static List<Profile.Step> explain(int at, int limit) {
    var recorder = new ProfileRecorder("test", PEERS.getFirst().id(), ProfileStep.Level.DETAILED);
    var context =
        new RequestContext(
            Rights.ALL,
            RequestHeaders.NONE,
            Reservation.UNLIMITED,
            null,
            recorder.root(),
            null,
            Place.NONE);
    assertNearest(
        read(query(List.of(), at, limit, 0), new ReadOptions(null, null, context)), at, limit, 0);
    return recorder.snapshot().root().all();
  }

  private static List<Long> shardLimits(List<Profile.Step> steps) {
    return steps.stream()
        .filter(step -> "nearest".equals(step.details().get(ProfileDetail.READ)))
        .map(step -> step.number(ProfileDetail.LIMIT))
        .toList();
  }

  @Test
  void pagesBatchesPrefetchesAndGroupsAreExact() {
    create(1);

    assertAllPages(ReadOptions.DEFAULT);
    assertAllPages(ReadOptions.DEFAULT.partial(new MissingShards()));
    assertAllPages(
        new ReadOptions(
            null, null, RequestContext.INTERNAL.chargedTo(new InMemoryHardwareUsageCounter())));

    var places = IntStream.range(0, 40).map(i -> i % 5 == 0 ? CORRELATED : 3 * i).boxed().toList();
    var batch =
        new QueryBatchRequest(places.stream().map(at -> query(List.of(), at, 10, 0)).toList());
    var results = read(batch, ReadOptions.DEFAULT).items();
    IntStream.range(0, places.size())
        .forEach(i -> assertNearest(results.get(i).hits(), places.get(i), 10, 0));

    var prefetches =
        Stream.of(EVEN, CORRELATED).map(at -> query(List.of(), at, 50, 0).root()).toList();
    for (int at : List.of(EVEN, CORRELATED)) {
      assertNearest(read(query(prefetches, at, 45, 5), ReadOptions.DEFAULT), at, 45, 5);
    }

    var groups = new GroupRequest(query(List.of(), EVEN, 5, 0), JsonPath.of("group"), 3, null);
    assertThat(read(groups, ReadOptions.DEFAULT).items())
        .map(group -> group.hits().stream().map(ScoredPoint::score).toList())
        .isEqualTo(
            Stream.of(0f, 2f, 4f, 6f, 8f).map(score -> List.of(score, score, score)).toList());
  }

  @Test
  void everyKindOfQueryOrdersItsTiesByIdOnEveryPage() {
    create(1);
    var group = JsonPath.of("group");
    var schema = FieldSchema.of(FieldSchema.FieldType.INTEGER);
    get(collections().createFieldIndex("c", group, schema, UpdateFixtures.WAIT.write()));
    var random = new Random(Long.getLong("seed", 1));
    var pair = List.of(new Query.ContextPair(input(90), input(10)));
    var prefetches = Stream.of(EVEN, 70).map(at -> query(List.of(), at, 60, 0).root()).toList();
    // Is 0.0 in some groups, and -0.0 in the others.
    var zero =
        new Expression.Mult(
            List.of(
                new Expression.Sum(
                    List.of(new Expression.Variable("group"), new Expression.Constant(-2.5f))),
                new Expression.Constant(0)));
    for (var query :
        List.of(
            new Query.Recommend(
                List.of(input(20), input(40)), List.of(), Query.Strategy.BEST_SCORE),
            new Query.Recommend(List.of(input(20)), List.of(), Query.Strategy.SUM_SCORES),
            new Query.Discover(input(60), pair),
            new Query.Context(pair),
            new Query.Ordered(new OrderBy(group, OrderBy.Direction.DESC, null)),
            new Query.Fuse(Query.Fusion.RRF),
            new Query.Fuse(Query.Fusion.DBSF),
            new Query.Formula(zero, Map.of()))) {
      var inner =
          query instanceof Query.Fuse || query instanceof Query.Formula
              ? prefetches
              : List.<QueryRequest.Prefetch>of();
      var paged = new ArrayList<ScoredPoint>();
      while (paged.size() < 80) {
        paged.addAll(
            read(query(inner, query, 1 + random.nextInt(20), paged.size()), ReadOptions.DEFAULT));
      }
      var whole = read(query(inner, query, paged.size(), 0), ReadOptions.DEFAULT);
      assertThat(paged)
          .as("%s", query)
          .map(ScoredPoint::id)
          .isEqualTo(whole.stream().map(ScoredPoint::id).toList());
      assertTiesDescend(query, paged);
      if (!(query instanceof Query.Ordered)) {
        var groups = new GroupRequest(query(inner, query, 4, 0), group, 10, null);
        var found = read(groups, ReadOptions.DEFAULT).items();
        assertTiesDescend(
            query, found.stream().flatMap(one -> one.hits().stream().limit(1)).toList());
        found.forEach(one -> assertTiesDescend(query, one.hits()));
      }
    }
  }

  private static void assertTiesDescend(Query query, List<ScoredPoint> hits) {
    for (int i = 1; i < hits.size(); i++) {
      if (hits.get(i - 1).score() == hits.get(i).score()) {
        assertThat(hits.get(i - 1).id()).as("%s", query).isGreaterThan(hits.get(i).id());
      }
    }
  }

  @Test
  void theProfileShowsSmallLimitsAndSecondRounds() {
    create(1);

    assertThat(shardLimits(explain(EVEN, 100))).hasSize(SHARDS).allMatch(limit -> limit < 25);
    assertThat(shardLimits(explain(CORRELATED, 100))).hasSize(SHARDS + 2).endsWith(100L, 100L);
  }

  /** The other peer's shards can prune each other's hits only if they arrive in one message. */
  @Test
  void theShardsOfEachPeerReturnOnlyHitsThatBeatThoseBeforeThem() {
    create(1);

    var segments =
        explain(CORRELATED, 3).stream().filter(step -> step.name().equals("segment")).toList();

    for (var peer : PEERS) {
      assertThat(segments)
          .filteredOn(step -> step.peer().equals(peer.id()))
          .filteredOn(step -> step.number(ProfileDetail.HITS) == 0)
          .hasSizeGreaterThanOrEqualTo(3);
    }
  }

  @Test
  void reconciledReplicasGiveTheSameHits() {
    create(2);

    assertAllPages(
        new ReadOptions(new ReadOptions.Consistency.Factor(2), null, RequestContext.INTERNAL));
  }

  @Test
  void allHitsMayBeInOneShardKey() {
    PEERS.getFirst().create(1, 1, ShardingMethod.CUSTOM);
    for (int part = 0; part < 3; part++) {
      var key = new ShardKey.Name("k" + part);
      get(
          collections()
              .createShardKey("c", new NewShardKey(key, part == 1 ? 4 : 1, 1, null, null), null));
      upsert(LongStream.range(part * POINTS / 3, (part + 1) * POINTS / 3), key);
    }

    assertAllPages(ReadOptions.DEFAULT);
    var limits = shardLimits(explain(75, 100));
    assertThat(limits).hasSize(6).filteredOn(limit -> limit == 100).hasSize(2);
  }

  @Test
  void hitsAreExactThroughoutAResharding() {
    create(1);
    get(collections().reshard("c", ReshardingControlRequest.Start.to(9, null), TestNode.PATIENCE));
    var finish = new ReshardingControlRequest.Await(ReshardingControlRequest.Step.FINISHED, null);
    var finished = collections().reshard("c", finish, TestNode.PATIENCE).toCompletableFuture();

    Polling.await(() -> {
      boolean isLast = finished.isDone();
      for (int at : List.of(EVEN, CORRELATED)) {
        assertNearest(read(query(List.of(), at, 30, 3), ReadOptions.DEFAULT), at, 30, 3);
      }
      return isLast;
    });

    assertThat(finished).isCompleted();
    assertThat(shardLimits(explain(70, 100))).hasSize(9);
  }
}
