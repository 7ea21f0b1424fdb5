package io.sampo.fault.operator;

import com.google.errorprone.annotations.FormatMethod;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.apache.commons.io.function.Uncheck;

/** The file that lists what the operator did, with times that match the peers' logs. */
record Journal(Path file) {
  @FormatMethod
  void note(String format, Object... arguments) {
    var line = Instant.now().truncatedTo(ChronoUnit.MILLIS) + " " + format.formatted(arguments);
    Uncheck.run(() ->
        Files.writeString(file, line + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND));
  }
}
