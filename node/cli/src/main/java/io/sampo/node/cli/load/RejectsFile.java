package io.sampo.node.cli.load;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sampo.node.cli.failure.CommandFailure;
import io.sampo.node.cli.rows.JsonValues;
import io.sampo.node.cli.rows.Row;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.LinkedHashMap;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Collects the rows that were not loaded, as JSON Lines. */
final class RejectsFile implements AutoCloseable {
  private final Path path;
  private final OutputStream out;

  /** Creates the file, or empties it. */
  RejectsFile(Path path) {
    this.path = path;
    try {
      if (Files.isRegularFile(path)) {
        Files.write(path, new byte[0]);
      }
      out = Files.newOutputStream(path, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    } catch (IOException e) {
      throw failure(e);
    }
  }

  void add(Row row) {
    var fault = Objects.requireNonNull(row.fault());
    var entry = new LinkedHashMap<String, @Nullable Object>();
    entry.put("file", row.origin().file());
    entry.put(row.origin().unit(), row.number());
    entry.put("column", fault.column());
    entry.put("error", fault.reason());
    entry.put("data", row.values());
    try {
      out.write((JsonValues.toText(entry) + "\n").getBytes(UTF_8));
    } catch (IOException e) {
      throw failure(e);
    }
  }

  private CommandFailure failure(IOException cause) {
    return CommandFailure.ofFile(
        "Cannot write " + path, cause, "Name another file with --rejects.");
  }

  @Override
  public void close() {
    try {
      out.close();
    } catch (IOException e) {
      throw failure(e);
    }
  }
}
