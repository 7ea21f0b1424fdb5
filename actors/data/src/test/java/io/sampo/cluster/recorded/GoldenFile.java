package io.sampo.cluster.recorded;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.data.remote.codec.ReadRequest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Array;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A golden file of messages as released builds encode them. Each line has the encoded message (JSON
 * or Base64), a tab, and its values without Java names. Released lines never change; new variants
 * are appended.
 *
 * @param name the name of the resource file, in this package
 * @param write the encoder under test
 * @param read the decoder under test
 */
public record GoldenFile<T>(
    String name, Class<T> type, Function<T, byte[]> write, Function<byte[], T> read) {

  /**
   * Asserts that the current code decodes the recorded values and encodes the same bytes, and that
   * every variant is recorded.
   */
  public void check() {
    var missing = new HashSet<>(TypeVariants.in(type));
    for (var line : lines(name)) {
      var parts = line.split("\t", -1);
      var value = read.apply(bytes(parts[0]));
      assertThat(released(shown(value, missing))).as(line).isEqualTo(released(parts[1]));
      assertThat(text(write.apply(value)))
          .isEqualTo(parts[0])
          .as("a kind that travels by the name of its class")
          .doesNotContain("$");
    }
    assertThat(missing)
        .as(() -> "not in %s.txt; their lines are among these:%n%s".formatted(name, samples()))
        .isEmpty();
  }

  /**
   * Strips trailing null, zero, false and empty record components, which may have been added since
   * the release.
   */
  private static String released(String shown) {
    var emptied = shown.replace("(false)", "()");
    return emptied.replaceAll(
        "(?: null| 0| false| \\(null\\)| \\(0 (?:0 )?\\(\\)(?: null)?(?: 0)*\\)| \\(\\)| \\(\\(\\)\\))+\\)",
        ")");
  }

  /** Returns the lines of a golden file, or an empty list if it does not exist. */
  public static List<String> lines(String name) {
    try (var file = GoldenFile.class.getResourceAsStream(name + ".txt")) {
      return file == null ? List.of() : new String(file.readAllBytes(), UTF_8).lines().toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Generates golden-file lines that cover every variant of the message type. */
  String samples() {
    var lines = new StringBuilder();
    for (var value : SampleValues.of(type)) {
      lines
          .append(text(write.apply(value)))
          .append('\t')
          .append(shown(value, new HashSet<>()))
          .append('\n');
    }
    return lines.toString();
  }

  private static String text(byte[] bytes) {
    return bytes.length > 0 && bytes[0] == '{'
        ? new String(bytes, UTF_8)
        : Base64.getEncoder().encodeToString(bytes);
  }

  private static byte[] bytes(String text) {
    return text.startsWith("{") ? text.getBytes(UTF_8) : Base64.getDecoder().decode(text);
  }

  /**
   * Formats a value without Java names, and removes the variants that it contains from {@code
   * missing}.
   */
  private static String shown(@Nullable Object value, Set<Object> missing) {
    if (value != null) {
      missing.remove(value instanceof Enum<?> ? value : value.getClass());
    }
    var parts = new StringJoiner(" ", "(", ")");
    switch (value) {
      case ReadRequest.Read(var read) -> {
        return shown(read, missing); // it travels without its wrapper
      }
      case Record some ->
          Arrays.stream(some.getClass().getRecordComponents())
              .filter(part -> !TypeVariants.isDerived(part))
              .forEach(part -> parts.add(shown(part(some, part), missing)));
      case Collection<?> some -> some.forEach(each -> parts.add(shown(each, missing)));
      case Map<?, ?> some ->
          some.forEach((key, each) -> parts.add(shown(key, missing)).add(shown(each, missing)));
      case Optional<?> some -> some.ifPresent(each -> parts.add(shown(each, missing)));
      case Object some when some.getClass().isArray() -> {
        for (int i = 0; i < Array.getLength(some); i++) {
          parts.add(String.valueOf(Array.get(some, i)));
        }
      }
      case null, default -> {
        return String.valueOf(value);
      }
    }
    return parts.toString();
  }

  private static @Nullable Object part(Record of, RecordComponent part) {
    try {
      var accessor = part.getAccessor();
      accessor.setAccessible(true);
      return accessor.invoke(of);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }
}
