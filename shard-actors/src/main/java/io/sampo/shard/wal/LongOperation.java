package io.sampo.shard.wal;

import io.sampo.shard.core.UpdatedPointIdExtractor;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointSelector;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.operation.OperationSplitter;
import io.sampo.storage.operation.SchemaOperations;
import io.sampo.storage.payload.PayloadEditor;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An operation on many points that is applied in parts, so that later updates can <em>overtake</em>
 * it. An update may do so only if it neither reads nor changes any of those points. Its result is
 * then the same as after the whole operation, which is the order in the WAL. Immutable.
 */
public final class LongOperation {
  /** Applying this many changes of payloads takes about half a millisecond. */
  static final int MAX_PART_POINTS = 512;

  private final UpdateOperation operation;

  /** The operation's points in ascending order. */
  private final List<PointId> ids;

  private LongOperation(UpdateOperation operation, List<PointId> ids) {
    this.operation = operation;
    this.ids = ids;
  }

  /**
   * Returns {@code null} unless the operation has several parts, and lists its points in ascending
   * order, as the result of a filter does.
   */
  static @Nullable LongOperation of(UpdateOperation operation) {
    // One invalid vector rejects a whole operation, which a later part could no longer do.
    if (operation instanceof UpdateOperation.Upsert
        || operation instanceof UpdateOperation.UpdateVectors
        || operation instanceof UpdateOperation.MergePoints) {
      return null;
    }
    var ids = UpdatedPointIdExtractor.of(operation);
    return ids.size() > MAX_PART_POINTS && isAscending(ids)
        ? new LongOperation(operation, ids)
        : null;
  }

  private static boolean isAscending(List<PointId> ids) {
    for (int i = 1; i < ids.size(); i++) {
      if (ids.get(i - 1).compareTo(ids.get(i)) >= 0) {
        return false;
      }
    }
    return true;
  }

  static List<UpdateOperation> split(UpdateOperation operation) {
    return OperationSplitter.until(
        operation, part -> UpdatedPointIdExtractor.of(part).size() <= MAX_PART_POINTS);
  }

  /** Returns true if a logged operation may overtake this one. */
  boolean admits(UpdateOperation later) {
    var points = UpdatedPointIdExtractor.of(later);
    return !SchemaOperations.changesSchema(later)
        && !(later instanceof UpdateOperation.Reset)
        && points.size() <= MAX_PART_POINTS
        && spares(points);
  }

  /**
   * Returns true if an update's condition may be evaluated before this operation has ended.
   *
   * @param matches returns the points that match a filter now
   */
  public boolean admits(PendingUpdate later, Function<Filter, List<PointId>> matches) {
    var bound = later.bound();
    if (bound != null) {
      return admits(bound);
    }
    var request = later.request();
    return switch (request == null ? null : request.selector()) {
      case null -> false;
      case PointSelector.Ids(var listed) -> spares(listed);
      case PointSelector.Matching(var filter) -> {
        var scope = unaffected(filter).toArray(Condition[]::new);
        yield scope.length > 0 && spares(matches.apply(Filter.must(scope)));
      }
    };
  }

  private boolean spares(List<PointId> points) {
    return points.stream().allMatch(id -> Collections.binarySearch(ids, id) < 0);
  }

  /** Returns conditions that the filter requires, and that no remaining part can make true. */
  private Stream<Condition> unaffected(Filter filter) {
    return Objects.requireNonNullElse(filter.must(), List.<Condition>of()).stream()
        .flatMap(condition ->
            condition instanceof Condition.Sub(var inner)
                ? unaffected(inner)
                : Stream.of(condition))
        .filter(condition ->
            condition instanceof Condition.HasId
                || (condition instanceof Condition.Field field && !mayChange(field.key().root())));
  }

  private boolean mayChange(String key) {
    if (operation instanceof UpdateOperation.SetPayload(_, var payload, var path)) {
      return path != null || PayloadEditor.names(payload).contains(key);
    }
    if (operation instanceof UpdateOperation.DeletePayload(_, var paths)) {
      return paths.stream().map(JsonPath::root).anyMatch(key::equals);
    }
    return !(operation instanceof UpdateOperation.DeletePoints
        || operation instanceof UpdateOperation.DeleteVectors);
  }
}
