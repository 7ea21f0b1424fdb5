package io.sampo.node.cli.load;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.node.cli.admin.AdminException;
import io.sampo.node.cli.admin.PayloadKey;
import io.sampo.node.cli.admin.TextSearch;
import io.sampo.node.cli.collection.CollectionClient;
import io.sampo.node.cli.collection.CollectionDefinition;
import io.sampo.node.cli.collection.PointPager;
import io.sampo.node.cli.collection.StoredPoint;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The payload keys of a collection and the kinds of their values, judging by a sample of its points
 * and by its indexes. It needs no record of earlier loads, so it also covers points that other
 * programs wrote.
 *
 * @param hasPoints false only if the collection is known to be empty
 */
record StoredPayloads(
    boolean hasPoints, List<Map<String, @Nullable Object>> sample, Map<String, JsonNode> indexes) {
  static final StoredPayloads NONE = new StoredPayloads(false, List.of(), Map.of());

  private static final int SAMPLE_POINTS = 100;
  private static final int MAX_SAMPLE_BYTES = 4 << 20;

  /**
   * The timeout of a search for points with a payload key. If no point has the key, that search
   * scans the whole collection.
   */
  private static final int SEARCH_TIMEOUT_SECONDS = 5;

  /**
   * The most requests for points with the keys that the sample still lacks. Only a request that
   * finds nothing scans all points, and it is the last.
   */
  private static final int MAX_SEARCHES = 10;

  private static final int MAX_SEARCHED_KEYS = 50;

  /** Reads the first points, and further ones that have any of the {@code wanted} keys. */
  static StoredPayloads read(
      LoadTarget target, CollectionDefinition collection, List<String> wanted) {
    int limit = collection.pagePoints(SAMPLE_POINTS);
    var first = readSample(target.client(), List.of(), limit);
    var sample = new ArrayList<>(first.orElse(List.of()));
    var stored =
        new StoredPayloads(first.isEmpty() || !sample.isEmpty(), sample, collection.indexes());
    for (int i = 0; i < MAX_SEARCHES && sample.size() >= limit; i++) {
      var missing =
          wanted.stream()
              .filter(key -> !key.contains("\"") && stored.kinds(PayloadKey.of(key)).isEmpty())
              .limit(MAX_SEARCHED_KEYS)
              .toList();
      if (missing.isEmpty()
          || !sample.addAll(
              readSample(target.client(), missing, Math.min(limit, 10)).orElse(List.of()))) {
        break;
      }
    }
    return stored;
  }

  /**
   * Returns the payloads of the first points, or, if keys are given, of the first that have any of
   * them. Returns empty if the server rejects the request, as strict mode does for a key without an
   * index.
   */
  private static Optional<List<Map<String, @Nullable Object>>> readSample(
      CollectionClient client, List<String> keys, int limit) {
    var request = new HashMap<String, Object>(Map.of("with_payload", true));
    var reader = client;
    if (!keys.isEmpty()) {
      var empty =
          keys.stream()
              .map(key -> Map.of("is_empty", Map.of("key", TextSearch.path(key))))
              .toList();
      request.put("filter", Map.of("must_not", List.of(Map.of("must", empty))));
      reader = client.once().withParameter("timeout=" + SEARCH_TIMEOUT_SECONDS);
    }
    var sizes = new PointPager.Sizes(limit, limit, MAX_SAMPLE_BYTES, MAX_SAMPLE_BYTES);
    try {
      var points = new PointPager(reader, request, sizes).next();
      return Optional.of(points.stream().map(StoredPoint::payload).toList());
    } catch (AdminException e) {
      if (e.kind() == AdminException.Kind.OPERATION_TIMEOUT
          || (keys.isEmpty() && e.kind().isTransient())) {
        throw e;
      }
      return Optional.empty();
    }
  }

  /** Returns the top-level keys. */
  Set<String> keys() {
    var keys = new TreeSet<String>();
    sample.forEach(payload -> keys.addAll(payload.keySet()));
    indexes.keySet().forEach(path -> keys.add(PayloadKey.parse(path).root()));
    return keys;
  }

  /** Returns the top-level keys that hold objects. */
  Set<String> objectKeys() {
    var keys = new TreeSet<String>();
    sample.stream()
        .flatMap(payload -> payload.entrySet().stream())
        .filter(member -> member.getValue() instanceof Map)
        .forEach(member -> keys.add(member.getKey()));
    indexes.keySet().stream()
        .map(PayloadKey::parse)
        .filter(key -> key.parts().size() > 1)
        .forEach(key -> keys.add(key.root()));
    return keys;
  }

  private Stream<Object> values(PayloadKey key) {
    return sample.stream().flatMap(payload -> Stream.ofNullable(key.find(payload)));
  }

  Set<PayloadKind> kinds(PayloadKey key) {
    var kinds = EnumSet.noneOf(PayloadKind.class);
    values(key).forEach(value -> PayloadKind.collect(value, kinds));
    return kinds;
  }

  /**
   * Returns the column type that produces values like those stored under a key. Returns empty if
   * they are of several families, or if there are none.
   */
  Optional<ColumnType.Kind> type(PayloadKey key) {
    if (values(key).anyMatch(value -> value instanceof List || value instanceof Map)) {
      return Optional.of(ColumnType.Kind.JSON);
    }
    var kinds = kinds(key).isEmpty() ? IndexPlanner.kindsOf(index(key)) : kinds(key);
    if (PayloadKind.families(kinds).size() != 1) {
      return Optional.empty();
    }
    // Choose the widest kind of the family: floats include integers, and text includes dates.
    return Optional.of(
        switch (kinds.contains(PayloadKind.FLOAT) ? PayloadKind.FLOAT : Collections.min(kinds)) {
          case TEXT -> ColumnType.Kind.TEXT;
          case DATE -> ColumnType.Kind.DATE;
          case INTEGER -> ColumnType.Kind.INTEGER;
          case FLOAT -> ColumnType.Kind.FLOAT;
          case BOOLEAN -> ColumnType.Kind.BOOLEAN;
          case GEO, OBJECT -> ColumnType.Kind.JSON;
        });
  }

  /**
   * Returns true if a key's values are meant to be text even if they look like numbers: it has an
   * index for text, or codes such as 01067.
   */
  boolean holdsCodes(PayloadKey key) {
    return IndexPlanner.kindsOf(index(key)).contains(PayloadKind.TEXT)
        || values(key).anyMatch(value -> ValueKind.ofTyped(value) == ValueKind.CODE);
  }

  private String index(PayloadKey key) {
    var schema = indexes.get(key.path());
    return schema == null ? "" : IndexPlanner.typeOf(schema);
  }
}
