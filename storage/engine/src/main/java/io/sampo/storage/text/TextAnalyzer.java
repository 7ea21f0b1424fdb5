package io.sampo.storage.text;

import com.ibm.icu.lang.UScript;
import io.sampo.storage.schema.FieldSchema.Stemmer;
import io.sampo.storage.schema.FieldSchema.TextParams;
import io.sampo.storage.schema.FieldSchema.Tokenizer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.lucene.analysis.miscellaneous.ASCIIFoldingFilter;
import org.jspecify.annotations.Nullable;
import org.tartarus.snowball.SnowballStemmer;

/**
 * The text analyzer: tokenizes, folds to ASCII, lowercases, removes stopwords, stems and filters by
 * length. Documents and queries share the pipeline, but some tokenizers emit extra tokens for
 * documents. Immutable.
 */
public final class TextAnalyzer {
  /**
   * Maximum length of an indexed prefix, in characters. Memory for all prefixes grows quadratically
   * with the word's length, so a word of 100,000 characters would take gigabytes.
   */
  static final int MAX_PREFIX_LENGTH = 256;

  /** Each ASCII letter or digit in lower case, or else 0, and then -1 for all other characters. */
  private static final int[] ASCII_PARTS =
      IntStream.rangeClosed(0, 0x80)
          .map(c -> c == 0x80 ? -1 : WordTokenizer.isPart(c) ? Character.toLowerCase(c) : 0)
          .toArray();

  private final Tokenizer tokenizer;
  private final long minTokenLength;
  private final long maxTokenLength;
  private final boolean lowers;
  private final boolean folds;
  private final Set<String> stopwords = new HashSet<>();
  private final @Nullable Supplier<SnowballStemmer> stemmer;

  public TextAnalyzer(TextParams params) {
    tokenizer = Objects.requireNonNullElse(params.tokenizer(), Tokenizer.WORD);
    minTokenLength = Objects.requireNonNullElse(params.minTokenLen(), 0L);
    long most = tokenizer == Tokenizer.PREFIX ? MAX_PREFIX_LENGTH : Long.MAX_VALUE;
    maxTokenLength = Math.min(most, Objects.requireNonNullElse(params.maxTokenLen(), most));
    lowers = !Objects.equals(params.lowercase(), false);
    folds = Objects.equals(params.asciiFolding(), true);
    stemmer = stemmer(params.stemmer());
    if (params.stopwords() != null) {
      params.stopwords().languages().forEach(name -> stopwords.addAll(Stopwords.of(name)));
      params.stopwords().custom().forEach(word -> stopwords.add(lowered(word)));
    }
  }

  /**
   * Returns a fingerprint of how this release tokenizes text with these parameters. A stored index
   * with a different fingerprint must be rebuilt.
   */
  public static String fingerprint(TextParams params) {
    return params.tokenizer() == Tokenizer.MULTILINGUAL
        ? params + " v" + MultilingualTokenizer.VERSION
        : params.toString();
  }

  /** Receives the tokens of a document. */
  public interface Document {
    /** Receives one token; {@code hasPosition} is true if it has a position for phrase matching. */
    void take(String token, boolean hasPosition);
  }

  /** Receives the tokens of a document as the first bytes of an array, which may be reused. */
  public interface Utf8Document extends Document {
    void take(byte[] token, int length, boolean hasPosition);

    @Override
    default void take(String token, boolean hasPosition) {
      var utf8 = token.getBytes(StandardCharsets.UTF_8);
      take(utf8, utf8.length, hasPosition);
    }
  }

  private static @Nullable Supplier<SnowballStemmer> stemmer(@Nullable Stemmer stemmer) {
    return stemmer == null || stemmer.language() == null
        ? null
        : Stemmers.of(stemmer.language()).orElse(null);
  }

  /** Emits the tokens of a document, in order. */
  public void document(String text, Document tokens) {
    var chain = new Chain();
    switch (tokenizer) {
      case WORD, WHITESPACE, MULTILINGUAL ->
          cut(text, word -> chain.pass(word, token -> tokens.take(token, true)));
      case PREFIX -> WordTokenizer.cut(text, word -> prefixes(word, chain, tokens));
      case CODE ->
          CodeTokenizer.document(
              text, (word, isPart) -> emitCodeToken(word, isPart, chain, tokens));
    }
  }

  /** As {@link #document}, but ASCII words allocate nothing unless a filter needs their strings. */
  public void utf8Document(String text, Utf8Document tokens) {
    if (tokenizer != Tokenizer.WORD || !lowers || stemmer != null || !stopwords.isEmpty()) {
      document(text, tokens);
      return;
    }
    var word = new byte[text.length()];
    for (int at = 0, end = text.length(); at < end; at++) {
      int length = 0;
      int signs = 0;
      for (int part; at < end && (part = ASCII_PARTS[Math.min(text.charAt(at), 0x80)]) != 0; at++) {
        word[length++] = (byte) part;
        signs |= part;
      }
      if (signs < 0) {
        document(text.substring(at - length, at), tokens);
      } else if (length > 0 && length >= minTokenLength && length <= maxTokenLength) {
        tokens.take(word, length, true);
      }
    }
  }

  /** Returns the tokens of a query, in order. */
  public List<String> query(String text) {
    var tokens = new ArrayList<String>();
    var chain = new Chain();
    switch (tokenizer) {
      case WORD, WHITESPACE, MULTILINGUAL -> cut(text, word -> chain.pass(word, tokens::add));
      case PREFIX -> WordTokenizer.cut(text, word -> addPrefix(word, tokens));
      case CODE -> CodeTokenizer.query(text, word -> chain.pass(word, tokens::add));
    }
    return tokens;
  }

  /** Returns true if a text index also stores the {@link CharacterGrams} of this text. */
  public boolean hasGrams(String text) {
    return tokenizer == Tokenizer.MULTILINGUAL && CharacterGrams.occurIn(text);
  }

  /**
   * Emits the n-grams of a text that {@link #hasGrams}, and the tokens of other scripts between
   * them. The terms that have a position spell the text in order.
   *
   * @param forPhrases false to leave out the single characters that only a phrase can ask for
   */
  public void grams(String text, boolean forPhrases, Document terms) {
    MultilingualTokenizer.runs(
        text,
        (run, script) -> {
          if (CharacterGrams.covers(script)) {
            // In the other scripts, one character can be a token of several code points.
            boolean skipsCharacters = !forPhrases && minTokenLength > 1 && script == UScript.HAN;
            CharacterGrams.emit(run, script, skipsCharacters ? 2 : 1, terms);
          } else {
            document(run, terms);
          }
        });
  }

  /** Returns the words of a {@code text} or {@code text_any} condition. */
  public List<QueryWord> words(String text) {
    if (!hasGrams(text)) {
      return query(text).stream().distinct().map(QueryWord::of).toList();
    }
    var words = new LinkedHashSet<QueryWord>();
    MultilingualTokenizer.runs(
        text,
        (run, script) -> {
          if (CharacterGrams.covers(script)) {
            words.addAll(new RunQuery(this, run, script).words());
          } else {
            query(run).forEach(token -> words.add(QueryWord.of(token)));
          }
        });
    return List.copyOf(words);
  }

  /** Returns the sequences of terms of which a text with this phrase has at least one. */
  public List<List<String>> phrases(String text) {
    var characters = new ArrayList<String>();
    if (hasGrams(text)) {
      grams(
          text,
          true,
          (term, hasPosition) -> {
            if (hasPosition) {
              characters.add(term);
            }
          });
    }
    // The tokens alone do not give the order if a word is not among them.
    boolean lacksWord =
        !characters.isEmpty() && words(text).stream().anyMatch(word -> word.tokens().isEmpty());
    return Stream.of(lacksWord ? List.<String>of() : query(text), characters)
        .filter(terms -> !terms.isEmpty())
        .toList();
  }

  /** Returns true if n-grams rank in place of words whose parts are below the minimum length. */
  public boolean ranksGrams() {
    return minTokenLength > 1;
  }

  /**
   * Tokenizes a ranked query of a text index. The {@code code} tokenizer also emits each whole
   * identifier, so that exact matches rank higher.
   */
  public List<String> ranked(String text) {
    if (ranksGrams() && hasGrams(text)) {
      return words(text).stream()
          .flatMap(word ->
              word.tokens().isEmpty() ? word.spellings().stream() : Stream.of(word.tokens()))
          .flatMap(List::stream)
          .toList();
    }
    if (tokenizer != Tokenizer.CODE) {
      return query(text);
    }
    var tokens = new ArrayList<String>();
    document(text, (token, _) -> tokens.add(token));
    return tokens;
  }

  /** Emits the token for a word of the multilingual tokenizer, unless a filter drops it. */
  void filter(String word, int script, WordTokenizer.Sink tokens) {
    MultilingualTokenizer.normalize(word, script, normal -> new Chain().pass(normal, tokens));
  }

  boolean isStopword(String word) {
    return stopwords.contains(word);
  }

  /** Returns true if a word is within the length limits, and is no stopword. */
  boolean keeps(String word) {
    return hasAllowedLength(word) && !isStopword(word);
  }

  private boolean hasAllowedLength(String token) {
    int length = token.codePointCount(0, token.length());
    return length >= minTokenLength && length <= maxTokenLength;
  }

  private void cut(String text, WordTokenizer.Sink words) {
    switch (tokenizer) {
      case WHITESPACE -> WordTokenizer.cutAtBlanks(text, words);
      case MULTILINGUAL -> MultilingualTokenizer.cut(text, words);
      case WORD, PREFIX, CODE -> WordTokenizer.cut(text, words);
    }
  }

  private void emitCodeToken(String word, boolean isPart, Chain chain, Document tokens) {
    if (isPart || lowers) {
      chain.pass(word, token -> tokens.take(token, isPart));
    }
  }

  /** Emits each prefix of a word within the token length limits. */
  private void prefixes(String word, Chain chain, Document tokens) {
    chain.passWhole(
        word,
        whole -> {
          int end = 0;
          for (long length = 1; end < whole.length() && length <= maxTokenLength; length++) {
            end += Character.charCount(whole.codePointAt(end));
            if (length >= minTokenLength) {
              tokens.take(whole.substring(0, end), true);
            }
          }
        });
  }

  /** Adds a query word, truncated to the longest indexed prefix. Stopwords are not removed. */
  private void addPrefix(String word, List<String> tokens) {
    var whole = lowered(folded(word));
    int length = whole.codePointCount(0, whole.length());
    if (length >= minTokenLength) {
      tokens.add(
          length <= maxTokenLength
              ? whole
              : whole.substring(0, whole.offsetByCodePoints(0, (int) maxTokenLength)));
    }
  }

  private String folded(String word) {
    if (!folds || word.chars().allMatch(character -> character < 0x80)) {
      return word;
    }
    var characters = word.toCharArray();
    var folded = new char[4 * characters.length];
    return new String(
        folded, 0, ASCIIFoldingFilter.foldToASCII(characters, 0, folded, 0, characters.length));
  }

  private String lowered(String word) {
    return lowers ? word.toLowerCase(Locale.ROOT) : word;
  }

  /** The token filters that follow the tokenizer. Not thread-safe. */
  private final class Chain {
    private final @Nullable SnowballStemmer stemming = stemmer == null ? null : stemmer.get();

    /** Runs a word through the filters and emits it unless they drop it. */
    void pass(String word, WordTokenizer.Sink tokens) {
      passWhole(
          word,
          token -> {
            if (hasAllowedLength(token)) {
              tokens.take(token);
            }
          });
    }

    void passWhole(String word, WordTokenizer.Sink tokens) {
      var token = lowered(folded(word));
      if (stopwords.contains(token)) {
        return;
      }
      if (stemming != null) {
        stemming.setCurrent(token);
        stemming.stem();
        token = stemming.getCurrent();
      }
      if (!token.isEmpty()) {
        tokens.take(token);
      }
    }
  }
}
