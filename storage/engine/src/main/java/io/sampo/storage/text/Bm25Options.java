package io.sampo.storage.text;

import io.sampo.storage.model.RejectedException;
import io.sampo.storage.schema.FieldSchema.Stemmer;
import io.sampo.storage.schema.FieldSchema.Stopwords;
import io.sampo.storage.schema.FieldSchema.TextParams;
import io.sampo.storage.schema.FieldSchema.Tokenizer;
import io.sampo.storage.schema.TextIndexLanguages;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Parses a client's BM25 options from their JSON values. */
record Bm25Options(Map<String, @Nullable Object> options) {
  private static final String ENGLISH = "english";
  private static final String SNOWBALL = "snowball";

  Bm25 read() {
    var language = language();
    var params =
        new TextParams(
            tokenizer(),
            whole("min_token_len"),
            whole("max_token_len"),
            option("lowercase", Boolean.class),
            option("ascii_folding", Boolean.class),
            null,
            stopwords(language),
            stemmer(language),
            null);
    return new Bm25(
        new TextAnalyzer(params), number("k", 1.2), number("b", 0.75), number("avg_len", 256));
  }

  /** Returns the language, English by default. An unknown one has no stopwords or stemmer. */
  private String language() {
    var name = option("language", String.class);
    return name == null ? ENGLISH : name.toLowerCase(Locale.ROOT);
  }

  private @Nullable Tokenizer tokenizer() {
    var name = option("tokenizer", String.class);
    return name == null
        ? null
        : Arrays.stream(Tokenizer.values())
            .filter(tokenizer -> tokenizer.name().equalsIgnoreCase(name))
            .findFirst()
            .orElseThrow(() -> invalidOption("tokenizer"));
  }

  private Stopwords stopwords(String language) {
    return switch (options.get("stopwords")) {
      case null ->
          new Stopwords(true, names(List.of(language), TextIndexLanguages.STOPWORDS), List.of());
      case String name ->
          new Stopwords(true, names(List.of(name), TextIndexLanguages.STOPWORDS), List.of());
      case Map<?, ?> set ->
          new Stopwords(
              false,
              names(words(set.get("languages")), TextIndexLanguages.STOPWORDS),
              words(set.get("custom")));
      default -> throw invalidOption("stopwords");
    };
  }

  private @Nullable Stemmer stemmer(String language) {
    var wanted =
        switch (options.get("stemmer")) {
          case null -> language;
          case Map<?, ?> stemmer when stemmer.get("language") instanceof String name -> name;
          case Map<?, ?> _ -> "";
          default -> throw invalidOption("stemmer");
        };
    return names(List.of(wanted), TextIndexLanguages.SNOWBALL).stream()
        .findFirst()
        .map(name -> new Stemmer(SNOWBALL, name))
        .orElse(null);
  }

  private static List<String> names(List<String> given, Map<String, String> known) {
    return given.stream()
        .map(name -> name.toLowerCase(Locale.ROOT))
        .filter(known::containsKey)
        .map(known::get)
        .toList();
  }

  private static List<String> words(@Nullable Object list) {
    return list instanceof List<?> words ? words.stream().map(String::valueOf).toList() : List.of();
  }

  private double number(String name, double otherwise) {
    var number = option(name, Number.class);
    return number == null ? otherwise : number.doubleValue();
  }

  private @Nullable Long whole(String name) {
    var number = option(name, Number.class);
    return number == null ? null : number.longValue();
  }

  private <T> @Nullable T option(String name, Class<T> type) {
    var value = options.get(name);
    if (value != null && !type.isInstance(value)) {
      throw invalidOption(name);
    }
    return type.cast(value);
  }

  private RejectedException invalidOption(String name) {
    return RejectedException.badInput("BM25 " + name + " cannot be " + options.get(name));
  }
}
