package io.sampo.storage.text;

import com.ibm.icu.lang.UScript;
import java.text.Normalizer;
import java.util.Locale;

/**
 * Normalizes a word in the same way as Qdrant's {@code multilingual} tokenizer. BM25 hashes the
 * result, so even the choice between composed and decomposed Unicode letters must match.
 */
final class WordNormalizer {
  private WordNormalizer() {}

  /**
   * Returns the normal form of a word, always in lower case regardless of the {@code lowercase}
   * option.
   *
   * @param script the word's {@link UScript} code
   */
  static String normalize(String word, int script) {
    if (word.chars().allMatch(character -> character < 0x80)) {
      return word.toLowerCase(Locale.ROOT);
    }
    // Qdrant leaves Japanese text composed.
    var form = script == UScript.HAN ? Normalizer.Form.NFKC : Normalizer.Form.NFKD;
    boolean dropsMarks = hasOptionalMarks(script);
    var normal = new StringBuilder(word.length());
    Normalizer.normalize(word, form)
        .toLowerCase(Locale.ROOT)
        .codePoints()
        .filter(character -> !dropsMarks || !isNonSpacingMark(character))
        .forEach(character -> appendVariant(character, normal));
    return normal.toString();
  }

  /**
   * Returns true if combining marks, such as accents, can be dropped in this script. In Cyrillic or
   * Hindi they cannot, because a mark makes a different letter.
   */
  private static boolean hasOptionalMarks(int script) {
    return switch (script) {
      case UScript.COMMON,
          UScript.LATIN,
          UScript.GREEK,
          UScript.HEBREW,
          UScript.ARABIC,
          UScript.THAI ->
          true;
      default -> false;
    };
  }

  private static boolean isNonSpacingMark(int character) {
    return Character.getType(character) == Character.NON_SPACING_MARK;
  }

  /** Folds the variants of letters for which Unicode has no decomposition. */
  private static void appendVariant(int character, StringBuilder normal) {
    switch (character) {
      case 'æ' -> normal.append("ae");
      case 'œ' -> normal.append("oe");
      case 'ς' -> normal.append('σ');
      case '\u0640' -> {} // tatweel only stretches a word
      case '\u0671' -> normal.append('\u0627'); // alef wasla to alef
      case '\u0649' -> normal.append('\u064A'); // alef maksura to yeh
      case '\u0629' -> normal.append('\u0647'); // teh marbuta to heh
      default -> normal.appendCodePoint(character);
    }
  }
}
