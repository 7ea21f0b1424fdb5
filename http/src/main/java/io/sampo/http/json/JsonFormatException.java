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
  private final boolean isDefinite;

  public JsonFormatException(String what) {
    this(what, "", false);
  }

  private JsonFormatException(String what, String path, boolean isDefinite) {
    super(null, null, false, false);
    this.what = what;
    this.path = path;
    this.isDefinite = isDefinite;
  }

  /** Returns an error that names its cause so well that no enclosing union replaces it. */
  public static JsonFormatException definite(String what) {
    return new JsonFormatException(what, "", true);
  }

  static JsonFormatException duplicate(String name) {
    return definite("duplicate field `" + name + "`");
  }

  boolean isDefinite() {
    return isDefinite;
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
    var joined = path.isEmpty() || path.startsWith("[") ? name + path : name + "." + path;
    return new JsonFormatException(what, joined, isDefinite);
  }

  /** Returns a copy with the array index prepended to the path. */
  public JsonFormatException inElement(int index) {
    return inMember("[" + index + "]");
  }

  @Override
  public @Nullable String getMessage() {
    return text();
  }

  /** Returns the error message, with the JSON path if it is known. */
  public String text() {
    return path.isEmpty() ? what : what + " at `" + path + "`";
  }
}
