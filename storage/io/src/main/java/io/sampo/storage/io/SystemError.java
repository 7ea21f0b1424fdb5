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
import org.jspecify.annotations.Nullable;

/**
 * What an error of the operating system says about a file. The JDK and LevelDB pass on only the
 * error's text, which depends on the C library and the locale, so that library supplies the texts.
 */
enum SystemError {
  LOST,
  DISK_FULL,
  NAME_TOO_LONG,
  OTHER;

  private static final int MAX_NUMBER = 133; // that of Linux, which has more than macOS
  private static final int MAX_TEXT_BYTES = 1024;
  private static final Map<String, SystemError> BY_TEXT = readTexts();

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
    boolean isLinux = LibcFunction.IS_LINUX;
    return switch (number) {
      case 2, 5, 20, 21 -> LOST; // ENOENT, EIO, ENOTDIR, EISDIR
      case 61, 74, 84, 117 -> isLinux ? LOST : OTHER; // ENODATA, EBADMSG, EILSEQ, EUCLEAN
      case 28 -> DISK_FULL; // ENOSPC
      case 122 -> isLinux ? DISK_FULL : OTHER; // EDQUOT
      case 36 -> isLinux ? NAME_TOO_LONG : OTHER; // ENAMETOOLONG
      case 69 -> isLinux ? OTHER : DISK_FULL; // EDQUOT of macOS
      case 63 -> isLinux ? OTHER : NAME_TOO_LONG; // ENAMETOOLONG of macOS
      default -> OTHER;
    };
  }
}
