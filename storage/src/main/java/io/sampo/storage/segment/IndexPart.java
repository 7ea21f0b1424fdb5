package io.sampo.storage.segment;

import io.sampo.storage.index.field.FieldIndexes;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.Payload;
import io.sampo.storage.segment.ShardIoUsageMeter.UsageCounter;
import io.sampo.storage.shard.Deadline;
import java.util.List;
import java.util.function.IntPredicate;
import org.roaringbitmap.RoaringBitmap;

/**
 * One part of a field's index in a segment view. Its entries are the rows as they were written, or
 * the payload updates. Each row's current value is in exactly one part.
 */
public record IndexPart(SegmentView view, FieldIndexes indexes, Kind kind) {
  /** What the entries of a part are. */
  public enum Kind {
    /** The rows, where no update has changed the field. */
    ALL_ROWS,
    /** The rows, of which the updated ones are outdated. */
    ORIGINAL_ROWS,
    /** The payload updates. */
    UPDATES
  }

  /** Returns the parts of a field's index, whether or not they are loaded. */
  public static List<IndexPart> of(SegmentView view, JsonPath field) {
    if (!view.payloads().mayHaveChanged(field)) {
      return List.of(new IndexPart(view, view.indexes(), Kind.ALL_ROWS));
    }
    var updates = view.segment().updates().indexes().covering(view.payloads());
    return List.of(
        new IndexPart(view, view.indexes(), Kind.ORIGINAL_ROWS),
        new IndexPart(view, updates, Kind.UPDATES));
  }

  /**
   * Returns the parts for a read that requires the index. If one is not loaded, builds a temporary
   * index from the read's memory reservation.
   */
  public static List<IndexPart> forRead(
      SegmentView view, JsonPath field, Deadline deadline, UsageCounter tally) {
    return of(view, field).stream().map(part -> part.loaded(field, deadline, tally)).toList();
  }

  private IndexPart loaded(JsonPath field, Deadline deadline, UsageCounter tally) {
    var schema = indexes.failure(field) == null ? null : indexes.schemas().get(field);
    if (schema == null) {
      return this;
    }
    var own = FieldIndexes.empty(deadline.memory());
    own.createOrThrow(
        field,
        schema,
        bound(),
        entry -> {
          deadline.check();
          return matches(entry, view::isAlive) ? view.payload(row(entry), tally) : Payload.EMPTY;
        });
    return new IndexPart(view, own, kind);
  }

  /** Returns the number of entries in the view. */
  public int bound() {
    return kind == Kind.UPDATES ? view.payloads().count() : view.bound();
  }

  /** Returns the row of an entry, or -1 if the entry is outdated or not in the view. */
  public int row(int entry) {
    if (entry >= bound()) {
      return -1;
    }
    int row =
        switch (kind) {
          case ALL_ROWS -> entry;
          case ORIGINAL_ROWS -> view.payloads().updatedRows().contains(entry) ? -1 : entry;
          case UPDATES -> view.payloads().rowOf(entry);
        };
    return row < view.bound() ? row : -1;
  }

  /** Returns true if the entry holds the current value of a row that passes the test. */
  public boolean matches(int entry, IntPredicate rows) {
    int row = row(entry);
    return row >= 0 && rows.test(row);
  }

  /** Returns the entries that hold the current values of these rows. */
  public RoaringBitmap entriesOf(RoaringBitmap rows) {
    var versions = view.payloads();
    return switch (kind) {
      case ALL_ROWS -> rows;
      case ORIGINAL_ROWS -> RoaringBitmap.andNot(rows, versions.updatedRows());
      case UPDATES -> {
        var updates = new RoaringBitmap();
        RoaringBitmap.and(rows, versions.updatedRows())
            .forEach((int row) -> updates.add(versions.updateOf(row)));
        yield updates;
      }
    };
  }
}
