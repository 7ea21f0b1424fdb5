package io.sampo.node.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.node.cli.admin.PayloadKey;
import io.sampo.node.cli.terminal.TerminalTextFormatter;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The searched text of hits, as a table shows it. The server does not tell what matched, so this
 * looks for the query's words, without the endings that a stemmer may have removed.
 *
 * @param words the longest first, since that is probably the rarest
 */
record MatchedText(List<PayloadKey> keys, List<Pattern> words) {
  private static final int MIN_STEM_CHARS = 4;
  private static final int MAX_ENDING_CHARS = 3;

  static MatchedText of(List<PayloadKey> keys, String query) {
    var words =
        Stream.of(query.split("(?U)\\W+"))
            .filter(word -> !word.isEmpty())
            .sorted(Comparator.comparingInt(String::length).reversed())
            .map(word ->
                word.substring(
                    0,
                    Math.min(
                        word.length(), Math.max(MIN_STEM_CHARS, word.length() - MAX_ENDING_CHARS))))
            .map(stem -> Pattern.compile("(?iu)(?<![a-z])" + Pattern.quote(stem)));
    return new MatchedText(keys, words.toList());
  }

  /** Returns the keys with dots between their levels. */
  List<String> names() {
    return keys.stream().map(key -> String.join(".", key.parts())).toList();
  }

  /** Joins the hit's texts: first that with the most words of the query, or else the longest. */
  String whole(JsonNode hit) {
    return keys.stream()
        .map(key -> HitTable.cell(key.find(hit.path("payload"))))
        .filter(text -> !text.isBlank())
        .sorted(
            Comparator.comparingLong((String text) -> matches(text).count())
                .thenComparingInt(String::length)
                .reversed())
        .collect(Collectors.joining(" | "));
  }

  /** Returns the part of the whole that fits the width, and has a word of the query. */
  String excerpt(JsonNode hit, int width) {
    var text = whole(hit);
    int match = matches(text).findFirst().orElse(0);
    if (TerminalTextFormatter.width(text) > width
        && TerminalTextFormatter.width(text.substring(0, match)) > width / 2) {
      int space = text.indexOf(' ', Math.max(0, match - width / 4), match);
      text = "..." + text.substring(space < 0 ? match : space + 1);
    }
    return TerminalTextFormatter.shorten(text, width);
  }

  /** Returns where each word that the text has begins. */
  private Stream<Integer> matches(String text) {
    return words.stream().map(word -> word.matcher(text)).filter(Matcher::find).map(Matcher::start);
  }
}
