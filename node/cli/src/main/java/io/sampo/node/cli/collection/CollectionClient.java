package io.sampo.node.cli.collection;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.cluster.api.points.ModelShape;
import io.sampo.node.cli.admin.AdminException;
import io.sampo.node.cli.admin.Poller;
import io.sampo.node.cli.admin.RestClient;
import io.sampo.node.cli.failure.CommandFailure;
import io.sampo.node.cli.rows.ColumnShape;
import io.sampo.node.cli.rows.JsonValues;
import io.sampo.runtime.JsonMappers;
import io.sampo.storage.model.PointId;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests to one collection of a Sampo or Qdrant server. A request is a map of what {@link
 * JsonValues} writes, and a <i>resource</i> is a path relative to the collection's. Thread-safe.
 *
 * @param query the query string of scrolls and retrievals, which may be empty
 * @param retries true to check the command's timeout before each request, and to repeat the request
 *     after transient failures
 */
public record CollectionClient(
    RestClient server, Poller poller, String name, String query, boolean retries) {
  private static final int MAX_ACKNOWLEDGEMENT_BYTES = 1 << 20;
  private static final int MAX_LOOKUP_BYTES = 64 << 20;

  public CollectionClient(RestClient server, Poller poller, String name) {
    this(server, poller, name, "", true);
  }

  /** Returns a client that sends each request once, even after the command's timeout. */
  public CollectionClient once() {
    return new CollectionClient(server, poller, name, query, false);
  }

  /** Returns a client whose reads have another parameter, such as {@code timeout=5}. */
  public CollectionClient withParameter(String parameter) {
    var longer = query + (query.isEmpty() ? "?" : "&") + parameter;
    return new CollectionClient(server, poller, name, longer, retries);
  }

  /** Returns a client whose retrievals get a hash in place of the vectors, except from Qdrant. */
  public CollectionClient hashingVectors() {
    return withParameter("hash_vectors=true");
  }

  /** Returns a copy of a request with a shard key, unless that is a JSON null. */
  public static Map<String, Object> withShardKey(JsonNode shardKey, Map<String, ?> request) {
    var copy = new LinkedHashMap<String, Object>(request);
    if (!shardKey.isNull()) {
      copy.put("shard_key", shardKey);
    }
    return copy;
  }

  /** Returns the collection's path in the REST API. */
  public String path() {
    return RestClient.collectionPath(name);
  }

  /**
   * Reads one page. {@link PointPager} reads all, and chooses their size.
   *
   * @param offset null for the first page
   * @throws AdminException of kind {@code TOO_LARGE} if the response exceeds {@code maxBytes}
   */
  public <T> PointPage<T> scroll(
      Map<String, ?> request,
      @Nullable PointId offset,
      int limit,
      int maxBytes,
      PointPage.Decoder<T> decoder) {
    var paged = new LinkedHashMap<String, Object>(request);
    paged.put("limit", limit);
    if (offset != null) {
      paged.put("offset", offset);
    }
    var page = read("/points/scroll", paged, maxBytes, decoder);
    if (offset != null && page.next() != null && page.next().compareTo(offset) <= 0) {
      throw badResponse("scrolling does not advance beyond point " + offset);
    }
    return page;
  }

  /** Reads the points with the request's {@code ids}, and leaves out those that do not exist. */
  public <T> List<T> retrieve(Map<String, ?> request, int maxBytes, PointPage.Decoder<T> decoder) {
    return read("/points", request, maxBytes, decoder).points();
  }

  /**
   * Reads the points of a shard key that exist.
   *
   * @param vectors true for all, or a list of names
   */
  public List<StoredPoint> lookUp(JsonNode shardKey, List<?> ids, boolean payload, Object vectors) {
    var request = Map.of("ids", ids, "with_payload", payload, "with_vector", vectors);
    return ids.isEmpty()
        ? List.of()
        : retrieve(withShardKey(shardKey, request), MAX_LOOKUP_BYTES, StoredPoint.DECODER);
  }

  private <T> PointPage<T> read(
      String resource, Map<String, ?> request, int maxBytes, PointPage.Decoder<T> decoder) {
    var response = exchange("POST", resource + query, JsonValues.toBytes(request), maxBytes);
    try {
      return PointPage.parse(response, decoder);
    } catch (IOException e) {
      throw badResponse(String.valueOf(e.getMessage()));
    }
  }

  public long count(Map<String, ?> request) {
    return send("POST", "/points/count", JsonValues.toBytes(request)).path("count").asLong();
  }

  /**
   * Returns the exact number of matching points, or empty if one attempt fails, as when the API key
   * or strict mode forbids it, or the server is busy.
   */
  public OptionalLong tryCount(Object filter) {
    try {
      return OptionalLong.of(once().count(Map.of("exact", true, "filter", filter)));
    } catch (AdminException _) {
      return OptionalLong.empty();
    }
  }

  /** Sends a write, and returns its result when it is applied. */
  public JsonNode update(String method, String resource, Map<String, ?> request) {
    return send(method, resource + "?wait=true", JsonValues.toBytes(request));
  }

  /**
   * Returns the shape of a model's vectors, which the server finds by embedding a short text. It
   * retries only after a rate limit, so that a wrong model is reported at once, with the hint.
   */
  public ColumnShape describeModel(String model, String hint) {
    var body = Map.of("model", model);
    Supplier<ModelShape> request = () -> server.post("/inference/describe", body, ModelShape.class);
    try {
      return ColumnShape.ofModel(request.get());
    } catch (AdminException e) {
      if (e.kind() == AdminException.Kind.THROTTLED) {
        return ColumnShape.ofModel(poller.retry(request));
      }
      e.throwUnless(AdminException.Kind.REJECTED, AdminException.Kind.UNAVAILABLE);
      throw CommandFailure.usage("Cannot embed with '" + model + "': " + e.getMessage(), hint);
    }
  }

  /** Sets keys of the metadata, and deletes those with a JSON null. */
  public void putMetadata(Map<String, JsonNode> keys) {
    send("PATCH", "", JsonValues.toBytes(Map.of("metadata", keys)));
  }

  /** Sends a request, which has no body for a missing node, and returns its result. */
  public JsonNode send(String method, String resource, JsonNode body) {
    return send(method, resource, body.toString().getBytes(UTF_8));
  }

  /** Sends a request that is already encoded, and returns its result. */
  public JsonNode send(String method, String resource, byte[] body) {
    var response = exchange(method, resource, body, MAX_ACKNOWLEDGEMENT_BYTES);
    try {
      var result = JsonMappers.PLAIN.readTree(response).get("result");
      if (result == null) {
        throw badResponse("it has no result");
      }
      return result;
    } catch (IOException e) {
      throw badResponse(String.valueOf(e.getMessage()));
    }
  }

  private byte[] exchange(String method, String resource, byte[] body, int maxBytes) {
    Supplier<byte[]> request = () -> server.exchange(method, path() + resource, body, maxBytes);
    if (!retries) {
      return request.get();
    }
    poller.checkTimeout();
    return poller.retry(request);
  }

  private AdminException badResponse(String reason) {
    return new AdminException(
        AdminException.Kind.BAD_RESPONSE, server.base() + " sent an invalid response: " + reason);
  }
}
