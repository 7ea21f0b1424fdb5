package io.sampo.node.cli.rows;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.Reader;
import java.util.HashMap;
import org.jspecify.annotations.Nullable;

/** Reads one JSON object per line. An invalid line does not affect the others. */
final class JsonLinesReader implements RowReader {
  private final Row.Origin origin;
  private final RowLimitReader text;
  private final BufferedReader lines;
  private long number;

  JsonLinesReader(String file, Reader in) {
    origin = Row.Origin.typed(file, "line");
    text = new RowLimitReader(in);
    lines = new BufferedReader(text);
  }

  @Override
  public @Nullable Row next() throws IOException {
    for (var line = nextLine(); line != null; line = nextLine()) {
      if (!line.isEmpty() && !line.startsWith("//")) {
        try {
          return row(
              origin,
              number,
              JsonValues.parse(line.endsWith(",") ? line.substring(0, line.length() - 1) : line));
        } catch (BadValueException e) {
          return row(origin, number, line).withFault(null, e.getMessage());
        }
      }
    }
    return null;
  }

  private @Nullable String nextLine() throws IOException {
    text.startRow();
    number++;
    var line = lines.readLine();
    // Files that were joined with cat have a byte order mark at each joint.
    return line == null ? null : (line.startsWith("\uFEFF") ? line.substring(1) : line).strip();
  }

  /** Returns the row of a JSON value, which has a fault unless it is an object. */
  static Row row(Row.Origin origin, long number, @Nullable Object value) {
    var members = JsonValues.asObject(value);
    if (members != null) {
      return TextDecoder.check(new Row(origin, number, members, null));
    }
    var raw = new HashMap<String, @Nullable Object>();
    raw.put("value", value);
    return new Row(
        origin,
        number,
        raw,
        new Row.Fault(null, JsonValues.quote(value) + " is not a JSON object"));
  }

  @Override
  public void close() throws IOException {
    lines.close();
  }
}
