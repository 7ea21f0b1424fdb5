package io.sampo.node.cli.load;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import io.sampo.node.cli.admin.TextHash;
import io.sampo.node.cli.collection.CollectionClient;
import io.sampo.node.cli.collection.PointPager;
import io.sampo.node.cli.collection.StoredPoint;
import io.sampo.node.cli.failure.CommandFailure;
import io.sampo.node.cli.rows.BadValueException;
import io.sampo.node.cli.rows.JsonValues;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Gatherers;
import java.util.stream.LongStream;

/**
 * Deletes the points that the input lacks. It is told all ids of the input, lists the other points
 * before the load, and afterwards deletes those whose payload and vectors are still the same. Ids
 * are kept as 64-bit hashes, whose collision can only spare a point.
 */
public final class Pruner {
  private static final int MAX_PAGE_IDS = 4096;
  private static final int MAX_PAGE_BYTES = 16 << 20;

  // These three keep a deletion below nginx's default limit of 1 MB.
  private static final int MAX_BATCH_POINTS = 32;
  private static final int MAX_COMPARED_KEYS = 16;
  private static final int MAX_COMPARED_CHARS = 500;

  /**
   * The points that may be deleted.
   *
   * @param shardKeys empty for the keys that the input has rows for
   */
  public record Scope(Optional<JsonNode> filter, List<String> shardKeys) {}

  /** Some listed points, with the hash of each one's content by its id. */
  private record Batch(JsonNode shardKey, Map<Object, TextHash> contents) {}

  private final LoadPlan plan;
  private final Scope scope;
  private final CollectionClient client;
  private final Consumer<String> warnings;
  private final LongStream.Builder inputIds = LongStream.builder();
  private final Set<JsonNode> inputKeys = new HashSet<>();
  private final List<Batch> batches = new ArrayList<>();

  /** The sorted {@link #inputIds}, once the other points are listed. */
  private long[] kept = {};

  Pruner(LoadPlan plan, Scope scope, CollectionClient client, Consumer<String> warnings) {
    this.plan = plan;
    this.scope = scope;
    this.client = client;
    this.warnings = warnings;
    if (plan.survey().rows() == 0) {
      throw CommandFailure.usage(
          "The input has no rows, so --prune would delete every point",
          "Check what wrote the input.");
    }
  }

  void add(LoadPoint point) {
    inputIds.add(RepeatCounter.hash(point.id(), point.shardKey()));
    inputKeys.add(point.shardKey());
  }

  /** Lists the points that the input lacks. Call it once, after the input's last point. */
  void list() {
    kept = inputIds.build().toArray();
    Arrays.sort(kept);
    var request = new HashMap<String, Object>(Map.of("with_payload", false));
    scope.filter().ifPresent(filter -> request.put("filter", filter));
    int pageIds = plan.collection().pagePoints(MAX_PAGE_IDS);
    long maxIds = plan.collection().strictLimit("condition_max_size").asLong(MAX_BATCH_POINTS);
    int batchPoints = plan.collection().lookupPoints(Math.clamp(maxIds, 1, MAX_BATCH_POINTS));
    var pager =
        new PointPager(
            client,
            request,
            new PointPager.Sizes(pageIds, pageIds, MAX_PAGE_BYTES, MAX_PAGE_BYTES));
    for (var key : shardKeys()) {
      pager.seek(key, null);
      while (pager.hasNext()) {
        var absent =
            pager.next().stream().map(StoredPoint::id).filter(id -> !isKept(hash(id, key)));
        for (var part : absent.gather(Gatherers.windowFixed(batchPoints)).toList()) {
          var batch = new Batch(key, new HashMap<>());
          read(key, part).forEach(point -> batch.contents().put(point.id(), content(point)));
          batches.add(batch);
        }
      }
    }
  }

  /** Returns true if the input has gained this point since the listing, which may include it. */
  boolean isUnexpected(LoadPoint point) {
    return !batches.isEmpty() && !isKept(RepeatCounter.hash(point.id(), point.shardKey()));
  }

  private boolean isKept(long hash) {
    return Arrays.binarySearch(kept, hash) >= 0;
  }

  /** Returns the keys to prune. One tenant's file must not empty the keys of the others. */
  private List<JsonNode> shardKeys() {
    if (plan.present().isEmpty()) {
      return List.of();
    } else if (!scope.shardKeys().isEmpty()) {
      return plan.present().get().findShardKeys(scope.shardKeys()).stream().distinct().toList();
    }
    var keys = new ArrayList<>(plan.present().get().partitions());
    if (plan.shardKeyColumn() != null && keys.retainAll(inputKeys)) {
      warnings.accept(
          "the shard keys that no row has are not pruned, unless --prune-key names them");
    }
    return keys;
  }

  private long hash(Object id, JsonNode shardKey) {
    try {
      // Rows have no shard key if the token implies it.
      return RepeatCounter.hash(
          PointMapper.toId(id), plan.shardKeyColumn() == null ? NullNode.getInstance() : shardKey);
    } catch (BadValueException e) {
      throw new IllegalStateException("the server sent an invalid id", e);
    }
  }

  private List<StoredPoint> read(JsonNode shardKey, List<Object> ids) {
    return client.hashingVectors().lookUp(shardKey, ids, true, true);
  }

  private static TextHash content(StoredPoint point) {
    return TextHash.of(
        JsonValues.toText(Arrays.asList(point.payload(), point.vectors(), point.vectorHash())));
  }

  /** Returns the ids that were listed. */
  List<Object> listed() {
    return batches.stream().flatMap(batch -> batch.contents().keySet().stream()).toList();
  }

  /** Deletes the listed points that have not changed since, and returns their number. */
  long delete() {
    long deleted = 0;
    for (var batch : batches) {
      var same =
          read(batch.shardKey(), List.copyOf(batch.contents().keySet())).stream()
              .filter(point -> content(point).equals(batch.contents().get(point.id())))
              .toList();
      if (!same.isEmpty()) {
        var request =
            CollectionClient.withShardKey(batch.shardKey(), Map.of("filter", filter(same)));
        deleted +=
            client.update("POST", "/points/delete", request).path("changed").asInt(same.size());
      }
    }
    return deleted;
  }

  /**
   * Returns a filter for these points that also compares their simple values, to spare a point that
   * is edited just before the deletion. Strict mode may reject those conditions.
   */
  private Map<String, ?> filter(List<StoredPoint> points) {
    var conditions = new ArrayList<Object>();
    conditions.add(Map.of("has_id", points.stream().map(StoredPoint::id).toList()));
    if (!plan.collection().strictLimit("enabled").asBoolean()) {
      scope.filter().ifPresent(conditions::add);
      conditions.add(Map.of("should", points.stream().map(Pruner::sameValues).toList()));
    }
    return Map.of("must", conditions);
  }

  private static Map<String, ?> sameValues(StoredPoint point) {
    var conditions = new ArrayList<Object>(List.of(Map.of("has_id", List.of(point.id()))));
    point
        .payload()
        .forEach((key, value) -> {
          boolean isSimple =
              value instanceof Long
                  || value instanceof Boolean
                  || (value instanceof String text && text.length() <= MAX_COMPARED_CHARS);
          if (value != null
              && isSimple
              && key.matches("\\w+")
              && conditions.size() <= MAX_COMPARED_KEYS) {
            conditions.add(Map.of("key", key, "match", Map.of("value", value)));
          }
        });
    return Map.of("must", conditions);
  }
}
