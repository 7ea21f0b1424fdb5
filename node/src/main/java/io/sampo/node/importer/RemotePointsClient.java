package io.sampo.node.importer;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sampo.node.admin.AdminException.Kind;
import io.sampo.storage.model.PointId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Reads and writes the points of one shard key on a server. Reads respect its strict mode. */
record RemotePointsClient(RemoteServer server, CollectionDefinition collection, JsonNode shardKey)
    implements PointReader {
  private static final int MAX_PAGE_POINTS = 4096;

  /** The size limit of a page of ids. Each id comes with its shard key, which may be long. */
  private static final int MAX_ID_PAGE_BYTES = 16 << 20;

  @Override
  public IdPage ids(@Nullable PointId first) throws ImportException, InterruptedException {
    if (!collection.partitions().contains(shardKey)) {
      return new IdPage(List.of(), null);
    }
    var page = scroll(read(false), first, pageLimit(), MAX_ID_PAGE_BYTES);
    return new IdPage(page.points().stream().map(JsonPoint::id).toList(), page.next());
  }

  @Override
  public List<JsonPoint> fetch(List<PointId> ids, int maxBytes)
      throws ImportException, InterruptedException {
    return fetchPages(ids, "", maxBytes);
  }

  /**
   * Returns this server's versions of the given points, by id. Formatting vectors is most of the
   * cost of a read, so it asks for their hashes, and then for the vectors that differ. Qdrant
   * ignores the parameter and sends the vectors at once.
   */
  Map<PointId, JsonPoint> fetchCopies(List<JsonPoint> originals, int maxBytes)
      throws ImportException, InterruptedException {
    var copies = new HashMap<PointId, JsonPoint>();
    fetchPages(originals.stream().map(JsonPoint::id).toList(), "?hash_vectors=true", maxBytes)
        .forEach(copy -> copies.put(copy.id(), copy));
    var unresolved = new ArrayList<PointId>();
    for (var original : originals) {
      Optional.ofNullable(copies.remove(original.id()))
          .flatMap(copy -> copy.resolveVectors(original))
          .ifPresentOrElse(
              copy -> copies.put(copy.id(), copy), () -> unresolved.add(original.id()));
    }
    fetchPages(unresolved, "", maxBytes).forEach(copy -> copies.put(copy.id(), copy));
    return copies;
  }

  private List<JsonPoint> fetchPages(List<PointId> ids, String retrieveQuery, int maxBytes)
      throws ImportException, InterruptedException {
    var points = new ArrayList<JsonPoint>();
    var left = new TreeSet<>(ids);
    int bytesLeft = maxBytes;
    while (!left.isEmpty()) {
      // Use scroll if reads are rate-limited. The limiter counts a scroll request once, but counts
      // each point of a retrieve request.
      var page =
          collection.strictLimit("read_rate_limit").isNumber()
              ? scrollSome(left, bytesLeft)
              : retrieveSome(left, retrieveQuery, bytesLeft);
      points.addAll(page);
      bytesLeft = Math.max(0, bytesLeft - page.stream().mapToInt(JsonPoint::sizeBytes).sum());
    }
    return points;
  }

  void upsert(List<JsonPoint> points) throws ImportException, InterruptedException {
    server.write("PUT", path("?wait=true"), PointJson.upsert(points, shardKey));
  }

  void delete(List<PointId> ids) throws ImportException, InterruptedException {
    server.write("POST", path("/delete?wait=true"), withIds(request(), "points", ids));
  }

  /**
   * Retrieves up to one page of the pending ids in {@code left}, and removes those ids from the
   * set.
   */
  private List<JsonPoint> retrieveSome(TreeSet<PointId> left, String query, int maxBytes)
      throws ImportException, InterruptedException {
    var ids = left.stream().limit(pageLimit()).toList();
    ids.forEach(left::remove);
    return server.readPoints(path(query), withIds(read(true), "ids", ids), maxBytes).points();
  }

  /**
   * Scrolls one page, starting at the lowest pending id in {@code left}. Returns the pending points
   * that it finds, and removes the page's id range from the set.
   */
  private List<JsonPoint> scrollSome(TreeSet<PointId> left, int maxBytes)
      throws ImportException, InterruptedException {
    var page = scroll(read(true), left.first(), Math.min(left.size(), pageLimit()), maxBytes);
    var wanted = page.points().stream().filter(point -> left.contains(point.id())).toList();
    (page.next() == null ? left : left.headSet(page.next())).clear();
    return wanted;
  }

  private PointJson.Page scroll(
      ObjectNode request, @Nullable PointId first, int limit, int maxBytes)
      throws ImportException, InterruptedException {
    if (first != null) {
      request.set("offset", PointJson.id(first));
    }
    var page = server.readPoints(path("/scroll"), request.put("limit", limit), maxBytes);
    if (first != null && page.next() != null && page.next().compareTo(first) <= 0) {
      throw server.failure(Kind.BAD_RESPONSE, "Scrolling does not advance beyond point " + first);
    }
    return page;
  }

  private int pageLimit() {
    return Math.clamp(
        collection.strictLimit("max_query_limit").asLong(MAX_PAGE_POINTS), 1, MAX_PAGE_POINTS);
  }

  private ObjectNode read(boolean withContent) {
    return request().put("with_payload", withContent).put("with_vector", withContent);
  }

  private ObjectNode request() {
    return shardKey.isNull() ? PointJson.object() : PointJson.object().set("shard_key", shardKey);
  }

  private static ObjectNode withIds(ObjectNode request, String field, List<PointId> ids) {
    request.putArray(field).addAll(ids.stream().map(PointJson::id).toList());
    return request;
  }

  private String path(String rest) {
    return RemoteServer.path(collection.name()) + "/points" + rest;
  }
}
