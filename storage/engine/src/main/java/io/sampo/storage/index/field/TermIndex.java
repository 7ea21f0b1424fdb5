package io.sampo.storage.index.field;

import static io.sampo.storage.index.column.IndexFileSectionReader.require;

import io.sampo.storage.index.column.IndexFileSectionReader;
import io.sampo.storage.index.column.IndexFileSectionWriter;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Condition.Match;
import io.sampo.storage.model.FacetHit;
import io.sampo.storage.model.FacetValue;
import io.sampo.storage.model.PointId;
import io.sampo.storage.payload.Cbor;
import io.sampo.storage.payload.CborPredicate;
import io.sampo.storage.payload.SequenceSearch;
import io.sampo.storage.schema.FieldSchema;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;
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
  public @Nullable RoaringBitmap rows(
      Condition.Field condition, int bound, @Nullable RoaringBitmap scope) {
    return condition.match() == null ? null : rows(condition.match(), bound, scope);
  }

  private @Nullable RoaringBitmap rows(Match match, int bound, @Nullable RoaringBitmap scope) {
    return switch (match) {
      case Match.Keyword(var value) -> {
        byte[] term = term(value);
        yield term == null ? null : rowsOf(term);
      }
      case Match.Bool(var value) -> kind == Kind.BOOL ? rowsOf(bool(value)) : null;
      case Match.AnyKeyword(var values) -> any(values, bound, scope);
      case Match.ExceptKeyword(var values) -> except(values, bound, scope);
      case Match.AnyInt(var values) -> values.isEmpty() ? new RoaringBitmap() : null;
      case Match.ExceptInt(var values) -> values.isEmpty() ? indexed.copy() : null;
      case Match.Prefix(var prefix) ->
          kind == Kind.KEYWORD ? startingWith(prefix, bound, scope) : null;
      case Match.Substring(var part) -> kind == Kind.KEYWORD ? with(part, bound, scope) : null;
      case Match.Int _, Match.Text _, Match.TextAny _, Match.Phrase _ -> null;
    };
  }

  @Override
  public long lookupNanos(Condition.Field condition, int bound) {
    long scanNanos = terms.size() * ENTRY_NANOS + bound * ROW_NANOS;
    return switch (condition.match()) {
      case Match.Keyword(var value) -> count(term(value)) / COPIED_ROWS_PER_NANO;
      case Match.Bool(var value) -> count(bool(value)) / COPIED_ROWS_PER_NANO;
      case Match.AnyKeyword(var values) -> unionNanos(values);
      case Match.ExceptKeyword(var values) ->
          unionNanos(values)
              + (several.copy().isEmpty() ? bound / COPIED_ROWS_PER_NANO : scanNanos);
      case Match.Prefix(var prefix) ->
          scanNanos
              / Math.max(1, terms.size())
              * terms.prefixCost(prefix.getBytes(StandardCharsets.UTF_8));
      case Match.Substring _ -> scanNanos;
      case Match.Int _,
          Match.AnyInt _,
          Match.ExceptInt _,
          Match.Text _,
          Match.TextAny _,
          Match.Phrase _ ->
          0;
      case null -> 0;
    };
  }

  private long unionNanos(Set<String> values) {
    double rowsPerValue =
        values.stream()
            .limit(SAMPLED_VALUES)
            .mapToInt(value -> count(term(value)))
            .average()
            .orElse(0);
    return (long) (values.size() * (SEEK_NANOS + rowsPerValue * ROW_NANOS));
  }

  private int count(byte @Nullable [] term) {
    int found = term == null ? -1 : terms.find(term);
    return found < 0 ? 0 : rows.count(found);
  }

  @Override
  public @Nullable CborPredicate matcher(Condition.Field condition) {
    return switch (condition.match()) {
      case Match.AnyKeyword(var values) -> listMatcher(values, true);
      case Match.ExceptKeyword(var values) -> listMatcher(values, false);
      case Match.Prefix(var prefix) -> keywordMatcher(value -> value.startsWith(prefix));
      case Match.Substring(var part) ->
          kind == Kind.KEYWORD ? SequenceSearch.of(part)::occursInValue : null;
      case Match.Keyword _,
          Match.Bool _,
          Match.Int _,
          Match.AnyInt _,
          Match.ExceptInt _,
          Match.Text _,
          Match.TextAny _,
          Match.Phrase _ ->
          null;
      case null -> null;
    };
  }

  private @Nullable CborPredicate keywordMatcher(Predicate<String> test) {
    return kind == Kind.KEYWORD
        ? (bytes, at) -> Cbor.isString(bytes, at) && test.test(Cbor.string(bytes, at))
        : null;
  }

  private @Nullable CborPredicate listMatcher(Set<String> values, boolean isListed) {
    var uuids = kind == Kind.UUID ? encode(values) : null;
    if (uuids == null) {
      return keywordMatcher(value -> values.contains(value) == isListed);
    }
    var listed = uuids.stream().map(ByteBuffer::wrap).collect(Collectors.toSet());
    return (bytes, at) -> {
      byte[] uuid = Cbor.isString(bytes, at) ? uuid(Cbor.string(bytes, at)) : null;
      return uuid != null && listed.contains(ByteBuffer.wrap(uuid)) == isListed;
    };
  }

  private RoaringBitmap rowsOf(byte[] term) {
    int found = terms.find(term);
    return found < 0 ? new RoaringBitmap() : rows.rows(found);
  }

  private @Nullable RoaringBitmap any(
      Set<String> values, int bound, @Nullable RoaringBitmap scope) {
    var wanted = encode(values);
    return wanted == null ? null : union(known(wanted), bound, scope);
  }

  /** Returns the rows that have at least one term outside {@code values}. */
  private @Nullable RoaringBitmap except(
      Set<String> values, int bound, @Nullable RoaringBitmap scope) {
    var unwanted = encode(values);
    if (unwanted == null) {
      return null;
    }
    var numbers = known(unwanted);
    var hit = union(numbers, bound, scope);
    var passed = indexed.copy();
    if (scope != null) {
      passed.and(scope);
      hit.and(scope);
    }
    passed.andNot(hit);
    hit.and(several.copy());
    if (!hit.isEmpty()) {
      var excluded = new RoaringBitmap();
      numbers.forEach(excluded::add);
      var others = new RowSet(bound);
      for (int term = 0; term < terms.size(); term++) {
        if (!excluded.contains(term)) {
          rows.addTo(others, term, hit);
        }
      }
      hit.and(others.toBitmap());
      passed.or(hit);
    }
    return passed;
  }

  private RoaringBitmap startingWith(String prefix, int bound, @Nullable RoaringBitmap scope) {
    var set = new RowSet(bound);
    terms.forEachWithPrefix(
        prefix.getBytes(StandardCharsets.UTF_8), term -> rows.addTo(set, term, scope));
    return set.toBitmap();
  }

  private RoaringBitmap with(String part, int bound, @Nullable RoaringBitmap scope) {
    var set = new RowSet(bound);
    terms.forEachContaining(part, term -> rows.addTo(set, term, scope));
    return set.toBitmap();
  }

  private RoaringBitmap union(List<Integer> numbers, int bound, @Nullable RoaringBitmap scope) {
    if (numbers.size() <= 1) {
      return numbers.isEmpty() ? new RoaringBitmap() : rows.rows(numbers.getFirst());
    }
    var set = new RowSet(bound);
    for (int term : numbers) {
      rows.addTo(set, term, scope);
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
  public FacetCursor facets(
      @Nullable NestedElementRowMap elements,
      @Nullable RoaringBitmap among,
      @Nullable FacetValue after) {
    var subset = among == null ? null : PostingListReader.Subset.of(among);
    var ids = terms.sortedIds();
    int size = terms.size();
    int first =
        after == null
            ? 0
            : terms.firstWhere(rank -> value(terms.get(ids.applyAsInt(rank))).compareTo(after) > 0);
    return new FacetCursor() {
      private int rank = first;

      @Override
      public @Nullable FacetHit next() {
        while (rank < size) {
          int term = ids.applyAsInt(rank++);
          int count;
          if (elements != null) {
            count = elements.countRows(rows.rows(term), among);
          } else {
            count = subset == null ? rows.count(term) : rows.count(term, subset);
          }
          if (count > 0) {
            return new FacetHit(value(terms.get(term)), count);
          }
        }
        return null;
      }
    };
  }

  @Override
  public long facetEntries() {
    return terms.size();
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
