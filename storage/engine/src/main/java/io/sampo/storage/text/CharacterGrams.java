package io.sampo.storage.text;

import com.ibm.icu.lang.UScript;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.List;

/**
 * The character n-grams of scripts in which spaces do not delimit words. A dictionary lacks some
 * words and splits others by their context, and Korean attaches particles to them. A text index
 * therefore also stores n-grams, by which it finds a word wherever a text has it. A character
 * includes its combining marks.
 */
final class CharacterGrams {
  /** Starts the term of each n-gram, so that it differs from a word with the same characters. */
  private static final String PREFIX = "#";

  /** Thai, the first script with n-grams, starts here. */
  private static final int FIRST_CHARACTER = 0x0E00;

  private CharacterGrams() {}

  /** Returns the length of a script's longest n-grams. Pairs of letters would be too common. */
  private static int maxLength(int script) {
    return switch (script) {
      case UScript.HAN, UScript.HANGUL -> 2;
      case UScript.THAI, UScript.LAO, UScript.KHMER, UScript.MYANMAR -> 3;
      default -> 0;
    };
  }

  static boolean covers(int script) {
    return maxLength(script) > 0;
  }

  static boolean occurIn(String text) {
    return text.codePoints()
        .anyMatch(character ->
            character >= FIRST_CHARACTER && covers(MultilingualTokenizer.script(character)));
  }

  /** Emits a run's n-grams from {@code minLength} on. Only single characters have a position. */
  static void emit(String run, int script, int minLength, TextAnalyzer.Document terms) {
    var normal = Normalizer.normalize(run, Normalizer.Form.NFKC);
    for (int length = minLength; length <= maxLength(script); length++) {
      boolean hasPosition = length == 1;
      slide(normal, length, gram -> terms.take(gram, hasPosition));
    }
  }

  /** Returns the longest n-grams of a word, which every text with that word has. */
  static List<String> spell(String word, int script) {
    var normal = Normalizer.normalize(word, Normalizer.Form.NFKC);
    var grams = new ArrayList<String>();
    for (int length = maxLength(script); length > 0 && grams.isEmpty(); length--) {
      slide(normal, length, grams::add);
    }
    return grams;
  }

  private static void slide(String text, int length, WordTokenizer.Sink grams) {
    int start = 0;
    for (int end = 0, count = 1; end < text.length(); count++) {
      end = next(text, end);
      if (count >= length) {
        grams.take(PREFIX + text.substring(start, end));
        start = next(text, start);
      }
    }
  }

  private static int next(String text, int start) {
    int end = start;
    do {
      end = text.offsetByCodePoints(end, 1);
    } while (end < text.length()
        && Character.getType(text.codePointAt(end)) == Character.NON_SPACING_MARK);
    return end;
  }
}
