package io.sampo.storage.index.field;

import static io.sampo.storage.index.column.IndexFileSectionReader.require;

import io.sampo.storage.index.column.IndexFileSectionReader;
import io.sampo.storage.index.column.IndexFileSectionWriter;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Condition.Match;
import io.sampo.storage.model.FacetValue;
import io.sampo.storage.model.PointId;
import io.sampo.storage.schema.FieldSchema;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * An inverted index: for each value, the rows that have it. A keyword is encoded as UTF-8, a UUID
 * as 16 bytes and a boolean as one byte.
 *
 * @param indexed the rows with at least one term
 * @param several the rows with several distinct terms
 */
record TermIndex(
    Kind kind, Terms terms, PostingListReader rows, RowBitmap indexed, RowBitmap several)
    implements ValueToRowsIndex {
  private static final int UUID_BYTES = 16;

  enum Kind {
    KEYWORD,
    UUID,
    BOOL;

    static Kind of(FieldSchema schema) {
      return valueOf(schema.type().name());
    }
  }

  static TermIndex open(Kind kind, IndexFileSectionReader in) {
    return new TermIndex(
        kind,
        MappedTermDictionary.open(in),
        MappedPostingLists.open(in),
        RowBitmap.open(in),
        RowBitmap.open(in));
  }

  static void write(List<Part<TermIndex>> parts, IndexFileSectionWriter out) {
    var merge = MappedTermDictionary.write(Part.map(parts, TermIndex::terms), out);
    MappedPostingLists.write(Part.map(parts, index -> index.rows), merge, out);
    RowBitmap.write(Part.map(parts, TermIndex::indexed), out);
    RowBitmap.write(Part.map(parts, TermIndex::several), out);
  }

  @Override
  public @Nullable RoaringBitmap rows(Condition.Field condition, int bound) {
    return condition.match() == null ? null : rows(condition.match(), bound);
  }

  private @Nullable RoaringBitmap rows(Match match, int bound) {
    return switch (match) {
      case Match.Keyword(var value) -> {
        byte[] term = term(value);
        yield term == null ? null : rowsOf(term);
      }
      case Match.Bool(var value) -> kind == Kind.BOOL ? rowsOf(bool(value)) : null;
      case Match.AnyKeyword(var values) -> any(values, bound);
      case Match.ExceptKeyword(var values) -> except(values, bound);
      case Match.AnyInt(var values) -> values.isEmpty() ? new RoaringBitmap() : null;
      case Match.ExceptInt(var values) -> values.isEmpty() ? indexed.copy() : null;
      case Match.Prefix(var prefix) -> kind == Kind.KEYWORD ? startingWith(prefix, bound) : null;
      case Match.Substring(var part) -> kind == Kind.KEYWORD ? with(part, bound) : null;
      case Match.Int _, Match.Text _, Match.TextAny _, Match.Phrase _ -> null;
    };
  }

  private RoaringBitmap rowsOf(byte[] term) {
    int found = terms.find(term);
    return found < 0 ? new RoaringBitmap() : rows.rows(found);
  }

  private @Nullable RoaringBitmap any(Set<String> values, int bound) {
    var wanted = encode(values);
    return wanted == null ? null : union(known(wanted), bound);
  }

  /** Returns the rows that have at least one term outside {@code values}. */
  private @Nullable RoaringBitmap except(Set<String> values, int bound) {
    var unwanted = encode(values);
    if (unwanted == null) {
      return null;
    }
    var numbers = known(unwanted);
    var hit = union(numbers, bound);
    var passed = indexed.copy();
    passed.andNot(hit);
    hit.and(several.copy());
    if (!hit.isEmpty()) {
      var excluded = new RoaringBitmap();
      numbers.forEach(excluded::add);
      var others = new RowSet(bound);
      for (int term = 0; term < terms.size(); term++) {
        if (!excluded.contains(term)) {
          rows.addTo(others, term);
        }
      }
      hit.and(others.toBitmap());
      passed.or(hit);
    }
    return passed;
  }

  private RoaringBitmap startingWith(String prefix, int bound) {
    var set = new RowSet(bound);
    terms.forEachWithPrefix(prefix.getBytes(StandardCharsets.UTF_8), term -> rows.addTo(set, term));
    return set.toBitmap();
  }

  private RoaringBitmap with(String part, int bound) {
    var set = new RowSet(bound);
    terms.forEachContaining(part.getBytes(StandardCharsets.UTF_8), term -> rows.addTo(set, term));
    return set.toBitmap();
  }

  private RoaringBitmap union(List<Integer> numbers, int bound) {
    if (numbers.size() == 1) {
      return rows.rows(numbers.getFirst());
    }
    var set = new RowSet(bound);
    for (int term : numbers) {
      rows.addTo(set, term);
    }
    return set.toBitmap();
  }

  private List<Integer> known(Collection<byte[]> wanted) {
    var numbers = new ArrayList<Integer>(wanted.size());
    for (byte[] term : wanted) {
      int number = terms.find(term);
      if (number >= 0) {
        numbers.add(number);
      }
    }
    return numbers;
  }

  /** Encodes the values as terms, or returns {@code null} if any has the wrong type. */
  private @Nullable List<byte[]> encode(Set<String> values) {
    var list = new ArrayList<byte[]>(values.size());
    for (var value : values) {
      byte[] term = term(value);
      if (term == null) {
        return null;
      }
      list.add(term);
    }
    return list;
  }

  private byte @Nullable [] term(String value) {
    return switch (kind) {
      case KEYWORD -> value.getBytes(StandardCharsets.UTF_8);
      case UUID -> uuid(value);
      case BOOL -> null;
    };
  }

  static byte @Nullable [] uuid(String text) {
    var id = PointId.parseUuid(text);
    return id.isPresent() && id.get() instanceof PointId.Uuid(var high, var low)
        ? ByteBuffer.allocate(UUID_BYTES).putLong(high).putLong(low).array()
        : null;
  }

  static byte[] bool(boolean value) {
    return new byte[] {(byte) (value ? 1 : 0)};
  }

  @Override
  public boolean count(
      @Nullable NestedElementRowMap elements,
      @Nullable RoaringBitmap among,
      ObjLongConsumer<FacetValue> counts) {
    for (int term = 0; term < terms.size(); term++) {
      int count;
      if (elements != null) {
        count = elements.countRows(rows.rows(term), among);
      } else {
        count = among == null ? rows.count(term) : rows.count(term, among);
      }
      if (count > 0) {
        counts.accept(value(terms.get(term)), count);
      }
    }
    return true;
  }

  private FacetValue value(byte[] term) {
    return switch (kind) {
      case KEYWORD -> new FacetValue.Text(new String(term, StandardCharsets.UTF_8));
      case UUID -> {
        var bytes = ByteBuffer.wrap(term);
        yield new FacetValue.Text(new PointId.Uuid(bytes.getLong(), bytes.getLong()).toString());
      }
      case BOOL -> new FacetValue.Bool(term[0] != 0);
    };
  }

  @Override
  public void validate(int bound) {
    terms.validate();
    rows.validate(terms.size(), bound);
    indexed.validate(bound);
    several.validate(bound);
    for (int term = 0; kind != Kind.KEYWORD && term < terms.size(); term++) {
      require(
          terms.get(term).length == (kind == Kind.UUID ? UUID_BYTES : 1),
          "a term has the wrong length for its type");
    }
  }
}
