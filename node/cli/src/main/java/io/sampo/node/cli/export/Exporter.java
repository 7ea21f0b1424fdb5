package io.sampo.node.cli.export;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.sampo.node.cli.admin.AdminException;
import io.sampo.node.cli.admin.Poller;
import io.sampo.node.cli.admin.Progress;
import io.sampo.node.cli.admin.RestClient;
import io.sampo.node.cli.importer.CollectionDefinition;
import io.sampo.node.cli.rows.DataException;
import io.sampo.node.cli.rows.JsonValues;
import java.io.IOException;
import java.io.OutputStream;
import java.math.BigInteger;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Scrolls through a collection, one shard key after the other, and writes its points. */
public final class Exporter {
  private static final int FIRST_PAGE_POINTS = 16;
  private static final int MAX_PAGE_POINTS = 4096;
  private static final long TARGET_PAGE_BYTES = 2 << 20;

  /**
   * A page's numbers take up to ten times its size on the heap. Only a single point may be larger.
   */
  private static final int MAX_PAGE_BYTES = 8 << 20;

  private static final int MAX_POINT_BYTES = 256 << 20;
  private static final int PROGRESS_STEPS = 20;

  /** Sorts after all integer ids, and before all other UUIDs. */
  private static final String FIRST_UUID = new UUID(0, 0).toString();

  /** The formats of an export. */
  public enum Format {
    PARQUET,
    JSONL
  }

  private final RestClient client;
  private final Poller poller;
  private final CollectionDefinition collection;
  private final Optional<JsonNode> filter;
  private final String path;
  private final long expected;
  private int pagePoints = FIRST_PAGE_POINTS;
  private long written;

  /** Reads the collection's definition and checks the filter. Empty {@code shardKeys} mean all. */
  public Exporter(
      RestClient client,
      Poller poller,
      String name,
      Optional<JsonNode> filter,
      List<String> shardKeys)
      throws AdminException, DataException, InterruptedException {
    this.client = client;
    this.poller = poller;
    this.filter = filter;
    this.path = "/collections/" + RestClient.segment(name) + "/points";
    var whole = CollectionDefinition.readVisible(client, name);
    var chosen = new LinkedHashMap<>(whole.shardKeys());
    for (var key : shardKeys) {
      if (chosen.keySet().stream().noneMatch(present -> matches(present, key))) {
        throw new DataException(
            "Collection '%s' has no shard key %s".formatted(name, key),
            chosen.isEmpty()
                ? "Leave out --shard-key."
                : "Its first keys are " + chosen.keySet().stream().limit(10).toList() + ".");
      }
    }
    chosen
        .keySet()
        .removeIf(present ->
            !shardKeys.isEmpty() && shardKeys.stream().noneMatch(key -> matches(present, key)));
    collection =
        new CollectionDefinition(
            name, whole.config(), whole.indexes(), chosen, whole.points(), 0, false);
    expected = filter.isEmpty() && shardKeys.isEmpty() ? whole.points() : count(chosen.keySet());
  }

  private static boolean matches(JsonNode key, String text) {
    return key.asText().equals(text) || key.toString().equals(text);
  }

  private long count(Set<JsonNode> keys) throws AdminException, InterruptedException {
    var request = new HashMap<String, Object>(Map.of("exact", false));
    filter.ifPresent(condition -> request.put("filter", condition));
    if (!keys.isEmpty()) {
      request.put("shard_key", keys);
    }
    return poller.retry(() -> client.post(path + "/count", request)).path("count").asLong();
  }

  /** Writes the points, closes the stream and returns their number. */
  public long writeTo(OutputStream stream, Format format)
      throws IOException, AdminException, InterruptedException {
    try (var sink =
        format == Format.PARQUET
            ? new ParquetSink(stream, collection, hasUuids())
            : new JsonLinesSink(stream, collection)) {
      for (var key : collection.partitions()) {
        Object offset = null;
        do {
          offset = writePage(key, offset, sink);
        } while (offset != null);
      }
      sink.finish();
    }
    return written;
  }

  private boolean hasUuids() throws IOException, AdminException, InterruptedException {
    for (var key : collection.partitions()) {
      if (!points(result(scroll(key, FIRST_UUID, 1))).isEmpty()) {
        return true;
      }
    }
    return false;
  }

  /** Returns the offset of the next page, or null after the last. */
  private @Nullable Object writePage(JsonNode key, @Nullable Object offset, PointSink sink)
      throws IOException, AdminException, InterruptedException {
    var body = scrollPage(key, offset);
    var result = result(body);
    var points = points(result);
    for (var element : points) {
      var point =
          Objects.requireNonNullElse(
              JsonValues.asObject(element), Map.<String, @Nullable Object>of());
      var id = point.get("id");
      if (id == null) {
        throw badResponse();
      }
      var vectors = JsonValues.asObject(point.get("vector"));
      if (vectors == null) {
        vectors = new HashMap<>();
        vectors.put("", point.get("vector"));
      }
      sink.write(
          id,
          key.isNull() ? null : key.isTextual() ? key.asText() : key.bigIntegerValue(),
          vectors,
          Objects.requireNonNullElse(point.get("payload"), Map.of()));
    }
    written += points.size();
    pagePoints =
        Math.clamp(
            TARGET_PAGE_BYTES * points.size() / body.length,
            1,
            Math.min(MAX_PAGE_POINTS, 4 * pagePoints));
    var next = result.get("next_page_offset");
    if (next != null && next.equals(offset)) {
      throw badResponse();
    }
    if (written < expected && written >= MAX_PAGE_POINTS) {
      int step = (int) (PROGRESS_STEPS * written / expected);
      poller.report(
          new Progress(
              step,
              PROGRESS_STEPS,
              String.format(
                  Locale.ROOT,
                  "Exported %d%% of about %,d points",
                  100 * step / PROGRESS_STEPS,
                  expected)));
    }
    return next;
  }

  private byte[] scrollPage(JsonNode key, @Nullable Object offset)
      throws AdminException, InterruptedException {
    while (true) {
      try {
        return scroll(
            key,
            offset,
            Math.clamp(
                collection.strictLimit("max_query_limit").asLong(pagePoints), 1, pagePoints));
      } catch (AdminException e) {
        if (e.kind() != AdminException.Kind.TOO_LARGE || pagePoints == 1) {
          throw e;
        }
        pagePoints = Math.max(1, pagePoints / 8);
      }
    }
  }

  private byte[] scroll(JsonNode key, @Nullable Object offset, int limit)
      throws AdminException, InterruptedException {
    var request =
        JsonNodeFactory.instance
            .objectNode()
            .put("limit", limit)
            .put("with_payload", true)
            .put("with_vector", true);
    filter.ifPresent(condition -> request.set("filter", condition));
    if (!key.isNull()) {
      request.set("shard_key", key);
    }
    if (offset instanceof String uuid) {
      request.put("offset", uuid);
    } else if (offset != null) {
      request.put("offset", new BigInteger(offset.toString()));
    }
    poller.checkTimeout();
    return poller.retry(() ->
        client.exchange(
            "POST",
            path + "/scroll",
            request.toString().getBytes(UTF_8),
            limit == 1 ? MAX_POINT_BYTES : MAX_PAGE_BYTES));
  }

  private Map<String, @Nullable Object> result(byte[] body) throws AdminException {
    try {
      var response = JsonValues.asObject(JsonValues.parse(body));
      var result = response == null ? null : JsonValues.asObject(response.get("result"));
      if (result != null) {
        return result;
      }
      throw badResponse();
    } catch (IOException e) {
      throw badResponse();
    }
  }

  private List<?> points(Map<String, @Nullable Object> result) throws AdminException {
    if (result.get("points") instanceof List<?> points) {
      return points;
    }
    throw badResponse();
  }

  private AdminException badResponse() {
    return new AdminException(
        AdminException.Kind.BAD_RESPONSE, client.base() + " sent an invalid page of points");
  }
}
