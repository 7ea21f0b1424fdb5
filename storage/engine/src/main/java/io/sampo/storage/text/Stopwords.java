package io.sampo.storage.text;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** The stopword lists by English language name, loaded on first use. */
final class Stopwords {
  private static final String FILE = "stopwords.txt";

  private Stopwords() {}

  private static final class Holder {
    private static final Map<String, Set<String>> WORDS = read();
  }

  /** Returns a language's stopwords, or an empty set if it has no list. */
  static Set<String> of(String language) {
    return Holder.WORDS.getOrDefault(language, Set.of());
  }

  private static Map<String, Set<String>> read() {
    var languages = new HashMap<String, Set<String>>();
    var words = new HashSet<String>();
    try (var in = Objects.requireNonNull(Stopwords.class.getResourceAsStream(FILE), FILE)) {
      for (var line : new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList()) {
        if (line.startsWith("[")) {
          words = new HashSet<>();
          languages.put(line.substring(1, line.length() - 1), words);
        } else if (!line.isEmpty() && !line.startsWith("#")) {
          words.addAll(Arrays.asList(line.split(" ", -1)));
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return languages;
  }
}
