package io.sampo.node.cli.export;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.node.cli.admin.Poller;
import io.sampo.node.cli.admin.Progress;
import io.sampo.node.cli.admin.RestClient;
import io.sampo.node.cli.collection.CollectionClient;
import io.sampo.node.cli.collection.CollectionDefinition;
import io.sampo.node.cli.collection.PointPager;
import io.sampo.node.cli.collection.StoredPoint;
import io.sampo.storage.model.PointId;
import java.io.IOException;
import java.io.OutputStream;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Scrolls through a collection, one shard key after the other, and writes its points. */
public final class Exporter {
  private static final int FIRST_PAGE_POINTS = 16;
  private static final int MAX_PAGE_POINTS = 4096;

  /**
   * A page's numbers take up to ten times its size on the heap. Only a single point may be larger.
   */
  private static final int MAX_PAGE_BYTES = 8 << 20;

  private static final int MAX_POINT_BYTES = 256 << 20;

  /** Sorts after all integer ids, and before all other UUIDs. */
  private static final PointId FIRST_UUID = new PointId.Uuid(0, 0);

  /** The formats of an export. */
  public enum Format {
    PARQUET,
    JSONL
  }

  private final CollectionClient client;
  private final CollectionDefinition collection;

  /** The members that all requests share: the filter, if there is one. */
  private final Map<String, Object> selection = new HashMap<>();

  private final long expected;
  private long written;

  /** Reads the collection's definition and checks the filter. Empty {@code shardKeys} mean all. */
  public Exporter(
      RestClient server,
      Poller poller,
      String name,
      Optional<JsonNode> filter,
      List<String> shardKeys) {
    client = new CollectionClient(server, poller, name);
    filter.ifPresent(condition -> selection.put("filter", condition));
    var whole = CollectionDefinition.readVisible(server, name);
    var chosen = new LinkedHashMap<>(whole.shardKeys());
    if (!shardKeys.isEmpty()) {
      chosen.keySet().retainAll(whole.findShardKeys(shardKeys));
    }
    collection =
        new CollectionDefinition(
            name, whole.config(), whole.indexes(), chosen, whole.points(), 0, false);
    expected = filter.isEmpty() && shardKeys.isEmpty() ? whole.points() : count(chosen.keySet());
  }

  private long count(Set<JsonNode> keys) {
    var request = new HashMap<>(selection);
    request.put("exact", false);
    if (!keys.isEmpty()) {
      request.put("shard_key", List.copyOf(keys));
    }
    return client.count(request);
  }

  /** Writes the points, closes the stream and returns their number. */
  public long writeTo(OutputStream stream, Format format) throws IOException {
    try (var sink =
        format == Format.PARQUET
            ? new ParquetSink(stream, collection, hasUuids())
            : new JsonLinesSink(stream, collection)) {
      var pager = newPager(FIRST_PAGE_POINTS, collection.pagePoints(MAX_PAGE_POINTS));
      for (var key : collection.partitions()) {
        pager.seek(key, null);
        while (pager.hasNext()) {
          write(key, pager.next(), sink);
        }
      }
      sink.finish();
    }
    return written;
  }

  private boolean hasUuids() {
    var pager = newPager(1, 1);
    for (var key : collection.partitions()) {
      pager.seek(key, FIRST_UUID);
      if (!pager.next().isEmpty()) {
        return true;
      }
    }
    return false;
  }

  private PointPager newPager(int firstPoints, int maxPoints) {
    var request = new HashMap<>(selection);
    request.put("with_payload", true);
    request.put("with_vector", true);
    var sizes = new PointPager.Sizes(firstPoints, maxPoints, MAX_PAGE_BYTES, MAX_POINT_BYTES);
    return new PointPager(client, request, sizes);
  }

  private void write(JsonNode key, List<StoredPoint> page, PointSink sink) throws IOException {
    Object shardKey = key.isNull() ? null : key.isTextual() ? key.asText() : key.bigIntegerValue();
    for (var point : page) {
      sink.write(point, shardKey);
    }
    written += page.size();
    if (written < expected && written >= MAX_PAGE_POINTS) {
      client
          .poller()
          .report(Progress.percent(written, expected, "Exported %d%% of about %,d points"));
    }
  }
}
