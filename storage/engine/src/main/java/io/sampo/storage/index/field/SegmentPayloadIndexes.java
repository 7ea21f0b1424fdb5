package io.sampo.storage.index.field;

import io.sampo.storage.index.column.IndexFileSectionWriter;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.FacetValue;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.OrderBy;
import io.sampo.storage.model.OrderValue;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.payload.CborPredicate;
import io.sampo.storage.scheduling.WritePool;
import io.sampo.storage.schema.FieldSchema;
import java.lang.foreign.MemorySegment;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * The payload indexes of one segment, on the heap while it grows and in mapped files once it is
 * sealed. One writer adds rows in ascending order; concurrent readers see each row atomically. A
 * query blocks the writer while it builds its bitmap, well below 1 ms per 100,000 rows, and the
 * caller owns the result.
 *
 * <p>An index that exceeds its memory reservation or fails on a value is unloaded: only its schema
 * remains. Readers then get the same results from {@link #ofOneRow}.
 */
public final class SegmentPayloadIndexes {
  /** Size limit for a temporary single-payload index, which the memory budget does not cover. */
  private static final long MAX_ONE_ROW_BYTES = Runtime.getRuntime().maxMemory() / 16;

  private final ReadWriteLock lock = new ReentrantReadWriteLock();

  private final Reservation reservation;
  private final long maxIndexBytes;

  /** The indexes by field. Copy-on-write. */
  private volatile Map<JsonPath, PayloadIndexState> slots = Map.of();

  /**
   * The reason why an index is not loaded.
   *
   * @param cause a {@link RejectedException} if memory was denied
   * @param neededBytes the size that the index had reached
   */
  public record Failure(RuntimeException cause, long neededBytes) {}

  private SegmentPayloadIndexes(Reservation reservation, long maxIndexBytes) {
    this.reservation = reservation;
    this.maxIndexBytes = maxIndexBytes;
  }

  /** Returns an empty set of indexes without a memory limit. */
  public static SegmentPayloadIndexes empty() {
    return empty(Reservation.UNLIMITED);
  }

  /** Returns an empty set of indexes that draws memory from the reservation. */
  public static SegmentPayloadIndexes empty(Reservation reservation) {
    return new SegmentPayloadIndexes(reservation, Long.MAX_VALUE);
  }

  /** Builds temporary indexes that contain only this payload, as row 0. */
  public static SegmentPayloadIndexes ofOneRow(
      Map<JsonPath, FieldSchema> schemas, Payload payload) {
    var indexes = new SegmentPayloadIndexes(Reservation.UNLIMITED, MAX_ONE_ROW_BYTES);
    schemas.forEach((field, schema) -> indexes.createOrThrow(field, schema, 1, _ -> payload));
    return indexes;
  }

  /** Returns the schema of each indexed field, loaded or not. */
  public Map<JsonPath, FieldSchema> schemas() {
    var schemas = new LinkedHashMap<JsonPath, FieldSchema>();
    slots.forEach((field, slot) -> schemas.put(field, slot.schema()));
    return schemas;
  }

  /** Returns why the field's index is unloaded, or {@code null} if it is loaded or absent. */
  public @Nullable Failure failure(JsonPath field) {
    return slots.get(field) instanceof PayloadIndexState.Unloaded(_, var failure) ? failure : null;
  }

  /**
   * Builds an index on the heap, unless one with the same schema is loaded. Readers see it once it
   * is complete. Writer thread only; the caller checks {@link #failure}.
   *
   * @param rows the segment's row count
   * @param payloads returns the payload of a row
   * @return false if the index already existed
   */
  public boolean create(
      JsonPath field, FieldSchema schema, int rows, IntFunction<Payload> payloads) {
    if (isLoaded(field, schema)) {
      return false;
    }
    replace(field, schema, rows, payloads);
    return true;
  }

  /**
   * Builds an index on the heap in place of a damaged file. Queries meanwhile verify that file
   * again, and so wait for the caller.
   */
  public void rebuild(JsonPath field, FieldSchema schema, int rows, IntFunction<Payload> payloads) {
    forgetVerified(slots.get(field));
    replace(field, schema, rows, payloads);
  }

  private void replace(
      JsonPath field, FieldSchema schema, int rows, IntFunction<Payload> payloads) {
    var memory = new IndexHeapAccounting(reservation, maxIndexBytes);
    PayloadIndexState built = null;
    try {
      built = build(field, schema, memory, rows, payloads);
    } finally {
      if (!(built instanceof PayloadIndexState.Growing)) {
        memory.release();
      }
    }
    put(field, built);
  }

  /** Returns the heap size of the field's index. May be stale. */
  public long heapBytes(JsonPath field) {
    var slot = slots.get(field);
    return slot == null || slot instanceof PayloadIndexState.Unloaded ? 0 : slot.neededHeapBytes();
  }

  /** Returns the heap size of the loaded indexes. May be stale. */
  public long heapBytes() {
    return slots.keySet().stream().mapToLong(this::heapBytes).sum();
  }

  /** Returns true if an index is unloaded because it could not grow on the heap. */
  public boolean isDeniedMemory() {
    for (var slot : slots.values()) {
      if (slot instanceof PayloadIndexState.Unloaded(_, Failure(RejectedException _, long bytes))
          && bytes > 0) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns the total heap size of the indexes. A failed index counts with the size it had reached
   * at the failure. The result may be stale.
   */
  public long neededHeapBytes() {
    return slots.values().stream().mapToLong(PayloadIndexState::neededHeapBytes).sum();
  }

  /** Returns true if the field has an index with this schema that serves queries. */
  public boolean isLoaded(JsonPath field, FieldSchema schema) {
    var slot = slots.get(field);
    return slot != null
        && !(slot instanceof PayloadIndexState.Unloaded)
        && slot.schema().equals(schema);
  }

  /**
   * Builds a payload index over the first {@code rows} rows. If the build fails, throws the
   * exception instead of recording it.
   */
  public void createOrThrow(
      JsonPath field, FieldSchema schema, int rows, IntFunction<Payload> payloads) {
    create(field, schema, rows, payloads);
    var failure = failure(field);
    if (failure != null) {
      throw failure.cause;
    }
  }

  /**
   * Builds a payload index. If indexing fails, the returned state holds the failure. Exceptions
   * thrown by {@code payloads} propagate to the caller.
   */
  private static PayloadIndexState build(
      JsonPath field,
      FieldSchema schema,
      IndexHeapAccounting memory,
      int rows,
      IntFunction<Payload> payloads) {
    AppendableFieldIndex index;
    try {
      index = new AppendableFieldIndex(field, schema, memory);
    } catch (RuntimeException e) {
      return new PayloadIndexState.Unloaded(schema, new Failure(e, memory.usedBytes()));
    }
    for (int row = 0; row < rows; row++) {
      if (row > 0) { // not in the index of a single payload, which a filter builds for each row
        WritePool.offerTurn();
      }
      var payload = payloads.apply(row);
      var failure = payload.isEmpty() ? null : add(index, row, payload);
      if (failure != null) {
        return new PayloadIndexState.Unloaded(schema, failure);
      }
    }
    return new PayloadIndexState.Growing(schema, index);
  }

  private static @Nullable Failure add(AppendableFieldIndex index, int row, Payload payload) {
    try {
      index.add(row, payload.cbor());
      return null;
    } catch (RuntimeException e) {
      return new Failure(e, index.memory().usedBytes());
    }
  }

  /**
   * Returns a function that writes the field's index as a file, or {@code null} unless the index
   * was built on the heap with this schema. No rows may be added afterwards.
   */
  public @Nullable Consumer<IndexFileSectionWriter> fileContent(
      JsonPath field, FieldSchema schema) {
    return slots.get(field) instanceof PayloadIndexState.Growing(var built, var index)
            && built.equals(schema)
        ? out -> FieldIndexFormat.write(field, schema, List.of(new Part<>(index.view(), 0)), out)
        : null;
  }

  /**
   * Replaces a field's payload index with a memory-mapped index file, and frees the old index.
   *
   * @param verify runs before the first query, and rebuilds the index if its file is damaged
   * @param damaged turns the exception of a query on a damaged file into the error to report
   */
  public void map(
      JsonPath field,
      FieldSchema schema,
      MemorySegment file,
      Runnable verify,
      UnaryOperator<RuntimeException> damaged) {
    put(
        field,
        new PayloadIndexState.Mapped(
            schema, FieldIndexFormat.open(file, schema), verify, new AtomicBoolean(), damaged));
  }

  /** Has each index file verified again before its next query. */
  public void forgetVerified() {
    slots.values().forEach(SegmentPayloadIndexes::forgetVerified);
  }

  private static void forgetVerified(@Nullable PayloadIndexState slot) {
    if (slot instanceof PayloadIndexState.Mapped mapped) {
      mapped.isVerified().set(false);
    }
  }

  /** Returns the field's index, after verifying its file at the first use. */
  private @Nullable PayloadIndexState verified(JsonPath field) {
    var slot = slots.get(field);
    while (slot instanceof PayloadIndexState.Mapped mapped && !mapped.isVerified().get()) {
      synchronized (mapped) {
        if (!mapped.isVerified().get()) {
          mapped.verify().run();
          slot = slots.get(field);
          mapped.isVerified().set(mapped.equals(slot));
        }
      }
    }
    return slot;
  }

  /** Frees an index's memory and retains only its schema. Writer thread only. */
  public void unload(JsonPath field, FieldSchema schema, Failure failure) {
    put(field, new PayloadIndexState.Unloaded(schema, failure));
  }

  /** Unloads the heap indexes of a closed segment. Writer thread only. */
  public synchronized void unloadAll() {
    var failure = new Failure(new IllegalStateException("the segment is closed"), 0);
    slots.forEach((field, slot) -> {
      if (!(slot instanceof PayloadIndexState.Mapped)) {
        unload(field, slot.schema(), failure);
      }
    });
  }

  /** Removes an index and returns true if it existed. Writer thread only. */
  public boolean drop(JsonPath field) {
    return put(field, null);
  }

  private synchronized boolean put(JsonPath field, @Nullable PayloadIndexState slot) {
    var changed = new LinkedHashMap<>(slots);
    var old = slot == null ? changed.remove(field) : changed.put(field, slot);
    slots = changed;
    if (old != null) {
      old.release();
    }
    return old != null;
  }

  /** Returns the memory to the budget. Readers that still use the indexes can finish. */
  public synchronized void release() {
    slots.values().forEach(PayloadIndexState::release);
  }

  /** Indexes the next row. Writer thread only; the caller checks {@link #failure}. */
  public void add(int row, Payload payload) {
    var all = slots;
    if (all.isEmpty() || payload.isEmpty()) {
      return;
    }
    var write = lock.writeLock();
    WritePool.lock(write);
    try {
      for (var entry : all.entrySet()) {
        if (entry.getValue() instanceof PayloadIndexState.Growing(var schema, var index)) {
          var failure = add(index, row, payload);
          if (failure != null) {
            unload(entry.getKey(), schema, failure);
          }
        }
      }
    } finally {
      write.unlock();
    }
  }

  /**
   * Returns the schemas of the payload indexes that a condition uses, if any of them is not in
   * memory; otherwise an empty map. Testing a payload without its index still needs the schema, for
   * example for the tokenizer.
   */
  public Map<JsonPath, FieldSchema> unloadedFor(Condition condition) {
    var all = slots;
    if (condition instanceof Condition.Field field) {
      return unloaded(all, field.key());
    }
    if (condition instanceof Condition.IsEmpty(var key)) {
      return unloaded(all, key);
    }
    if (condition instanceof Condition.IsNull(var key)) {
      return unloaded(all, key);
    }
    if (!(condition instanceof Condition.Nested nested) || all.isEmpty()) {
      return Map.of();
    }
    var inside = schemasUnder(nested.key());
    return inside.keySet().stream().anyMatch(field -> failure(field) != null) ? inside : Map.of();
  }

  /** Returns the schemas of the fields that have the same top-level key as this path. */
  public Map<JsonPath, FieldSchema> schemasUnder(JsonPath path) {
    var schemas = schemas();
    schemas.keySet().removeIf(field -> !field.root().equals(path.root()));
    return schemas;
  }

  private static Map<JsonPath, FieldSchema> unloaded(
      Map<JsonPath, PayloadIndexState> slots, JsonPath field) {
    var slot = slots.get(field);
    return slot instanceof PayloadIndexState.Unloaded ? Map.of(field, slot.schema()) : Map.of();
  }

  /**
   * Returns exactly the rows below the bound that satisfy a field condition, or {@code null} if no
   * index can evaluate it. An index sees only values of its own type, so results can differ from a
   * payload scan.
   */
  public @Nullable RoaringBitmap rows(Condition condition, int bound) {
    return rows(condition, bound, null);
  }

  /** Like {@link #rows(Condition, int)}, but may omit rows outside {@code scope} to save work. */
  public @Nullable RoaringBitmap rows(
      Condition condition, int bound, @Nullable RoaringBitmap scope) {
    return switch (condition) {
      case Condition.Field field -> query(field.key(), index -> index.rows(field, bound, scope));
      case Condition.IsEmpty(var key) -> query(key, index -> index.empties(bound));
      case Condition.IsNull(var key) -> query(key, index -> index.nulls(bound));
      case Condition.HasId _,
          Condition.HasVector _,
          Condition.Slice _,
          Condition.HashIn _,
          Condition.Nested _,
          Condition.Sub _ ->
          null;
    };
  }

  /** Estimates the time to look up a condition in the index of {@code key}; 0 without one. */
  public long lookupNanos(JsonPath key, Condition.Field condition, int bound) {
    return Objects.requireNonNullElse(query(key, index -> index.lookupNanos(condition, bound)), 0L);
  }

  /**
   * Returns a test of single payload values that agrees with the field's index, or {@code null} if
   * the condition must be looked up.
   */
  public @Nullable CborPredicate matcher(Condition.Field condition) {
    return query(condition.key(), index -> index.values().matcher(condition));
  }

  /**
   * Returns the numbering of an array's elements, which all of its nested indexes share.
   *
   * @param array the array's path, ending in {@code []}
   * @return {@code null} if the array has no nested index
   */
  public @Nullable NestedElementRowMap elements(JsonPath array) {
    for (var field : slots.keySet()) {
      var numbering = isNestedIn(field, array) ? query(field, index -> index.elements()) : null;
      if (numbering != null) {
        return numbering;
      }
    }
    return null;
  }

  /**
   * Returns a new bitmap of exactly the array's elements that satisfy a condition, whose path
   * starts at the payload root. Returns {@code null} if no index can evaluate it.
   */
  public @Nullable RoaringBitmap elements(JsonPath array, Condition.Field condition, int bound) {
    return isNestedIn(condition.key(), array)
        ? query(condition.key(), index -> index.elements(condition, bound))
        : null;
  }

  private boolean isNestedIn(JsonPath field, JsonPath array) {
    var slot = slots.get(field);
    return slot != null && array.equals(NestedFieldPathResolver.array(slot.schema()));
  }

  /** Runs a query on the field's index under the read lock; null if no index is loaded. */
  private <T> @Nullable T query(JsonPath field, Function<FieldIndex, @Nullable T> query) {
    if (verified(field) == null) {
      return null;
    }
    lock.readLock().lock();
    try {
      var slot = slots.get(field);
      return slot == null ? null : slot.query(query);
    } finally {
      lock.readLock().unlock();
    }
  }

  private <T> @Nullable T query(
      @Nullable PayloadIndexState slot, Function<FieldIndex, @Nullable T> query) {
    lock.readLock().lock();
    try {
      return slot == null ? null : slot.query(query);
    } finally {
      lock.readLock().unlock();
    }
  }

  /** Returns the postings of a text's terms, or {@code null} if the field has no BM25 index. */
  public @Nullable TermPostings ranked(JsonPath key, String text) {
    return query(key, index -> index.ranked(text));
  }

  /**
   * Returns the rows below the bound in field order, starting at {@code from} (inclusive), or
   * {@code null} if the field has no range index.
   */
  public @Nullable RangeIndexCursor ordered(
      JsonPath key, OrderBy.Direction direction, @Nullable OrderValue from, int bound) {
    return query(key, index -> index.ordered(direction, from, bound));
  }

  /**
   * Counts the rows of each value of a field, or returns {@code null} if no index supports that.
   *
   * @param among the rows to count, or {@code null} for all
   * @param after the value after which to start, or {@code null} for the lowest
   */
  public @Nullable FacetCursor facets(
      JsonPath key, @Nullable RoaringBitmap among, @Nullable FacetValue after) {
    var slot = verified(key);
    var cursor = query(slot, index -> index.values().facets(index.elements(), among, after));
    return cursor == null ? null : cursor.inBatches(batch -> query(slot, _ -> batch.get()));
  }

  /** Returns the number of index entries that a facet of the field visits. */
  public long facetEntries(JsonPath key) {
    return Objects.requireNonNullElse(query(key, index -> index.values().facetEntries()), 0L);
  }

  /**
   * Returns the number of live rows with a value in the field's index, or 0 without an index. As a
   * statistic, it does not have the whole file verified.
   */
  public long pointsWithValue(JsonPath field, RoaringBitmap liveRows) {
    var rows = query(slots.get(field), FieldIndex::indexed);
    return rows == null ? 0 : RoaringBitmap.andCardinality(rows, liveRows);
  }

  /**
   * Returns the number of rows below {@code bound}, live or deleted, with a value in the field's
   * index.
   */
  public long rowsWithValue(JsonPath field, int bound) {
    return Objects.requireNonNullElse(
        query(slots.get(field), index -> index.countIndexed(bound)), 0L);
  }
}
