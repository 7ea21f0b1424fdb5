package io.sampo.storage.index.field;

import io.sampo.storage.index.column.IndexFileSectionReader;
import io.sampo.storage.index.column.IndexFileSectionWriter;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Condition.Match;
import io.sampo.storage.schema.FieldSchema.TextParams;
import io.sampo.storage.text.QueryWord;
import io.sampo.storage.text.TextAnalyzer;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * The full-text index, which maps tokens to rows. Several texts in one row are treated as a single
 * text, except that a phrase cannot span two of them.
 *
 * @param indexed the rows that have a text, even one without tokens
 */
record TextIndex(
    TextAnalyzer analysis,
    Terms terms,
    PostingListReader rows,
    RowBitmap indexed,
    @Nullable PhraseMatchForwardIndex phrases,
    @Nullable TermFrequencies frequencies)
    implements ValueToRowsIndex {

  static boolean hasPhrases(TextParams params) {
    return Objects.equals(params.phraseMatching(), true);
  }

  static TextIndex open(TextParams params, IndexFileSectionReader in) {
    return new TextIndex(
        new TextAnalyzer(params),
        MappedTermDictionary.open(in),
        MappedPostingLists.open(in),
        RowBitmap.open(in),
        hasPhrases(params) ? PhraseMatchForwardIndex.open(in) : null,
        params.ranks() ? TermFrequencies.open(in) : null);
  }

  static void write(TextParams params, List<Part<TextIndex>> parts, IndexFileSectionWriter out) {
    var merge = MappedTermDictionary.write(Part.map(parts, TextIndex::terms), out);
    MappedPostingLists.write(Part.map(parts, index -> index.rows), merge, out);
    RowBitmap.write(Part.map(parts, TextIndex::indexed), out);
    if (hasPhrases(params)) {
      PhraseMatchForwardIndex.write(
          Part.map(parts, index -> Objects.requireNonNull(index.phrases)), merge, out);
    }
    if (params.ranks()) {
      TermFrequencies.write(
          Part.map(parts, index -> Objects.requireNonNull(index.frequencies)), merge, out);
    }
  }

  @Override
  public @Nullable RoaringBitmap rows(
      Condition.Field condition, int bound, @Nullable RoaringBitmap scope) {
    return switch (condition.match()) {
      case Match.Text(var text) -> withAll(analysis.words(text), scope);
      case Match.TextAny(var text) -> withAny(analysis.words(text), bound, scope);
      case Match.Phrase(var text) -> withPhrase(text, scope);
      case null -> null;
      case Match.Keyword _,
          Match.Int _,
          Match.Bool _,
          Match.Prefix _,
          Match.Substring _,
          Match.AnyKeyword _,
          Match.AnyInt _,
          Match.ExceptKeyword _,
          Match.ExceptInt _ ->
          null;
    };
  }

  @Override
  public long lookupNanos(Condition.Field condition, int bound) {
    if (condition.match() instanceof Match.Phrase(var text)) {
      return counts(text).min().orElse(0) * ENTRY_NANOS;
    }
    if (condition.match() instanceof Match.TextAny(var text)) {
      return counts(text).sum() * ROW_NANOS;
    }
    return condition.match() instanceof Match.Text(var text)
        ? counts(text).sum() / COPIED_ROWS_PER_NANO
        : 0;
  }

  /** Returns the number of postings that each word of a text reads. */
  private LongStream counts(String text) {
    return analysis.words(text).stream()
        .mapToLong(
            word -> count(word.tokens()) + word.spellings().stream().mapToLong(this::count).sum());
  }

  private long count(List<String> tokens) {
    return tokens.stream()
        .mapToInt(this::find)
        .mapToLong(term -> term < 0 ? 0 : rows.count(term))
        .sum();
  }

  private RoaringBitmap withAll(List<QueryWord> words, @Nullable RoaringBitmap scope) {
    RoaringBitmap all = null;
    for (var word : words) {
      all = withWord(word, all == null ? scope : all);
      if (all.isEmpty()) {
        break;
      }
    }
    return all == null ? new RoaringBitmap() : all;
  }

  private RoaringBitmap withWord(QueryWord word, @Nullable RoaringBitmap scope) {
    var found = withTerms(word.tokens(), scope);
    word.spellings().forEach(grams -> found.or(withTerms(grams, scope)));
    return found;
  }

  private RoaringBitmap withTerms(List<String> tokens, @Nullable RoaringBitmap scope) {
    RoaringBitmap all = null;
    for (var token : new HashSet<>(tokens)) {
      int term = find(token);
      if (term < 0) {
        return new RoaringBitmap();
      }
      var one = rows.rows(term);
      if (all == null) {
        all = scope == null ? one : RoaringBitmap.and(one, scope);
      } else {
        all.and(one);
      }
    }
    return all == null ? new RoaringBitmap() : all;
  }

  private RoaringBitmap withAny(List<QueryWord> words, int bound, @Nullable RoaringBitmap scope) {
    var any = new RowSet(bound);
    var spelled = new RoaringBitmap();
    for (var word : words) {
      for (var token : word.tokens()) {
        int term = find(token);
        if (term >= 0) {
          rows.addTo(any, term, scope);
        }
      }
      word.spellings().forEach(grams -> spelled.or(withTerms(grams, scope)));
    }
    var found = any.toBitmap();
    found.or(spelled);
    return found;
  }

  /** Returns the rows that contain the phrase, or none if phrase matching is disabled. */
  private RoaringBitmap withPhrase(String text, @Nullable RoaringBitmap scope) {
    var found = new RoaringBitmap();
    if (phrases == null) {
      return found;
    }
    var candidates = withAll(analysis.words(text), scope);
    for (var tokens : analysis.phrases(text)) {
      int[] phrase = tokens.stream().mapToInt(this::find).toArray();
      // A one-token phrase needs no position check, so tokens indexed without a position match too.
      if (phrase.length == 1) {
        found.or(withTerms(tokens, candidates));
      } else if (IntStream.of(phrase).allMatch(term -> term >= 0)) {
        found.or(phrases.containing(phrase, candidates));
      }
    }
    return found;
  }

  private int find(String token) {
    return terms.find(token.getBytes(StandardCharsets.UTF_8));
  }

  /** Returns the postings of a text's terms, or {@code null} if BM25 scoring is disabled. */
  @Nullable TermPostings ranked(String text, @Nullable NestedElementRowMap elements) {
    return frequencies == null
        ? null
        : frequencies.of(
            analysis.ranked(text).stream().distinct().mapToInt(this::find).toArray(), elements);
  }

  @Override
  public void validate(int bound) {
    terms.validate();
    rows.validate(terms.size(), bound);
    indexed.validate(bound);
    if (phrases != null) {
      phrases.validate();
    }
    if (frequencies != null) {
      frequencies.validate(terms.size(), bound);
    }
  }
}
