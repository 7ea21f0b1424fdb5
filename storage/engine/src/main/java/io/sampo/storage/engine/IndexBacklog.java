package io.sampo.storage.engine;

import io.sampo.storage.index.field.SegmentPayloadIndexes;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.operation.LoggedOperation;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.segment.Segment;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Builds the new payload indexes of a shard with tenants beside its operations, so that no
/// tenant's write waits for a build. Thread-safe, except where a method requires the shard's lock.
///
/// 1. The operation that creates an index declares it, and builds it in the small segments. It
///    seals a large appendable segment first, because only a sealed one is indexed without the
///    lock.
/// 2. The *backlog* is the segments that lack a declared index. One task at a time builds one of
///    those indexes, which reads then use in that segment.
/// 3. A merge of the segment, or the removal of any index, cancels the task.
///
/// The backlog follows from the segments and is not stored: opening a shard builds what is missing.
final class IndexBacklog {
  /** An operation indexes a segment of up to this many rows itself, in some milliseconds. */
  static final int MAX_INLINE_ROWS = 1024;

  private final ShardState state;
  private final ShardWriter writer;
  private final MemoryBudget budget;
  private final Consumer<StorageException> failures;
  private volatile @Nullable Executor executor;
  private volatile Progress progress = new Progress(Set.of(), new CompletableFuture<>());
  private volatile boolean isBuilding;

  private record Build(Segment segment, JsonPath field, FieldSchema schema) {}

  /** The fields in the backlog, and the event of their next change. */
  private record Progress(Set<JsonPath> fields, CompletableFuture<Void> changed) {}

  IndexBacklog(ShardState state, MemoryBudget budget, Consumer<StorageException> failures) {
    this.state = state;
    this.budget = budget;
    this.failures = failures;
    writer = state.writer();
  }

  void enable(Executor builds) {
    executor = builds;
  }

  /** Creates or replaces an index. Requires the lock, and {@link #advance} after the operation. */
  void create(LoggedOperation creation) {
    boolean defers = executor != null && writer.shardSchema().hasTenants();
    if (defers && isLarge(writer.points().appender().segment())) {
      sealAppendable();
    }
    writer
        .indexes()
        .create(
            creation,
            writer.points().segments(),
            segment -> defers && segment.isSealed() && isLarge(segment));
  }

  private static boolean isLarge(Segment segment) {
    return segment.rowCount() > MAX_INLINE_ROWS;
  }

  private void sealAppendable() {
    try {
      writer.points().roll();
    } catch (StorageException e) {
      // On a full disk the segment stays appendable, and the operation indexes it.
      if (!e.isDiskFull()) {
        throw e;
      }
    }
  }

  /** Finds the backlog, and starts its next build unless one is running. Requires the lock. */
  void advance() {
    var builds = executor;
    if (builds == null) {
      return;
    }
    var missing = state.isServing() ? findMissing() : List.<Build>of();
    var earlier = progress;
    progress =
        new Progress(
            missing.stream().map(Build::field).collect(Collectors.toSet()),
            new CompletableFuture<>());
    earlier.changed().complete(null);
    if (isBuilding || missing.isEmpty()) {
      return;
    }
    long removals = writer.indexes().removals();
    isBuilding = true;
    try {
      builds.execute(() -> run(missing.getFirst(), removals));
    } catch (RejectedExecutionException _) {
      isBuilding = false; // The node is shutting down.
    }
  }

  private List<Build> findMissing() {
    var missing = new ArrayList<Build>();
    writer
        .indexes()
        .schemas()
        .forEach((field, schema) -> {
          for (var segment : writer.points().segments()) {
            if (segment.isSealed() && !schema.equals(segment.indexes().schemas().get(field))) {
              missing.add(new Build(segment, field, schema));
            }
          }
        });
    return missing;
  }

  /** The JVM reports an unreadable mapped file as an {@link InternalError}. */
  private void run(Build build, long removals) {
    BooleanSupplier isCancelled =
        () ->
            writer.indexes().removals() != removals
                || state.segments().noneMatch(build.segment()::equals);
    try {
      build.segment().indexFiles().create(build.field(), build.schema(), budget, isCancelled);
    } catch (CancellationException _) {
      // The next build starts from the shard's present segments and indexes.
    } catch (RuntimeException e) {
      fail(build, e, isCancelled);
    } catch (InternalError e) {
      fail(build, new IllegalStateException(e), isCancelled);
    } finally {
      state.runBetweenOperations(this::finish);
    }
  }

  /** Leaves the index to the {@link ShardIndexMaintainer}, which retries failed ones. */
  private void fail(Build build, RuntimeException cause, BooleanSupplier isCancelled) {
    if (cause instanceof StorageException failure && !isCancelled.getAsBoolean()) {
      failures.accept(failure);
    }
    state.runBetweenOperations(() -> {
      if (!isCancelled.getAsBoolean()) {
        build
            .segment()
            .indexes()
            .unload(build.field(), build.schema(), new SegmentPayloadIndexes.Failure(cause, 0));
      }
    });
  }

  private void finish() {
    isBuilding = false;
    if (state.isServing()) {
      writer.indexes().updateFailures(writer.points().segments());
    }
    advance();
  }

  /** Completes when the backlog has none of these fields. */
  CompletableFuture<Void> whenIndexed(Predicate<JsonPath> fields) {
    var current = progress;
    return current.fields().stream().noneMatch(fields)
        ? CompletableFuture.completedFuture(null)
        : current.changed().thenCompose(_ -> whenIndexed(fields));
  }

  /** Returns true if an index is missing, or a task may still use the shard's files. */
  boolean isBusy() {
    return isBuilding || !progress.fields().isEmpty();
  }
}
