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
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether a change would alter its stored point, without reading that point's vectors. A
 * text is compared by its {@link TextHash}, and a column's vector by the server's hash of it. The
 * points of one call share a shard key. Thread-safe.
 *
 * @param vectors the names of the vectors that the collection has now
 */
record PointComparer(LoadPlan plan, CollectionClient client, Set<String> vectors) {
  private static final String NO_VECTORS = PointJsonWriter.vectorHash(Map.of());

  /** Reads the payloads and text hashes of those points that exist, by the text of each id. */
  Map<String, StoredPoint> find(List<LoadPoint> points) {
    var hashes =
        plan.texts().stream().map(LoadPlan.Text::hashVector).filter(vectors::contains).toList();
    return lookUp(client, points, true, hashes.isEmpty() ? false : hashes);
  }

  private static Map<String, StoredPoint> lookUp(
      CollectionClient reader, List<LoadPoint> points, boolean payload, Object vectors) {
    var found = new HashMap<String, StoredPoint>();
    if (!points.isEmpty()) {
      var ids = points.stream().map(LoadPoint::id).distinct().toList();
      for (var point : reader.lookUp(points.getFirst().shardKey(), ids, payload, vectors)) {
        found.put(point.id().toString(), point);
      }
    }
    return found;
  }

  /** Returns the changes that would alter their points, as {@link #find} read them. */
  List<Change> differing(List<Change> changes, Map<String, StoredPoint> stored) {
    var digests = new HashMap<String, Map<String, StoredPoint>>();
    for (var name : vectors) {
      var points = changes.stream().filter(change -> needsDigest(change, name)).map(Change::point);
      digests.put(name, lookUp(client.hashingVectors(), points.toList(), false, List.of(name)));
    }
    return changes.stream()
        .filter(change -> {
          var id = change.point().id().toString();
          return alters(change, Objects.requireNonNull(stored.get(id)), digests);
        })
        .toList();
  }

  /** {@code digests} has the server's hashes of vectors, by their name and then by id. */
  private boolean alters(
      Change change, StoredPoint old, Map<String, Map<String, StoredPoint>> digests) {
    var point = change.point();
    for (var byId : digests.entrySet()) {
      var name = byId.getKey();
      var digest = byId.getValue().get(point.id().toString());
      if (point.vectors().containsKey(name)
          ? !isCurrent(point, name, old, digest)
          : change.emptied().contains(name) && has(digest, name)) {
        return true;
      }
    }
    return !digests.keySet().containsAll(point.vectors().keySet()) || !hasPayload(old, point);
  }

  /**
   * Replaces each unchanged text that a model would embed by its stored vector. Merely leaving the
   * text out would pair the row's payload with any vector that another client writes meanwhile.
   *
   * @param stored what {@link #find} has read
   */
  void reuseVectors(List<LoadPoint> points, Map<String, StoredPoint> stored) {
    for (var text : plan.texts().stream().filter(LoadPlan.Text::needsModel).toList()) {
      var name = text.vector();
      var unchanged =
          points.stream()
              .filter(point -> point.vectors().get(name) instanceof Map)
              .filter(point -> hasText(stored.get(point.id().toString()), point, name))
              .toList();
      // The text is compared again, so that it is the one that belongs to the vector.
      var current = lookUp(client, unchanged, true, List.of(name, text.hashVector()));
      for (var point : unchanged) {
        var now = current.get(point.id().toString());
        if (now != null && now.vectors().get(name) != null && hasText(now, point, name)) {
          point.vectors().put(name, asInput(name, now.vectors().get(name)));
        }
      }
    }
  }

  /** Returns what to send for a stored vector, so that it keeps its bits. */
  private RowVector asInput(String name, @Nullable Object stored) {
    try {
      var vector = RowVector.of(stored);
      var encoding = plan.collection().cosineEncodings().get(name);
      return encoding == null ? vector : PointMapper.preimage(vector, encoding);
    } catch (BadValueException e) {
      throw new AdminException(
          AdminException.Kind.REJECTED, "its stored vector is invalid: " + e.getMessage());
    }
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
    // A hash outlives the deletion of its vector.
    return name.startsWith(TextSearch.HASH_PREFIX)
        ? hasHash(old, point, name)
        : has(digest, name) && hasText(old, point, name);
  }

  private static boolean hasHash(StoredPoint old, LoadPoint point, String hashVector) {
    var hash = TextHash.parse(point.vectors().get(hashVector));
    return hash.isPresent() && hash.equals(TextHash.parse(old.vectors().get(hashVector)));
  }

  /** Returns true if a stored point has the same text for a vector as the row. */
  private boolean hasText(@Nullable StoredPoint old, LoadPoint point, String name) {
    return old != null
        && hasHash(old, point, TextSearch.HASH_PREFIX + name)
        && keepsText(point, name, old);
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
