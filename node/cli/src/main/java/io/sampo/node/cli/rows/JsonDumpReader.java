package io.sampo.node.cli.rows;

import io.sampo.node.cli.failure.CommandFailure;
import java.io.IOException;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Unfolds a JSON object that holds a whole table, as vector stores and pandas write it. Other
 * objects pass through.
 */
final class JsonDumpReader implements RowReader {
  /** The keys of responses and requests that hold their records. */
  private static final List<String> CONTAINERS =
      List.of("result", "points", "batch", "vectors", "matches", "objects", "hits", "data", "rows");

  /** What Qdrant, Pinecone, Weaviate, Elasticsearch, Milvus, OpenAI and pandas put beside them. */
  private static final Set<String> ENVELOPE =
      Set.of(
          "status",
          "time",
          "usage",
          "next_page_offset",
          "namespace",
          "totalResults",
          "deprecations",
          "took",
          "timed_out",
          "_shards",
          "_scroll_id",
          "total",
          "max_score",
          "code",
          "cost",
          "object",
          "model",
          "schema");

  /** A record with one of these is from a vector store, and no part of a table's row. */
  private static final List<String> STORE_KEYS =
      List.of("vector", "vectors", "values", "embedding", "payload", "_source");

  /** The column for each list of Chroma's results and Qdrant's batches. */
  private static final Map<String, String> SINGULARS =
      Map.of(
          "ids",
          "id",
          "embeddings",
          "embedding",
          "documents",
          "document",
          "metadatas",
          "metadata",
          "uris",
          "uri",
          "vectors",
          "vector",
          "payloads",
          "payload");

  private final RowReader objects;
  private final Row.Origin origin;
  private Iterator<?> unfolded = Collections.emptyIterator();
  private @Nullable Row ahead;
  private boolean started;

  /** True if the first object was a page of records, as the further ones then may be. */
  private boolean hasPages;

  private long number;

  JsonDumpReader(String file, RowReader objects) {
    this.objects = objects;
    origin = Row.Origin.typed(file, "row");
  }

  @Override
  public @Nullable Row next() throws IOException {
    while (!unfolded.hasNext()) {
      var row = ahead != null ? ahead : objects.next();
      ahead = row == null || started ? null : objects.next();
      boolean isOnly = !started && ahead == null;
      if (row == null) {
        return null;
      } else if (!started) {
        requireNoAction(row);
        hasPages = !isOnly && row.fault() == null && isStorePage(row.values());
        started = true;
      }
      var values = row.values();
      boolean isPage = hasPages || (values.containsKey("result") && values.containsKey("time"));
      var records = row.fault() == null && (isOnly || isPage) ? records(values) : null;
      if (records == null) {
        return row;
      }
      unfolded = records.iterator();
    }
    return JsonLinesReader.row(origin, ++number, unfolded.next());
  }

  private boolean isStorePage(Map<String, @Nullable Object> object) {
    var isBatch =
        object.get("ids") instanceof List<?> ids
            && object.get("embeddings") instanceof List<?> vectors
            && ids.size() == vectors.size()
            && object.keySet().stream()
                .allMatch(key -> SINGULARS.containsKey(key) || key.matches("included|data"));
    var records = isBatch || isContainer(object) ? records(object) : null;
    return records != null
        && !records.isEmpty()
        && records.getFirst() instanceof Map<?, ?> first
        && STORE_KEYS.stream().anyMatch(first::containsKey);
  }

  private static List<String> withoutEnvelope(Map<String, @Nullable Object> object) {
    return object.keySet().stream().filter(key -> !ENVELOPE.contains(key)).toList();
  }

  private static boolean isContainer(Map<String, @Nullable Object> object) {
    var inner = withoutEnvelope(object);
    return inner.size() == 1 && CONTAINERS.contains(inner.getFirst());
  }

  private static void requireNoAction(Row row) {
    if (row.values().size() == 1
        && row.values().getOrDefault("index", row.values().get("create")) instanceof Map<?, ?> to
        && (to.containsKey("_id") || to.containsKey("_index"))) {
      throw CommandFailure.usage(
          row.origin().file() + " is a bulk request of Elasticsearch",
          "Save the documents with their ids, one on each line, without the lines of actions.");
    }
  }

  /** Returns the records in an object, or null if it is a record itself. */
  private @Nullable List<?> records(Map<String, @Nullable Object> object) {
    if (object.get("ids") instanceof List<?> ids
        && SINGULARS.keySet().stream().filter(object::containsKey).count() > 1) {
      return ofLists(object, ids.size());
    } else if (object.get("id") instanceof List<?> ids) {
      return ofLists(object, ids.size());
    } else if (object.get("columns") instanceof List<?> names
        && object.get("data") instanceof List<?> data
        && Set.of("columns", "index", "data").containsAll(object.keySet())) {
      return ofSplit(names, object.get("index") instanceof List<?> index ? index : List.of(), data);
    }
    if (isContainer(object)) {
      var content = object.get(withoutEnvelope(object).getFirst());
      if (content instanceof List<?> list) {
        return list.stream().allMatch(item -> isRecord(item, object.containsKey("schema")))
            ? list
            : null;
      }
      var members = JsonValues.asObject(content);
      return members == null ? null : records(members);
    }
    return ofObjects(object);
  }

  private static boolean isRecord(@Nullable Object item, boolean hasSchema) {
    return item instanceof Map<?, ?> map
        && (hasSchema
            || map.containsKey("id")
            || map.containsKey("_id")
            || map.containsKey("embedding"));
  }

  private List<?> ofLists(Map<String, @Nullable Object> lists, int size) {
    var rows = emptyRows(size);
    for (var list : lists.entrySet()) {
      if (list.getValue() != null && !list.getKey().equals("included")) {
        var name = SINGULARS.getOrDefault(list.getKey(), list.getKey());
        for (int i = 0; i < size; i++) {
          var value = element(list.getKey(), list.getValue(), i, size);
          if (value != null) {
            rows.get(i).put(name, value);
          }
        }
      }
    }
    return rows;
  }

  /** Returns an element of a list, or those of an object of lists. */
  private @Nullable Object element(String key, @Nullable Object column, int index, int size) {
    if (column instanceof List<?> list && list.size() == size) {
      return list.get(index);
    } else if (column instanceof Map<?, ?> named) {
      var elements = new LinkedHashMap<String, @Nullable Object>();
      for (var member : named.entrySet()) {
        elements.put((String) member.getKey(), element(key, member.getValue(), index, size));
      }
      return elements;
    }
    throw CommandFailure.usage(
        "%s: '%s' is not a list of %s values".formatted(origin.file(), key, size),
        "A table in one JSON object needs a value for each of its rows and columns.");
  }

  /** Reads pandas' orient "split". */
  private List<?> ofSplit(List<?> names, List<?> index, List<?> data) {
    var rows = emptyRows(data.size());
    for (int i = 0; i < data.size(); i++) {
      for (int column = 0; column < names.size(); column++) {
        rows.get(i)
            .put(
                String.valueOf(names.get(column)),
                element("data", data.get(i), column, names.size()));
      }
    }
    return index.size() == rows.size() ? withIndex(rows, index) : rows;
  }

  /** Reads records under their ids, and pandas' orients "index" and "columns". */
  private static @Nullable List<?> ofObjects(Map<String, @Nullable Object> object) {
    var members = new LinkedHashMap<String, Map<String, @Nullable Object>>();
    object.forEach((key, value) -> {
      var member = JsonValues.asObject(value);
      if (member != null && !member.isEmpty()) {
        members.put(key, member);
      }
    });
    if (members.isEmpty() || members.size() < object.size()) {
      return null;
    } else if (members.entrySet().stream()
        .allMatch(member -> member.getKey().equals(String.valueOf(member.getValue().get("id"))))) {
      return List.copyOf(members.values());
    } else if (members.keySet().stream().allMatch(RowVector::isIndex)) {
      return withIndex(List.copyOf(members.values()), numbers(members.keySet()));
    }
    var index = members.firstEntry().getValue().keySet();
    if (members.size() < 2
        || !index.stream().allMatch(RowVector::isIndex)
        || !members.values().stream().allMatch(column -> column.keySet().equals(index))) {
      return null;
    }
    var rows = emptyRows(index.size());
    var next = rows.iterator();
    for (var key : index) {
      var row = next.next();
      members.forEach((name, column) -> row.put(name, column.get(key)));
    }
    return withIndex(rows, numbers(index));
  }

  private static List<Long> numbers(Set<String> keys) {
    return keys.stream().map(Long::valueOf).toList();
  }

  /** Adds an index as a column, unless it only counts the rows. */
  private static List<?> withIndex(List<Map<String, @Nullable Object>> rows, List<?> index) {
    if (!IntStream.range(0, rows.size()).allMatch(i -> Long.valueOf(i).equals(index.get(i)))) {
      for (int i = 0; i < rows.size(); i++) {
        rows.get(i).put(PandasIndex.UNNAMED, index.get(i));
      }
    }
    return rows;
  }

  private static List<Map<String, @Nullable Object>> emptyRows(int size) {
    return IntStream.range(0, size)
        .<Map<String, @Nullable Object>>mapToObj(_ -> new LinkedHashMap<>())
        .toList();
  }

  @Override
  public void close() throws IOException {
    objects.close();
  }
}
