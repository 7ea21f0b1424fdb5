package io.sampo.storage.engine;

import io.sampo.storage.index.field.FieldIndexes;
import io.sampo.storage.index.field.FieldIndexes.Failure;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.operation.LoggedOperation;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.segment.PayloadIndexBuilder;
import io.sampo.storage.segment.Segment;
import io.sampo.storage.segment.ShardIoUsageMeter.UsageCounter;
import io.sampo.storage.segment.WritableSegmentSet;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The payload indexes of a shard, and which of them have failed. An index that fails in one segment
 * is unloaded in all, which leaves the memory to other indexes, and is built again when there is
 * room. Used under the shard's lock, except where noted.
 */
final class ShardPayloadIndexes {
  private static final Logger LOG = LoggerFactory.getLogger(ShardPayloadIndexes.class);

  private final Path folder;
  private final Reservation memory;
  private final UsageCounter tally;
  private final Map<JsonPath, LoggedOperation> creations = new LinkedHashMap<>();

  /** The failed indexes, each with the bytes that it needed across all segments. */
  private final Map<JsonPath, Failure> failures = new ConcurrentHashMap<>();

  /** True if a merged segment lacks one of the shard's indexes. */
  private volatile boolean incomplete;

  ShardPayloadIndexes(Path folder, Reservation memory, UsageCounter tally) {
    this.folder = folder;
    this.memory = memory;
    this.tally = tally;
  }

  Map<JsonPath, FieldSchema> schemas() {
    return PayloadIndexBuilder.schemas(creations.values());
  }

  List<LoggedOperation> creations() {
    return List.copyOf(creations.values());
  }

  /** Registers an index from the manifest; {@link #restore} loads it. */
  void declare(LoggedOperation creation) {
    creations.put(PayloadIndexBuilder.creation(creation).field(), creation);
  }

  /** Returns the operation that created the field's index, or {@code null}. */
  @Nullable LoggedOperation creation(JsonPath field) {
    return creations.get(field);
  }

  /** Creates or replaces an index. It becomes visible atomically per segment. */
  void create(LoggedOperation creation, List<Segment> segments) {
    var create = PayloadIndexBuilder.creation(creation);
    creations.put(create.field(), creation);
    failures.remove(create.field());
    build(create.field(), create.schema(), segments);
  }

  void drop(JsonPath field, List<Segment> segments) {
    creations.remove(field);
    failures.remove(field);
    segments.forEach(segment -> segment.indexes().drop(field));
  }

  /** Returns empty indexes for a new segment. */
  FieldIndexes empty() {
    var indexes = FieldIndexes.empty(memory);
    schemas()
        .forEach(
            (field, schema) -> {
              var failure = failures.get(field);
              if (failure == null) {
                indexes.create(field, schema, 0, _ -> Payload.EMPTY);
              } else {
                indexes.unload(field, schema, failure);
              }
            });
    return indexes;
  }

  /** Loads or rebuilds the indexes of the most recently opened segment, the last in the list. */
  void restore(List<Segment> opened) {
    var segment = opened.getLast();
    var wanted = schemas();
    wanted.keySet().removeAll(failures.keySet());
    segment.readIndexes(wanted, tally);
    schemas()
        .forEach(
            (field, schema) -> {
              var failure = failures.get(field);
              if (failure != null) {
                segment.indexes().unload(field, schema, failure);
              } else if (segment.indexes().failure(field) == null) {
                PayloadIndexBuilder.restore(segment, field, schema, tally);
              }
              noticeFailure(field, segment, opened);
            });
    tally.publish();
  }

  /** Unloads from all segments any payload index that failed on the rows just appended. */
  void noticeFailures(WritableSegmentSet points) {
    for (var field : creations.keySet()) {
      var segment = points.appender().segment();
      if (segment.indexes().failure(field) != null && !failures.containsKey(field)) {
        noticeFailure(field, segment, points.segments());
      }
    }
  }

  /** Schedules a rebuild of any payload index that did not fit in memory during a merge. */
  void merged(Segment merged, List<Segment> sources) {
    schemas()
        .forEach(
            (field, schema) -> {
              var failure = failures.get(field);
              if (failure != null) {
                merged.indexes().unload(field, schema, failure);
              } else if (merged.indexes().failure(field) != null) {
                incomplete = true;
                sources.forEach(source -> source.indexes().unloadAll());
              }
            });
  }

  /** Returns true if a missing payload index may now fit in memory. Thread-safe. */
  boolean isRetryDue() {
    return incomplete || failures.values().stream().anyMatch(this::mayFit);
  }

  /** Builds the missing payload indexes that may now fit in memory. */
  void retry(List<Segment> segments) {
    incomplete = false;
    schemas()
        .forEach(
            (field, schema) -> {
              var failure = failures.get(field);
              if (failure == null || mayFit(failure)) {
                failures.remove(field);
                build(field, schema, segments);
                if (failure != null && !failures.containsKey(field)) {
                  LOG.info("{}: rebuilding the payload index of `{}`", folder, field);
                }
              }
            });
    tally.publish();
  }

  /** Returns true if an index that was denied memory would now fit, with 25% headroom. */
  private boolean mayFit(Failure failure) {
    long bytes = failure.neededBytes() + failure.neededBytes() / 4;
    if (!(failure.cause() instanceof RejectedException) || !memory.tryGrow(bytes)) {
      return false;
    }
    memory.shrink(bytes);
    return true;
  }

  private void build(JsonPath field, FieldSchema schema, List<Segment> segments) {
    for (var segment : segments) {
      PayloadIndexBuilder.create(segment, field, schema, tally);
      if (segment.indexes().failure(field) != null) {
        noticeFailure(field, segment, segments);
        return;
      }
    }
  }

  private void noticeFailure(JsonPath field, Segment failed, List<Segment> segments) {
    var first = failed.indexes().failure(field);
    var creation = creations.get(field);
    if (first == null || creation == null || failures.containsKey(field)) {
      return;
    }
    long neededBytes = first.neededBytes();
    for (var segment : segments) {
      neededBytes += segment.indexes().bytes(field);
    }
    var failure = new Failure(first.cause(), neededBytes);
    failures.put(field, failure);
    var schema = PayloadIndexBuilder.creation(creation).schema();
    segments.forEach(segment -> segment.indexes().unload(field, schema, failure));
    LOG.atWarn()
        .setCause(first.cause() instanceof RejectedException ? null : first.cause())
        .log("{}: {}", folder, describe(field, failure));
  }

  /** Returns an error message for each failed index. Thread-safe. */
  Map<JsonPath, String> failures() {
    var reasons = new LinkedHashMap<JsonPath, String>();
    failures.forEach((field, failure) -> reasons.put(field, describe(field, failure)));
    return reasons;
  }

  private static String describe(JsonPath field, Failure failure) {
    var why =
        failure.cause() instanceof RejectedException denied
            ? denied.rejection().text()
            : failure.cause().toString();
    return "the payload index of `%s` is not built. %s".formatted(field, why);
  }
}
