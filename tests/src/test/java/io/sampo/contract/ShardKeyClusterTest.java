package io.sampo.contract;

import static io.qdrant.client.PointIdFactory.id;
import static io.qdrant.client.QueryFactory.nearest;
import static io.qdrant.client.ShardKeyFactory.shardKey;
import static io.qdrant.client.ShardKeySelectorFactory.shardKeySelector;
import static io.qdrant.client.VectorsFactory.vectors;
import static io.sampo.harness.GrpcClients.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.assertj.core.api.Assertions.tuple;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import com.google.common.util.concurrent.ListenableFuture;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.qdrant.client.QdrantClient;
import io.qdrant.client.grpc.Collections.CreateCollection;
import io.qdrant.client.grpc.Collections.CreateShardKey;
import io.qdrant.client.grpc.Collections.CreateShardKeyRequest;
import io.qdrant.client.grpc.Collections.CreateShardKeyResponse;
import io.qdrant.client.grpc.Collections.DeleteShardKey;
import io.qdrant.client.grpc.Collections.DeleteShardKeyRequest;
import io.qdrant.client.grpc.Collections.Distance;
import io.qdrant.client.grpc.Collections.PayloadSchemaType;
import io.qdrant.client.grpc.Collections.ReplicaState;
import io.qdrant.client.grpc.Collections.ShardKey;
import io.qdrant.client.grpc.Collections.ShardKeyDescription;
import io.qdrant.client.grpc.Collections.ShardingMethod;
import io.qdrant.client.grpc.Collections.UpdateCollectionClusterSetupRequest;
import io.qdrant.client.grpc.Collections.VectorParams;
import io.qdrant.client.grpc.Collections.VectorsConfig;
import io.qdrant.client.grpc.Common.PointId;
import io.qdrant.client.grpc.Points.CountPoints;
import io.qdrant.client.grpc.Points.GetPoints;
import io.qdrant.client.grpc.Points.PointStruct;
import io.qdrant.client.grpc.Points.QueryPoints;
import io.qdrant.client.grpc.Points.RetrievedPoint;
import io.qdrant.client.grpc.Points.ScoredPoint;
import io.qdrant.client.grpc.Points.ScrollPoints;
import io.qdrant.client.grpc.Points.ShardKeySelector;
import io.qdrant.client.grpc.Points.UpdateStatus;
import io.qdrant.client.grpc.Points.UpsertPoints;
import io.sampo.harness.GrpcClients;
import io.sampo.harness.Layout;
import io.sampo.harness.Workers;
import io.sampo.peers.ClusterTestBase;
import io.sampo.peers.LocalCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** Tests shard keys on a three-process cluster, with the official client connected to each peer. */
@Tag("extended")
class ShardKeyClusterTest extends ClusterTestBase {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final String NAME = "tenants";
  private static final ShardKey RED = shardKey("red");
  private static final ShardKey SEVEN = shardKey(7);

  private final List<QdrantClient> clients = new ArrayList<>();
  private final List<Long> peers = new ArrayList<>();
  private LocalCluster cluster;

  @BeforeEach
  void startWithACollectionWithoutShards() {
    cluster = clusters.shared();
    for (var peer : cluster.peers()) {
      clients.add(GrpcClients.official(peer.process().grpcPort()));
      peers.add(peer.id());
    }
    var vectors = VectorParams.newBuilder().setSize(2).setDistance(Distance.Dot);
    var creation = CreateCollection.newBuilder().setCollectionName(NAME).setShardNumber(2);
    creation.setShardingMethod(ShardingMethod.Custom).setReplicationFactor(2);
    creation.setVectorsConfig(VectorsConfig.newBuilder().setParams(vectors));
    done(clients.getFirst().createCollectionAsync(creation.build()));
  }

  @AfterEach
  void close() {
    clients.forEach(QdrantClient::close);
  }

  /** Rejected requests change nothing, so these steps can share a collection. */
  @TestFactory
  Stream<DynamicTest> shardKeys() {
    return Stream.of(
        dynamicTest("rejections", this::rejectionsHaveTheCodesAndTextsOfQdrant),
        dynamicTest("routing", this::keysHaveShardsOfTheirOwn),
        dynamicTest("deletion", this::deletesAKey));
  }

  private void keysHaveShardsOfTheirOwn() {
    var first = clients.getFirst();
    assertThat(done(first.listShardKeysAsync(NAME))).isEmpty();
    assertThat(rejection(() -> upsert(first, 0, 1, ShardKeySelector.getDefaultInstance())))
        .isEqualTo("Wrong input: Empty shard keys selection");
    done(
        first.createPayloadIndexAsync(
            NAME, "n", PayloadSchemaType.Integer, null, true, null, null));

    create(clients.get(1), key(RED));
    create(
        clients.get(2),
        key(SEVEN).setShardsNumber(1).setReplicationFactor(1).addPlacement(peers.get(2)));

    for (var client : clients) {
      assertThat(done(client.listShardKeysAsync(NAME)))
          .extracting(ShardKeyDescription::getKey)
          .containsExactly(RED, SEVEN);
      assertThat(holders(client, SEVEN)).containsExactly(peers.get(2));
      assertThat(holders(client, RED)).hasSizeGreaterThan(1);
      assertThat(done(client.getCollectionInfoAsync(NAME)).getPayloadSchemaMap()).hasSize(1);
    }

    upsert(clients.get(0), 0, 40, shardKeySelector(RED));
    upsert(clients.get(1), 30, 10, shardKeySelector(SEVEN));
    for (var client : clients) {
      assertThat(count(client, shardKeySelector(RED))).isEqualTo(40);
      assertThat(count(client, shardKeySelector(SEVEN))).isEqualTo(10);
      assertThat(count(client, shardKeySelector(RED, SEVEN))).isEqualTo(50);
      var seen = scroll(client, ScrollPoints.newBuilder());
      assertThat(seen).hasSize(50);
      assertThat(scroll(client, ScrollPoints.newBuilder().setShardKeySelector(red())))
          .hasSize(40)
          .allSatisfy(point -> assertThat(point.getShardKey()).isEqualTo(RED));
      assertThat(top(client, shardKeySelector(SEVEN)))
          .extracting(ScoredPoint::getId, ScoredPoint::getShardKey)
          .containsExactly(tuple(id(39), SEVEN));
      assertThat(retrieve(client, shardKeySelector(SEVEN), 5, 35)).containsExactly(id(35));
      assertThat(retrieve(client, shardKeySelector(RED), 5, 35)).containsExactly(id(5), id(35));
    }
  }

  private void deletesAKey() {
    delete(clients.get(1), SEVEN);
    assertThat(rejection(() -> count(clients.get(1), shardKeySelector(SEVEN))))
        .isEqualTo("Bad request: Shard key 7 not found");
  }

  @Test
  @Tag("long")
  void keysOutliveAPeersDeath() {
    keysHaveShardsOfTheirOwn();

    var lost = cluster.peer(2);
    lost.kill();
    assertThat(count(clients.get(0), red())).isEqualTo(40);
    upsert(clients.get(1), 40, 5, red());
    deletesAKey();

    lost.start();
    cluster.awaitHealth();
    var back = GrpcClients.official(lost.process().grpcPort());
    clients.add(back);
    assertThat(done(back.listShardKeysAsync(NAME)))
        .extracting(ShardKeyDescription::getKey)
        .containsExactly(RED);
    assertThat(count(back, red())).isEqualTo(45);
    assertThat(scroll(back, ScrollPoints.newBuilder())).hasSize(45);
    create(back, key(SEVEN));
    assertThat(count(back, shardKeySelector(SEVEN))).isZero();
    assertThat(shards(back, SEVEN)).doesNotContain(3);
  }

  @Test
  @Tag("long")
  void aKeyThatIsBeingMadeLeavesItsPointsToTheFallback() {
    var client = clients.getFirst();
    var target = shardKey("promoted");
    var selector = shardKeySelector(target).toBuilder().setFallback(RED).build();
    assertThat(rejection(() -> upsert(client, 0, 1, selector)))
        .isEqualTo(
            "Not found: Neither target shard key \"promoted\" nor fallback shard key \"red\" exist"
                + " not found");
    create(client, key(RED));
    upsert(client, 0, 5, selector);

    var partial = key(target).setShardsNumber(1).setInitialState(ReplicaState.Partial);
    var setup = UpdateCollectionClusterSetupRequest.newBuilder().setCollectionName(NAME);
    done(client.updateCollectionClusterSetupAsync(setup.setCreateShardKey(partial).build()));
    upsert(clients.get(1), 5, 5, selector);
    for (var any : clients) {
      assertThat(count(any, selector)).isEqualTo(10);
      assertThat(count(any, red())).isEqualTo(10);
      assertThat(scroll(any, ScrollPoints.newBuilder())).hasSize(10);
    }
    assertThat(rejection(() -> count(client, shardKeySelector(target))))
        .contains("does not have enough active replicas");

    delete(client, target);
    create(client, key(target).setInitialState(ReplicaState.Active));
    upsert(clients.get(2), 20, 3, selector);
    for (var any : clients) {
      assertThat(count(any, selector)).isEqualTo(3);
      assertThat(count(any, red())).isEqualTo(10);
    }
  }

  @Test
  @Tag("long")
  void keysThatAreMadeAtOnceAtAllPeersAreAllThere() {
    var asked = new ArrayList<ListenableFuture<CreateShardKeyResponse>>();
    for (long number = 0; number < 12; number++) {
      asked.add(startCreation(clients.get((int) number % clients.size()), key(shardKey(number))));
    }
    asked.forEach(made -> assertThat(done(made).getResult()).isTrue());

    var shards = new TreeSet<Integer>();
    for (var client : clients) {
      assertThat(done(client.listShardKeysAsync(NAME))).hasSize(12);
      for (long number = 0; number < 12; number++) {
        shards.addAll(shards(client, shardKey(number)));
        upsert(client, 0, 4, shardKeySelector(number));
        assertThat(count(client, shardKeySelector(number))).isEqualTo(4);
      }
    }
    assertThat(shards).hasSize(24);
  }

  @Test
  @Tag("long")
  void noSearchFailsWhileKeysAreMade() {
    create(clients.getFirst(), key(RED).setReplicationFactor(clients.size()));
    upsert(clients.getFirst(), 0, 5, red());
    try (var searches = new Workers()) {
      clients.forEach(client -> searches.repeat(Duration.ZERO, _ -> search(client)));
      for (int number = 0; number < 6; number++) {
        create(clients.get(number % clients.size()), key(shardKey(number)).setReplicationFactor(1));
      }
    }
  }

  private static void search(QdrantClient client) {
    assertThat(done(client.queryAsync(topmost().build())))
        .extracting(ScoredPoint::getId)
        .containsExactly(id(4));
  }

  private void rejectionsHaveTheCodesAndTextsOfQdrant() {
    var client = clients.getFirst();
    var unknown = key(RED).addPlacement(4);
    var failure = catchThrowableOfType(StatusRuntimeException.class, () -> create(client, unknown));
    assertThat(failure.getStatus().getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT);
    assertThat(failure.getStatus().getDescription())
        .isEqualTo("Bad request: Peer 4 does not exist");
    var dead = key(RED).setInitialState(ReplicaState.Dead);
    assertThat(rejection(() -> create(client, dead)))
        .isEqualTo("Bad request: Initial state cannot be Dead, only Active or Partial are allowed");
    assertThat(rejection(() -> delete(client, RED)))
        .isEqualTo("Bad request: Sharding key \"red\" does not exist for collection " + NAME);
    var empty = UpdateCollectionClusterSetupRequest.newBuilder().setCollectionName(NAME).build();
    assertThat(rejection(() -> done(client.updateCollectionClusterSetupAsync(empty))))
        .isEqualTo("empty operation");
  }

  private static ShardKeySelector red() {
    return shardKeySelector(RED);
  }

  private static void create(QdrantClient client, CreateShardKey.Builder key) {
    assertThat(done(startCreation(client, key)).getResult()).isTrue();
  }

  private static ListenableFuture<CreateShardKeyResponse> startCreation(
      QdrantClient client, CreateShardKey.Builder key) {
    var request = CreateShardKeyRequest.newBuilder().setCollectionName(NAME).setRequest(key);
    return client.createShardKeyAsync(request.build());
  }

  private static CreateShardKey.Builder key(ShardKey key) {
    return CreateShardKey.newBuilder().setShardKey(key);
  }

  private static void delete(QdrantClient client, ShardKey key) {
    var request = DeleteShardKeyRequest.newBuilder().setCollectionName(NAME);
    request.setRequest(DeleteShardKey.newBuilder().setShardKey(key));
    assertThat(done(client.deleteShardKeyAsync(request.build())).getResult()).isTrue();
  }

  private static void upsert(QdrantClient client, long from, int count, ShardKeySelector selector) {
    var request = UpsertPoints.newBuilder().setCollectionName(NAME).setWait(true);
    for (long id = from; id < from + count; id++) {
      request.addPoints(PointStruct.newBuilder().setId(id(id)).setVectors(vectors(1f, (float) id)));
    }
    var written = done(client.upsertAsync(request.setShardKeySelector(selector).build()));
    assertThat(written.getStatus()).isEqualTo(UpdateStatus.Completed);
  }

  private static long count(QdrantClient client, ShardKeySelector selector) {
    var request = CountPoints.newBuilder().setCollectionName(NAME).setShardKeySelector(selector);
    return done(client.grpcClient().points().count(request.setExact(true).build()))
        .getResult()
        .getCount();
  }

  private static List<RetrievedPoint> scroll(QdrantClient client, ScrollPoints.Builder scroll) {
    return done(client.scrollAsync(scroll.setCollectionName(NAME).setLimit(1000).build()))
        .getResultList();
  }

  private static List<ScoredPoint> top(QdrantClient client, ShardKeySelector selector) {
    return done(client.queryAsync(topmost().setShardKeySelector(selector).build()));
  }

  /** Builds a top-1 query, which covers all shard keys unless the caller restricts it. */
  private static QueryPoints.Builder topmost() {
    return QueryPoints.newBuilder().setCollectionName(NAME).setQuery(nearest(0f, 1f)).setLimit(1);
  }

  private static List<PointId> retrieve(
      QdrantClient client, ShardKeySelector selector, long... ids) {
    var get = GetPoints.newBuilder().setCollectionName(NAME).setShardKeySelector(selector);
    LongStream.of(ids).forEach(id -> get.addIds(id(id)));
    return done(client.retrieveAsync(get.build(), LIMIT)).stream()
        .map(RetrievedPoint::getId)
        .toList();
  }

  /** Returns the ids of peers that hold a replica for the shard key. */
  private static Set<Long> holders(QdrantClient client, ShardKey key) {
    return replicas(client, key).peers();
  }

  /** Returns the shard ids of the shard key. */
  private static Set<Integer> shards(QdrantClient client, ShardKey key) {
    return replicas(client, key).byShard().keySet();
  }

  /** Reads the replicas of a shard key over gRPC. */
  private static Layout replicas(QdrantClient client, ShardKey key) {
    var info = done(client.getCollectionClusterInfoAsync(NAME));
    var local =
        info.getLocalShardsList().stream()
            .filter(shard -> shard.getShardKey().equals(key))
            .map(shard -> new Layout.Replica(shard.getShardId(), "", info.getPeerId(), ""));
    var remote =
        info.getRemoteShardsList().stream()
            .filter(shard -> shard.getShardKey().equals(key))
            .map(shard -> new Layout.Replica(shard.getShardId(), "", shard.getPeerId(), ""));
    return new Layout(0, Stream.concat(local, remote).toList(), List.of(), false);
  }

  private static String rejection(Runnable call) {
    var failure = catchThrowableOfType(StatusRuntimeException.class, call::run);
    assertThat(failure).as("a refusal").isNotNull();
    return String.valueOf(failure.getStatus().getDescription());
  }
}
