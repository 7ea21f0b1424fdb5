package io.sampo.http.routes;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.sampo.cluster.api.access.RequiredAccess;
import io.sampo.cluster.api.cluster.ClusterApi;
import io.sampo.cluster.api.cluster.ShardDigests;
import io.sampo.cluster.api.json.ApiJson;
import io.sampo.http.json.Json;
import io.sampo.http.json.JsonFormatException;
import io.sampo.http.json.request.ClusterOperationReader;
import io.sampo.http.json.response.ClusterStatusWriter;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** The endpoints for the cluster, its peers and its metadata. */
public final class ClusterRoutes {
  private static final String KEY = "/cluster/metadata/keys/{key}";
  private static final String SHARED_INDEXING = "/cluster/settings/shared_indexing";

  private final ClusterApi cluster;

  private ClusterRoutes(ClusterApi cluster) {
    this.cluster = cluster;
  }

  public static List<Route> of(ClusterApi cluster) {
    var routes = new ClusterRoutes(cluster);
    return List.of(
        Route.withoutBody(RequiredAccess.READ_ALL, "GET", "/cluster", routes::status),
        Route.withoutBody(
            RequiredAccess.MANAGE,
            "POST",
            "/cluster/recover",
            _ -> RestResponseFactory.bool(cluster.recover())),
        Route.withoutBody(
            RequiredAccess.MANAGE, "DELETE", "/cluster/peer/{peer_id}", routes::removePeer),
        Route.withoutBody(
            RequiredAccess.MANAGE, "DELETE", "/cluster/peer/{peer_id}/drain", routes::cancelDrain),
        Route.withoutBody(RequiredAccess.READ_ALL, "GET", "/cluster/plan", routes::plan),
        Route.withBody(RequiredAccess.MANAGE, "PUT", "/cluster/plan", routes::balance),
        Route.withoutBody(RequiredAccess.READ_ALL, "GET", SHARED_INDEXING, _ -> sharedIndexing()),
        Route.withoutBody(RequiredAccess.MANAGE, "PUT", SHARED_INDEXING, _ -> sharedIndexing()),
        Route.withoutBody(
            RequiredAccess.READ_ALL, "GET", "/cluster/metadata/keys", routes::metadataKeys),
        Route.withoutBody(RequiredAccess.READ_ALL, "GET", KEY, routes::metadata),
        Route.withBody(RequiredAccess.MANAGE, "PUT", KEY, routes::putMetadata),
        Route.withoutBody(
            RequiredAccess.MANAGE, "DELETE", KEY, call -> routes.change(call, Optional.empty())),
        Route.withoutBody(RequiredAccess.ANY, "GET", "/cluster/telemetry", routes::telemetry),
        Route.withoutBody(
            RequiredAccess.INSPECT,
            "GET",
            "/collections/{collection_name}/cluster",
            routes::collection),
        Route.withoutBody(
            RequiredAccess.INSPECT,
            "GET",
            "/collections/{collection_name}/digest",
            routes::digests));
  }

  private CompletionStage<RestResponse> status(RestCall call) {
    var status = cluster.status();
    return RestResponseFactory.now(out -> ClusterStatusWriter.status(status, out));
  }

  private CompletionStage<RestResponse> removePeer(RestCall call) {
    boolean force = RequestParamParser.bool(call, "force");
    boolean drain = RequestParamParser.bool(call, "drain");
    var timeout = RequestParamParser.timeout(call);
    if (force && drain) {
      throw new RejectedException(
          new Rejection.BadRequest(
              "`force` removes a peer with its replicas, `drain` moves them away first: choose"
                  + " one"));
    }
    return peer(
        call,
        peer ->
            drain ? cluster.drainPeer(peer, timeout) : cluster.removePeer(peer, force, timeout));
  }

  private CompletionStage<RestResponse> cancelDrain(RestCall call) {
    return peer(call, cluster::cancelDrain);
  }

  private static CompletionStage<RestResponse> peer(
      RestCall call, Function<PeerId, CompletionStage<Boolean>> change) {
    var peer = RequestParamParser.peer(call);
    return peer.isEmpty()
        ? completedFuture(
            new RestResponse.Text(
                404, "can not parse " + quoted(call.variable("peer_id")) + " to a u64"))
        : RestResponseFactory.bool(change.apply(peer.get()));
  }

  private CompletionStage<RestResponse> plan(RestCall call) {
    return RestResponseFactory.later(cluster.plan(), ApiJson::write);
  }

  private CompletionStage<RestResponse> balance(RestCall call) {
    return RestResponseFactory.bool(
        cluster.balance(
            RequestBodyParser.read(call, ClusterOperationReader::balanceMode).orElse(null)));
  }

  private static String quoted(String text) {
    return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
  }

  private CompletionStage<RestResponse> metadataKeys(RestCall call) {
    return RestResponseFactory.of(cluster.metadataKeys());
  }

  private CompletionStage<RestResponse> metadata(RestCall call) {
    var value = cluster.metadata(call.variable("key"));
    return RestResponseFactory.now(out -> out.writeRawValue(value.orElse("null")));
  }

  /** Sets a metadata key. Unlike other endpoints, it reports a bad body in plain text. */
  private CompletionStage<RestResponse> putMetadata(RestCall call) {
    if (!isJson(call.contentType())) {
      return completedFuture(new RestResponse.Text(400, "Content type error"));
    }
    Json value;
    try {
      value = Json.parse(call.reader());
    } catch (JsonFormatException e) {
      return completedFuture(new RestResponse.Text(400, "Json deserialize error: " + e.text()));
    }
    return change(call, value.isNull() ? Optional.empty() : Optional.of(value.text()));
  }

  private static boolean isJson(String contentType) {
    return contentType.equals("application/json") || contentType.endsWith("+json");
  }

  private CompletionStage<RestResponse> change(RestCall call, Optional<String> json) {
    boolean await = RequestParamParser.bool(call, "wait");
    return RestResponseFactory.bool(
        cluster.putMetadata(
            call.variable("key"), json.orElse(null), await, RequestParamParser.timeout(call)));
  }

  private CompletionStage<RestResponse> telemetry(RestCall call) {
    int level = RequestParamParser.detailsLevel(call);
    return RestResponseFactory.later(
        cluster.telemetry(level, RequestParamParser.timeout(call)),
        (response, out) -> ClusterStatusWriter.telemetry(response, level, call.rights(), out));
  }

  /** Returns the content digests of this peer's replicas. Qdrant does not have this endpoint. */
  private CompletionStage<RestResponse> digests(RestCall call) {
    return RestResponseFactory.later(
        cluster.digests(RequestParamParser.collection(call)).thenApply(ShardDigests::of),
        ApiJson::write);
  }

  private CompletionStage<RestResponse> collection(RestCall call) {
    return RestResponseFactory.later(
        cluster.collection(RequestParamParser.collection(call)), ClusterStatusWriter::collection);
  }

  private static CompletionStage<RestResponse> sharedIndexing() {
    return CompletableFuture.failedStage(
        new RejectedException(new Rejection.NotImplemented("the shared indexing service")));
  }
}
