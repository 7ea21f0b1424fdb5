package io.sampo.node.cli.importer;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sampo.node.cli.admin.AdminException.Kind;
import io.sampo.storage.model.PointId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the points of one shard key through a server's REST API. Reads stay within the
 * collection's strict mode limits.
 */
record RemotePointsClient(
    ImportRestClient server, CollectionDefinition collection, JsonNode shardKey)
    implements SourcePointReader {
  private static final int MAX_PAGE_POINTS = 4096;

  /**
   * The maximum response size for a page of point ids. It is large because the response repeats the
   * shard key for every id.
   */
  private static final int MAX_ID_PAGE_BYTES = 16 << 20;

  @Override
  public IdPage ids(@Nullable PointId first) throws ImportException, InterruptedException {
    if (!collection.partitions().contains(shardKey)) {
      return new IdPage(List.of(), null);
    }
    var page = scroll(read(false), first, pageLimit(), MAX_ID_PAGE_BYTES);
    return new IdPage(page.points().stream().map(RawJsonPoint::id).toList(), page.next());
  }

  @Override
  public List<RawJsonPoint> fetch(List<PointId> ids, int maxBytes)
      throws ImportException, InterruptedException {
    return fetchPages(ids, "", maxBytes);
  }

  /**
   * Returns this server's versions of the given points, by id. Formatting vectors is most of the
   * cost of a read, so it asks for their hashes, and then for the vectors that differ. Qdrant
   * ignores the parameter and sends the vectors at once.
   */
  Map<PointId, RawJsonPoint> fetchCopies(List<RawJsonPoint> originals, int maxBytes)
      throws ImportException, InterruptedException {
    var copies = new HashMap<PointId, RawJsonPoint>();
    fetchPages(originals.stream().map(RawJsonPoint::id).toList(), "?hash_vectors=true", maxBytes)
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

  private List<RawJsonPoint> fetchPages(List<PointId> ids, String retrieveQuery, int maxBytes)
      throws ImportException, InterruptedException {
    var points = new ArrayList<RawJsonPoint>();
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
      bytesLeft = Math.max(0, bytesLeft - page.stream().mapToInt(RawJsonPoint::sizeBytes).sum());
    }
    return points;
  }

  void upsert(List<RawJsonPoint> points) throws ImportException, InterruptedException {
    server.write("PUT", path("?wait=true"), PointJsonCodec.upsert(points, shardKey));
  }

  void delete(List<PointId> ids) throws ImportException, InterruptedException {
    server.write("POST", path("/delete?wait=true"), withIds(request(), "points", ids));
  }

  /**
   * Fetches the next batch of the points in {@code left} with a retrieve request, and removes their
   * ids from {@code left}.
   */
  private List<RawJsonPoint> retrieveSome(TreeSet<PointId> left, String query, int maxBytes)
      throws ImportException, InterruptedException {
    var ids = left.stream().limit(pageLimit()).toList();
    ids.forEach(left::remove);
    return server.readPoints(path(query), withIds(read(true), "ids", ids), maxBytes).points();
  }

  /**
   * Fetches the next batch of the points in {@code left} with a scroll request that starts at the
   * lowest id. Removes all ids in the scrolled range from {@code left}.
   */
  private List<RawJsonPoint> scrollSome(TreeSet<PointId> left, int maxBytes)
      throws ImportException, InterruptedException {
    var page = scroll(read(true), left.first(), Math.min(left.size(), pageLimit()), maxBytes);
    var wanted = page.points().stream().filter(point -> left.contains(point.id())).toList();
    (page.next() == null ? left : left.headSet(page.next())).clear();
    return wanted;
  }

  private PointJsonCodec.Page scroll(
      ObjectNode request, @Nullable PointId first, int limit, int maxBytes)
      throws ImportException, InterruptedException {
    if (first != null) {
      request.set("offset", PointJsonCodec.id(first));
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
    return shardKey.isNull()
        ? PointJsonCodec.object()
        : PointJsonCodec.object().set("shard_key", shardKey);
  }

  private static ObjectNode withIds(ObjectNode request, String field, List<PointId> ids) {
    request.putArray(field).addAll(ids.stream().map(PointJsonCodec::id).toList());
    return request;
  }

  private String path(String rest) {
    return ImportRestClient.path(collection.name()) + "/points" + rest;
  }
}
