package io.sampo.storage.text;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The {@code code} tokenizer. It splits identifiers into parts, so that camelCase and snake_case
 * spellings match each other.
 */
final class CodeTokenizer {
  private CodeTokenizer() {}

  static void query(String text, WordTokenizer.Sink words) {
    identifiers(
        text, identifier -> words(identifier).forEach(word -> parts(word).forEach(words::take)));
  }

  /** Emits the parts of each camelCase word, and then the whole word, which has no position. */
  static void document(String text, TextAnalyzer.Document document) {
    identifiers(
        text,
        identifier ->
            words(identifier)
                .forEach(word -> {
                  var parts = parts(word);
                  parts.forEach(part -> document.take(part, true));
                  if (parts.size() > 1) {
                    document.take(word, false);
                  }
                }));
  }

  /** Emits each run of letters, digits and underscores. */
  private static void identifiers(String text, WordTokenizer.Sink identifiers) {
    WordTokenizer.cut(
        text, character -> character == '_' || WordTokenizer.isPart(character), identifiers);
  }

  /** Splits an identifier at underscores. A number stays whole, without its underscores. */
  private static List<String> words(String identifier) {
    if (Character.isDigit(identifier.codePointAt(0))) {
      return List.of(identifier.replace("_", ""));
    }
    return Stream.of(identifier.split("_+", -1)).filter(word -> !word.isEmpty()).toList();
  }

  /** Splits camelCase: {@code XMLHttpRequest2} becomes XML, Http, Request2. */
  private static List<String> parts(String word) {
    if (Character.isDigit(word.codePointAt(0))) {
      return List.of(word);
    }
    int[] characters = word.codePoints().toArray();
    var parts = new ArrayList<String>();
    int start = 0;
    for (int i = 1; i < characters.length; i++) {
      boolean afterCapital = Character.isUpperCase(characters[i - 1]);
      boolean endsRun = i + 1 < characters.length && Character.isLowerCase(characters[i + 1]);
      if (Character.isUpperCase(characters[i]) && (!afterCapital || endsRun)) {
        parts.add(new String(characters, start, i - start));
        start = i;
      }
    }
    parts.add(new String(characters, start, characters.length - start));
    return parts;
  }
}
