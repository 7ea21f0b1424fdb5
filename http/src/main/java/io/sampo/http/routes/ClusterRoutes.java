package io.sampo.http.routes;

import static io.sampo.cluster.api.access.RequiredAccess.ANY;
import static io.sampo.cluster.api.access.RequiredAccess.INSPECT;
import static io.sampo.cluster.api.access.RequiredAccess.MANAGE;
import static io.sampo.cluster.api.access.RequiredAccess.READ_ALL;
import static io.sampo.http.routes.RestResponseFactory.bool;
import static io.sampo.http.routes.RestResponseFactory.later;
import static io.sampo.http.routes.RestResponseFactory.notImplemented;
import static io.sampo.http.routes.RestResponseFactory.now;
import static io.sampo.http.routes.RestResponseFactory.object;
import static io.sampo.http.routes.RestResponseFactory.result;
import static io.sampo.http.routes.RestResponseFactory.text;

import io.sampo.cluster.api.cluster.ClusterApi;
import io.sampo.cluster.api.cluster.ShardDigests;
import io.sampo.http.json.Json;
import io.sampo.http.json.JsonFormatException;
import io.sampo.http.json.request.ClusterOperationReader;
import io.sampo.http.json.response.ClusterStatusWriter;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** The endpoints for the cluster, its peers and its metadata. */
public record ClusterRoutes(ClusterApi cluster) {
  private static final String KEY = "/cluster/metadata/keys/{key}";
  private static final String SHARED_INDEXING = "/cluster/settings/shared_indexing";

  public List<Route> routes() {
    var sharedIndexing = notImplemented("the shared indexing service");
    return List.of(
        Route.get(READ_ALL, "/cluster", this::status),
        Route.withoutBody(MANAGE, "POST", "/cluster/recover", _ -> bool(cluster.recover())),
        Route.withoutBody(MANAGE, "DELETE", "/cluster/peer/{peer_id}", this::removePeer),
        Route.withoutBody(
            MANAGE,
            "DELETE",
            "/cluster/peer/{peer_id}/drain",
            call -> peer(call, cluster::cancelDrain)),
        Route.get(READ_ALL, "/cluster/plan", _ -> later(cluster.plan())),
        Route.withBody(MANAGE, "PUT", "/cluster/plan", this::balance),
        Route.get(READ_ALL, SHARED_INDEXING, sharedIndexing),
        Route.withoutBody(MANAGE, "PUT", SHARED_INDEXING, sharedIndexing),
        Route.get(READ_ALL, "/cluster/metadata/keys", _ -> result(cluster.metadataKeys())),
        Route.get(READ_ALL, KEY, this::metadata),
        Route.withBody(MANAGE, "PUT", KEY, this::putMetadata),
        Route.withoutBody(MANAGE, "DELETE", KEY, call -> change(call, Optional.empty())),
        Route.get(ANY, "/cluster/telemetry", this::telemetry),
        Route.get(
            INSPECT,
            "/collections/{collection_name}/cluster",
            call -> object(cluster.collection(call.collection()), ClusterStatusWriter::collection)),
        Route.get(
            INSPECT,
            "/collections/{collection_name}/digest",
            call -> later(cluster.digests(call.collection()).thenApply(ShardDigests::of))));
  }

  private CompletionStage<RestResponse> status(RestCall call) {
    var status = cluster.status();
    return object(all -> ClusterStatusWriter.status(status, all));
  }

  private CompletionStage<RestResponse> removePeer(RestCall call) {
    boolean force = call.bool("force");
    boolean drain = call.bool("drain");
    var timeout = call.timeout();
    if (force && drain) {
      throw RejectedException.badRequest(
          "`force` removes a peer with its replicas, `drain` moves them away first: choose"
              + " one");
    }
    return peer(
        call,
        peer ->
            drain ? cluster.drainPeer(peer, timeout) : cluster.removePeer(peer, force, timeout));
  }

  private static CompletionStage<RestResponse> peer(
      RestCall call, Function<PeerId, CompletionStage<Boolean>> change) {
    var peer = call.peer();
    return peer.isEmpty()
        ? text(404, "can not parse " + quoted(call.variable("peer_id")) + " to a u64")
        : bool(change.apply(peer.get()));
  }

  private CompletionStage<RestResponse> balance(RestCall call) {
    return bool(cluster.balance(call.body(ClusterOperationReader::balanceMode).orElse(null)));
  }

  private static String quoted(String text) {
    return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
  }

  private CompletionStage<RestResponse> metadata(RestCall call) {
    var value = cluster.metadata(call.variable("key"));
    return now(out -> out.writeRawValue(value.orElse("null")));
  }

  /** Sets a metadata key. Unlike other endpoints, it reports a bad body in plain text. */
  private CompletionStage<RestResponse> putMetadata(RestCall call) {
    if (!isJson(call.contentType())) {
      return text(400, "Content type error");
    }
    Json value;
    try {
      value = Json.parse(call.reader());
    } catch (JsonFormatException e) {
      return text(400, "Json deserialize error: " + e.text());
    }
    return change(call, value.isNull() ? Optional.empty() : Optional.of(value.text()));
  }

  private static boolean isJson(String contentType) {
    return contentType.equals("application/json") || contentType.endsWith("+json");
  }

  private CompletionStage<RestResponse> change(RestCall call, Optional<String> json) {
    boolean await = call.bool("wait");
    return bool(
        cluster.putMetadata(call.variable("key"), json.orElse(null), await, call.timeout()));
  }

  private CompletionStage<RestResponse> telemetry(RestCall call) {
    int level = call.detailsLevel();
    return object(
        cluster.telemetry(level, call.timeout()),
        (response, all) -> ClusterStatusWriter.telemetry(response, level, call.rights(), all));
  }
}
