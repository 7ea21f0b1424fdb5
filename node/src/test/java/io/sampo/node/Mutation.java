package io.sampo.node;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.HexFormat;
import java.util.List;
import java.util.random.RandomGenerator;

/** An edit that replaces some bytes of a file. Each character of its texts is one byte. */
record Mutation(int offset, String removed, String inserted) {
  /** Syntax of the text formats, and extreme integers in fixed and variable lengths. */
  private static final List<String> TOKENS =
      List.of(
          "\"",
          "'",
          "\\",
          ",",
          "\t",
          "\n",
          "\r",
          "[",
          "]",
          "{",
          "}",
          "/*",
          "-",
          "0",
          "9",
          "e999",
          "999999999",
          "[".repeat(3000),
          "\0",
          "\1",
          "\177",
          "\200",
          "\377",
          "\377\377\377\177",
          "\376\377\377\377\7",
          "\0\0\0\200",
          "\377".repeat(8));

  private static final int MAX_RUN_BYTES = 64;

  static Mutation draw(String file, int offset, RandomGenerator random) {
    var token = TOKENS.get(random.nextInt(TOKENS.size()));
    var old = slice(file, offset, 1);
    var run = slice(file, offset, 1 + random.nextInt(MAX_RUN_BYTES));
    return switch (random.nextInt(13)) {
      case 0 -> new Mutation(offset, file.substring(offset), "");
      case 1 -> new Mutation(offset, run, "");
      case 2 -> new Mutation(offset, "", run);
      case 3 -> new Mutation(offset, run, "\0".repeat(run.length()));
      case 4 -> new Mutation(offset, "", token);
      case 5 -> new Mutation(offset, old, token);
      case 6, 7 -> new Mutation(offset, slice(file, offset, token.length()), token);
      // A number grows, but what follows the run keeps its place.
      case 8 -> new Mutation(offset, run, slice(token + run.substring(1), 0, run.length()));
      case 9 -> new Mutation(offset, old, Character.toString(random.nextInt(256)));
      default ->
          new Mutation(offset, old, Character.toString(old.charAt(0) ^ (1 << random.nextInt(8))));
    };
  }

  private static String slice(String file, int offset, int length) {
    return file.substring(offset, Math.min(file.length(), offset + length));
  }

  byte[] apply(String file) {
    return new StringBuilder(file).replace(offset, end(), inserted).toString().getBytes(ISO_8859_1);
  }

  int end() {
    return offset + removed.length();
  }

  /** Returns the number of lines of the old and the new file that differ. */
  long lines() {
    return 1 + (removed + inserted).chars().filter(c -> c == '\n' || c == '\r').count();
  }

  @Override
  public String toString() {
    var start = HexFormat.of().formatHex(slice(inserted, 0, 16).getBytes(ISO_8859_1));
    return "%s bytes at %s replaced by %s (%s)"
        .formatted(removed.length(), offset, inserted.length(), start);
  }
}
