package io.sampo.http.json.request;

import static io.sampo.http.json.JsonValueConverters.listOf;
import static io.sampo.http.json.JsonValueConverters.union;
import static java.util.Objects.requireNonNullElse;

import io.sampo.cluster.api.cluster.BalanceMode;
import io.sampo.cluster.api.cluster.ReshardingInfo.Direction;
import io.sampo.cluster.api.cluster.SalvageApi;
import io.sampo.cluster.api.collections.ClusterOperation;
import io.sampo.cluster.api.collections.NewShardKey;
import io.sampo.cluster.api.collections.ReplicaChangeRequest;
import io.sampo.cluster.api.collections.ReshardingControlRequest;
import io.sampo.cluster.api.collections.ReshardingControlRequest.Step;
import io.sampo.http.json.FieldValidationContext;
import io.sampo.http.json.Json;
import io.sampo.http.json.JsonFormatException;
import io.sampo.http.json.JsonObjectAccessor;
import io.sampo.http.json.JsonValueConverters;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.ShardKey;
import io.sampo.transfer.model.TransferMethod;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** Reads cluster operations on shards and shard keys. */
public final class ClusterOperationReader {

  /** The operations, in the order in which Qdrant looks for them. */
  private static final List<String> OPERATIONS =
      List.of(
          "move_shard",
          "replicate_shard",
          "abort_transfer",
          "drop_replica",
          "restart_transfer",
          "replicate_points",
          "create_sharding_key",
          "drop_sharding_key",
          "start_resharding",
          "finish_migrating_points",
          "commit_read_hash_ring",
          "commit_write_hash_ring",
          "finish_resharding",
          "abort_resharding");

  private ClusterOperationReader() {}

  private static ReshardingControlRequest resharding(Json json, FieldValidationContext at) {
    var fields = JsonObjectAccessor.of(json, "StartResharding");
    var shards = fields.optional("shard_number", JsonValueConverters::u32);
    if (shards != null && (shards < 1 || shards > ReshardingControlRequest.MAX_SHARDS)) {
      at.member("shard_number").report("must be from 1 to " + ReshardingControlRequest.MAX_SHARDS);
    }
    var up =
        shards == null
            ? fields.required("direction", ClusterOperationReader::isUp)
            : fields.optional("direction", ClusterOperationReader::isUp);
    return new ReshardingControlRequest.Start(
        up,
        shards,
        fields.optional("uuid", ClusterOperationReader::uuid),
        fields.optional("peer_id", ClusterOperationReader::peer),
        fields.optional("shard_key", ClusterOperationReader::key));
  }

  private static boolean isUp(Json direction) {
    return JsonValueConverters.enumValue(direction, Direction.class) == Direction.UP;
  }

  private static UUID uuid(Json json) {
    try {
      return UUID.fromString(JsonValueConverters.text(json));
    } catch (IllegalArgumentException _) {
      throw json.typeMismatch("a UUID");
    }
  }

  private static ReshardingControlRequest migrated(Json json) {
    var fields = JsonObjectAccessor.of(json, "FinishMigratingPoints");
    fields.optional("peer_id", ClusterOperationReader::peer);
    var shard = fields.optional("shard_id", JsonValueConverters::u32);
    return new ReshardingControlRequest.Await(
        Step.POINTS_MIGRATED, shard == null ? null : new ShardId(shard));
  }

  /** Reads the body of {@code POST /collections/{c}/cluster}. */
  public static ClusterOperation operation(Json json, FieldValidationContext at) {
    return union(
        "ClusterOperations",
        json,
        value -> {
          var fields = JsonObjectAccessor.of(value, "ClusterOperations");
          var name = fields.firstOf(OPERATIONS);
          return fields.required(name, one -> operation(name, one, at));
        });
  }

  private static ClusterOperation operation(String name, Json json, FieldValidationContext at) {
    var fields = JsonObjectAccessor.of(json, name);
    var place = at.member(name);
    return switch (name) {
      case "move_shard" -> transfer(fields, false, place);
      case "replicate_shard" -> transfer(fields, true, place);
      case "abort_transfer" -> new ReplicaChangeRequest.Abort(route(fields, place));
      case "drop_replica" ->
          new ReplicaChangeRequest.Drop(
              shard(fields), fields.required("peer_id", ClusterOperationReader::peer));
      case "restart_transfer" ->
          new ReplicaChangeRequest.Restart(
              route(fields, place), fields.required("method", TransferMethod.class));
      case "replicate_points" -> copy(fields, place);
      case "create_sharding_key" -> newKey(json, at);
      case "drop_sharding_key" -> new ClusterOperation.DropKey(dropped(json, at));
      case "start_resharding" -> resharding(json, at);
      case "finish_migrating_points" -> migrated(json);
      case "commit_read_hash_ring" -> await(Step.READ_RING_COMMITTED);
      case "commit_write_hash_ring" -> await(Step.WRITE_RING_COMMITTED);
      case "finish_resharding" -> await(Step.FINISHED);
      default -> new ReshardingControlRequest.Abort();
    };
  }

  private static ClusterOperation await(Step step) {
    return new ReshardingControlRequest.Await(step, null);
  }

  private static ClusterOperation transfer(
      JsonObjectAccessor fields, boolean keepsSource, FieldValidationContext at) {
    var route = route(fields, at);
    var method = fields.optional("method", TransferMethod.class);
    var to = route.toShard();
    return to != null && method == TransferMethod.RESHARDING_STREAM_RECORDS
        ? new ReshardingControlRequest.MigratePoints(route.shard(), to)
        : new ReplicaChangeRequest.Transfer(route, keepsSource, method);
  }

  private static ReplicaChangeRequest copy(JsonObjectAccessor fields, FieldValidationContext at) {
    var copy =
        new ReplicaChangeRequest.CopyPoints(
            fields.required("from_shard_key", ClusterOperationReader::key),
            fields.required("to_shard_key", ClusterOperationReader::key),
            requireNonNullElse(fields.optional("filter", at, FilterReader::filter), Filter.ALL));
    copy.fault().ifPresent(at.member("to_shard_key")::report);
    return copy;
  }

  private static ShardId shard(JsonObjectAccessor fields) {
    return new ShardId(fields.required("shard_id", JsonValueConverters::u32));
  }

  private static ReplicaChangeRequest.TransferRoute route(
      JsonObjectAccessor fields, FieldValidationContext at) {
    var to = fields.optional("to_shard_id", JsonValueConverters::u32);
    var route =
        new ReplicaChangeRequest.TransferRoute(
            shard(fields),
            to == null ? null : new ShardId(to),
            fields.required("from_peer_id", ClusterOperationReader::peer),
            fields.required("to_peer_id", ClusterOperationReader::peer));
    route.validationError().ifPresent(at.member("to_peer_id")::report);
    return route;
  }

  public static NewShardKey newKey(Json json, FieldValidationContext at) {
    var fields = JsonObjectAccessor.of(json, "CreateShardingKey");
    return new NewShardKey(
        fields.required("shard_key", ClusterOperationReader::key),
        fields.optional("shards_number", JsonValueConverters::nonZeroU32),
        fields.optional("replication_factor", JsonValueConverters::nonZeroU32),
        fields.optional("placement", listOf(ClusterOperationReader::peer)),
        fields.optional("initial_state", ReplicaState.class));
  }

  /** Reads a request to delete a shard key. */
  public static ShardKey dropped(Json json, FieldValidationContext at) {
    return JsonObjectAccessor.of(json, "DropShardingKey")
        .required("shard_key", ClusterOperationReader::key);
  }

  private static ShardKey key(Json json) {
    return union("ShardKey", json, IdReader::shardKey);
  }

  /** Reads the peer whose replica is to be promoted. */
  public static PeerId promoted(Json json) {
    return JsonObjectAccessor.of(json, "PromoteReplica")
        .only("peer_id")
        .required("peer_id", ClusterOperationReader::peer);
  }

  public static SalvageApi.Options salvage(Json json) {
    var members = JsonObjectAccessor.of(json, "Salvage").only("dry_run", "keep_uncertain");
    return new SalvageApi.Options(
        members.or("dry_run", JsonValueConverters::bool, false),
        members.or("keep_uncertain", JsonValueConverters::bool, false));
  }

  private static PeerId peer(Json json) {
    return switch (json) {
      case Json.Int(var number) when number >= 0 -> new PeerId(number);
      case Json.UnsignedInt(var bits) -> new PeerId(bits);
      case Json.Int _, Json.Real _, Json.Text _, Json.Bool _, Json.Null _, Json.Arr _, Json.Obj _ ->
          throw json.typeMismatch("u64");
    };
  }

  /** Reads the shard balancer's mode; empty means that each peer uses its configured default. */
  public static Optional<BalanceMode> balanceMode(Json json, FieldValidationContext at) {
    var fields = JsonObjectAccessor.of(json, "Balance").only("auto");
    if (!fields.has("auto")) {
      throw new JsonFormatException("missing field `auto`");
    }
    return Optional.ofNullable(fields.optional("auto", BalanceMode.class));
  }
}
