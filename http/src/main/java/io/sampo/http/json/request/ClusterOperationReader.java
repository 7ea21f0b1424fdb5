package io.sampo.http.json.request;

import io.sampo.cluster.api.cluster.BalanceMode;
import io.sampo.cluster.api.cluster.SalvageApi;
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
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BiFunction;

/** Reads cluster operations on shards and shard keys. */
public final class ClusterOperationReader {
  /** The resharding operations that take no parameters, by JSON key, in Qdrant's parsing order. */
  private static final Map<String, ReshardingControlRequest> STEPS = steps();

  private ClusterOperationReader() {}

  private static Map<String, ReshardingControlRequest> steps() {
    var steps = new LinkedHashMap<String, ReshardingControlRequest>();
    steps.put(
        "commit_read_hash_ring",
        new ReshardingControlRequest.Await(Step.READ_RING_COMMITTED, null));
    steps.put(
        "commit_write_hash_ring",
        new ReshardingControlRequest.Await(Step.WRITE_RING_COMMITTED, null));
    steps.put("finish_resharding", new ReshardingControlRequest.Await(Step.FINISHED, null));
    steps.put("abort_resharding", new ReshardingControlRequest.Abort());
    return steps;
  }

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

  /** Whether resharding adds or removes shards. */
  private enum Direction {
    UP,
    DOWN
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
  public static ClusterOperationRequest operation(Json json, FieldValidationContext at) {
    return JsonValueConverters.variant(
        JsonValueConverters.noVariantOf("ClusterOperations"),
        json,
        value -> {
          var fields = JsonObjectAccessor.of(value, "ClusterOperations");
          if (fields.has("move_shard")) {
            return transfer(fields, "move_shard", false, at);
          }
          if (fields.has("replicate_shard")) {
            return transfer(fields, "replicate_shard", true, at);
          }
          if (fields.has("abort_transfer")) {
            return change(
                fields,
                "abort_transfer",
                at,
                (one, place) -> new ReplicaChangeRequest.Abort(route(one, place)));
          }
          if (fields.has("drop_replica")) {
            return change(
                fields,
                "drop_replica",
                at,
                (one, _) ->
                    new ReplicaChangeRequest.Drop(
                        shard(one), one.required("peer_id", ClusterOperationReader::peer)));
          }
          if (fields.has("restart_transfer")) {
            return change(
                fields,
                "restart_transfer",
                at,
                (one, place) ->
                    new ReplicaChangeRequest.Restart(
                        route(one, place), one.required("method", TransferMethod.class)));
          }
          if (fields.has("replicate_points")) {
            return change(fields, "replicate_points", at, ClusterOperationReader::copy);
          }
          if (fields.has("create_sharding_key")) {
            return new ClusterOperationRequest.CreateKey(
                fields.required("create_sharding_key", key -> newKey(key, at)));
          }
          if (fields.has("drop_sharding_key")) {
            return new ClusterOperationRequest.DropKey(
                fields.required("drop_sharding_key", key -> dropped(key, at)));
          }
          if (fields.has("start_resharding")) {
            return new ClusterOperationRequest.Reshard(
                fields.required("start_resharding", start -> resharding(start, at)));
          }
          if (fields.has("finish_migrating_points")) {
            return new ClusterOperationRequest.Reshard(
                fields.required("finish_migrating_points", ClusterOperationReader::migrated));
          }
          for (var step : STEPS.entrySet()) {
            if (fields.has(step.getKey())) {
              fields.required(step.getKey(), empty -> JsonObjectAccessor.of(empty, step.getKey()));
              return new ClusterOperationRequest.Reshard(step.getValue());
            }
          }
          throw new JsonFormatException("no operation");
        });
  }

  private static ClusterOperationRequest transfer(
      JsonObjectAccessor all, String name, boolean keepsSource, FieldValidationContext at) {
    var change =
        all.required(
            name,
            json -> {
              var one = JsonObjectAccessor.of(json, name);
              return new ReplicaChangeRequest.Transfer(
                  route(one, at.member(name)),
                  keepsSource,
                  one.optional("method", TransferMethod.class));
            });
    var to = change.route().toShard();
    return to != null && change.method() == TransferMethod.RESHARDING_STREAM_RECORDS
        ? new ClusterOperationRequest.Reshard(
            new ReshardingControlRequest.MigratePoints(change.route().shard(), to))
        : new ClusterOperationRequest.Change(change);
  }

  private static ClusterOperationRequest change(
      JsonObjectAccessor all,
      String name,
      FieldValidationContext at,
      BiFunction<JsonObjectAccessor, FieldValidationContext, ReplicaChangeRequest> reader) {
    return new ClusterOperationRequest.Change(
        all.required(
            name, json -> reader.apply(JsonObjectAccessor.of(json, name), at.member(name))));
  }

  private static ReplicaChangeRequest copy(JsonObjectAccessor fields, FieldValidationContext at) {
    var copy =
        new ReplicaChangeRequest.CopyPoints(
            fields.required("from_shard_key", ClusterOperationReader::key),
            fields.required("to_shard_key", ClusterOperationReader::key),
            Objects.requireNonNullElse(
                fields.optional(
                    "filter", filter -> FilterReader.filter(filter, at.member("filter"))),
                Filter.ALL));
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
        fields.optional(
            "placement", peers -> JsonValueConverters.list(peers, ClusterOperationReader::peer)),
        fields.optional("initial_state", ReplicaState.class));
  }

  /** Reads a request to delete a shard key. */
  public static ShardKey dropped(Json json, FieldValidationContext at) {
    return JsonObjectAccessor.of(json, "DropShardingKey")
        .required("shard_key", ClusterOperationReader::key);
  }

  private static ShardKey key(Json json) {
    return JsonValueConverters.variant(
        JsonValueConverters.noVariantOf("ShardKey"), json, IdReader::shardKey);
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
