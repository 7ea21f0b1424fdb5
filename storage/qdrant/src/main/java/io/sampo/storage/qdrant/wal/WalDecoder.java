package io.sampo.storage.qdrant.wal;

import io.sampo.storage.model.Payload;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.payload.PayloadEditor;
import io.sampo.storage.qdrant.segment.VectorStorageFormat;
import io.sampo.storage.qdrant.source.ParsedJsonValue;
import io.sampo.storage.qdrant.source.UnreadableQdrantDataException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Decodes one WAL entry into its effects on points.
 *
 * @param formats the collection's vectors by name, as they are at the end of the WAL
 * @param deletedAt the result of {@link #vectorDeletions}
 * @param filters compiles a filter
 */
public record WalDecoder(
    WalEntry entry,
    Map<String, VectorStorageFormat> formats,
    Map<String, Long> deletedAt,
    Function<ParsedJsonValue, Predicate<Point>> filters) {
  /** The type of the WAL entry that drops a named vector from all points. */
  public static final String DELETE_VECTOR_NAME = "delete_vector_name";

  private static final WalOperation.Edit DELETE = (_, _) -> Optional.empty();

  /** Returns the index of the last entry that deletes each vector name. */
  public static Map<String, Long> vectorDeletions(List<WalEntry> entries) {
    var deletedAt = new HashMap<String, Long>();
    for (var entry : entries) {
      if (entry.type().equals(DELETE_VECTOR_NAME)) {
        deletedAt.put(entry.body().retainedTree().get("vector_name").text(), entry.index());
      }
    }
    return deletedAt;
  }

  /** Returns the operations in order; none if the entry changes no point or failed in Qdrant. */
  public List<WalOperation> decode() {
    var body = entry.body();
    return switch (entry.type()) {
      case "upsert_points" -> upsert(WalPointDecoder.listOrBatch(body), _ -> true);
      case "upsert_points_raw" -> upsert(rawPoints(body), _ -> true);
      case "upsert_points_conditional" ->
          upsert(WalPointDecoder.listOrBatch(body.get("points_op")), upsertCondition());
      case "sync_points" -> sync(WalPointDecoder.list(body.get("points")));
      case "sync_points_raw" -> sync(rawPoints(body.get("points")));
      case "delete_points" -> byIds(body.get("ids"), DELETE);
      case "delete_points_by_filter" -> byFilter(body, DELETE);
      case "update_vectors" -> updateVectors();
      case "delete_vectors" -> byIds(pair().getFirst().get("points"), deleteVectors());
      case "delete_vectors_by_filter" -> byFilter(pair().getFirst(), deleteVectors());
      case "set_payload" -> byIdsOrFilter(setPayload());
      case "overwrite_payload" -> {
        var payload = body.get("payload");
        yield byIdsOrFilter(editPayload(_ -> WalPointDecoder.payload(payload.tree())));
      }
      case "delete_payload" -> {
        var keys =
            body.get("keys").retainedTree().elements().stream()
                .map(ParsedJsonValue::jsonPath)
                .toList();
        yield byIdsOrFilter(editPayload(payload -> PayloadEditor.delete(payload, keys)));
      }
      case "clear_payload" -> byIds(body.get("points"), editPayload(_ -> Payload.EMPTY));
      case "clear_payload_by_filter" -> byFilter(body, editPayload(_ -> Payload.EMPTY));
      case "create_index", "delete_index", "create_vector_name", DELETE_VECTOR_NAME -> List.of();
      default ->
          throw UnreadableQdrantDataException.unsupported(
              body.bytes().path(), "the operation `" + entry.type() + "`");
    };
  }

  private List<Point> rawPoints(CborItem points) {
    var current = new HashMap<>(formats);
    current.keySet().removeIf(this::isDeletedLater);
    return WalPointDecoder.raw(points, current);
  }

  private boolean isDeletedLater(String vector) {
    return deletedAt.getOrDefault(vector, -1L) > entry.index();
  }

  private List<WalOperation> upsert(List<Point> points, Predicate<Optional<Point>> condition) {
    return write(points, condition, (_, position) -> accepted(points.get(position)));
  }

  private Predicate<Optional<Point>> upsertCondition() {
    var matches = matching(entry.body().get("condition"));
    var mode = entry.body().get("update_mode").tree();
    return switch (mode.textOr("upsert")) {
      case "upsert" -> matches.or(Optional::isEmpty);
      case "insert_only" -> Optional::isEmpty;
      case "update_only" -> matches;
      default -> throw mode.invalid();
    };
  }

  /**
   * Decodes Qdrant's sync operation: deletes all points in an id range, whose end is exclusive, and
   * then upserts {@code points}.
   */
  private List<WalOperation> sync(List<Point> points) {
    var from = entry.body().get("from_id").retainedTree();
    var to = entry.body().get("to_id").retainedTree();
    Predicate<PointId> inRange =
        id ->
            (from.isNull() || id.compareTo(from.pointId()) >= 0)
                && (to.isNull() || id.compareTo(to.pointId()) < 0);
    var clear =
        new WalOperation(
            entry.index(), null, point -> point.map(Point::id).filter(inRange).isPresent(), DELETE);
    return Stream.concat(Stream.of(clear), upsert(points, _ -> true).stream()).toList();
  }

  private List<WalOperation> updateVectors() {
    var points = WalPointDecoder.list(entry.body().get("points"));
    var filter = entry.body().get("update_filter");
    return write(
        points,
        filter.isNull() ? Optional::isPresent : matching(filter),
        (point, position) -> {
          var written = accepted(points.get(position)).orElseThrow().vectors();
          return point.map(old -> editVectors(old, vectors -> vectors.putAll(written)));
        });
  }

  /**
   * Returns the operation that writes these points, or an empty list if any vector is invalid.
   * Qdrant logs a write before validating its vectors, so the WAL also holds rejected writes.
   */
  private List<WalOperation> write(
      List<Point> points, Predicate<Optional<Point>> condition, WalOperation.Edit edit) {
    return points.stream().allMatch(point -> accepted(point).isPresent())
        ? List.of(new WalOperation(entry.index(), LazyList.map(points, Point::id), condition, edit))
        : List.of();
  }

  /**
   * Returns the point without the named vectors that a later WAL entry drops. Returns empty if a
   * remaining vector does not match the collection's schema.
   */
  private Optional<Point> accepted(Point point) {
    var vectors = new LinkedHashMap<>(point.vectors());
    vectors.keySet().removeIf(this::isDeletedLater);
    for (var vector : vectors.entrySet()) {
      var value =
          Optional.ofNullable(formats.get(vector.getKey()))
              .flatMap(format -> format.accept(vector.getValue()));
      if (value.isEmpty()) {
        return Optional.empty();
      }
      vector.setValue(value.get());
    }
    return Optional.of(new Point(point.id(), vectors, point.payload()));
  }

  private WalOperation.Edit deleteVectors() {
    var names =
        pair().getLast().retainedTree().elements().stream().map(ParsedJsonValue::text).toList();
    return (point, _) ->
        point.map(old -> editVectors(old, vectors -> names.forEach(vectors::remove)));
  }

  private WalOperation.Edit setPayload() {
    var changes = entry.body().get("payload");
    var key = entry.body().get("key").retainedTree();
    var path = key.isNull() ? null : key.jsonPath();
    if (path != null) {
      PayloadEditor.checkDepth(WalPointDecoder.payload(changes.tree()), path);
    }
    return editPayload(
        old -> PayloadEditor.set(old, WalPointDecoder.payload(changes.tree()), path));
  }

  private static Point editVectors(Point point, Consumer<Map<String, VectorValue>> edit) {
    var vectors = new LinkedHashMap<>(point.vectors());
    edit.accept(vectors);
    return new Point(point.id(), vectors, point.payload());
  }

  private static WalOperation.Edit editPayload(UnaryOperator<Payload> edit) {
    return (point, _) ->
        point.map(old -> new Point(old.id(), old.vectors(), edit.apply(old.payload())));
  }

  private List<WalOperation> byIdsOrFilter(WalOperation.Edit edit) {
    var ids = entry.body().get("points");
    return ids.isNull() ? byFilter(entry.body().get("filter"), edit) : byIds(ids, edit);
  }

  private List<WalOperation> byIds(CborItem list, WalOperation.Edit edit) {
    List<PointId> ids = LazyList.map(list.elements(), id -> id.tree().pointId());
    return List.of(new WalOperation(entry.index(), ids, Optional::isPresent, edit));
  }

  private List<WalOperation> byFilter(CborItem filter, WalOperation.Edit edit) {
    return filter.isNull()
        ? List.of()
        : List.of(new WalOperation(entry.index(), null, matching(filter), edit));
  }

  private Predicate<Optional<Point>> matching(CborItem filter) {
    var matches = filters.apply(filter.retainedTree());
    return point -> point.filter(matches).isPresent();
  }

  private List<CborItem> pair() {
    var pair = entry.body().elements();
    if (pair.size() != 2) {
      throw entry.body().invalid();
    }
    return pair;
  }
}
