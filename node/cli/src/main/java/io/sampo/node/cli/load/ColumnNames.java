package io.sampo.node.cli.load;

import java.text.Normalizer;
import java.util.Collection;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/** What the name of a column tells. */
final class ColumnNames {
  private static final String WORD = "(?i:vectors?|embeddings?|emb|vec)";
  private static final Pattern HAS_WORD = Pattern.compile("(.*[\\W_])?" + WORD + "([\\W_].*)?");
  private static final Pattern ONLY_WORD = Pattern.compile("_?" + WORD);

  /** Also matches camel case, as in contentVector. */
  private static final Pattern LAST_WORD =
      Pattern.compile("(.*[\\W_])?" + WORD + "|.*[a-z](Vectors?|Embeddings?)");

  private ColumnNames() {}

  /** Returns the same text for names that differ only in case, spaces, hyphens and underscores. */
  static String simplify(String name) {
    return Normalizer.normalize(name, Normalizer.Form.NFKC)
        .toLowerCase(Locale.ROOT)
        .replaceAll("[\\s_-]", "");
  }

  /** Returns the only one of the names that is spelled like this one. */
  static Optional<String> findSimilar(String name, Collection<String> names) {
    var simple = simplify(name);
    var similar = names.stream().filter(other -> simplify(other).equals(simple)).toList();
    return similar.size() == 1 ? Optional.of(similar.getFirst()) : Optional.empty();
  }

  /** Matches {@code embedding_v2}, but also {@code embedding_model}. */
  static boolean mentionsVector(String name) {
    return HAS_WORD.matcher(name).matches() || endsWithVector(name);
  }

  /** Matches {@code title_vector}, but also {@code attack_vector}. */
  static boolean endsWithVector(String name) {
    return LAST_WORD.matcher(name).matches();
  }

  /** Matches {@code embedding}. */
  static boolean isJustVector(String name) {
    return ONLY_WORD.matcher(name).matches();
  }
}
