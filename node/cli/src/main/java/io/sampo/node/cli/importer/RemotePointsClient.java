package io.sampo.node.cli.importer;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.node.cli.collection.CollectionClient;
import io.sampo.node.cli.collection.CollectionDefinition;
import io.sampo.node.cli.collection.PointPage;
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
    ImportRestClient server,
    CollectionClient client,
    CollectionDefinition collection,
    JsonNode shardKey)
    implements SourcePointReader {
  private static final int MAX_PAGE_POINTS = 4096;

  /**
   * The maximum response size for a page of point ids. It is large because the response repeats the
   * shard key for every id.
   */
  private static final int MAX_ID_PAGE_BYTES = 16 << 20;

  @Override
  public IdPage ids(@Nullable PointId first) {
    if (!collection.partitions().contains(shardKey)) {
      return new IdPage(List.of(), null);
    }
    var page = scroll(false, first, MAX_PAGE_POINTS, MAX_ID_PAGE_BYTES);
    return new IdPage(page.points().stream().map(RawJsonPoint::id).toList(), page.next());
  }

  @Override
  public List<RawJsonPoint> fetch(List<PointId> ids, int maxBytes) {
    return fetchPages(ids, client, maxBytes);
  }

  /**
   * Returns this server's versions of the given points, by id. Formatting vectors is most of the
   * cost of a read, so it asks for their hashes, and then for the vectors that differ. Qdrant
   * ignores the parameter and sends the vectors at once.
   */
  Map<PointId, RawJsonPoint> fetchCopies(List<RawJsonPoint> originals, int maxBytes) {
    var copies = new HashMap<PointId, RawJsonPoint>();
    var hashing = client.hashingVectors();
    fetchPages(originals.stream().map(RawJsonPoint::id).toList(), hashing, maxBytes)
        .forEach(copy -> copies.put(copy.id(), copy));
    var unresolved = new ArrayList<PointId>();
    for (var original : originals) {
      Optional.ofNullable(copies.remove(original.id()))
          .flatMap(copy -> copy.resolveVectors(original))
          .ifPresentOrElse(
              copy -> copies.put(copy.id(), copy), () -> unresolved.add(original.id()));
    }
    fetchPages(unresolved, client, maxBytes).forEach(copy -> copies.put(copy.id(), copy));
    return copies;
  }

  private List<RawJsonPoint> fetchPages(
      List<PointId> ids, CollectionClient retriever, int maxBytes) {
    var points = new ArrayList<RawJsonPoint>();
    var left = new TreeSet<>(ids);
    int bytesLeft = maxBytes;
    while (!left.isEmpty()) {
      // Use scroll if reads are rate-limited. The limiter counts a scroll request once, but counts
      // each point of a retrieve request.
      var page =
          collection.strictLimit("read_rate_limit").isNumber()
              ? scrollSome(left, bytesLeft)
              : retrieveSome(left, retriever, bytesLeft);
      points.addAll(page);
      bytesLeft = Math.max(0, bytesLeft - page.stream().mapToInt(RawJsonPoint::sizeBytes).sum());
    }
    return points;
  }

  void upsert(List<RawJsonPoint> points) {
    server.call(
        () -> client.send("PUT", "/points?wait=true", PointJsonCodec.upsert(points, shardKey)));
  }

  void delete(List<PointId> ids) {
    var request = CollectionClient.withShardKey(shardKey, Map.of("points", ids));
    server.call(() -> client.update("POST", "/points/delete", request));
  }

  /**
   * Fetches the next batch of the points in {@code left} with a retrieve request, and removes their
   * ids from {@code left}.
   */
  private List<RawJsonPoint> retrieveSome(
      TreeSet<PointId> left, CollectionClient retriever, int maxBytes) {
    var ids = left.stream().limit(collection.pagePoints(MAX_PAGE_POINTS)).toList();
    ids.forEach(left::remove);
    var request = read(true);
    request.put("ids", ids);
    return server.call(() -> retriever.retrieve(request, maxBytes, PointJsonCodec::readPoint));
  }

  /**
   * Fetches the next batch of the points in {@code left} with a scroll request that starts at the
   * lowest id. Removes all ids in the scrolled range from {@code left}.
   */
  private List<RawJsonPoint> scrollSome(TreeSet<PointId> left, int maxBytes) {
    var page = scroll(true, left.first(), left.size(), maxBytes);
    var wanted = page.points().stream().filter(point -> left.contains(point.id())).toList();
    (page.next() == null ? left : left.headSet(page.next())).clear();
    return wanted;
  }

  private PointPage<RawJsonPoint> scroll(
      boolean withContent, @Nullable PointId first, int wanted, int maxBytes) {
    int limit = collection.pagePoints(wanted);
    return server.call(
        () -> client.scroll(read(withContent), first, limit, maxBytes, PointJsonCodec::readPoint));
  }

  private Map<String, Object> read(boolean withContent) {
    return CollectionClient.withShardKey(
        shardKey, Map.of("with_payload", withContent, "with_vector", withContent));
  }
}
