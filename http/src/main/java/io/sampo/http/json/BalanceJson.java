package io.sampo.http.json;

import com.fasterxml.jackson.core.JsonGenerator;
import io.sampo.cluster.balance.Auto;
import io.sampo.cluster.balance.BalanceReport;
import io.sampo.cluster.balance.core.Step;
import io.sampo.shard.model.ReplicaId;
import java.io.IOException;
import java.util.Optional;

/** Reads the balancer's mode and writes its plan. */
public final class BalanceJson {
  private BalanceJson() {}

  /** Reads the balancer mode. Empty means that each peer's configuration applies. */
  public static Optional<Auto> auto(Json json, At at) {
    var fields = Fields.of(json, "Balance").only("auto");
    if (!fields.has("auto")) {
      throw new FormatException("missing field `auto`");
    }
    return Optional.ofNullable(fields.optional("auto", value -> word(Read.text(value))));
  }

  private static Auto word(String text) {
    return Auto.of(text)
        .orElseThrow(
            () ->
                new FormatException(
                    "unknown variant `" + text + "`, expected one of `off`, `plan`, `on`"));
  }

  /** Writes the plan. Each step is named after the cluster operation that would perform it. */
  public static void plan(BalanceReport report, JsonGenerator out) throws IOException {
    Members.object(
        out,
        all -> {
          all.always("auto", report.auto().label()).always("transfers", report.transfers());
          out.writeArrayFieldStart("steps");
          for (var planned : report.steps()) {
            Members.object(
                out,
                one -> {
                  step(planned.step(), report, one);
                  one.always("why", planned.step().why()).always("automatic", planned.automatic());
                });
          }
          out.writeEndArray();
          out.writeArrayFieldStart("draining");
          for (var peer : report.draining().entrySet()) {
            Members.object(
                out,
                one ->
                    one.always("peer_id", peer.getKey().value())
                        .always("replicas_left", peer.getValue()));
          }
          out.writeEndArray();
        });
  }

  private static void step(Step step, BalanceReport report, Members members) throws IOException {
    switch (step) {
      case Step.Replicate(var shard, var from, var to, _) ->
          shard(members.always("action", "replicate_shard"), report, shard)
              .always("from_peer_id", from.value())
              .always("to_peer_id", to.value());
      case Step.Move(var shard, var from, var to, _) ->
          shard(members.always("action", "move_shard"), report, shard)
              .always("from_peer_id", from.value())
              .always("to_peer_id", to.value());
      case Step.Drop(var shard, var peer, _) ->
          shard(members.always("action", "drop_replica"), report, shard)
              .always("peer_id", peer.value());
      case Step.Remove(var peer, _) ->
          members.always("action", "remove_peer").always("peer_id", peer.value());
    }
  }

  private static Members shard(Members members, BalanceReport report, ReplicaId shard)
      throws IOException {
    return members
        .always("collection", report.collections().get(shard))
        .always("shard_id", shard.shard().value());
  }
}
