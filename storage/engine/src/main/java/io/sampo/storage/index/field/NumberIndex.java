package io.sampo.storage.index.field;

import io.sampo.storage.index.column.IndexFileSectionReader;
import io.sampo.storage.index.column.IndexFileSectionWriter;
import io.sampo.storage.index.column.Ints;
import io.sampo.storage.index.column.Longs;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Condition.Match;
import io.sampo.storage.model.FacetHit;
import io.sampo.storage.model.FacetValue;
import io.sampo.storage.model.OrderValue;
import io.sampo.storage.payload.Cbor;
import io.sampo.storage.payload.CborPredicate;
import io.sampo.storage.payload.Datetimes;
import io.sampo.storage.payload.NumberRange;
import io.sampo.storage.schema.FieldSchema;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.BitSetUtil;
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

    /** Returns the key of the CBOR value at offset {@code at}, unless it has the wrong type. */
    OptionalLong keyOf(byte[] bytes, int at) {
      return switch (this) {
        case INTEGER -> integerOf(bytes, at);
        case FLOAT -> {
          double number = Cbor.number(bytes, at);
          yield Double.isNaN(number) ? OptionalLong.empty() : OptionalLong.of(key(number));
        }
        case DATETIME ->
            Cbor.isString(bytes, at)
                ? Datetimes.parseMicros(Cbor.string(bytes, at))
                : OptionalLong.empty();
      };
    }

    private static OptionalLong integerOf(byte[] bytes, int at) {
      return switch (Cbor.type(bytes, at)) {
        case INTEGER -> OptionalLong.of(Cbor.integer(bytes, at));
        case REAL -> {
          double real = Cbor.real(bytes, at);
          yield real == Math.rint(real) && Math.abs(real) < 0x1p63
              ? OptionalLong.of((long) real)
              : OptionalLong.empty();
        }
        case UNSIGNED, NULL, BOOL, STRING, ARRAY, MAP -> OptionalLong.empty();
      };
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

  NumberIndex withBuckets(Longs words) {
    return new NumberIndex(kind, lookup, range, pairs.withBuckets(new RowBuckets(words)), indexed);
  }

  /** Writes the index, and returns its rows in key order. */
  static Ints write(List<Part<NumberIndex>> parts, IndexFileSectionWriter out) {
    var rows = SortedKeyToRowIndex.write(Part.map(parts, NumberIndex::pairs), out);
    RowBitmap.write(Part.map(parts, NumberIndex::indexed), out);
    return rows;
  }

  @Override
  public @Nullable RoaringBitmap rows(
      Condition.Field condition, int bound, @Nullable RoaringBitmap scope) {
    var ranges = keyRanges(condition);
    if (ranges == null) {
      return null;
    }
    var set = new RowSet(bound);
    for (int i = 0; i < ranges.size(); i++) {
      pairs.addTo(set, ranges.lows()[i], ranges.highs()[i]);
    }
    return set.toBitmap();
  }

  @Override
  public long lookupNanos(Condition.Field condition, int bound) {
    var ranges = keyRanges(condition);
    if (ranges == null) {
      return 0;
    }
    int step = Math.ceilDiv(ranges.size(), SAMPLED_VALUES);
    long rows = 0;
    for (int i = 0; i < ranges.size(); i += step) {
      rows += step * pairs.cost(ranges.lows()[i], ranges.highs()[i]);
    }
    // Most rows of an exclusion may be in one range, which a sample would miss.
    return ranges.size() * SEEK_NANOS
        + (condition.match() instanceof Match.ExceptInt ? bound : rows) * ROW_NANOS;
  }

  @Override
  public @Nullable CborPredicate matcher(Condition.Field condition) {
    var ranges = keyRanges(condition);
    if (ranges == null) {
      return null;
    }
    if (kind == Kind.FLOAT && condition.range() != null) {
      return NumberRange.of(condition.range())::contains; // a key may be rounded
    }
    return (bytes, at) -> {
      var key = kind.keyOf(bytes, at);
      return key.isPresent() && ranges.contains(key.getAsLong());
    };
  }

  /** Returns the keys that satisfy the condition, or {@code null} if it is unsupported. */
  private @Nullable KeyRanges keyRanges(Condition.Field condition) {
    if (condition.match() != null) {
      return lookup ? keyRanges(condition.match()) : null;
    }
    if (!range) {
      return null;
    }
    var bounds = condition.range();
    if (bounds != null) {
      return switch (kind) {
        case INTEGER -> integerKeys(NumberRange.of(bounds));
        case FLOAT -> floatKeys(NumberRange.of(bounds));
        case DATETIME -> null;
      };
    }
    return condition.datetimeRange() != null && kind == Kind.DATETIME
        ? integerKeys(NumberRange.of(condition.datetimeRange()))
        : null;
  }

  private static @Nullable KeyRanges keyRanges(Match match) {
    return switch (match) {
      case Match.Int(var value) -> KeyRanges.between(value, value);
      case Match.AnyInt(var values) -> KeyRanges.of(values);
      case Match.ExceptInt(var values) -> KeyRanges.except(values);
      case Match.AnyKeyword(var values) -> values.isEmpty() ? KeyRanges.of(Set.of()) : null;
      case Match.ExceptKeyword(var values) -> values.isEmpty() ? KeyRanges.except(Set.of()) : null;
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

  private static KeyRanges integerKeys(NumberRange numbers) {
    return numbers.contains(numbers.lowestInteger())
        ? KeyRanges.between(numbers.lowestInteger(), numbers.highestInteger())
        : KeyRanges.of(Set.of());
  }

  /** Returns {@code null} if only the payload can tell on which side of a bound a value is. */
  private @Nullable KeyRanges floatKeys(NumberRange numbers) {
    if (!(numbers.low() <= numbers.high())) {
      return KeyRanges.of(Set.of());
    }
    if (mayHaveRoundedTo(numbers.low()) || mayHaveRoundedTo(numbers.high())) {
      return null;
    }
    return KeyRanges.between(
        key(numbers.low()) + (numbers.lowRemainder() > 0 ? 1 : 0),
        key(numbers.high()) - (numbers.highRemainder() < 0 ? 1 : 0));
  }

  private boolean mayHaveRoundedTo(double bound) {
    return NumberRange.mayBeRounded(bound) && pairs.count(key(bound), key(bound)) > 0;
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
    boolean isPastAllKeys =
        kind != Kind.FLOAT
            && from instanceof OrderValue.Real(var value)
            && (ascending ? value >= 0x1p63 : value < -0x1p63);
    return new RangeIndexCursor(
        isPastAllKeys ? List.of() : pairs.runs(),
        elements,
        ascending,
        start,
        bound,
        kind == Kind.FLOAT);
  }

  @Override
  public @Nullable FacetCursor facets(
      @Nullable NestedElementRowMap elements,
      @Nullable RoaringBitmap among,
      @Nullable FacetValue after) {
    if (kind != Kind.INTEGER || !lookup) {
      return null;
    }
    var counted = among == null ? null : BitSetUtil.bitsetOf(among);
    long start = after instanceof FacetValue.Int(var value) ? value : Long.MIN_VALUE;
    var rows = new RangeIndexCursor(pairs.runs(), elements, true, start, Integer.MAX_VALUE, false);
    return new FacetCursor() {
      private boolean hasRow = rows.next();

      @Override
      public @Nullable FacetHit next() {
        while (hasRow) {
          long value = rows.key();
          long count = 0;
          // Duplicates of a value within a row are adjacent; count the row once.
          for (int last = -1; hasRow && rows.key() == value; hasRow = rows.next()) {
            if (rows.row() != last && (counted == null || counted.get(rows.row()))) {
              count++;
            }
            last = rows.row();
          }
          if (count > 0 && (after == null || value > start)) {
            return new FacetHit(new FacetValue.Int(value), count);
          }
        }
        return null;
      }
    };
  }

  @Override
  public long facetEntries() {
    return pairs.count(Long.MIN_VALUE, Long.MAX_VALUE);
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
