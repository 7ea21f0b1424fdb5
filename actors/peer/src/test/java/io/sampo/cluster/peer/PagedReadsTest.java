package io.sampo.cluster.peer;

import static io.sampo.cluster.peer.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.api.access.Rights;
import io.sampo.cluster.api.collections.AliasAction;
import io.sampo.cluster.api.places.Place;
import io.sampo.cluster.api.points.GroupRequest;
import io.sampo.cluster.api.points.PointRead;
import io.sampo.cluster.api.points.PointsApi;
import io.sampo.cluster.api.points.Query;
import io.sampo.cluster.api.points.QueryBatchRequest;
import io.sampo.cluster.api.points.QueryRequest;
import io.sampo.cluster.api.points.QueryResult;
import io.sampo.cluster.api.points.ReadOptions;
import io.sampo.cluster.api.points.RequestContext;
import io.sampo.cluster.api.points.RequestHeaders;
import io.sampo.cluster.api.points.ResultPage;
import io.sampo.cluster.api.points.UpdateFixtures;
import io.sampo.cluster.api.points.VectorInput;
import io.sampo.shard.model.WriteOptions;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.OrderBy;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.ProfileStep;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.model.SearchParams;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.VectorSelector;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.payload.Payloads;
import io.sampo.storage.schema.FieldSchema;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads whose results exceed their memory budget, from shards on two peers. */
class PagedReadsTest {
  private static final int POINTS = 300;
  private static final String TEXT = "x".repeat(100_000);
  private static final int ALL = Integer.MAX_VALUE;
  private static final List<Long> IDS = LongStream.range(0, POINTS).boxed().toList();
  private static final Query NEAREST =
      new Query.Nearest(new VectorInput.Raw(new VectorValue.Dense(new float[] {0, 0})), null);
  private static final List<TestNode> PEERS = new ArrayList<>();

  private final MemoryBudget budget = new MemoryBudget(20 << 20, Duration.ZERO);

  @BeforeAll
  static void start(@TempDir Path folder) throws IOException {
    TestNode.startAll(folder, 2, PEERS);
    PEERS.getFirst().create(2, 1, null);
    var wait = UpdateFixtures.options(true, WriteOptions.Ordering.WEAK);
    for (int first = 0; first < POINTS; first += 50) {
      var batch = LongStream.range(first, first + 50).mapToObj(PagedReadsTest::point).toList();
      get(
          points()
              .update(
                  "c",
                  new UpdateRequest.Upsert(batch, UpdateRequest.UpdateMode.UPSERT, null, null),
                  wait));
    }
    get(
        PEERS
            .getFirst()
            .node()
            .collections()
            .createFieldIndex(
                "c",
                JsonPath.of("n"),
                FieldSchema.of(FieldSchema.FieldType.INTEGER),
                wait.write()));
  }

  @AfterAll
  static void stop() {
    PEERS.reversed().forEach(TestNode::close);
  }

  /** Point 7 is larger than a page. */
  private static Point point(long id) {
    return new Point(
        PointId.num(id),
        Map.of("", new VectorValue.Dense(new float[] {(float) id, 0})),
        Payloads.encode(
            Map.of("n", id, "group", id / 25, "text", id == 7 ? TEXT.repeat(12) : TEXT)));
  }

  private static PointsApi points() {
    return PEERS.getFirst().node().points();
  }

  private ReadOptions options() {
    return options(Duration.ofSeconds(Long.MAX_VALUE), budget);
  }

  private static ReadOptions options(@Nullable Duration timeout, MemoryBudget budget) {
    var memory = budget.open(MemoryBudget.Use.REQUEST);
    return new ReadOptions(
        null,
        timeout,
        new RequestContext(
            Rights.ALL, RequestHeaders.NONE, memory, null, ProfileStep.NONE, null, Place.NONE));
  }

  private static QueryRequest query(
      List<QueryRequest.Prefetch> prefetch,
      @Nullable Query query,
      int limit,
      int offset,
      PayloadSelector payload,
      QueryRequest.@Nullable LookupLocation lookup) {
    return new QueryRequest(
        prefetch,
        query,
        "",
        null,
        SearchParams.DEFAULT,
        null,
        limit,
        offset,
        payload,
        VectorSelector.NONE,
        lookup,
        null,
        false);
  }

  private static QueryRequest nearest(int limit, PayloadSelector payload) {
    return query(List.of(), NEAREST, limit, 0, payload, null);
  }

  private static QueryRequest.Prefetch prefetch(@Nullable Query query, int limit) {
    return new QueryRequest.Prefetch(
        List.of(), query, "", null, SearchParams.DEFAULT, null, limit, null);
  }

  /** Returns the point's id, after asserting that its payload matches that id. */
  private static long id(PointRecord point) {
    long id = ((PointId.Num) point.id()).value();
    assertThat(
            Arrays.equals(
                Objects.requireNonNull(point.payload()).cbor(), point(id).payload().cbor()))
        .isTrue();
    return id;
  }

  private static List<Long> ids(List<ScoredPoint> hits) {
    return hits.stream().map(hit -> id(hit.toRecord())).toList();
  }

  private static <T> void consume(CompletionStage<ResultPage<T>> pages, Consumer<T> consumer) {
    get(pages.thenCompose(first -> first.forEach(consumer)));
  }

  @Test
  void aQueryIsStreamed() {
    var found = new ArrayList<Long>();

    consume(
        points().readPages("c", nearest(ALL, PayloadSelector.ALL), options()),
        hits -> found.addAll(ids(hits)));

    assertThat(found).isEqualTo(IDS);
  }

  @Test
  void aScrollInStepsStaysWithItsCollectionWhenTheAliasMoves() {
    var collections = PEERS.getFirst().node().collections();
    get(collections.create("many", TestNode.forkRequest(1, Map.of()), null));
    var many =
        LongStream.range(1000, 1600)
            .mapToObj(id -> new Point(PointId.num(id), Map.of(), Payload.EMPTY))
            .toList();
    var upsert = new UpdateRequest.Upsert(many, UpdateRequest.UpdateMode.UPSERT, null, null);
    get(points().update("many", upsert, UpdateFixtures.WAIT));
    get(collections.changeAliases(List.of(new AliasAction.Create("many", "live")), null));
    var scroll =
        new PointRead.Scroll(
            null, ALL, null, PayloadSelector.NONE, VectorSelector.NONE, null, null);
    var first = points().readPages("live", scroll, options());
    assertThat(get(first).content().points()).hasSizeLessThan(many.size());

    get(collections.changeAliases(List.of(new AliasAction.Create("c", "live")), null));

    var found = new ArrayList<PointRecord>();
    consume(first, page -> found.addAll(page.points()));
    assertThat(found).map(PointRecord::id).isEqualTo(many.stream().map(Point::id).toList());
  }

  @Test
  void aResultThatIsNeededAtOnceIsRejectedIfItCanNeverFit() {
    assertThat(ids(get(points().read("c", nearest(40, PayloadSelector.ALL), options()))))
        .isEqualTo(IDS.subList(0, 40));
    assertThatThrownBy(() ->
            get(
                points()
                    .read(
                        "c",
                        nearest(ALL, PayloadSelector.ALL),
                        options(null, new MemoryBudget(20 << 20, Duration.ZERO)))))
        .hasMessageContaining("Too large");
  }

  @Test
  void aPeerReservesMemoryForALargeFilterOfAnother() {
    var ids = LongStream.range(0, 20_000).mapToObj(PointId::num).collect(Collectors.toSet());
    var count = new PointRead.Count(Filter.must(new Condition.HasId(ids)), true, null);
    assertThat(get(points().read("c", count, options()))).isEqualTo(POINTS);

    var other = PEERS.getLast().memory();
    try (var indexes = other.open(MemoryBudget.Use.INDEX)) {
      indexes.force(other.limitBytes());
      assertThatThrownBy(() -> get(points().read("c", count, options())))
          .hasMessageContaining("Too large");
    }
  }

  @Test
  void hostedShardsOfferTheirIndexMemoryToReads() {
    var peer = PEERS.getFirst();
    var field = JsonPath.of("text");
    var wait = UpdateFixtures.options(true, WriteOptions.Ordering.WEAK);
    var collections = peer.node().collections();

    get(
        collections.createFieldIndex(
            "c", field, FieldSchema.of(FieldSchema.FieldType.KEYWORD), wait.write()));
    long spillableBytes = peer.memory().spiller().spillableBytes();
    get(collections.deleteFieldIndex("c", field, wait.write()));

    assertThat(spillableBytes).isGreaterThan(TEXT.length() / 2);
  }

  @Test
  void retrievedPointsAreStreamedInTheOrderOfTheRequest() {
    var ids = LongStream.range(0, POINTS + 5).mapToObj(PointId::num).toList().reversed();
    var request =
        new PointRead.Retrieve(
            List.<PointId>copyOf(ids), PayloadSelector.ALL, VectorSelector.ALL, null);
    var found = new ArrayList<Long>();

    consume(
        points().readPages("c", request, options()),
        page -> page.forEach(point -> found.add(id(point))));

    assertThat(found).isEqualTo(IDS.reversed());
  }

  @Test
  void anOrderedScrollIsStreamed() {
    var order = new OrderBy(JsonPath.of("n"), OrderBy.Direction.DESC, null);
    var request =
        new PointRead.Scroll(
            null, ALL, null, PayloadSelector.ALL, VectorSelector.NONE, order, null);
    var found = new ArrayList<Long>();

    consume(
        points().readPages("c", request, options()),
        page -> page.points().forEach(point -> found.add(id(point))));

    assertThat(found).isEqualTo(IDS.reversed());
  }

  @Test
  void groupsSpanPagesAndEndWithTheirLookup() {
    var lookup = new GroupRequest.WithLookup("c", PayloadSelector.ALL, VectorSelector.NONE);
    var request =
        new GroupRequest(nearest(ALL, PayloadSelector.ALL), JsonPath.of("group"), ALL, lookup);
    var found = new ArrayList<Long>();
    var lookups = new ArrayList<Long>();

    consume(
        points().readPages("c", request, options()),
        page -> {
          for (var group : page.items()) {
            found.addAll(ids(group.hits()));
            if (!page.continues() || !group.id().equals(page.items().getLast().id())) {
              lookups.add(id(Objects.requireNonNull(group.lookup())));
            }
          }
        });

    assertThat(found).isEqualTo(IDS);
    assertThat(lookups).isEqualTo(IDS.subList(0, POINTS / 25));
  }

  @Test
  void aBatchRunsInWavesAndKeepsItsListsApart() {
    var requests = new ArrayList<>(Collections.nCopies(400, nearest(POINTS, PayloadSelector.NONE)));
    requests.set(1, query(List.of(), NEAREST, ALL, ALL, PayloadSelector.ALL, null));
    requests.set(399, nearest(30, PayloadSelector.ALL));

    var missing = PointId.num(Long.MAX_VALUE);
    requests.set(
        398,
        query(
            List.of(),
            new Query.Nearest(new VectorInput.OfPoint(missing), null),
            1,
            0,
            PayloadSelector.NONE,
            null));
    var batch = new QueryBatchRequest(requests, QueryBatchRequest.OnError.FAIL_QUERY);

    var results =
        get(points()
                .read(
                    "c", batch, new ReadOptions(null, Duration.ofDays(1), RequestContext.INTERNAL)))
            .items();

    var lists = results.stream().map(QueryResult::hits).toList();
    assertThat(results)
        .filteredOn(result -> result.error() != null)
        .containsExactly(results.get(398));

    assertThat(lists).hasSize(400);
    assertThat(lists.get(1)).isEmpty();
    assertThat(lists.subList(2, 398)).allMatch(hits -> hits.size() == POINTS);
    assertThat(ids(lists.getLast())).isEqualTo(IDS.subList(0, 30));
  }

  @Test
  void aPrefetchByIdTakesTheLargestLimit() {
    var request = query(List.of(prefetch(null, ALL)), NEAREST, ALL, 0, PayloadSelector.NONE, null);

    assertThat(get(points().read("c", request, options()))).hasSize(POINTS);
  }

  @Test
  void groupsOverAPrefetchAreFilled() {
    var query = query(List.of(prefetch(NEAREST, 2)), NEAREST, 2, 0, PayloadSelector.ALL, null);

    var groups =
        get(points().read("c", new GroupRequest(query, JsonPath.of("group"), 3, null), options()));

    assertThat(groups.items().stream().map(group -> ids(group.hits())))
        .containsExactly(List.of(0L, 1L, 2L), List.of(25L, 26L, 27L));
  }

  @Test
  void aRandomSampleIgnoresItsOffset() {
    var request = query(List.of(), new Query.Sample(), POINTS, 20, PayloadSelector.NONE, null);

    assertThat(get(points().read("c", request, options()))).hasSize(POINTS);
  }

  @Test
  void rejectsLookupFromAMissingCollectionOrVector() {
    var unused =
        query(
            List.of(),
            NEAREST,
            1,
            0,
            PayloadSelector.NONE,
            new QueryRequest.LookupLocation("none", null, null));
    var byId = new Query.Nearest(new VectorInput.OfPoint(PointId.num(1)), null);
    var unknown =
        query(
            List.of(),
            byId,
            1,
            0,
            PayloadSelector.NONE,
            new QueryRequest.LookupLocation("c", "none", null));

    assertThatThrownBy(() -> get(points().read("c", unused, options())))
        .hasMessageContaining("Not found: Collection none");
    assertThatThrownBy(() -> get(points().read("c", unknown, options())))
        .hasMessageContaining("Wrong input: Not existing vector name error: none");
  }
}
