package io.sampo.node.cli.load;

import java.text.Normalizer;
import java.util.Collection;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/** Compares the names of columns, and recognizes those that suggest vectors. */
final class ColumnNames {
  private static final String WORD = "(?i:vectors?|embeddings?|emb|vec)";
  private static final Pattern HAS_WORD = Pattern.compile("(.*[\\W_])?" + WORD + "([\\W_].*)?");
  private static final Pattern ONLY_WORD = Pattern.compile("_?" + WORD);

  /** Matches a name whose last word means a vector, also in camel case, as in contentVector. */
  private static final Pattern LAST_WORD =
      Pattern.compile("(.*[\\W_])?" + WORD + "|.*[a-z](Vectors?|Embeddings?)");

  private ColumnNames() {}

  /** Returns the same text for names that differ only in case, spaces, hyphens and underscores. */
  static String simplify(String name) {
    return Normalizer.normalize(name, Normalizer.Form.NFKC)
        .toLowerCase(Locale.ROOT)
        .replaceAll("[\\s_-]", "");
  }

  /**
   * Returns the one among {@code names} that equals {@code name} when both are simplified, or empty
   * if there are none or several.
   */
  static Optional<String> findSimilar(String name, Collection<String> names) {
    var simple = simplify(name);
    var similar = names.stream().filter(other -> simplify(other).equals(simple)).toList();
    return similar.size() == 1 ? Optional.of(similar.getFirst()) : Optional.empty();
  }

  /**
   * Returns true if any word of a name means a vector. That is a weak sign: it holds for {@code
   * embedding_v2}, but also for {@code embedding_model}.
   */
  static boolean mentionsVector(String name) {
    return HAS_WORD.matcher(name).matches() || endsWithVector(name);
  }

  /**
   * Returns true if a name's last word means a vector. That holds for {@code title_vector}, but
   * also for {@code attack_vector}.
   */
  static boolean endsWithVector(String name) {
    return LAST_WORD.matcher(name).matches();
  }

  /** Returns true if the whole name means a vector, as {@code embedding} does. */
  static boolean isJustVector(String name) {
    return ONLY_WORD.matcher(name).matches();
  }
}
