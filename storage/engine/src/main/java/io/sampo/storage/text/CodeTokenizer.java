package io.sampo.storage.text;

import java.util.ArrayList;
import java.util.List;

/**
 * The {@code code} tokenizer. It splits identifiers into parts, so that camelCase and snake_case
 * spellings match each other.
 */
final class CodeTokenizer {
  private CodeTokenizer() {}

  /** Receives the tokens of a document. */
  interface Document {
    /**
     * Receives one token of the source code tokenizer.
     *
     * @param isPart false for the whole camelCase word, which is emitted after its parts
     */
    void take(String word, boolean isPart);
  }

  static void query(String text, WordTokenizer.Sink words) {
    identifiers(
        text, identifier -> words(identifier).forEach(word -> parts(word).forEach(words::take)));
  }

  static void document(String text, Document document) {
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
    int start = -1;
    for (int at = 0; at <= text.length(); ) {
      int character = at < text.length() ? text.codePointAt(at) : ' ';
      if (character == '_' || WordTokenizer.isPart(character)) {
        start = start < 0 ? at : start;
      } else if (start >= 0) {
        identifiers.take(text.substring(start, at));
        start = -1;
      }
      at += Character.charCount(character);
    }
  }

  /** Splits an identifier at underscores. A number stays whole, without its underscores. */
  private static List<String> words(String identifier) {
    if (Character.isDigit(identifier.codePointAt(0))) {
      return List.of(identifier.replace("_", ""));
    }
    var words = new ArrayList<String>();
    for (var word : identifier.split("_+", -1)) {
      if (!word.isEmpty()) {
        words.add(word);
      }
    }
    return words;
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
