package io.sampo.node.cli.load;

import io.sampo.http.json.response.PointJsonWriter;
import io.sampo.node.cli.admin.AdminException;
import io.sampo.node.cli.admin.TextHash;
import io.sampo.node.cli.admin.TextSearch;
import io.sampo.node.cli.collection.CollectionClient;
import io.sampo.node.cli.collection.CollectionDefinition;
import io.sampo.node.cli.collection.StoredPoint;
import io.sampo.node.cli.load.PointMerger.Change;
import io.sampo.node.cli.rows.BadValueException;
import io.sampo.node.cli.rows.JsonValues;
import io.sampo.node.cli.rows.RowVector;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.vector.CosineNormalizer;
import java.nio.FloatBuffer;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Finds what a change would alter in its stored point, without reading that point's vectors. A text
 * is compared by its {@link TextHash}, and a column's vector by the server's hash of it. The points
 * of one call share a shard key. Thread-safe.
 *
 * @param vectors the names of the vectors that the collection has now
 */
record PointComparer(LoadPlan plan, CollectionClient client, Set<String> vectors) {
  private static final String NO_VECTORS = PointJsonWriter.vectorHash(Map.of());

  /** Reads the payloads and text hashes of those points that exist, by the text of each id. */
  Map<String, StoredPoint> find(List<LoadPoint> points)
      throws AdminException, InterruptedException {
    var hashes =
        plan.texts().stream().map(LoadPlan.Text::hashVector).filter(vectors::contains).toList();
    return lookUp(client, points, true, hashes.isEmpty() ? false : hashes);
  }

  private static Map<String, StoredPoint> lookUp(
      CollectionClient reader, List<LoadPoint> points, boolean payload, Object vectors)
      throws AdminException, InterruptedException {
    var found = new HashMap<String, StoredPoint>();
    if (!points.isEmpty()) {
      var ids = points.stream().map(LoadPoint::id).distinct().toList();
      for (var point : reader.lookUp(points.getFirst().shardKey(), ids, payload, vectors)) {
        found.put(point.id().toString(), point);
      }
    }
    return found;
  }

  /**
   * Returns each change without the parts that its point, as {@link #find} read it, has already.
   */
  List<Change> reduce(List<Change> changes, Map<String, StoredPoint> stored)
      throws AdminException, InterruptedException {
    var digests = new HashMap<String, Map<String, StoredPoint>>();
    for (var name : vectors) {
      var points = changes.stream().filter(change -> needsDigest(change, name)).map(Change::point);
      digests.put(name, lookUp(client.hashingVectors(), points.toList(), false, List.of(name)));
    }
    return changes.stream()
        .map(change -> {
          var point = change.point();
          var id = point.id().toString();
          var old = Objects.requireNonNull(stored.get(id));
          var differing = new LinkedHashMap<>(point.vectors());
          var emptied = new TreeSet<>(change.emptied());
          emptied.retainAll(vectors);
          digests.forEach((name, byId) -> {
            if (!has(byId.get(id), name)) {
              emptied.remove(name);
            }
            if (differing.containsKey(name) && isCurrent(point, name, old, byId.get(id))) {
              differing.remove(name);
            }
          });
          return new Change(point.withVectors(differing), emptied, !hasPayload(old, point));
        })
        .toList();
  }

  private static boolean needsDigest(Change change, String name) {
    var vector = change.point().vectors().get(name);
    return change.emptied().contains(name)
        || vector instanceof RowVector
        || (vector != null && !name.startsWith(TextSearch.HASH_PREFIX));
  }

  /** Returns true if a point has the only vector that was selected. Qdrant sends no hash of it. */
  private static boolean has(@Nullable StoredPoint digest, String name) {
    return digest != null
        && (digest.vectorHash() == null
            ? digest.vectors().get(name) != null
            : !digest.vectorHash().equals(NO_VECTORS));
  }

  private boolean isCurrent(
      LoadPoint point, String name, StoredPoint old, @Nullable StoredPoint digest) {
    if (point.vectors().get(name) instanceof RowVector column) {
      return digest != null
          && PointJsonWriter.vectorHash(Map.of(name, asStored(name, column)))
              .equals(digest.vectorHash());
    }
    boolean isHash = name.startsWith(TextSearch.HASH_PREFIX);
    var hashVector = isHash ? name : TextSearch.HASH_PREFIX + name;
    var hash = TextHash.parse(point.vectors().get(hashVector));
    // A hash outlives the deletion of its vector.
    return hash.isPresent()
        && hash.equals(TextHash.parse(old.vectors().get(hashVector)))
        && (isHash || (has(digest, name) && keepsText(point, name, old)));
  }

  /** A client that has replaced a text and its vector may have left the former hash behind. */
  private boolean keepsText(LoadPoint point, String name, StoredPoint old) {
    return plan.texts().stream()
        .filter(text -> text.vector().equals(name))
        .flatMap(text -> text.source().keys().stream())
        .filter(key -> key.find(point.payload()) != null)
        .allMatch(key ->
            JsonValues.toText(key.find(point.payload()))
                .equals(JsonValues.toText(key.find(old.payload()))));
  }

  /**
   * Returns a vector as the server stores it: sorted if it is sparse, else normalized and rounded.
   */
  private VectorValue asStored(String name, RowVector vector) {
    if (vector instanceof RowVector.Sparse(var indices, var values)) {
      return new VectorValue.Sparse(indices.stream().mapToInt(Long::intValue).toArray(), values)
          .sorted();
    }
    var params = Objects.requireNonNull(plan.collection().denseVectors().get(name));
    var flat = FloatBuffer.allocate(vector.parts().size() * vector.shape().size());
    CollectionDefinition.encoding(params)
        .ifPresent(encoding -> {
          boolean normalizes =
              params.path("distance").asText().equals("Cosine") && !encoding.keepsLengths();
          vector
              .parts()
              .forEach(part ->
                  flat.put(
                      encoding.rounded(normalizes ? CosineNormalizer.normalised(part) : part)));
        });
    return vector instanceof RowVector.Multi
        ? new VectorValue.Multi(flat.array(), vector.shape().size())
        : new VectorValue.Dense(flat.array());
  }

  private boolean hasPayload(StoredPoint old, LoadPoint point) {
    var compared = new HashMap<String, @Nullable Object>();
    // A merged null deletes its key, so an absent key counts as null.
    var keys = plan.merge() ? point.payload().keySet() : old.payload().keySet();
    keys.forEach(key -> compared.put(key, old.payload().get(key)));
    try {
      // Parsing gives the row's values the types that stored ones are read as.
      return compared.equals(JsonValues.parse(JsonValues.toText(point.payload())));
    } catch (BadValueException _) {
      return false;
    }
  }
}
