package io.sampo.storage.index.field;

import io.sampo.storage.payload.Cbor;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.text.TextAnalyzer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/** A growing {@link TextIndex} on the heap. */
final class TextIndexBuilder implements ValueToRowsIndex.Builder {
  /** More than the cache misses that a processor can have under way. */
  private static final int MAX_PENDING_TERMS = 64;

  private final TextAnalyzer analysis;
  private final TermDictionary terms;
  private final PostingLists rows;
  private final RoaringBitmap indexed = new RoaringBitmap();
  private final PhraseMatchForwardIndex.@Nullable Builder phrases;
  private final TermFrequencies.@Nullable Builder frequencies;

  /** Terms of the current text whose posting lists lack its row. */
  private final int[] pending;

  private int pendingCount;

  TextIndexBuilder(FieldSchema.TextParams params, IndexHeapAccounting memory) {
    analysis = new TextAnalyzer(params);
    terms = new TermDictionary(memory);
    rows = new PostingLists(memory);
    pending = memory.ints(MAX_PENDING_TERMS);
    phrases = TextIndex.hasPhrases(params) ? new PhraseMatchForwardIndex.Builder(memory) : null;
    frequencies = params.ranks() ? new TermFrequencies.Builder(memory) : null;
  }

  @Override
  public void add(int row, byte[] bytes, int at) {
    if (!Cbor.isString(bytes, at)) {
      return;
    }
    if (phrases != null && indexed.contains(row)) {
      phrases.add(row, PhraseMatchForwardIndex.BREAK);
    }
    indexed.add(row);
    var text = Cbor.string(bytes, at);
    analysis.utf8Document(
        text,
        (token, length, hasPosition) -> {
          int term = add(row, token, length, hasPosition);
          if (frequencies != null) {
            frequencies.add(term, row, 1);
          }
        });
    if (analysis.hasGrams(text)) {
      addGrams(row, text);
    }
    post(row);
  }

  /** Adds the row to the posting lists of the pending terms. */
  private void post(int row) {
    rows.addAll(pending, pendingCount, row);
    pendingCount = 0;
  }

  private int add(int row, byte[] token, int length, boolean hasPosition) {
    int term = terms.add(token, 0, length);
    pending[pendingCount++] = term;
    if (pendingCount == pending.length) {
      post(row);
    }
    if (phrases != null && hasPosition) {
      phrases.add(row, term);
    }
    return term;
  }

  /** Adds a text's n-grams. For phrases, its characters count as a further text of the row. */
  private void addGrams(int row, String text) {
    if (phrases != null) {
      phrases.add(row, PhraseMatchForwardIndex.BREAK);
    }
    analysis.grams(
        text,
        phrases != null,
        (gram, hasPosition) -> {
          var utf8 = gram.getBytes(StandardCharsets.UTF_8);
          int term = add(row, utf8, utf8.length, hasPosition);
          if (frequencies != null && !hasPosition && analysis.ranksGrams()) {
            frequencies.addGram(term, row);
          }
        });
  }

  @Override
  public TextIndex view() {
    return new TextIndex(
        analysis,
        terms,
        rows,
        RowBitmap.of(indexed),
        phrases == null ? null : phrases.view(),
        frequencies == null ? null : frequencies.view());
  }
}
