package io.sampo.storage.text;

import java.util.function.IntPredicate;
import java.util.regex.Pattern;

/** The {@code word} and {@code whitespace} tokenizers. */
final class WordTokenizer {
  private static final Pattern BLANKS = Pattern.compile("\\p{IsWhite_Space}+");

  private WordTokenizer() {}

  /** Receives the words of a text in order. */
  interface Sink {
    void take(String word);
  }

  /** Returns true if a character is a letter or digit in any script. */
  static boolean isPart(int character) {
    return Character.isAlphabetic(character)
        || switch (Character.getType(character)) {
          case Character.DECIMAL_DIGIT_NUMBER, Character.LETTER_NUMBER, Character.OTHER_NUMBER ->
              true;
          default -> false;
        };
  }

  /** Splits at every character that is neither a letter nor a digit. */
  static void cut(String text, Sink words) {
    cut(text, WordTokenizer::isPart, words);
  }

  /** Emits each run of characters that pass the test. */
  static void cut(String text, IntPredicate isPart, Sink words) {
    int start = -1;
    for (int at = 0; at < text.length(); ) {
      int character = text.codePointAt(at);
      if (isPart.test(character)) {
        start = start < 0 ? at : start;
      } else if (start >= 0) {
        words.take(text.substring(start, at));
        start = -1;
      }
      at += Character.charCount(character);
    }
    if (start >= 0) {
      words.take(text.substring(start));
    }
  }

  /** Splits at Unicode whitespace. */
  static void cutAtBlanks(String text, Sink words) {
    for (var word : BLANKS.split(text)) {
      if (!word.isEmpty()) {
        words.take(word);
      }
    }
  }
}
