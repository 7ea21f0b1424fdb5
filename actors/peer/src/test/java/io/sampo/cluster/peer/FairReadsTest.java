package io.sampo.cluster.peer;

import static io.sampo.cluster.peer.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.api.access.Rights;
import io.sampo.cluster.api.collections.NewShardKey;
import io.sampo.cluster.api.places.Place;
import io.sampo.cluster.api.points.FacetRequest;
import io.sampo.cluster.api.points.GroupRequest;
import io.sampo.cluster.api.points.MatrixRequest;
import io.sampo.cluster.api.points.PointRead;
import io.sampo.cluster.api.points.Query;
import io.sampo.cluster.api.points.QueryBatchRequest;
import io.sampo.cluster.api.points.QueryRequest;
import io.sampo.cluster.api.points.ReadOptions;
import io.sampo.cluster.api.points.RequestContext;
import io.sampo.cluster.api.points.RequestHeaders;
import io.sampo.cluster.api.points.UpdateFixtures;
import io.sampo.cluster.api.points.VectorInput;
import io.sampo.runtime.Futures;
import io.sampo.shard.model.PeerUse;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.ProfileStep;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.model.SearchParams;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.model.ShardKeySelector;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.VectorSelector;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.payload.Payloads;
import io.sampo.storage.scheduling.ReadTicket;
import io.sampo.storage.scheduling.Tenant;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.schema.ShardingMethod;
import io.sampo.storage.shard.Deadline;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The second of two peers holds the only shard. Its only read thread runs an endless scan for the
 * requests that name no shard key and no value of the tenant field.
 */
class FairReadsTest {
  private static final ShardKey KEY = new ShardKey.Name("quiet");
  private static final ShardKeySelector SELECTOR = new ShardKeySelector(List.of(KEY), null);
  private static final JsonPath OWNER = JsonPath.of("owner");
  private static final List<TestNode> peers = new ArrayList<>();
  private static final CompletableFuture<Void> scanEnd = new CompletableFuture<>();

  @BeforeAll
  static void start(@TempDir Path folder) throws IOException {
    TestNode.startAll(folder, 2, peers);
    var holder = peers.getLast();
    holder.create(1, null, ShardingMethod.CUSTOM);
    var key = new NewShardKey(KEY, 1, 1, List.of(holder.id()), null);
    get(holder.node().collections().createShardKey("c", key, null));
    var params = new FieldSchema.Params(null, null, null, true, null, null, null, null, null, null);
    var schema = new FieldSchema(FieldSchema.FieldType.KEYWORD, true, params);
    get(
        holder
            .node()
            .collections()
            .createFieldIndex("c", OWNER, schema, UpdateFixtures.WAIT.write()));
    var payload = Payloads.encode(Map.of(OWNER.text(), "ann"));
    var points =
        LongStream.range(0, 5)
            .mapToObj(id -> new Point(PointId.num(id), Map.of("", vector(id)), payload))
            .toList();
    var upsert = new UpdateRequest.Upsert(points, UpdateRequest.UpdateMode.UPSERT, null, SELECTOR);
    get(holder.node().points().update("c", upsert, UpdateFixtures.WAIT));

    var uuid = holder.node().metadataPlane().metadata().catalog().state().require("c").uuid();
    var deadline =
        Deadline.in("Scan", Duration.ofHours(1))
            .scheduledAs(ReadTicket.ofClient(uuid, Tenant.NONE));
    deadline
        .followingUp(holder.node().parts.executors.reads())
        .execute(() -> {
          while (!scanEnd.isDone()) {
            deadline.check();
            LockSupport.parkNanos(100_000); // leaves the processor to other tests
          }
        });
  }

  @AfterAll
  static void stop() {
    scanEnd.complete(null);
    peers.forEach(TestNode::close);
  }

  @Test
  void everyKindOfReadOfAnotherShardKeyRunsBesideTheScan() {
    var ids = List.of(PointId.num(1));
    var batch = new QueryBatchRequest(List.of(query(SELECTOR), query(SELECTOR)));
    var retrieve = new PointRead.Retrieve(ids, PayloadSelector.ALL, VectorSelector.ALL, SELECTOR);
    var scroll =
        new PointRead.Scroll(
            null, 3, null, PayloadSelector.ALL, VectorSelector.NONE, null, SELECTOR);

    for (var peer : peers) {
      assertThat(read(peer, query(SELECTOR))).hasSize(3);
      assertThat(read(peer, batch).items()).hasSize(2);
      assertThat(read(peer, retrieve)).hasSize(1);
      assertThat(read(peer, scroll).points()).hasSize(3);
      assertThat(read(peer, new PointRead.Count(null, true, SELECTOR))).isEqualTo(5);
      assertThat(read(peer, new MatrixRequest(5, 2, null, "", SELECTOR)).cells()).hasSize(10);
    }
  }

  @Test
  void everyKindOfReadOfAPayloadTenantRunsBesideTheScan() {
    var ann = Filter.must(Condition.Field.match("owner", new Condition.Match.Keyword("ann")));
    var query = query(null, ann, List.of());
    var prefetching = query(null, null, List.of(query.root()));
    var scroll =
        new PointRead.Scroll(null, 3, ann, PayloadSelector.ALL, VectorSelector.NONE, null, null);

    for (var peer : peers) {
      assertThat(read(peer, query)).hasSize(3);
      assertThat(read(peer, prefetching)).hasSize(3);
      assertThat(read(peer, new QueryBatchRequest(List.of(query, query))).items()).hasSize(2);
      assertThat(read(peer, new GroupRequest(query, OWNER, 2, null)).items()).hasSize(1);
      assertThat(read(peer, scroll).points()).hasSize(3);
      assertThat(read(peer, new PointRead.Count(ann.and(Filter.ALL), true, null))).isEqualTo(5);
      assertThat(read(peer, new FacetRequest(OWNER, 3, ann, null))).hasSize(1);
      assertThat(read(peer, new MatrixRequest(5, 2, ann, "", null)).cells()).hasSize(10);
    }
  }

  @Test
  void aTenantTokenHasItsOwnTurns() {
    var rights = new Rights.PerCollection(Map.of("c", Rights.Level.READ), Map.of("c", Set.of(KEY)));
    var context =
        new RequestContext(
            rights,
            RequestHeaders.NONE,
            Reservation.UNLIMITED,
            null,
            ProfileStep.NONE,
            null,
            Place.NONE);

    for (var peer : peers) {
      assertThat(get(peer.node().points().read("c", query(null), context.beginRead(null, null))))
          .hasSize(3);
    }
  }

  @Test
  void aReadThatCannotStartIsToldToRetryAndTheReplicaStaysInService() {
    var holder = peers.getLast();
    var patient = holder.node().points().read("c", query(null), ReadOptions.DEFAULT);

    for (var peer : peers) {
      for (var request : List.of(query(null), new PointRead.Count(null, true, null))) {
        Polling.await(() -> failure(peer, request) instanceof Rejection.Overloaded);
      }
      assertThat(read(peer, query(SELECTOR))).hasSize(3);
      assertThat(peer.node().metadataPlane().peers().allows(PeerUse.READ, holder.id())).isTrue();
    }

    assertThat(patient.toCompletableFuture()).isNotDone();
    assertThat(holder.node().parts.executors.reads().counts().rejected()).isGreaterThanOrEqualTo(4);
  }

  private static <R> R read(TestNode peer, PointRead<R> request) {
    return get(peer.node().points().read("c", request, ReadOptions.DEFAULT));
  }

  private static Rejection failure(TestNode peer, PointRead<?> request) {
    var options = new ReadOptions(null, Duration.ofMillis(200), RequestContext.INTERNAL);
    var failure = get(peer.node().points().read("c", request, options).handle((_, cause) -> cause));
    return ((RejectedException) Futures.cause(failure)).rejection();
  }

  private static QueryRequest query(@Nullable ShardKeySelector selector) {
    return query(selector, null, List.of());
  }

  private static QueryRequest query(
      @Nullable ShardKeySelector selector,
      @Nullable Filter filter,
      List<QueryRequest.Prefetch> prefetch) {
    return new QueryRequest(
        prefetch,
        new Query.Nearest(new VectorInput.Raw(vector(1)), null),
        "",
        filter,
        SearchParams.DEFAULT,
        null,
        3,
        0,
        PayloadSelector.ALL,
        VectorSelector.NONE,
        null,
        selector,
        false);
  }

  private static VectorValue vector(long x) {
    return new VectorValue.Dense(new float[] {x, 1});
  }
}
