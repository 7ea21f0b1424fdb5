package io.sampo.storage.index.field;

import io.sampo.storage.model.Condition;
import io.sampo.storage.model.FacetValue;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.OrderBy;
import io.sampo.storage.model.OrderValue;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.RefusedException;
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
 * The payload indexes of one segment. Rows come in ascending order from one writer; any thread may
 * ask meanwhile and sees each row whole or not at all. A question holds up the writer for as long
 * as its bitmap takes, well below a millisecond per 100,000 rows; answers are the caller's own.
 *
 * <p>An index that does not fit into its memory reservation, or fails on a value, is unloaded: it
 * keeps its schema and answers nothing. Readers then get the same results from {@link #ofOneRow}.
 */
public final class FieldIndexes {
  private static final int FORMAT = 3;

  /** The same without arrays that indexes lie in, and without counts of values. */
  private static final int FORMAT_OF_ROWS = 2;

  /** The same, but its indexes of moments lack some spellings, and are made anew. */
  private static final int FORMAT_WITH_FEWER_MOMENTS = 1;

  /** Bounds {@link #ofOneRow}, which no budget counts: the prefixes of a long text are many. */
  private static final long MAX_ONE_ROW_BYTES = Runtime.getRuntime().maxMemory() / 16;

  private final ReadWriteLock lock = new ReentrantReadWriteLock();

  private final Reservation reservation;
  private final long maxIndexBytes;

  /** Replaced as a whole when an index comes, goes or is unloaded. */
  private volatile Map<JsonPath, Slot> slots = Map.of();

  /**
   * Why an index is not loaded.
   *
   * @param cause a {@link RefusedException} if memory was denied
   * @param neededBytes the size that it had reached
   */
  public record Failure(RuntimeException cause, long neededBytes) {}

  /** Has either an index or a failure. */
  private record Slot(FieldSchema schema, @Nullable FieldIndex index, @Nullable Failure failure) {}

  private FieldIndexes(Reservation reservation, long maxIndexBytes) {
    this.reservation = reservation;
    this.maxIndexBytes = maxIndexBytes;
  }

  /** Without indexes, and without a limit for them. */
  public static FieldIndexes empty() {
    return empty(Reservation.UNLIMITED);
  }

  /** Without indexes; those that come take their memory from the reservation. */
  public static FieldIndexes empty(Reservation reservation) {
    return new FieldIndexes(reservation, Long.MAX_VALUE);
  }

  /** Short-lived indexes that hold this payload as row 0. */
  public static FieldIndexes ofOneRow(Map<JsonPath, FieldSchema> schemas, Payload payload) {
    var indexes = new FieldIndexes(Reservation.UNLIMITED, MAX_ONE_ROW_BYTES);
    schemas.forEach((field, schema) -> indexes.createOrThrow(field, schema, 1, _ -> payload));
    return indexes;
  }

  /** What is indexed, whether or not it is loaded. */
  public Map<JsonPath, FieldSchema> schemas() {
    var schemas = new LinkedHashMap<JsonPath, FieldSchema>();
    slots.forEach((field, slot) -> schemas.put(field, slot.schema));
    return schemas;
  }

  /** Why the index of the field is not loaded; {@code null} if it is, or if there is none. */
  public @Nullable Failure failure(JsonPath field) {
    var slot = slots.get(field);
    return slot == null ? null : slot.failure;
  }

  /** The heap that the index of the field takes. For the writer. */
  public long bytes(JsonPath field) {
    var index = index(field);
    return index == null ? 0 : index.memory().usedBytes();
  }

  private @Nullable FieldIndex index(JsonPath field) {
    var slot = slots.get(field);
    return slot == null ? null : slot.index;
  }

  /**
   * Creates an index and fills it, or replaces one of another schema or an unloaded one; a loaded
   * one of the same schema is left alone. To be called by the writer; readers see the new index
   * when it is complete. The caller checks {@link #failure}.
   *
   * @param rows how many rows the segment has
   * @param payloads the payload of each of them
   * @return whether there was something to do
   */
  public boolean create(
      JsonPath field, FieldSchema schema, int rows, IntFunction<Payload> payloads) {
    var present = index(field);
    if (present != null && present.schema().equals(schema)) {
      return false;
    }
    var memory = new IndexMemory(reservation, maxIndexBytes);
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

  /** Like {@link #create}, but throws the failure. */
  public void createOrThrow(
      JsonPath field, FieldSchema schema, int rows, IntFunction<Payload> payloads) {
    create(field, schema, rows, payloads);
    var failure = failure(field);
    if (failure != null) {
      throw failure.cause;
    }
  }

  /** An exception from {@code payloads} is not the fault of the index, and passes through. */
  private static Slot build(
      JsonPath field,
      FieldSchema schema,
      IndexMemory memory,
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

  /** Keeps only the schema of an index, and frees its memory. To be called by the writer. */
  public void unload(JsonPath field, FieldSchema schema, Failure why) {
    put(field, new Slot(schema, null, why));
  }

  /** Unloads all indexes of a segment that is replaced. To be called by the writer. */
  public void unloadAll() {
    var why = new Failure(new IllegalStateException("the segment is replaced"), 0);
    schemas().forEach((field, schema) -> unload(field, schema, why));
  }

  /** Removes an index; {@code false} = there was none. To be called by the writer. */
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

  /** Indexes a row above all rows before it. For the writer, which checks {@link #failure}. */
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
   * The indexes that decide what a condition means, if one of them is not loaded; else none. A text
   * index, for example, brings its tokenizer, and an integer index ignores fractions.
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
   * Exactly the rows below the bound that satisfy a condition on a field; {@code null} where no
   * index can tell and the payloads must be looked at. With an index of a certain type only values
   * of this type exist, which is where answers differ from a look at the payload.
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
   * What indexes within an array know of its elements, from the rows below the bound.
   *
   * @param array its path, with {@code []} at the end
   * @return {@code null} where there is no such index
   */
  public @Nullable ElementRows elements(JsonPath array, int bound) {
    for (var slot : slots.values()) {
      var index = slot.index;
      if (index != null && array.equals(NestedFields.array(index.schema()))) {
        return new ElementRows(this, array, index, bound);
      }
    }
    return null;
  }

  @Nullable RoaringBitmap elements(JsonPath array, Condition.Field condition, int bound) {
    return query(
        condition.key(),
        index ->
            array.equals(NestedFields.array(index.schema()))
                ? index.elements(condition, bound)
                : null);
  }

  /** Looks the index up under the lock, since one that has just failed is left inconsistent. */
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

  <T extends @Nullable Object> T reading(Supplier<T> question) {
    return locked(lock.readLock(), question);
  }

  /** Where the words of a text occur; {@code null} where the field has no index that ranks. */
  public @Nullable TermRows ranked(JsonPath key, String text) {
    return query(key, index -> index.ranked(text));
  }

  /**
   * The rows below the bound in the order of a field, starting with {@code from} (inclusive);
   * {@code null} where the field has no index with an order.
   */
  public @Nullable OrderedRows ordered(
      JsonPath key, OrderBy.Direction direction, @Nullable OrderValue from, int bound) {
    return query(key, index -> index.ordered(direction, from, bound));
  }

  /**
   * Tells of each value of a field how many rows have it.
   *
   * @param among only these rows count; {@code null} = all
   * @return {@code false} = the field has no index that keeps single values
   */
  public boolean count(
      JsonPath key, @Nullable RoaringBitmap among, ObjLongConsumer<FacetValue> counts) {
    return Boolean.TRUE.equals(query(key, index -> index.count(among, counts)));
  }

  /** How many live rows have a value in the index of this field; 0 without index. */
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

  /** Tells whether two indexes have the same tokens for the same texts. */
  private static String analysis(FieldSchema schema) {
    return TextAnalysis.fingerprint(schema.text());
  }

  /**
   * Reads what {@link #write} wrote. Afterwards there are indexes for those of the wanted fields
   * that were written with the same type; {@link #create} makes the rest. Reading ends at the first
   * index that does not fit.
   */
  public static FieldIndexes read(
      DataInput in, Map<JsonPath, FieldSchema> wanted, Reservation reservation) throws IOException {
    int format = in.readByte();
    if (format < FORMAT_WITH_FEWER_MOMENTS || format > FORMAT) {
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
            case DATETIME -> format != FORMAT_WITH_FEWER_MOMENTS;
            case KEYWORD, INTEGER, FLOAT, GEO, BOOL, UUID -> true;
          };
      boolean isOfNow = format == FORMAT;
      var array = isOfNow ? in.readUTF() : "";
      var kept =
          schema != null && schema.type() == type && same && array.equals(array(schema))
              ? schema
              : null;
      var memory = new IndexMemory(reservation, Long.MAX_VALUE);
      try {
        var stored = kept == null ? FieldSchema.of(type, array) : kept;
        var index = FieldIndex.read(field, stored, isOfNow, in, memory);
        if (kept == null) {
          memory.release();
        } else {
          indexes.put(field, new Slot(kept, index, null));
        }
      } catch (RefusedException e) {
        memory.release();
        if (kept != null) {
          indexes.unload(field, kept, new Failure(e, memory.usedBytes()));
        }
        break;
      }
    }
    return indexes;
  }

  private static <T extends @Nullable Object> T locked(Lock lock, Supplier<T> question) {
    lock.lock();
    try {
      return question.get();
    } finally {
      lock.unlock();
    }
  }
}
