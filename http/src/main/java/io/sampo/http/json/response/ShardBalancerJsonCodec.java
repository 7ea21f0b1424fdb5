package io.sampo.http.json.response;

import com.fasterxml.jackson.core.JsonGenerator;
import io.sampo.cluster.api.cluster.BalanceMode;
import io.sampo.cluster.api.cluster.BalanceReport;
import io.sampo.cluster.placement.balance.core.BalanceStep;
import io.sampo.http.json.FieldValidationContext;
import io.sampo.http.json.Json;
import io.sampo.http.json.JsonFormatException;
import io.sampo.http.json.JsonObjectAccessor;
import io.sampo.http.json.JsonValueConverters;
import io.sampo.shard.model.ReplicaId;
import java.io.IOException;
import java.util.Optional;

/** Reads the balancer's mode and writes its plan. */
public final class ShardBalancerJsonCodec {
  private ShardBalancerJsonCodec() {}

  /** Reads the shard balancer's mode; empty means that each peer uses its configured default. */
  public static Optional<BalanceMode> auto(Json json, FieldValidationContext at) {
    var fields = JsonObjectAccessor.of(json, "Balance").only("auto");
    if (!fields.has("auto")) {
      throw new JsonFormatException("missing field `auto`");
    }
    return Optional.ofNullable(
        fields.optional("auto", value -> word(JsonValueConverters.text(value))));
  }

  private static BalanceMode word(String text) {
    return BalanceMode.of(text)
        .orElseThrow(
            () ->
                new JsonFormatException(
                    "unknown variant `" + text + "`, expected one of `off`, `plan`, `on`"));
  }

  /** Writes the plan. Each step is named after the cluster operation that would perform it. */
  public static void plan(BalanceReport report, JsonGenerator out) throws IOException {
    JsonObjectWriter.object(
        out,
        all -> {
          all.field("auto", report.auto().label()).field("transfers", report.transfers());
          out.writeArrayFieldStart("steps");
          for (var planned : report.steps()) {
            JsonObjectWriter.object(
                out,
                one -> {
                  step(planned.step(), report, one);
                  one.field("why", planned.step().why()).field("automatic", planned.automatic());
                });
          }
          for (var split : report.splits()) {
            JsonObjectWriter.object(
                out,
                one ->
                    one.field("action", "start_resharding")
                        .field("collection", split.collection())
                        .field("shard_number", split.shardNumber())
                        .optional("shard_key", split.key())
                        .field("why", split.why())
                        .field("automatic", report.auto() == BalanceMode.ON));
          }
          out.writeEndArray();
          out.writeArrayFieldStart("draining");
          for (var peer : report.draining().entrySet()) {
            JsonObjectWriter.object(
                out,
                one ->
                    one.field("peer_id", peer.getKey().value())
                        .field("replicas_left", peer.getValue()));
          }
          out.writeEndArray();
        });
  }

  private static void step(BalanceStep step, BalanceReport report, JsonObjectWriter members)
      throws IOException {
    switch (step) {
      case BalanceStep.Replicate(var shard, var from, var to, _) ->
          shard(members.field("action", "replicate_shard"), report, shard)
              .field("from_peer_id", from.value())
              .field("to_peer_id", to.value());
      case BalanceStep.Move(var shard, var from, var to, _) ->
          shard(members.field("action", "move_shard"), report, shard)
              .field("from_peer_id", from.value())
              .field("to_peer_id", to.value());
      case BalanceStep.Drop(var shard, var peer, _) ->
          shard(members.field("action", "drop_replica"), report, shard)
              .field("peer_id", peer.value());
      case BalanceStep.Remove(var peer, _) ->
          members.field("action", "remove_peer").field("peer_id", peer.value());
    }
  }

  private static JsonObjectWriter shard(
      JsonObjectWriter members, BalanceReport report, ReplicaId shard) throws IOException {
    return members
        .field("collection", report.collections().get(shard))
        .field("shard_id", shard.shard().value());
  }
}
