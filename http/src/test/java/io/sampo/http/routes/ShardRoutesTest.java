package io.sampo.http.routes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.api.cluster.ClusterStatus;
import io.sampo.cluster.api.cluster.ClusterStatus.ConsensusThread;
import io.sampo.cluster.api.cluster.ClusterStatus.RaftInfo;
import io.sampo.cluster.api.cluster.ClusterStatus.Role;
import io.sampo.cluster.api.collections.CollectionsApi;
import io.sampo.cluster.api.collections.NewShardKey;
import io.sampo.cluster.api.collections.ReplicaChangeRequest;
import io.sampo.cluster.api.collections.ReshardingControlRequest;
import io.sampo.cluster.api.points.RequestContext;
import io.sampo.http.FakeCluster;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.model.UpdateResult;
import io.sampo.storage.model.UpdateResult.Status;
import io.sampo.transfer.model.TransferMethod;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ShardRoutesTest {
  private static final ShardKey A = new ShardKey.Name("a");
  private static final ShardKey HUGE = new ShardKey.Num(-1);

  private final FakeCluster cluster = new FakeCluster();
  private final List<Object> asked = new ArrayList<>();
  private Optional<List<ShardKey>> keys = Optional.empty();
  private final Router router = new Router(new ShardRoutes(collections(), cluster).routes());

  private CollectionsApi collections() {
    return (CollectionsApi)
        Proxy.newProxyInstance(
            CollectionsApi.class.getClassLoader(),
            new Class<?>[] {CollectionsApi.class},
            (_, method, arguments) -> {
              asked.addAll(Arrays.asList(arguments));
              return switch (method.getName()) {
                case "shardKeys" -> keys;
                case "placement" ->
                    arguments[1].equals(A) ? List.of(new PeerId(2), new PeerId(3)) : List.of();
                case "createShardKey", "deleteShardKey", "changeShards", "reshard" ->
                    CompletableFuture.completedFuture(true);
                case "cleanShard" ->
                    CompletableFuture.completedFuture(new UpdateResult(null, Status.COMPLETED));
                default -> throw new UnsupportedOperationException(method.getName());
              };
            });
  }

  @BeforeEach
  void isInACluster() {
    cluster.status =
        Optional.of(
            new ClusterStatus(
                new PeerId(1),
                new TreeMap<>(Comparator.comparingLong(PeerId::value)),
                new RaftInfo(1, 1, 0, Optional.empty(), Optional.of(Role.Leader), true),
                new ConsensusThread.Working(Instant.EPOCH),
                Map.of()));
  }

  @Test
  void aServerWithoutAClusterRejectsBeforeItReads() {
    cluster.status = Optional.empty();
    for (var path : List.of("PUT /shards", "POST /shards/delete", "POST /cluster")) {
      assertThatThrownBy(() -> call(path, "{bad"))
          .isInstanceOfSatisfying(
              RejectedException.class,
              e -> assertThat(e.rejection()).isEqualTo(new Rejection.Standalone()));
    }
  }

  @Test
  void keysAreListedWhereThereMayBeSome() {
    assertThat(call("GET /shards", "")).isEqualTo("{}");
    keys = Optional.of(List.of());
    assertThat(call("GET /shards", "")).isEqualTo("{\"shard_keys\":[]}");
    keys = Optional.of(List.of(A, HUGE));
    assertThat(call("GET /shards", ""))
        .isEqualTo(
            "{\"shard_keys\":[{\"key\":\"a\",\"placement\":[2,3]},{\"key\":18446744073709551615}]}");
  }

  @Test
  void aKeyIsMadeAsItIsAskedFor() {
    var body =
        """
        {"shard_key": 18446744073709551615, "shards_number": 2, "replication_factor": 3, \
        "placement": [7, 9], "initial_state": "Partial"}\
        """;
    var wanted =
        new NewShardKey(HUGE, 2, 3, List.of(new PeerId(7), new PeerId(9)), ReplicaState.PARTIAL);

    assertThat(call("PUT /shards?timeout=5", body)).isEqualTo("true");
    assertThat(asked).containsExactly("c", wanted, Duration.ofSeconds(5));

    asked.clear();
    assertThat(call("POST /cluster", "{\"create_sharding_key\": " + body + "}")).isEqualTo("true");
    assertThat(asked).containsExactly("c", wanted, null);
  }

  @Test
  void aKeyIsRemoved() {
    assertThat(call("POST /shards/delete", "{\"shard_key\": \"a\"}")).isEqualTo("true");
    assertThat(call("POST /cluster", "{\"drop_sharding_key\": {\"shard_key\": \"a\"}}"))
        .isEqualTo("true");
    assertThat(asked).containsExactly("c", A, null, "c", A, null);
  }

  @Test
  void aShardIsMovedOrReplicatedAsItIsAskedFor() {
    var route =
        new ReplicaChangeRequest.TransferRoute(new ShardId(3), null, new PeerId(7), new PeerId(9));
    var body = "{\"shard_id\": 3, \"from_peer_id\": 7, \"to_peer_id\": 9";

    assertThat(call("POST /cluster?timeout=5", "{\"move_shard\": " + body + "}}"))
        .isEqualTo("true");
    assertThat(asked)
        .containsExactly(
            "c", new ReplicaChangeRequest.Transfer(route, false, null), Duration.ofSeconds(5));

    asked.clear();
    call("POST /cluster", "{\"replicate_shard\": " + body + ", \"method\": \"wal_delta\"}}");
    assertThat(asked)
        .containsExactly(
            "c", new ReplicaChangeRequest.Transfer(route, true, TransferMethod.WAL_DELTA), null);
  }

  @Test
  void transfersAreEndedOrRestartedEmptyAndReplicasDropped() {
    var route =
        new ReplicaChangeRequest.TransferRoute(new ShardId(3), null, new PeerId(7), new PeerId(9));
    var body = "{\"shard_id\": 3, \"from_peer_id\": 7, \"to_peer_id\": 9";
    call("POST /cluster", "{\"abort_transfer\": " + body + "}}");
    call("POST /cluster", "{\"restart_transfer\": " + body + ", \"method\": \"snapshot\"}}");
    call("POST /cluster", "{\"drop_replica\": {\"shard_id\": 3, \"peer_id\": 7}}");
    assertThat(asked)
        .containsExactly(
            "c",
            new ReplicaChangeRequest.Abort(route),
            null,
            "c",
            new ReplicaChangeRequest.Restart(route, TransferMethod.SNAPSHOT),
            null,
            "c",
            new ReplicaChangeRequest.Drop(new ShardId(3), new PeerId(7)),
            null);
  }

  @Test
  void pointsOfOneShardKeyAreCopiedToAnother() {
    var keys = "{\"replicate_points\": {\"from_shard_key\": \"a\", \"to_shard_key\": %s%s}}";
    call("POST /cluster", keys.formatted("7", ""));
    call("POST /cluster", keys.formatted("7", ", \"filter\": {\"must\": [{\"has_id\": [1]}]}"));
    var a = new ShardKey.Name("a");
    var seven = new ShardKey.Num(7);
    var one = Filter.must(new Condition.HasId(Set.of(PointId.num(1))));
    assertThat(asked)
        .containsExactly(
            "c",
            new ReplicaChangeRequest.CopyPoints(a, seven, Filter.ALL),
            null,
            "c",
            new ReplicaChangeRequest.CopyPoints(a, seven, one),
            null);
    assertThatThrownBy(() -> call("POST /cluster", keys.formatted("\"a\"", "")))
        .hasMessageContaining(
            "replicate_points.to_shard_key: Validation error: must be different from"
                + " from_shard_key [{}]");
  }

  @Test
  void aShardIsNotMovedToWhereItIs() {
    var body = "{\"move_shard\": {\"shard_id\": 3, \"from_peer_id\": 7, \"to_peer_id\": 7%s}}";
    assertThatThrownBy(() -> call("POST /cluster", body.formatted("")))
        .hasMessageContaining(
            "move_shard.to_peer_id: cannot transfer shard to itself, \"to_peer_id\" must be"
                + " different than 7 in \"from_peer_id\"");
    assertThat(call("POST /cluster", body.formatted(", \"to_shard_id\": 4"))).isEqualTo("true");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{}",
        "{\"move_shard\": {\"shard_id\": 3, \"from_peer_id\": 7}}",
        "{\"move_shard\": {\"shard_id\": 3, \"from_peer_id\": 7, \"to_peer_id\": 9, \"method\":"
            + " \"x\"}}",
        "{\"restart_transfer\": {\"shard_id\": 3, \"from_peer_id\": 7, \"to_peer_id\": 9}}",
        "{\"unknown\": {}}",
        "[]",
        "{\"create_sharding_key\": {}}",
        "{\"create_sharding_key\": {\"shard_key\": \"a\", \"shards_number\": 0}}",
        "{\"create_sharding_key\": {\"shard_key\": -1}}",
        "{\"drop_sharding_key\": {\"shard_key\": 1.5}}",
        "{\"start_resharding\": {}}",
        "{\"start_resharding\": {\"direction\": \"sideways\"}}",
        "{\"start_resharding\": {\"direction\": \"up\", \"uuid\": \"x\"}}",
        "{\"abort_resharding\": 1}"
      })
  void whatIsNoOperationIsToldWithOneText(String body) {
    assertThatThrownBy(() -> call("POST /cluster", body))
        .hasMessage(
            "Format error in JSON body: data did not match any variant of untagged enum"
                + " ClusterOperations");
  }

  @Test
  void theNumberOfShardsIsChangedAsItIsAskedFor() {
    var name = "00000000-0000-0007-0000-000000000009";
    call("POST /cluster?timeout=5", "{\"start_resharding\": {\"direction\": \"up\"}}");
    call(
        "POST /cluster",
        """
        {"start_resharding": {"direction": "down", "uuid": "%s", "peer_id": 7, "shard_key": "a"}}
        """
            .formatted(name));
    assertThat(asked)
        .containsExactly(
            "c",
            new ReshardingControlRequest.Start(true, null, null, null, null),
            Duration.ofSeconds(5),
            "c",
            new ReshardingControlRequest.Start(
                false, null, UUID.fromString(name), new PeerId(7), A),
            null);
  }

  @ParameterizedTest
  @CsvSource({
    "finish_migrating_points, POINTS_MIGRATED",
    "commit_read_hash_ring, READ_RING_COMMITTED",
    "commit_write_hash_ring, WRITE_RING_COMMITTED",
    "finish_resharding, FINISHED"
  })
  void toolsWaitForEachStage(String name, ReshardingControlRequest.Step step) {
    call("POST /cluster", "{\"" + name + "\": {}}");
    assertThat(asked).containsExactly("c", new ReshardingControlRequest.Await(step, null), null);
  }

  @Test
  void aReshardingIsGivenUpAndItsTransfersGoByThemselves() {
    call("POST /cluster", "{\"abort_resharding\": {}}");
    call(
        "POST /cluster",
        """
        {"replicate_shard": {"shard_id": 0, "to_shard_id": 2, "from_peer_id": 7, "to_peer_id": 7, \
        "method": "resharding_stream_records"}}\
        """);
    assertThat(asked)
        .containsExactly(
            "c",
            new ReshardingControlRequest.Abort(),
            null,
            "c",
            new ReshardingControlRequest.MigratePoints(new ShardId(0), new ShardId(2)),
            null);
  }

  @Test
  void aShardIsRidOfPointsOfOthers() {
    assertThat(call("POST /shards/3/cleanup?wait=true", ""))
        .isEqualTo("{\"status\":\"completed\"}");
    assertThat(asked).containsExactly("c", new ShardId(3), true, null);
  }

  @Test
  void aWrongMemberIsToldWithItsPlace() {
    assertThatThrownBy(() -> call("PUT /shards", "{\"shard_key\": \"a\", \"shards_number\": 0}"))
        .hasMessageContaining("expected a nonzero u32 at `shards_number`");
    assertThatThrownBy(() -> call("PUT /shards", "{\"shard_key\": \"a\", \"placement\": [-1]}"))
        .hasMessageContaining("at `placement[0]`");
    assertThatThrownBy(
            () -> call("PUT /shards", "{\"shard_key\": \"a\", \"initial_state\": \"X\"}"))
        .hasMessageContaining("unknown variant `X`, expected one of `Active`, `Dead`,");
    assertThatThrownBy(() -> call("PUT /shards", "{}"))
        .hasMessageContaining("missing field `shard_key`");
  }

  /** Calls a route and returns its {@code result}. */
  private String call(String request, String body) {
    var words = request.split(" ", 2);
    var parsed = ParsedRequestUri.parse("/collections/c" + words[1]);
    var match = router.find(words[0], parsed.segments()).orElseThrow();
    var call =
        RestCalls.of(
            match.variables(), parsed.query(), "application/json", body, RequestContext.INTERNAL);
    return match.route().endpoint().handle(call).toCompletableFuture().join()
            instanceof RestResponse.Result(var json)
        ? new String(json.toBytes(), UTF_8)
        : "";
  }

  @Test
  void aReshardingTakesATargetInsteadOfADirection() {
    call("POST /cluster", "{\"start_resharding\": {\"shard_number\": 8}}");
    assertThat(asked).containsExactly("c", ReshardingControlRequest.Start.to(8, null), null);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1025})
  void aTargetOutOfRangeIsRejected(int shards) {
    assertThatThrownBy(() ->
            call("POST /cluster", "{\"start_resharding\": {\"shard_number\": " + shards + "}}"))
        .hasMessageContaining("must be from 1 to 1024");
  }
}
