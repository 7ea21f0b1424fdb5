package io.sampo.storage.text;

import com.ibm.icu.lang.UScript;
import com.ibm.icu.text.BreakIterator;
import com.ibm.icu.util.ULocale;
import java.text.Normalizer;
import java.util.function.ObjIntConsumer;

/**
 * The {@code multilingual} tokenizer. It splits a text at separators and where the script changes,
 * splits scripts without spaces by ICU's dictionaries, and normalizes each word with {@link
 * WordNormalizer}. As in Qdrant, a word without any letter is not a token.
 */
final class MultilingualTokenizer {
  /**
   * Increment this whenever the terms of a text index change, so that stored indexes are rebuilt.
   * Stored BM25 vectors cannot be rebuilt, so the words of {@link #cut} must stay the same.
   */
  static final int VERSION = 3;

  private static final int ZERO_WIDTH_JOINER = 0x200D;

  /** Alef, plain or with hamza, madda or wasla: the first letter of the Arabic article. */
  private static final String ALEFS = "\u0627\u0623\u0625\u0622\u0671";

  private static final char LAM = '\u0644';

  private MultilingualTokenizer() {}

  static void cut(String text, WordTokenizer.Sink words) {
    runs(text, (run, script) -> split(run, script, word -> normalize(word, script, words)));
  }

  /** Emits each run, a stretch of one script without separators, with its {@link UScript} code. */
  static void runs(String text, ObjIntConsumer<String> runs) {
    int start = 0;
    int script = UScript.COMMON;
    for (int at = 0; at < text.length(); ) {
      int character = text.codePointAt(at);
      int next = at + Character.charCount(character);
      if (isPart(character)) {
        int own = script(character);
        if (own != UScript.COMMON && own != script) {
          if (script != UScript.COMMON) {
            runs.accept(text.substring(start, at), script);
            start = at;
          }
          script = own;
        }
      } else {
        runs.accept(text.substring(start, at), script);
        start = next;
        script = UScript.COMMON;
      }
      at = next;
    }
    runs.accept(text.substring(start), script);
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
  static int script(int character) {
    int script = UScript.getScript(character);
    return switch (script) {
      case UScript.INHERITED -> UScript.COMMON;
      case UScript.HIRAGANA, UScript.KATAKANA -> UScript.HAN;
      default -> script;
    };
  }

  /** Splits a run into words, which are not normalized yet. */
  static void split(String run, int script, WordTokenizer.Sink words) {
    switch (script) {
      case UScript.HAN, UScript.THAI, UScript.LAO, UScript.KHMER, UScript.MYANMAR ->
          cutByDictionary(run, words);
      case UScript.ARABIC -> cutArticle(run, words);
      default -> words.take(run);
    }
  }

  /** Emits a word's normal form, unless it has no letter. */
  static void normalize(String word, int script, WordTokenizer.Sink tokens) {
    var token = WordNormalizer.normalize(word, script);
    if (hasLetter(token)) {
      tokens.take(token);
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
