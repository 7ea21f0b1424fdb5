package io.sampo.http.routes;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.sampo.cluster.access.Access;
import io.sampo.cluster.membership.ClusterApi;
import io.sampo.http.json.BalanceJson;
import io.sampo.http.json.ClusterWriter;
import io.sampo.http.json.FormatException;
import io.sampo.http.json.Json;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Refusal;
import io.sampo.storage.model.RefusedException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** The endpoints for the cluster, its peers and its metadata. */
public final class ClusterRoutes {
  private static final String KEY = "/cluster/metadata/keys/{key}";

  private final ClusterApi cluster;

  private ClusterRoutes(ClusterApi cluster) {
    this.cluster = cluster;
  }

  public static List<Route> of(ClusterApi cluster) {
    var routes = new ClusterRoutes(cluster);
    return List.of(
        Route.bare(Access.READ_ALL, "GET", "/cluster", routes::status),
        Route.bare(Access.MANAGE, "POST", "/cluster/recover", _ -> Answers.bool(cluster.recover())),
        Route.bare(Access.MANAGE, "DELETE", "/cluster/peer/{peer_id}", routes::removePeer),
        Route.bare(Access.MANAGE, "DELETE", "/cluster/peer/{peer_id}/drain", routes::keepPeer),
        Route.bare(Access.READ_ALL, "GET", "/cluster/plan", routes::plan),
        Route.withBody(Access.MANAGE, "PUT", "/cluster/plan", routes::balance),
        Route.bare(Access.READ_ALL, "GET", "/cluster/metadata/keys", routes::metadataKeys),
        Route.bare(Access.READ_ALL, "GET", KEY, routes::metadata),
        Route.withBody(Access.MANAGE, "PUT", KEY, routes::putMetadata),
        Route.bare(Access.MANAGE, "DELETE", KEY, call -> routes.change(call, Optional.empty())),
        Route.bare(Access.ANY, "GET", "/cluster/telemetry", routes::telemetry),
        Route.bare(
            Access.INSPECT, "GET", "/collections/{collection_name}/cluster", routes::collection),
        Route.bare(
            Access.INSPECT, "GET", "/collections/{collection_name}/digest", routes::digests));
  }

  private CompletionStage<Answer> status(Call call) {
    var status = cluster.status();
    return Answers.now(out -> ClusterWriter.status(status, out));
  }

  private CompletionStage<Answer> removePeer(Call call) {
    boolean force = Params.bool(call, "force");
    boolean drain = Params.bool(call, "drain");
    var timeout = Params.timeout(call);
    if (force && drain) {
      throw new RefusedException(
          new Refusal.BadRequest(
              "`force` removes a peer with its replicas, `drain` moves them away first: choose"
                  + " one"));
    }
    return peer(
        call,
        peer ->
            drain ? cluster.drainPeer(peer, timeout) : cluster.removePeer(peer, force, timeout));
  }

  private CompletionStage<Answer> keepPeer(Call call) {
    return peer(call, cluster::keepPeer);
  }

  private static CompletionStage<Answer> peer(
      Call call, Function<PeerId, CompletionStage<Boolean>> change) {
    var peer = Params.peer(call);
    return peer.isEmpty()
        ? completedFuture(
            new Answer.Text(404, "can not parse " + quoted(call.variable("peer_id")) + " to a u64"))
        : Answers.bool(change.apply(peer.get()));
  }

  private CompletionStage<Answer> plan(Call call) {
    return Answers.later(cluster.plan(), BalanceJson::plan);
  }

  private CompletionStage<Answer> balance(Call call) {
    return Answers.bool(cluster.balance(Bodies.read(call, BalanceJson::auto).orElse(null)));
  }

  private static String quoted(String text) {
    return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
  }

  private CompletionStage<Answer> metadataKeys(Call call) {
    var keys = cluster.metadataKeys();
    return Answers.now(out -> ClusterWriter.keys(keys, out));
  }

  private CompletionStage<Answer> metadata(Call call) {
    var value = cluster.metadata(call.variable("key"));
    return Answers.now(out -> out.writeRawValue(value.orElse("null")));
  }

  /** Sets a metadata key. Unlike other endpoints, it reports a bad body in plain text. */
  private CompletionStage<Answer> putMetadata(Call call) {
    if (!isJson(call.contentType())) {
      return completedFuture(new Answer.Text(400, "Content type error"));
    }
    Json value;
    try {
      value = Json.parse(call.reader());
    } catch (FormatException e) {
      return completedFuture(new Answer.Text(400, "Json deserialize error: " + e.text()));
    }
    return change(call, value.isNull() ? Optional.empty() : Optional.of(value.text()));
  }

  private static boolean isJson(String contentType) {
    return contentType.equals("application/json") || contentType.endsWith("+json");
  }

  private CompletionStage<Answer> change(Call call, Optional<String> json) {
    boolean await = Params.bool(call, "wait");
    return Answers.bool(
        cluster.putMetadata(call.variable("key"), json.orElse(null), await, Params.timeout(call)));
  }

  private CompletionStage<Answer> telemetry(Call call) {
    int level = Params.detailsLevel(call);
    return Answers.later(
        cluster.telemetry(level, Params.timeout(call)),
        (answer, out) -> ClusterWriter.telemetry(answer, level, call.rights(), out));
  }

  /** Returns the content digests of this peer's replicas. Qdrant does not have this endpoint. */
  private CompletionStage<Answer> digests(Call call) {
    return Answers.later(cluster.digests(Params.collection(call)), ClusterWriter::digests);
  }

  private CompletionStage<Answer> collection(Call call) {
    return Answers.later(cluster.collection(Params.collection(call)), ClusterWriter::collection);
  }
}
