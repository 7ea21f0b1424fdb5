package io.sampo.cluster.standby;

import io.sampo.runtime.http.LenientUrlParser;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The commands that resolve a {@link Difference}, with names that are safe to paste. */
final class Remedies {
  private static final Pattern PLAIN = Pattern.compile("\\w[\\w.-]*");
  private static final int MAX_NAMES = 10;

  private Remedies() {}

  /**
   * Returns a {@code sampo follow} command. It lists all followed names, because the command
   * replaces the present ones.
   */
  static String follow(String remote, List<String> names, String... options) {
    var words = Stream.concat(Stream.of(remote), names.stream()).map(Remedies::word);
    var operands = names.size() > MAX_NAMES ? Stream.of(word(remote), "COLLECTION...") : words;
    var all =
        names.stream().anyMatch(name -> name.startsWith("-"))
            ? Stream.concat(Stream.concat(Stream.of(options), Stream.of("--")), operands)
            : Stream.concat(operands, Stream.of(options));
    return all.collect(Collectors.joining(" ", "`sampo follow ", "`"));
  }

  static String deleteCollection(String name) {
    return "Delete it here with `DELETE %s`; `sampo fork` keeps its points under another name"
        .formatted(path(name));
  }

  static String deleteAlias() {
    return "Delete or rename the alias here with `POST /collections/aliases`";
  }

  static String overwrite(String collection) {
    return "Copy the source's points with `POST %s/standby/overwrite`; `sampo export` saves the present ones"
        .formatted(path(collection));
  }

  private static String path(String collection) {
    return "/collections/" + LenientUrlParser.encodeSegment(collection);
  }

  private static String word(String name) {
    return PLAIN.matcher(name).matches() ? name : "'" + name.replace("'", "'\\''") + "'";
  }
}
