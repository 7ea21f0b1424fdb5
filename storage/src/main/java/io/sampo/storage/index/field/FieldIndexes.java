package io.sampo.storage.index.field;

import io.sampo.storage.model.Condition;
import io.sampo.storage.model.FacetValue;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.OrderBy;
import io.sampo.storage.model.OrderValue;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.text.TextAnalysis;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * The payload indexes of one segment. One writer adds rows in ascending order; concurrent readers
 * see each row atomically. A query blocks the writer while it builds its bitmap, well below 1 ms
 * per 100,000 rows, and the caller owns the result.
 *
 * <p>An index that exceeds its memory reservation or fails on a value is unloaded: only its schema
 * remains. Readers then get the same results from {@link #ofOneRow}.
 */
public final class FieldIndexes {
  private static final int FORMAT = 3;

  /** The format without nested indexes and value counts. */
  private static final int FORMAT_WITHOUT_NESTED = 2;

  /** The first format. Its datetime indexes miss some date notations and are rebuilt on load. */
  private static final int FIRST_FORMAT = 1;

  /** Size limit for a temporary single-payload index, which the memory budget does not cover. */
  private static final long MAX_ONE_ROW_BYTES = Runtime.getRuntime().maxMemory() / 16;

  private final ReadWriteLock lock = new ReentrantReadWriteLock();

  private final Reservation reservation;
  private final long maxIndexBytes;

  /** The indexes by field. Copy-on-write. */
  private volatile Map<JsonPath, Slot> slots = Map.of();

  /**
   * The reason why an index is not loaded.
   *
   * @param cause a {@link RejectedException} if memory was denied
   * @param neededBytes the size that the index had reached
   */
  public record Failure(RuntimeException cause, long neededBytes) {}

  /** The state of one field's index: either loaded or failed. */
  private record Slot(FieldSchema schema, @Nullable FieldIndex index, @Nullable Failure failure) {}

  private FieldIndexes(Reservation reservation, long maxIndexBytes) {
    this.reservation = reservation;
    this.maxIndexBytes = maxIndexBytes;
  }

  /** Returns an empty set of indexes without a memory limit. */
  public static FieldIndexes empty() {
    return empty(Reservation.UNLIMITED);
  }

  /** Returns an empty set of indexes that draws memory from the reservation. */
  public static FieldIndexes empty(Reservation reservation) {
    return new FieldIndexes(reservation, Long.MAX_VALUE);
  }

  /** Builds temporary indexes that contain only this payload, as row 0. */
  public static FieldIndexes ofOneRow(Map<JsonPath, FieldSchema> schemas, Payload payload) {
    var indexes = new FieldIndexes(Reservation.UNLIMITED, MAX_ONE_ROW_BYTES);
    schemas.forEach((field, schema) -> indexes.createOrThrow(field, schema, 1, _ -> payload));
    return indexes;
  }

  /** Returns the schema of each indexed field, loaded or not. */
  public Map<JsonPath, FieldSchema> schemas() {
    var schemas = new LinkedHashMap<JsonPath, FieldSchema>();
    slots.forEach((field, slot) -> schemas.put(field, slot.schema));
    return schemas;
  }

  /** Returns why the field's index is unloaded, or {@code null} if it is loaded or absent. */
  public @Nullable Failure failure(JsonPath field) {
    var slot = slots.get(field);
    return slot == null ? null : slot.failure;
  }

  /** Returns the heap size of the field's index. Writer thread only. */
  public long bytes(JsonPath field) {
    var index = index(field);
    return index == null ? 0 : index.memory().usedBytes();
  }

  private @Nullable FieldIndex index(JsonPath field) {
    var slot = slots.get(field);
    return slot == null ? null : slot.index;
  }

  /**
   * Builds an index, unless one with the same schema is loaded. Readers see it once it is complete.
   * Writer thread only; the caller checks {@link #failure}.
   *
   * @param rows the segment's row count
   * @param payloads returns the payload of a row
   * @return false if the index already existed
   */
  public boolean create(
      JsonPath field, FieldSchema schema, int rows, IntFunction<Payload> payloads) {
    var present = index(field);
    if (present != null && present.schema().equals(schema)) {
      return false;
    }
    var memory = new IndexHeapAccounting(reservation, maxIndexBytes);
    Slot built = null;
    try {
      built = build(field, schema, memory, rows, payloads);
    } finally {
      if (built == null || built.index == null) {
        memory.release();
      }
    }
    put(field, built);
    return true;
  }

  /** Builds an index over {@code rows} payloads, and throws rather than records a failure. */
  public void createOrThrow(
      JsonPath field, FieldSchema schema, int rows, IntFunction<Payload> payloads) {
    create(field, schema, rows, payloads);
    var failure = failure(field);
    if (failure != null) {
      throw failure.cause;
    }
  }

  /** Builds an index and captures its failure. Exceptions from {@code payloads} propagate. */
  private static Slot build(
      JsonPath field,
      FieldSchema schema,
      IndexHeapAccounting memory,
      int rows,
      IntFunction<Payload> payloads) {
    FieldIndex index;
    try {
      index = new FieldIndex(field, schema, memory);
    } catch (RuntimeException e) {
      return new Slot(schema, null, new Failure(e, memory.usedBytes()));
    }
    for (int row = 0; row < rows; row++) {
      var payload = payloads.apply(row);
      var failure = payload.isEmpty() ? null : add(index, row, payload);
      if (failure != null) {
        return new Slot(schema, null, failure);
      }
    }
    return new Slot(schema, index, null);
  }

  private static @Nullable Failure add(FieldIndex index, int row, Payload payload) {
    try {
      index.add(row, payload.cbor());
      return null;
    } catch (RuntimeException e) {
      return new Failure(e, index.memory().usedBytes());
    } catch (StackOverflowError e) {
      return new Failure(new IllegalStateException(e), index.memory().usedBytes());
    }
  }

  /** Frees an index's memory and retains only its schema. Writer thread only. */
  public void unload(JsonPath field, FieldSchema schema, Failure why) {
    put(field, new Slot(schema, null, why));
  }

  /** Unloads all indexes of a replaced segment. Writer thread only. */
  public void unloadAll() {
    var why = new Failure(new IllegalStateException("the segment is replaced"), 0);
    schemas().forEach((field, schema) -> unload(field, schema, why));
  }

  /** Removes an index and returns true if it existed. Writer thread only. */
  public boolean drop(JsonPath field) {
    return put(field, null);
  }

  private boolean put(JsonPath field, @Nullable Slot slot) {
    var changed = new LinkedHashMap<>(slots);
    var old = slot == null ? changed.remove(field) : changed.put(field, slot);
    slots = changed;
    if (old != null && old.index != null) {
      old.index.memory().release();
    }
    return old != null;
  }

  /** Returns the memory to the budget. Readers that still use the indexes can finish. */
  public void release() {
    for (var slot : slots.values()) {
      if (slot.index != null) {
        slot.index.memory().release();
      }
    }
  }

  /** Indexes the next row. Writer thread only; the caller checks {@link #failure}. */
  public void add(int row, Payload payload) {
    var all = slots;
    if (all.isEmpty() || payload.isEmpty()) {
      return;
    }
    var write = lock.writeLock();
    write.lock();
    try {
      for (var entry : all.entrySet()) {
        var index = entry.getValue().index;
        var failure = index == null ? null : add(index, row, payload);
        if (failure != null) {
          unload(entry.getKey(), entry.getValue().schema, failure);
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
    var inside = new LinkedHashMap<JsonPath, FieldSchema>();
    all.forEach(
        (field, slot) -> {
          if (field.root().equals(nested.key().root())) {
            inside.put(field, slot.schema);
          }
        });
    return inside.keySet().stream().anyMatch(field -> failure(field) != null) ? inside : Map.of();
  }

  private static Map<JsonPath, FieldSchema> unloaded(Map<JsonPath, Slot> slots, JsonPath field) {
    var slot = slots.get(field);
    return slot == null || slot.index != null ? Map.of() : Map.of(field, slot.schema);
  }

  /**
   * Returns exactly the rows below the bound that satisfy a field condition, or {@code null} if no
   * index can evaluate it. An index sees only values of its own type, so results can differ from a
   * payload scan.
   */
  public @Nullable RoaringBitmap rows(Condition condition, int bound) {
    return switch (condition) {
      case Condition.Field field -> query(field.key(), index -> index.rows(field, bound));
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

  /**
   * Returns the nested indexes of an array, for the rows below the bound.
   *
   * @param array the array's path, ending in {@code []}
   * @return {@code null} if the array has no nested index
   */
  public @Nullable NestedIndexView elements(JsonPath array, int bound) {
    for (var slot : slots.values()) {
      var index = slot.index;
      if (index != null && array.equals(NestedIndexPaths.array(index.schema()))) {
        return new NestedIndexView(this, array, index, bound);
      }
    }
    return null;
  }

  @Nullable RoaringBitmap elements(JsonPath array, Condition.Field condition, int bound) {
    return query(
        condition.key(),
        index ->
            array.equals(NestedIndexPaths.array(index.schema()))
                ? index.elements(condition, bound)
                : null);
  }

  /** Runs a query on the field's index under the read lock; null if no index is loaded. */
  private <T> @Nullable T query(JsonPath field, Function<FieldIndex, @Nullable T> query) {
    if (!slots.containsKey(field)) {
      return null;
    }
    lock.readLock().lock();
    try {
      var index = index(field);
      return index == null ? null : query.apply(index);
    } finally {
      lock.readLock().unlock();
    }
  }

  <T extends @Nullable Object> T reading(Supplier<T> request) {
    return locked(lock.readLock(), request);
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
   * Reports the number of rows for each value of a field.
   *
   * @param among the rows to count, or {@code null} for all
   * @return false if the field has no index that supports facets
   */
  public boolean count(
      JsonPath key, @Nullable RoaringBitmap among, ObjLongConsumer<FacetValue> counts) {
    return Boolean.TRUE.equals(query(key, index -> index.count(among, counts)));
  }

  /** Returns the number of live rows with a value in the field's index, or 0 without an index. */
  public long pointsWithValue(JsonPath field, IntPredicate liveRow) {
    var rows = query(field, FieldIndex::indexed);
    if (rows == null) {
      return 0;
    }
    long count = 0;
    for (var row = rows.getIntIterator(); row.hasNext(); ) {
      if (liveRow.test(row.next())) {
        count++;
      }
    }
    return count;
  }

  /** Writes the loaded indexes; not to be called while rows are added. */
  public void write(DataOutput out) throws IOException {
    var indexes = new LinkedHashMap<JsonPath, FieldIndex>();
    slots.forEach(
        (field, slot) -> {
          if (slot.index != null) {
            indexes.put(field, slot.index);
          }
        });
    out.writeByte(FORMAT);
    out.writeInt(indexes.size());
    for (var entry : indexes.entrySet()) {
      byte[] field = entry.getKey().text().getBytes(StandardCharsets.UTF_8);
      out.writeInt(field.length);
      out.write(field);
      out.writeUTF(entry.getValue().schema().type().name());
      if (entry.getValue().schema().type() == FieldSchema.FieldType.TEXT) {
        out.writeUTF(analysis(entry.getValue().schema()));
      }
      out.writeUTF(array(entry.getValue().schema()));
      entry.getValue().write(out);
    }
  }

  private static String array(FieldSchema schema) {
    return Objects.requireNonNullElse(schema.params().nested(), "");
  }

  /** Returns a fingerprint of the text analyzer. Equal fingerprints produce equal tokens. */
  private static String analysis(FieldSchema schema) {
    return TextAnalysis.fingerprint(schema.text());
  }

  /**
   * Loads the wanted indexes that {@link #write} stored with a compatible schema; {@link #create}
   * builds the others. Stops at the first index that does not fit in memory.
   */
  public static FieldIndexes read(
      DataInput in, Map<JsonPath, FieldSchema> wanted, Reservation reservation) throws IOException {
    int format = in.readByte();
    if (format < FIRST_FORMAT || format > FORMAT) {
      throw new IOException("payload indexes of another format");
    }
    var indexes = empty(reservation);
    for (int i = in.readInt(); i > 0; i--) {
      byte[] text = new byte[in.readInt()];
      in.readFully(text);
      var field = JsonPath.of(new String(text, StandardCharsets.UTF_8));
      var type = FieldSchema.FieldType.valueOf(in.readUTF());
      var schema = wanted.get(field);
      boolean same =
          switch (type) {
            case TEXT -> in.readUTF().equals(schema == null ? "" : analysis(schema));
            case DATETIME -> format != FIRST_FORMAT;
            case KEYWORD, INTEGER, FLOAT, GEO, BOOL, UUID -> true;
          };
      boolean isOfNow = format == FORMAT;
      var array = isOfNow ? in.readUTF() : "";
      var kept =
          schema != null && schema.type() == type && same && array.equals(array(schema))
              ? schema
              : null;
      var memory = new IndexHeapAccounting(reservation, Long.MAX_VALUE);
      try {
        var stored = kept == null ? FieldSchema.of(type, array) : kept;
        var index = FieldIndex.read(field, stored, isOfNow, in, memory);
        if (kept == null) {
          memory.release();
        } else {
          indexes.put(field, new Slot(kept, index, null));
        }
      } catch (RejectedException e) {
        memory.release();
        if (kept != null) {
          indexes.unload(field, kept, new Failure(e, memory.usedBytes()));
        }
        break;
      }
    }
    return indexes;
  }

  private static <T extends @Nullable Object> T locked(Lock lock, Supplier<T> request) {
    lock.lock();
    try {
      return request.get();
    } finally {
      lock.unlock();
    }
  }
}
