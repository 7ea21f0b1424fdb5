package io.sampo.storage.io;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.sampo.storage.system.LibcFunction;
import java.io.SyncFailedException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.channels.ClosedChannelException;
import java.nio.charset.Charset;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What an error of the operating system says about a file. The JDK and LevelDB pass on only the
 * error's text, which depends on the C library and the locale, so that library supplies the texts.
 */
enum SystemError {
  /** ENOENT, EIO, ENOTDIR and EISDIR; on Linux also ENODATA, EBADMSG, EILSEQ and EUCLEAN. */
  LOST(LibcFunction.IS_LINUX ? Set.of(2, 5, 20, 21, 61, 74, 84, 117) : Set.of(2, 5, 20, 21)),
  /** ENOSPC and EDQUOT. */
  DISK_FULL(Set.of(28, LibcFunction.IS_LINUX ? 122 : 69)),
  /** ENAMETOOLONG. */
  NAME_TOO_LONG(Set.of(LibcFunction.IS_LINUX ? 36 : 63)),
  OTHER(Set.of());

  /** The highest error number of Linux, which has more than macOS. */
  private static final int MAX_NUMBER = 133;

  private static final int MAX_TEXT_BYTES = 1024;
  private static final Map<String, SystemError> BY_TEXT = readTexts();

  @SuppressWarnings("ImmutableEnumChecker") // Set.of is immutable
  private final Set<Integer> numbers;

  SystemError(Set<Integer> numbers) {
    this.numbers = numbers;
  }

  /** Finds the error among the causes of an exception. Returns empty if the OS has no part. */
  static Optional<SystemError> behind(@Nullable Throwable error) {
    return switch (error) {
      case null -> Optional.empty();
      case NoSuchFileException _, NotDirectoryException _ -> Optional.of(LOST);
      case FileSystemException call -> Optional.of(namedIn(call.getReason()).orElse(OTHER));
      case ClosedChannelException _, SyncFailedException _, OutOfMemoryError _ ->
          Optional.of(OTHER);
      case Throwable _ -> behind(error.getCause()).or(() -> namedIn(error.getMessage()));
    };
  }

  /** The longest text counts, because some contain others. */
  private static Optional<SystemError> namedIn(@Nullable String message) {
    return BY_TEXT.keySet().stream()
        .filter(String.valueOf(message)::contains)
        .max(Comparator.comparingInt(String::length))
        .map(BY_TEXT::get);
  }

  /** Starts with two English texts, for a platform on which Java cannot call the C library. */
  @SuppressWarnings("restricted") // strerror returns a text that ends with a zero
  private static Map<String, SystemError> readTexts() {
    var texts =
        new HashMap<>(Map.of("Input/output error", LOST, "No space left on device", DISK_FULL));
    var charset = Charset.forName(System.getProperty("native.encoding"), UTF_8);
    var strerror =
        LibcFunction.named(
            "strerror", FunctionDescriptor.of(ValueLayout.ADDRESS, ValueLayout.JAVA_INT));
    for (int number = 1; number <= MAX_NUMBER; number++) {
      if (strerror.call(number) instanceof MemorySegment text) {
        var bytes = text.reinterpret(MAX_TEXT_BYTES).getString(0, ISO_8859_1).getBytes(ISO_8859_1);
        texts.putIfAbsent(new String(bytes, charset), of(number));
      }
    }
    return texts;
  }

  private static SystemError of(int number) {
    for (var error : values()) {
      if (error.numbers.contains(number)) {
        return error;
      }
    }
    return OTHER;
  }
}
