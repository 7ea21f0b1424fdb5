package io.sampo.storage.text;

import com.ibm.icu.lang.UScript;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Finds the words in one run of a text condition, for a script with {@link CharacterGrams}. */
record RunQuery(TextAnalyzer analysis, String run, int script) {
  /** Chinese particles, pronouns and auxiliaries, which rarely form a word with a neighbor. */
  private static final String FUNCTION_WORDS = "的了是在有和与與或及吗嗎呢吧啊我你您他她它这這那也都就很把被想要能请請";

  List<QueryWord> words() {
    var parts = new ArrayList<String>();
    MultilingualTokenizer.split(run, script, parts::add);
    var words = new ArrayList<QueryWord>();
    for (int start = 0, end; start < parts.size(); start = end) {
      end = start + 1;
      while (end < parts.size() && isFragment(parts.get(start)) && isFragment(parts.get(end))) {
        end++;
      }
      add(parts.subList(start, end), words);
    }
    // If the length limits have dropped all parts, the run itself may be the word.
    if (words.isEmpty() && analysis.keeps(run) && !parts.stream().allMatch(this::isFiller)) {
      words.add(new QueryWord(List.of(), List.of(CharacterGrams.spell(run, script))));
    }
    return words;
  }

  /** The dictionary splits a Chinese word that it lacks into single characters, its fragments. */
  private boolean isFragment(String part) {
    return part.codePointCount(0, part.length()) == 1
        && UScript.getScript(part.codePointAt(0)) == UScript.HAN
        && !isFiller(part);
  }

  private boolean isFiller(String part) {
    return (part.length() == 1 && FUNCTION_WORDS.contains(part))
        || analysis.isStopword(WordNormalizer.normalize(part, script));
  }

  /** Adds a word of the dictionary, or adjacent fragments, of which any two may be the word. */
  private void add(List<String> parts, List<QueryWord> words) {
    var tokens = new ArrayList<String>();
    parts.forEach(part -> analysis.filter(part, script, tokens::add));
    var candidates =
        parts.size() == 1 && !tokens.isEmpty()
            ? parts.stream()
            : IntStream.range(1, parts.size())
                .mapToObj(i -> parts.get(i - 1) + parts.get(i))
                .filter(analysis::keeps);
    var spellings = candidates.map(word -> CharacterGrams.spell(word, script)).toList();
    if (!tokens.isEmpty() || !spellings.isEmpty()) {
      words.add(new QueryWord(tokens, spellings));
    }
  }
}
