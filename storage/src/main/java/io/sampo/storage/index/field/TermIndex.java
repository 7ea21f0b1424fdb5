package io.sampo.storage.index.field;

import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Condition.Match;
import io.sampo.storage.model.FacetValue;
import io.sampo.storage.model.PointId;
import io.sampo.storage.payload.Cbor;
import io.sampo.storage.payload.CborReader;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/** An inverted index: for each value, the rows that have it. Keywords, UUIDs and booleans. */
final class TermIndex implements ValueIndex {
  /** The indexed value type and its term encoding. */
  enum Kind {
    /** Strings, encoded as UTF-8. */
    KEYWORD,
    /** UUID strings, encoded as 16 bytes. */
    UUID,
    /** Booleans, encoded as one byte. */
    BOOL
  }

  private final Kind kind;
  private final TermDictionary terms;
  private final PostingLists rows;

  /** Rows with at least one term, and rows with several distinct terms. */
  private final RoaringBitmap indexed;

  private final RoaringBitmap several;

  /** The first term of the row being added, or -1. */
  private int termOfRow = -1;

  TermIndex(Kind kind, IndexHeapAccounting memory) {
    this(
        kind,
        new TermDictionary(memory),
        new PostingLists(memory),
        new RoaringBitmap(),
        new RoaringBitmap());
  }

  private TermIndex(
      Kind kind,
      TermDictionary terms,
      PostingLists rows,
      RoaringBitmap indexed,
      RoaringBitmap several) {
    this.kind = kind;
    this.terms = terms;
    this.rows = rows;
    this.indexed = indexed;
    this.several = several;
  }

  @Override
  public boolean add(int row, byte[] bytes, int at) {
    int term = term(bytes, at);
    if (term < 0) {
      return false;
    }
    rows.add(term, row);
    if (termOfRow < 0) {
      indexed.add(row);
      termOfRow = term;
    } else if (term != termOfRow) {
      several.add(row);
    }
    return true;
  }

  @Override
  public void endRow(int row) {
    termOfRow = -1;
  }

  private int term(byte[] bytes, int at) {
    return switch (kind) {
      case KEYWORD ->
          Cbor.isString(bytes, at)
              ? terms.add(bytes, Cbor.content(bytes, at), Cbor.count(bytes, at))
              : -1;
      case UUID -> {
        byte[] uuid = Cbor.isString(bytes, at) ? uuid(Cbor.string(bytes, at)) : null;
        yield uuid == null ? -1 : terms.add(uuid, 0, uuid.length);
      }
      case BOOL ->
          Cbor.type(bytes, at) == CborReader.Type.BOOL
              ? terms.add(bool(Cbor.isTrue(bytes, at)), 0, 1)
              : -1;
    };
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
      case Match.ExceptInt(var values) -> values.isEmpty() ? indexed.clone() : null;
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
    var wanted = terms(values);
    return wanted == null ? null : union(known(wanted), bound);
  }

  /** Returns the rows that have at least one term outside {@code values}. */
  private @Nullable RoaringBitmap except(Set<String> values, int bound) {
    var unwanted = terms(values);
    if (unwanted == null) {
      return null;
    }
    var numbers = known(unwanted);
    var hit = union(numbers, bound);
    var passed = RoaringBitmap.andNot(indexed, hit);
    hit.and(several);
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
    byte[] utf8 = prefix.getBytes(StandardCharsets.UTF_8);
    var set = new RowSet(bound);
    for (int term = 0; term < terms.size(); term++) {
      if (terms.startsWith(term, utf8)) {
        rows.addTo(set, term);
      }
    }
    return set.toBitmap();
  }

  private RoaringBitmap with(String part, int bound) {
    byte[] utf8 = part.getBytes(StandardCharsets.UTF_8);
    var set = new RowSet(bound);
    for (int term = 0; term < terms.size(); term++) {
      if (terms.contains(term, utf8)) {
        rows.addTo(set, term);
      }
    }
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
  private @Nullable List<byte[]> terms(Set<String> values) {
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

  private static byte @Nullable [] uuid(String text) {
    var id = PointId.parseUuid(text);
    return id.isPresent() && id.get() instanceof PointId.Uuid(var high, var low)
        ? ByteBuffer.allocate(16).putLong(high).putLong(low).array()
        : null;
  }

  private static byte[] bool(boolean value) {
    return new byte[] {(byte) (value ? 1 : 0)};
  }

  @Override
  public RoaringBitmap indexed() {
    return indexed;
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
  public void write(DataOutput out) throws IOException {
    terms.write(out);
    rows.write(out);
    indexed.serialize(out);
    several.serialize(out);
  }

  static TermIndex read(Kind kind, DataInput in, IndexHeapAccounting memory) throws IOException {
    return new TermIndex(
        kind,
        TermDictionary.read(in, memory),
        PostingLists.read(in, memory),
        RoaringBitmapReader.read(in),
        RoaringBitmapReader.read(in));
  }
}
