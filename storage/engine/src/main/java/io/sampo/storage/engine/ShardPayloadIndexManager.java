package io.sampo.storage.engine;

import io.sampo.storage.index.field.SegmentPayloadIndexes.Failure;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.operation.LoggedOperation;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.segment.PayloadIndexBuilder;
import io.sampo.storage.segment.Segment;
import io.sampo.storage.segment.ShardIoUsageMeter.UsageCounter;
import io.sampo.storage.segment.write.WritableSegmentSet;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The payload indexes of a shard, and which of them have failed. An index that fails in a segment
 * is unloaded from that segment. It is rebuilt when enough memory is free or the segment is sealed.
 * Used under the shard's lock, except where noted.
 */
final class ShardPayloadIndexManager {
  private static final Logger LOG = LoggerFactory.getLogger(ShardPayloadIndexManager.class);

  private final Path folder;
  private final MemoryBudget budget;
  private final Reservation memory;
  private final UsageCounter tally;
  private final Map<JsonPath, LoggedOperation> creations = new LinkedHashMap<>();
  private final AtomicLong removals = new AtomicLong();
  private volatile Map<JsonPath, FieldSchema> schemas = Map.of();

  /**
   * For each failed payload index, its failure. If an index has failed in several segments, the
   * newest segment's failure is kept.
   */
  private volatile Map<JsonPath, Failure> failures = Map.of();

  ShardPayloadIndexManager(
      Path folder, MemoryBudget budget, Reservation memory, UsageCounter tally) {
    this.folder = folder;
    this.budget = budget;
    this.memory = memory;
    this.tally = tally;
  }

  /** Returns the schemas in the order of their creation. Thread-safe. */
  Map<JsonPath, FieldSchema> schemas() {
    return Collections.unmodifiableMap(schemas);
  }

  List<LoggedOperation> creations() {
    return List.copyOf(creations.values());
  }

  /** Registers an index without building it. */
  void declare(LoggedOperation creation) {
    creations.put(PayloadIndexBuilder.creation(creation).field(), creation);
    schemas = PayloadIndexBuilder.schemas(creations.values());
  }

  /** Returns the operation that created the field's index, or {@code null}. */
  @Nullable LoggedOperation creation(JsonPath field) {
    return creations.get(field);
  }

  /** Returns the number of indexes that have been dropped or replaced. Thread-safe. */
  long removals() {
    return removals.get();
  }

  /**
   * Creates or replaces an index. It becomes visible atomically per segment.
   *
   * @param isDeferred selects the segments that the {@link IndexBacklog} indexes instead
   */
  void create(LoggedOperation creation, List<Segment> segments, Predicate<Segment> isDeferred) {
    var create = PayloadIndexBuilder.creation(creation);
    if (creations.containsKey(create.field())) {
      removals.incrementAndGet();
    }
    declare(creation);
    for (var segment : segments) {
      if (!isDeferred.test(segment)) {
        segment.indexFiles().create(create.field(), create.schema(), budget, () -> false);
      }
    }
    updateFailures(segments);
  }

  void drop(JsonPath field, List<Segment> segments) {
    removals.incrementAndGet();
    creations.remove(field);
    schemas = PayloadIndexBuilder.schemas(creations.values());
    segments.forEach(segment -> segment.indexFiles().drop(field));
    updateFailures(segments);
  }

  /** Creates the indexes of a new appendable segment. */
  void addTo(Segment segment) {
    schemas.forEach((field, schema) -> PayloadIndexBuilder.create(segment, field, schema, tally));
  }

  /** Opens the segments' indexes, and builds on the heap those that have no file. */
  void restore(List<Segment> segments) {
    var denied = new HashMap<JsonPath, Failure>();
    // Go from newest to oldest, so that the appendable segment reserves its heap first. Sealed
    // segments can use index files instead.
    for (var segment : segments.reversed()) {
      segment.readIndexes(schemas);
      schemas.forEach((field, schema) -> {
        var earlier = denied.get(field);
        if (earlier == null) {
          PayloadIndexBuilder.restore(segment, field, schema, tally);
          denied.computeIfAbsent(field, segment.indexes()::failure);
        } else if (!segment.indexes().isLoaded(field, schema)) {
          segment.indexes().unload(field, schema, earlier);
        }
      });
    }
    tally.publish();
    updateFailures(segments);
  }

  /**
   * Writes the just-sealed segment's payload indexes to files, if on-heap indexes use at least a
   * quarter of the memory budget. Runs on the writer thread, and so slows writes when background
   * maintenance falls behind.
   */
  void limitHeap(List<Segment> segments) {
    if (schemas.isEmpty() || budget.usedBytes(MemoryBudget.Use.INDEX) < budget.limitBytes() / 4) {
      return;
    }
    try {
      ShardIndexMaintainer.complete(segments.get(segments.size() - 2), budget);
    } catch (CancellationException _) {
      // Background maintenance is writing these index files instead.
    }
    updateFailures(segments);
  }

  /** Records any payload index that failed on the rows just appended. */
  void noticeFailures(WritableSegmentSet points) {
    for (var field : creations.keySet()) {
      var failure = points.appender().segment().indexes().failure(field);
      if (failure != null && !failure.equals(failures.get(field))) {
        updateFailures(points.segments());
      }
    }
  }

  /** Collects the failed indexes of all segments, and logs what has changed. */
  void updateFailures(List<Segment> segments) {
    var current = new LinkedHashMap<JsonPath, Failure>();
    for (var field : creations.keySet()) {
      var failure =
          segments.reversed().stream()
              .map(segment -> segment.indexes().failure(field))
              .filter(Objects::nonNull)
              .findFirst()
              .orElse(null);
      if (failure != null) {
        current.put(field, failure);
      }
      if (failure == null && failures.containsKey(field)) {
        LOG.info("{}: rebuilt the payload index of `{}`", folder, field);
      } else if (failure != null && !failures.containsKey(field)) {
        LOG.atWarn()
            .setCause(failure.cause() instanceof RejectedException ? null : failure.cause())
            .log("{}: {}", folder, describe(field, failure));
      }
    }
    failures = current;
  }

  /** Returns true if any index has failed. Thread-safe. */
  boolean hasFailures() {
    return !failures.isEmpty();
  }

  /** Returns true if a missing payload index may now fit in memory. Thread-safe. */
  boolean isRetryDue() {
    return failures.values().stream().anyMatch(this::mayFit);
  }

  /** Builds the appendable segment's missing indexes that may now fit in memory. */
  void retry(List<Segment> segments) {
    var appendable = segments.getLast();
    schemas.forEach((field, schema) -> {
      var failure = appendable.indexes().failure(field);
      if (failure != null && mayFit(failure)) {
        PayloadIndexBuilder.create(appendable, field, schema, tally);
      }
    });
    tally.publish();
    updateFailures(segments);
  }

  /** Returns true if a payload index that ran out of memory would fit now, with 25% headroom. */
  private boolean mayFit(Failure failure) {
    long bytes = failure.neededBytes() + failure.neededBytes() / 4;
    if (!(failure.cause() instanceof RejectedException) || !memory.tryGrow(bytes)) {
      return false;
    }
    memory.shrink(bytes);
    return true;
  }

  /** Returns an error message for each failed index. Thread-safe. */
  Map<JsonPath, String> failures() {
    var reasons = new LinkedHashMap<JsonPath, String>();
    failures.forEach((field, failure) -> reasons.put(field, describe(field, failure)));
    return reasons;
  }

  private static String describe(JsonPath field, Failure failure) {
    var reason =
        failure.cause() instanceof RejectedException denied
            ? denied.rejection().text()
            : failure.cause().toString();
    return "the payload index of `%s` is not built. %s".formatted(field, reason);
  }
}
