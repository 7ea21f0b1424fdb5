package io.sampo.extreme;

import java.util.List;

/** Odd names for collections, aliases and vectors. */
final class Names {
  /** Valid collection names: other cases and scripts, names of the node's folders, long names. */
  static final List<String> COLLECTIONS =
      List.of(
          "books",
          "Books",
          "BOOKS",
          "caf\u00e9",
          "cafe\u0301",
          "日本語",
          "😀",
          "İ",
          "a b",
          "a.",
          "...",
          "-",
          "0",
          "%41",
          "a+b&c=d#e",
          "tmp",
          "backups",
          "CON",
          "a\nb",
          "x".repeat(199),
          "x".repeat(255),
          "語".repeat(85),
          "😀".repeat(120));

  private static final List<String> OTHERS =
      List.of("alias", "Alias", "ñ", "a\tb", "a'b", "$x", "y".repeat(200), "ü".repeat(100), "🙂");

  private Names() {}

  /** A name for anything but a collection; it never equals the name of one. */
  static String odd(Draw draw) {
    return draw.pick(OTHERS);
  }
}
