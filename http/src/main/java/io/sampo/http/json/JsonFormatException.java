package io.sampo.http.json;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a body is not valid JSON or has the wrong structure. Readers add the JSON path as the
 * exception propagates. The stack trace is omitted, because parsing a union throws this exception
 * for each variant that does not match.
 */
public final class JsonFormatException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final String what;
  private final String path;

  public JsonFormatException(String what) {
    this(what, "");
  }

  private JsonFormatException(String what, String path) {
    super(null, null, false, false);
    this.what = what;
    this.path = path;
  }

  /** Runs the reader of a field, and prepends the field's name to the path of its error. */
  public static <T> T readMember(String name, Supplier<T> reader) {
    try {
      return reader.get();
    } catch (JsonFormatException e) {
      throw e.inMember(name);
    }
  }

  /** Returns a copy with the field name prepended to the path. */
  public JsonFormatException inMember(String name) {
    return in(name);
  }

  /** Returns a copy with the array index prepended to the path. */
  public JsonFormatException inElement(int index) {
    return in("[" + index + "]");
  }

  private JsonFormatException in(String step) {
    var joined = path.isEmpty() || path.startsWith("[") ? step + path : step + "." + path;
    return new JsonFormatException(what, joined);
  }

  @Override
  public @Nullable String getMessage() {
    return path.isEmpty() ? what : what + " at `" + path + "`";
  }

  /** Returns the error message, with the JSON path if it is known. */
  public String text() {
    return path.isEmpty() ? what : what + " at `" + path + "`";
  }
}
