package io.sampo.cluster.peer;

import static io.sampo.cluster.peer.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.api.collections.ReplicaChangeRequest;
import io.sampo.cluster.api.points.GroupRequest;
import io.sampo.cluster.api.points.MissingShards;
import io.sampo.cluster.api.points.PointRead;
import io.sampo.cluster.api.points.PointsApi;
import io.sampo.cluster.api.points.Query;
import io.sampo.cluster.api.points.QueryBatchRequest;
import io.sampo.cluster.api.points.QueryRequest;
import io.sampo.cluster.api.points.ReadOptions;
import io.sampo.cluster.api.points.RequestContext;
import io.sampo.cluster.api.points.ResultPage;
import io.sampo.cluster.api.points.ScrollPage;
import io.sampo.cluster.api.points.TextScorer;
import io.sampo.cluster.api.points.UpdateFixtures;
import io.sampo.cluster.api.points.VectorInput;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.shard.model.WriteOptions;
import io.sampo.storage.digest.ContentHash;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Expression;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.OrderBy;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.PointSelector;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.model.SearchParams;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.VectorSelector;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.payload.Payloads;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.shard.ViewLostException;
import io.sampo.transfer.model.TransferMethod;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Changes points on three peers between two steps of a read, which must see one version of each.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ReadsBesideWritesTest {
  private static final int POINTS = 72;

  /** No shard can return the content of all its points with their hits. */
  private static final String TEXT = "x".repeat(100_000);

  private static final JsonPath N = JsonPath.of("n");
  private static final Filter ANN =
      Filter.must(Condition.Field.match("owner", new Condition.Match.Keyword("ann")));
  private static final Query NEAREST = new Query.Nearest(new VectorInput.Raw(vector(0)), null);
  private static final ReadOptions UNHURRIED =
      new ReadOptions(null, Duration.ofHours(1), RequestContext.INTERNAL);
  private static final long[] HASHES_OF_ANN =
      LongStream.range(0, POINTS).map(id -> ContentHash.payload(payload(id, "ann"))).toArray();
  private static final List<TestNode> PEERS = new ArrayList<>();

  @BeforeAll
  static void start(@TempDir Path folder) throws IOException {
    TestNode.startAll(folder, 3, PEERS);
    PEERS.getFirst().awaitVoters();
  }

  @AfterAll
  static void stop() {
    PEERS.reversed().forEach(TestNode::close);
  }

  @AfterEach
  void deleteCollection() {
    get(PEERS.getFirst().node().collections().delete("c", TestNode.PATIENCE));
  }

  private static void create(int shards, int replicas) {
    var first = PEERS.getFirst();
    first.create(shards, replicas, null);
    var integer = FieldSchema.of(FieldSchema.FieldType.INTEGER);
    get(first.node().collections().createFieldIndex("c", N, integer, WriteOptions.WAIT));
    writeAll("ann");
  }

  private static PointsApi points() {
    return PEERS.getFirst().node().points();
  }

  private static VectorValue vector(long position) {
    return new VectorValue.Dense(new float[] {(float) position, 0});
  }

  private static Payload payload(long id, String owner) {
    return Payloads.encode(Map.of("n", id, "owner", owner, "text", TEXT));
  }

  private static void writeAll(String owner) {
    var all =
        LongStream.range(0, POINTS)
            .mapToObj(id -> new Point(PointId.num(id), Map.of("", vector(id)), payload(id, owner)))
            .toList();
    var upsert = new UpdateRequest.Upsert(all, UpdateRequest.UpdateMode.UPSERT, null, null);
    get(points().update("c", upsert, UpdateFixtures.WAIT));
  }

  /** Gives all points to Bob, and deletes every third one. */
  private static void changeAll() {
    writeAll("bob");
    var ids = LongStream.range(0, POINTS / 3).<PointId>mapToObj(i -> PointId.num(3 * i)).toList();
    get(
        points()
            .update(
                "c",
                new UpdateRequest.Delete(new PointSelector.Ids(ids), null),
                UpdateFixtures.WAIT));
  }

  private static QueryRequest query(@Nullable Query query, QueryRequest... prefetches) {
    return new QueryRequest(
        Stream.of(prefetches).map(QueryRequest::root).toList(),
        query,
        "",
        ANN,
        SearchParams.DEFAULT,
        null,
        POINTS,
        0,
        PayloadSelector.ALL,
        VectorSelector.NONE,
        null,
        null,
        false);
  }

  private static List<PointRecord> records(List<ScoredPoint> hits) {
    return hits.stream().map(ScoredPoint::toRecord).toList();
  }

  /** A streamed read whose first page has been loaded. */
  private record Started(String name, ResultPage<List<PointRecord>> first) {
    static <R> Started of(
        String name,
        PointRead<R> read,
        ReadOptions options,
        Function<R, List<PointRecord>> points) {
      var first = get(points().readPages("c", read, options)).map(points);
      assertThat(first.next()).as("the second page of %s", name).isNotNull();
      return new Started(name, first);
    }

    void assertHasAllOfAnn() {
      var found = new ArrayList<PointRecord>();
      get(first.forEach(found::addAll));
      assertAllOfAnn(name, found);
    }
  }

  private static void assertAllOfAnn(String name, List<PointRecord> found) {
    assertThat(found)
        .as(name)
        .filteredOn(point ->
            ContentHash.payload(Objects.requireNonNull(point.payload()))
                == HASHES_OF_ANN[Math.toIntExact(((PointId.Num) point.id()).value())])
        .map(PointRecord::id)
        .hasSameSizeAs(found)
        .containsExactlyInAnyOrderElementsOf(
            LongStream.range(0, POINTS).mapToObj(PointId::num).toList());
  }

  private static List<Started> startEveryKind(ReadOptions options) {
    var byN = new OrderBy(N, OrderBy.Direction.DESC, null);
    var queries =
        Map.of(
            "nearest", query(NEAREST),
            "by id", query(null),
            "order_by", query(new Query.Ordered(byN)),
            "sample", query(new Query.Sample()),
            "rescore", query(NEAREST, query(null)),
            "fusion",
                query(new Query.Rrf(null, null), query(NEAREST), query(new Query.Ordered(byN))),
            "formula",
                query(new Query.Formula(new Expression.Constant(1), Map.of()), query(NEAREST)));
    var started = new ArrayList<Started>();
    queries.forEach((name, query) ->
        started.add(Started.of(name, query, options, ReadsBesideWritesTest::records)));
    for (var order : Arrays.asList(null, byN)) {
      var scroll =
          new PointRead.Scroll(
              null, POINTS, ANN, PayloadSelector.ALL, VectorSelector.NONE, order, null);
      started.add(Started.of("scroll by " + order, scroll, options, ScrollPage::points));
    }
    started.add(
        Started.of(
            "batch",
            new QueryBatchRequest(List.of(query(NEAREST))),
            options,
            page -> records(page.items().getFirst().hits())));
    started.add(
        Started.of(
            "groups",
            new GroupRequest(query(NEAREST), N, 1, null),
            options,
            page ->
                page.items().stream().flatMap(group -> records(group.hits()).stream()).toList()));
    return started;
  }

  @ParameterizedTest
  @Tag("extended")
  @ValueSource(ints = {1, 2})
  @Order(1)
  void laterPagesHaveTheVersionsThatMatchedTheFilter(int replicas) {
    create(3, replicas);
    var consistency = replicas == 1 ? null : new ReadOptions.Consistency.Factor(replicas);
    var options = new ReadOptions(consistency, null, RequestContext.INTERNAL);
    var reads = new ArrayList<>(startEveryKind(options));
    reads.add(
        Started.of(
            "partial",
            query(NEAREST),
            options.partial(new MissingShards()),
            ReadsBesideWritesTest::records));

    changeAll();

    reads.forEach(Started::assertHasAllOfAnn);
  }

  @Test
  @Order(2)
  void pointsThatChangeDuringARerankingAreReturnedAsTheyWereRanked() {
    create(3, 1);

    assertAllOfAnn("rerank", rerankDuring(ReadsBesideWritesTest::changeAll));
  }

  /** Runs a query that waits between its ranking and its loading until {@code event} is over. */
  private static List<PointRecord> rerankDuring(Runnable event) {
    var ranked = new CompletableFuture<Void>();
    var over = new CompletableFuture<Void>();
    TextScorer waiting =
        (texts, _) -> {
          ranked.complete(null);
          return over.thenApply(_ -> new float[texts.size()]);
        };
    var reranked = query(new Query.Rerank(List.of(JsonPath.of("owner")), waiting), query(NEAREST));
    var hits = points().read("c", reranked, UNHURRIED);
    get(ranked);
    event.run();
    over.complete(null);
    return records(get(hits));
  }

  @Test
  @Order(3)
  void laterPagesComeFromAReplicaThatHasMovedAway() {
    create(3, 1);
    var reads = startEveryKind(ReadOptions.DEFAULT);
    var source = PEERS.getLast();

    moveShards(source, PEERS.get(1));
    Polling.await(() -> source.node().dataPlane().registry.all().isEmpty());
    changeAll();

    reads.forEach(Started::assertHasAllOfAnn);
  }

  private static void moveShards(TestNode peer, TestNode to) {
    var first = PEERS.getFirst().node();
    Supplier<CollectionEntry> entry =
        () -> first.metadataPlane().metadata().catalog().state().require("c");
    for (var shard : entry.get().shardIds()) {
      if (entry.get().stateAt(peer.id(), shard).isPresent()) {
        var route = new ReplicaChangeRequest.TransferRoute(shard, null, peer.id(), to.id());
        var move = new ReplicaChangeRequest.Transfer(route, false, TransferMethod.STREAM_RECORDS);
        get(first.collections().changeShards("c", move, TestNode.PATIENCE));
        Polling.await(() -> entry.get().stateAt(peer.id(), shard).isEmpty());
      }
    }
  }

  /** Stops a peer for good, and so runs last. */
  @Test
  @Order(4)
  void readsFailOverBetweenTheirSteps() {
    create(3, 1);
    var streamed = startEveryKind(ReadOptions.DEFAULT);
    var outdated =
        Started.of("outdated", query(NEAREST), ReadOptions.DEFAULT, ReadsBesideWritesTest::records);

    assertAllOfAnn(
        "rerank",
        rerankDuring(() -> {
          moveShards(PEERS.getLast(), PEERS.get(1));
          PEERS.removeLast().close();
        }));
    streamed.forEach(Started::assertHasAllOfAnn);

    writeAll("bob");
    assertThatThrownBy(() -> get(outdated.first().forEach(_ -> {})))
        .hasCauseInstanceOf(ViewLostException.class);
  }
}
