package io.sampo.storage.io;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sampo.storage.hash.Crc32c;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * A small text file that is replaced as a whole. Its first line holds the checksum of the rest, so
 * that a shortened file cannot pass for one of an earlier release, which has no such line.
 */
public record CheckedFile(Disk disk, Path path) {
  private static final int HEADER_BYTES = header(new byte[0]).length();

  /** Returns the text, or empty without a file. Throws {@link StorageException} for damage. */
  public Optional<String> read() {
    return read(_ -> false);
  }

  /**
   * Like {@link #read()}, for a file that earlier releases wrote without a checksum.
   *
   * @param isOldForm tests whether the whole content is such a text
   */
  public Optional<String> read(Predicate<String> isOldForm) {
    if (!disk.exists(path)) {
      return Optional.empty();
    }
    var bytes = disk.read(path);
    var content = new String(bytes, UTF_8);
    var text = Arrays.copyOfRange(bytes, Math.min(HEADER_BYTES, bytes.length), bytes.length);
    if (content.startsWith(header(text))) {
      return Optional.of(content.substring(HEADER_BYTES));
    }
    if (isOldForm.test(content)) {
      return Optional.of(content);
    }
    throw StorageException.corrupt(path, 0, "its checksum does not match");
  }

  /** Atomically and durably replaces the text. */
  public void write(String text) {
    disk.replace(path, encode(text));
  }

  /** Returns the content of a file with this text. */
  public static byte[] encode(String text) {
    return (header(text.getBytes(UTF_8)) + text).getBytes(UTF_8);
  }

  private static String header(byte[] text) {
    return "crc32c " + HexFormat.of().toHexDigits(Crc32c.of(text)) + "\n";
  }
}
