package io.sampo.storage.index.field;

import io.sampo.storage.index.column.IndexFileSectionReader;
import io.sampo.storage.index.column.IndexFileSectionWriter;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Condition.DatetimeRange;
import io.sampo.storage.model.Condition.Match;
import io.sampo.storage.model.Condition.Range;
import io.sampo.storage.model.FacetValue;
import io.sampo.storage.model.OrderValue;
import io.sampo.storage.schema.FieldSchema;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * A range index for integers, floats and datetimes. Values map to order-preserving 64-bit keys,
 * which serve both exact matches and ranges.
 *
 * @param lookup true to support exact matches
 * @param range true to support ranges and ordering
 */
record NumberIndex(
    Kind kind, boolean lookup, boolean range, SortedKeyToRowIndex pairs, RowBitmap indexed)
    implements ValueToRowsIndex {
  /** The indexed value type and its key encoding. */
  enum Kind {
    /** Integers, and floats without a fraction, keyed by their value. */
    INTEGER,
    /** Any number, keyed by the sortable bits of its double value. */
    FLOAT,
    /** Datetime strings, keyed by epoch microseconds. */
    DATETIME;

    static Kind of(FieldSchema schema) {
      return valueOf(schema.type().name());
    }
  }

  static NumberIndex of(FieldSchema schema, SortedKeyToRowIndex pairs, RowBitmap indexed) {
    var kind = Kind.of(schema);
    return new NumberIndex(
        kind,
        kind == Kind.INTEGER && !Objects.equals(schema.params().lookup(), false),
        kind != Kind.INTEGER || !Objects.equals(schema.params().range(), false),
        pairs,
        indexed);
  }

  static NumberIndex open(FieldSchema schema, IndexFileSectionReader in) {
    return of(schema, SortedKeyToRowIndex.open(in), RowBitmap.open(in));
  }

  static void write(List<Part<NumberIndex>> parts, IndexFileSectionWriter out) {
    SortedKeyToRowIndex.write(Part.map(parts, NumberIndex::pairs), out);
    RowBitmap.write(Part.map(parts, NumberIndex::indexed), out);
  }

  @Override
  public @Nullable RoaringBitmap rows(Condition.Field condition, int bound) {
    if (condition.match() != null) {
      return lookup ? rows(condition.match(), bound) : null;
    }
    if (!range) {
      return null;
    }
    var set = new RowSet(bound);
    if (condition.range() != null) {
      var asked = condition.range();
      switch (kind) {
        case INTEGER -> pairs.addTo(set, lowInteger(asked), highInteger(asked));
        case FLOAT -> pairs.addTo(set, lowFloat(asked), highFloat(asked));
        case DATETIME -> {
          return null;
        }
      }
      return set.toBitmap();
    }
    if (condition.datetimeRange() != null && kind == Kind.DATETIME) {
      addDatetimeRange(set, condition.datetimeRange());
      return set.toBitmap();
    }
    return null;
  }

  private @Nullable RoaringBitmap rows(Match match, int bound) {
    return switch (match) {
      case Match.Int(var value) -> any(Set.of(value), bound);
      case Match.AnyInt(var values) -> any(values, bound);
      case Match.ExceptInt(var values) -> except(values, bound);
      case Match.AnyKeyword(var values) -> values.isEmpty() ? new RoaringBitmap() : null;
      case Match.ExceptKeyword(var values) -> values.isEmpty() ? indexed.copy() : null;
      case Match.Keyword _,
          Match.Bool _,
          Match.Text _,
          Match.TextAny _,
          Match.Phrase _,
          Match.Prefix _,
          Match.Substring _ ->
          null;
    };
  }

  private RoaringBitmap any(Set<Long> values, int bound) {
    var set = new RowSet(bound);
    for (long value : values) {
      pairs.addTo(set, value, value);
    }
    return set.toBitmap();
  }

  /**
   * Returns the rows that have at least one value outside {@code values}. Scans the key ranges
   * between the excluded values.
   */
  private RoaringBitmap except(Set<Long> values, int bound) {
    var set = new RowSet(bound);
    long[] sorted = values.stream().mapToLong(Long::longValue).sorted().toArray();
    long low = Long.MIN_VALUE;
    for (long value : sorted) {
      if (value > low) {
        pairs.addTo(set, low, value - 1);
      }
      if (value == Long.MAX_VALUE) {
        return set.toBitmap();
      }
      low = value + 1;
    }
    pairs.addTo(set, low, Long.MAX_VALUE);
    return set.toBitmap();
  }

  private static long lowInteger(Range range) {
    long low = range.gte() == null ? Long.MIN_VALUE : (long) Math.ceil(range.gte());
    return range.gt() == null ? low : Math.max(low, successor((long) Math.floor(range.gt())));
  }

  private static long highInteger(Range range) {
    long high = range.lte() == null ? Long.MAX_VALUE : (long) Math.floor(range.lte());
    return range.lt() == null ? high : Math.min(high, predecessor((long) Math.ceil(range.lt())));
  }

  private static long successor(long value) {
    return value == Long.MAX_VALUE ? value : value + 1;
  }

  private static long predecessor(long value) {
    return value == Long.MIN_VALUE ? value : value - 1;
  }

  private static long lowFloat(Range range) {
    long low = range.gte() == null ? Long.MIN_VALUE : key(range.gte());
    return range.gt() == null ? low : Math.max(low, successor(key(range.gt())));
  }

  private static long highFloat(Range range) {
    long high = range.lte() == null ? Long.MAX_VALUE : key(range.lte());
    return range.lt() == null ? high : Math.min(high, predecessor(key(range.lt())));
  }

  private void addDatetimeRange(RowSet set, DatetimeRange range) {
    long low = range.gte() == null ? Long.MIN_VALUE : range.gte();
    if (range.gt() != null) {
      low = Math.max(low, successor(range.gt()));
    }
    long high = range.lte() == null ? Long.MAX_VALUE : range.lte();
    if (range.lt() != null) {
      high = Math.min(high, predecessor(range.lt()));
    }
    pairs.addTo(set, low, high);
  }

  /** Returns the rows in value order from {@code from}, or {@code null} without range support. */
  @Nullable RangeIndexCursor ordered(
      boolean ascending,
      @Nullable OrderValue from,
      int bound,
      @Nullable NestedElementRowMap elements) {
    if (!range) {
      return null;
    }
    long start = ascending ? Long.MIN_VALUE : Long.MAX_VALUE;
    if (from != null) {
      start =
          switch (from) {
            case OrderValue.Int(var value) -> kind == Kind.FLOAT ? key((double) value) : value;
            case OrderValue.Real(var value) ->
                kind == Kind.FLOAT
                    ? key(value)
                    : (long) (ascending ? Math.ceil(value) : Math.floor(value));
          };
    }
    return new RangeIndexCursor(
        pairs.runs(), elements, ascending, start, bound, kind == Kind.FLOAT);
  }

  @Override
  public boolean count(
      @Nullable NestedElementRowMap elements,
      @Nullable RoaringBitmap among,
      ObjLongConsumer<FacetValue> counts) {
    if (kind != Kind.INTEGER || !lookup) {
      return false;
    }
    var runs = pairs.runs();
    var rows = new RangeIndexCursor(runs, elements, true, Long.MIN_VALUE, Integer.MAX_VALUE, false);
    long value = 0;
    long count = 0;
    int last = -1;
    while (rows.next()) {
      if (rows.key() != value) {
        if (count > 0) {
          counts.accept(new FacetValue.Int(value), count);
        }
        value = rows.key();
        count = 0;
        last = -1;
      }
      // Duplicates of a value within a row are adjacent; count the row once.
      if (rows.row() != last && (among == null || among.contains(rows.row()))) {
        count++;
      }
      last = rows.row();
    }
    if (count > 0) {
      counts.accept(new FacetValue.Int(value), count);
    }
    return true;
  }

  /**
   * Converts a double to a long that sorts in the same order. Both -0.0 and 0.0 give the same key.
   */
  static long key(double value) {
    long bits = Double.doubleToRawLongBits(value + 0.0);
    return bits >= 0 ? bits : bits ^ Long.MAX_VALUE;
  }

  static double real(long key) {
    return Double.longBitsToDouble(key >= 0 ? key : key ^ Long.MAX_VALUE);
  }

  @Override
  public void validate(int bound) {
    pairs.validate(bound);
    indexed.validate(bound);
  }
}
