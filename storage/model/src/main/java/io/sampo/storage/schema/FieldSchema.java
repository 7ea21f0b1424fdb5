package io.sampo.storage.schema;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The type and parameters of a payload index.
 *
 * @param withParams true if the client gave a parameter object, which responses then include
 * @param params the parameters; only those that apply to the type are set
 */
public record FieldSchema(FieldType type, boolean withParams, Params params) {

  /** Returns the text analysis parameters, all unset if none were given. */
  public TextParams text() {
    return params.text() == null ? TextParams.UNSET : params.text();
  }

  public enum FieldType {
    KEYWORD,
    INTEGER,
    FLOAT,
    GEO,
    TEXT,
    BOOL,
    DATETIME,
    UUID
  }

  public static FieldSchema of(FieldType type) {
    return new FieldSchema(type, false, Params.UNSET);
  }

  /**
   * Returns the schema of a payload index that indexes each element of an array separately.
   *
   * @param nested the array's path, or empty for an ordinary index
   */
  public static FieldSchema of(FieldType type, String nested) {
    return nested.isEmpty() ? of(type) : new FieldSchema(type, true, Params.UNSET.within(nested));
  }

  /**
   * The union of all index types' parameters; {@code null} means unset.
   *
   * @param nested path of an array, ending in {@code []}, whose elements are indexed separately
   */
  public record Params(
      @Nullable Boolean onDisk,
      @Nullable Memory memory,
      @Nullable Boolean enableHnsw,
      @Nullable Boolean isTenant,
      @Nullable Boolean prefix,
      @Nullable Boolean lookup,
      @Nullable Boolean range,
      @Nullable Boolean isPrincipal,
      @Nullable TextParams text,
      @Nullable String nested) {
    public static final Params UNSET =
        new Params(null, null, null, null, null, null, null, null, null, null);

    /**
     * Returns a copy that indexes each element of the array at this path separately. A null path
     * gives an ordinary index.
     */
    public Params within(@Nullable String array) {
      return new Params(
          onDisk, memory, enableHnsw, isTenant, prefix, lookup, range, isPrincipal, text, array);
    }
  }

  /** A text index's analyzer settings; {@code scoring} stores term frequencies for BM25. */
  public record TextParams(
      @Nullable Tokenizer tokenizer,
      @Nullable Long minTokenLen,
      @Nullable Long maxTokenLen,
      @Nullable Boolean lowercase,
      @Nullable Boolean asciiFolding,
      @Nullable Boolean phraseMatching,
      @Nullable Stopwords stopwords,
      @Nullable Stemmer stemmer,
      @Nullable Boolean scoring) {
    public static final TextParams UNSET =
        new TextParams(null, null, null, null, null, null, null, null, null);

    /** Returns true if BM25 scoring is on. Not named like a getter, so serializers skip it. */
    public boolean ranks() {
      return Objects.equals(scoring, true);
    }
  }

  /** Words excluded from the index; {@code shortForm} means the client gave only a language. */
  public record Stopwords(boolean shortForm, List<String> languages, List<String> custom) {
    public Stopwords {
      languages = List.copyOf(languages);
      custom = List.copyOf(custom);
    }
  }

  /** A stemmer setting: {@code snowball} with a language, or {@code none}. */
  public record Stemmer(String type, @Nullable String language) {}

  public enum Tokenizer {
    PREFIX,
    WHITESPACE,
    WORD,
    MULTILINGUAL,
    CODE
  }
}
