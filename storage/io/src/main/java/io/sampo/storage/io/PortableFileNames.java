package io.sampo.storage.io;

import io.sampo.storage.hash.Sha256;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Derives file names from user-chosen names.
 *
 * <p>The JDK converts between strings and paths in the locale's charset, which is ASCII in most
 * containers. These methods use UTF-8 under every locale, by way of {@code file:} URIs, which carry
 * a path's bytes unchanged.
 */
public final class PortableFileNames {
  /** Maximum length of an unhashed name, which leaves room for suffixes within 255 bytes. */
  public static final int MAX_PLAIN_BYTES = 200;

  private static final int MAX_HINT_CHARS = 40;

  /**
   * Matches printable ASCII names that contain no uppercase letters and no characters that Windows
   * forbids. A name must not end in a dot or space, which Windows strips.
   */
  private static final Pattern PLAIN = Pattern.compile("[ -~&&[^A-Z<>:\"/\\\\|?*]]+(?<![. ])");

  private static final Pattern HASHED = Pattern.compile("[a-z0-9_-]*~[0-9a-f]{32}");

  private PortableFileNames() {}

  /**
   * Returns a directory name that is valid and unique on every file system, even those that ignore
   * case or normalize Unicode. A plain lowercase ASCII name is unchanged; any other becomes a
   * readable hint plus a hash, such as {@code b_cher~5a1f...}.
   */
  public static String portable(String name) {
    if (name.length() <= MAX_PLAIN_BYTES && PLAIN.matcher(name).matches() && !isHashed(name)) {
      return name;
    }
    var hint = new StringBuilder();
    name.chars()
        .limit(MAX_HINT_CHARS)
        .map(c -> c < 0x80 && (Character.isLetterOrDigit(c) || c == '-') ? c : '_')
        .forEach(c -> hint.append(Character.toLowerCase((char) c)));
    return hint + "~" + HexFormat.of().formatHex(Sha256.hash(name), 0, 16);
  }

  /** Returns true if the name looks like a hashed result of {@link #portable}. */
  public static boolean isHashed(String fileName) {
    return HASHED.matcher(fileName).matches();
  }

  /** Like {@link Path#resolve(String)}, with the name encoded in UTF-8. */
  public static Path resolve(Path folder, String name) {
    if (isAscii(name)) {
      return folder.resolve(name);
    }
    var path = name.startsWith("/") ? folder.resolve("/") : folder;
    for (var part : name.split("/", -1)) {
      path = isAscii(part) ? path.resolve(part) : path.resolve(encoded(part));
    }
    return path;
  }

  private static Path encoded(String name) {
    var escaped = HexFormat.of().withPrefix("%").formatHex(name.getBytes(StandardCharsets.UTF_8));
    return Objects.requireNonNull(Path.of(URI.create("file:///" + escaped)).getFileName());
  }

  /** Returns the last element of the path, decoded as UTF-8. */
  public static String name(Path file) {
    var name = String.valueOf(file.getFileName());
    if (isAscii(name)) {
      return name;
    }
    var path = file.toUri().getPath();
    int end = path.endsWith("/") ? path.length() - 1 : path.length();
    return path.substring(path.lastIndexOf('/', end - 1) + 1, end);
  }

  /** Returns the sorted entries of a directory. */
  public static List<Path> children(Path folder) {
    return FileCalls.get(folder, () -> list(folder, entries -> entries.sorted().toList()));
  }

  static <T> T list(Path folder, Function<Stream<Path>, T> reader) throws IOException {
    try (var entries = Files.list(folder)) {
      return reader.apply(entries);
    }
  }

  /** Returns true if two existing paths are the same file, as on case-insensitive file systems. */
  public static boolean isSameFile(Path one, Path other) {
    return FileCalls.get(one, () -> Files.isSameFile(one, other));
  }

  private static boolean isAscii(String text) {
    for (int at = 0; at < text.length(); at++) {
      if (text.charAt(at) >= 0x80) {
        return false;
      }
    }
    return true;
  }
}
