package io.sampo.storage.text;

import com.ibm.icu.lang.UScript;
import com.ibm.icu.text.BreakIterator;
import com.ibm.icu.util.ULocale;
import java.text.Normalizer;

/**
 * The {@code multilingual} tokenizer. It splits a text at separators and where the script changes,
 * splits scripts without spaces by ICU's dictionaries, and normalizes each word with {@link
 * WordNormalizer}. As in Qdrant, a word without any letter is not a token.
 */
final class MultilingualTokenizer {
  /** Increment this whenever the tokens change, so that stored indexes are rebuilt. */
  static final int VERSION = 2;

  private static final int ZERO_WIDTH_JOINER = 0x200D;

  /** Alef, plain or with hamza, madda or wasla: the first letter of the Arabic article. */
  private static final String ALEFS = "\u0627\u0623\u0625\u0622\u0671";

  private static final char LAM = '\u0644';

  private MultilingualTokenizer() {}

  static void cut(String text, WordTokenizer.Sink words) {
    int start = 0;
    int script = UScript.COMMON;
    for (int at = 0; at < text.length(); ) {
      int character = text.codePointAt(at);
      int next = at + Character.charCount(character);
      if (isPart(character)) {
        int own = script(character);
        if (own != UScript.COMMON && own != script) {
          if (script != UScript.COMMON) {
            cutRun(text.substring(start, at), script, words);
            start = at;
          }
          script = own;
        }
      } else {
        cutRun(text.substring(start, at), script, words);
        start = next;
        script = UScript.COMMON;
      }
      at = next;
    }
    cutRun(text.substring(start), script, words);
  }

  /** Returns true for letters, digits, marks, and letter-like symbols such as the numero sign. */
  private static boolean isPart(int character) {
    return WordTokenizer.isPart(character)
        || switch (Character.getType(character)) {
          case Character.NON_SPACING_MARK, Character.COMBINING_SPACING_MARK -> true;
          case Character.OTHER_SYMBOL ->
              hasLetter(Normalizer.normalize(Character.toString(character), Normalizer.Form.NFKD));
          default -> character == ZERO_WIDTH_JOINER;
        };
  }

  /**
   * Returns a character's Unicode script, or {@code COMMON} if the character can be part of a word
   * in any script. Hiragana and Katakana count as Han.
   */
  private static int script(int character) {
    int script = UScript.getScript(character);
    return switch (script) {
      case UScript.INHERITED -> UScript.COMMON;
      case UScript.HIRAGANA, UScript.KATAKANA -> UScript.HAN;
      default -> script;
    };
  }

  /** Splits a run of text into words. The run is in a single script and contains no separators. */
  private static void cutRun(String run, int script, WordTokenizer.Sink words) {
    WordTokenizer.Sink normalized =
        word -> {
          var token = WordNormalizer.normalize(word, script);
          if (hasLetter(token)) {
            words.take(token);
          }
        };
    switch (script) {
      case UScript.HAN, UScript.THAI, UScript.LAO, UScript.KHMER, UScript.MYANMAR ->
          cutByDictionary(run, normalized);
      case UScript.ARABIC -> cutArticle(run, normalized);
      default -> normalized.take(run);
    }
  }

  private static void cutByDictionary(String run, WordTokenizer.Sink words) {
    var breaks = BreakIterator.getWordInstance(ULocale.ROOT);
    breaks.setText(run);
    int start = breaks.first();
    for (int end = breaks.next(); end != BreakIterator.DONE; end = breaks.next()) {
      words.take(run.substring(start, end));
      start = end;
    }
  }

  private static void cutArticle(String word, WordTokenizer.Sink words) {
    if (word.length() > 2 && ALEFS.indexOf(word.charAt(0)) >= 0 && word.charAt(1) == LAM) {
      words.take(word.substring(0, 2));
      words.take(word.substring(2));
    } else {
      words.take(word);
    }
  }

  private static boolean hasLetter(String word) {
    return word.codePoints().anyMatch(Character::isAlphabetic);
  }
}
