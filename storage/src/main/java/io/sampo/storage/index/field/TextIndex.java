package io.sampo.storage.index.field;

import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Condition.Match;
import io.sampo.storage.payload.Cbor;
import io.sampo.storage.schema.FieldSchema.TextParams;
import io.sampo.storage.text.TextAnalysis;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/** The full-text index from tokens to rows. A row's texts count as one, except for phrases. */
final class TextIndex implements ValueIndex {
  private final TextAnalysis analysis;
  private final TermDictionary terms;
  private final PostingLists rows;

  /** Rows that have a text, even one without tokens. */
  private final RoaringBitmap indexed;

  private final @Nullable PhraseTokenSequences phrases;
  private final @Nullable TermFrequencies frequencies;

  TextIndex(TextParams params, IndexHeapAccounting memory) {
    this(
        params,
        new TermDictionary(memory),
        new PostingLists(memory),
        new RoaringBitmap(),
        Objects.equals(params.phraseMatching(), true) ? new PhraseTokenSequences(memory) : null,
        params.ranks() ? new TermFrequencies(memory) : null);
  }

  private TextIndex(
      TextParams params,
      TermDictionary terms,
      PostingLists rows,
      RoaringBitmap indexed,
      @Nullable PhraseTokenSequences phrases,
      @Nullable TermFrequencies frequencies) {
    analysis = new TextAnalysis(params);
    this.terms = terms;
    this.rows = rows;
    this.indexed = indexed;
    this.phrases = phrases;
    this.frequencies = frequencies;
  }

  @Override
  public boolean add(int row, byte[] bytes, int at) {
    if (!Cbor.isString(bytes, at)) {
      return false;
    }
    if (phrases != null && indexed.contains(row)) {
      phrases.add(row, PhraseTokenSequences.BREAK);
    }
    indexed.add(row);
    analysis.document(Cbor.string(bytes, at), (token, hasPlace) -> add(row, token, hasPlace));
    return true;
  }

  private void add(int row, String token, boolean hasPlace) {
    byte[] utf8 = token.getBytes(StandardCharsets.UTF_8);
    int term = terms.add(utf8, 0, utf8.length);
    rows.add(term, row);
    if (phrases != null && hasPlace) {
      phrases.add(row, term);
    }
    if (frequencies != null) {
      frequencies.add(term, row);
    }
  }

  @Override
  public void endRow(int row) {}

  @Override
  public @Nullable RoaringBitmap rows(Condition.Field condition, int bound) {
    return switch (condition.match()) {
      case Match.Text(var text) -> withAll(analysis.query(text));
      case Match.TextAny(var text) -> withAny(analysis.query(text), bound);
      case Match.Phrase(var text) -> withPhrase(analysis.query(text));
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

  private RoaringBitmap withAll(List<String> tokens) {
    RoaringBitmap all = null;
    for (var token : new HashSet<>(tokens)) {
      int term = find(token);
      if (term < 0) {
        return new RoaringBitmap();
      }
      var one = rows.rows(term);
      if (all == null) {
        all = one;
      } else {
        all.and(one);
      }
    }
    return all == null ? new RoaringBitmap() : all;
  }

  private RoaringBitmap withAny(List<String> tokens, int bound) {
    var any = new RowSet(bound);
    for (var token : tokens) {
      int term = find(token);
      if (term >= 0) {
        rows.addTo(any, term);
      }
    }
    return any.toBitmap();
  }

  /** Returns the rows that contain the phrase, or none if phrase matching is disabled. */
  private RoaringBitmap withPhrase(List<String> tokens) {
    if (phrases != null && tokens.size() == 1) {
      return withAll(tokens);
    }
    var found = new RoaringBitmap();
    if (phrases != null) {
      var candidates = withAll(tokens);
      if (tokens.size() == 1) {
        return candidates; // the token may have no position
      }
      if (!candidates.isEmpty()) {
        int[] phrase = tokens.stream().mapToInt(this::find).toArray();
        var lists = phrases;
        candidates.forEach(
            (int row) -> {
              if (lists.contains(row, phrase)) {
                found.add(row);
              }
            });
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
  public RoaringBitmap indexed() {
    return indexed;
  }

  @Override
  public void write(DataOutput out) throws IOException {
    terms.write(out);
    rows.write(out);
    indexed.serialize(out);
    out.writeBoolean(phrases != null);
    if (phrases != null) {
      phrases.write(out);
    }
    out.writeBoolean(frequencies != null);
    if (frequencies != null) {
      frequencies.write(out);
    }
  }

  static TextIndex read(TextParams params, DataInput in, IndexHeapAccounting memory)
      throws IOException {
    return new TextIndex(
        params,
        TermDictionary.read(in, memory),
        PostingLists.read(in, memory),
        RoaringBitmapReader.read(in),
        in.readBoolean() ? PhraseTokenSequences.read(in, memory) : null,
        in.readBoolean() ? TermFrequencies.read(in, memory) : null);
  }
}
