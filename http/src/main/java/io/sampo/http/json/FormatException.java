package io.sampo.http.json;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when a body is not valid JSON or has the wrong structure. Readers add the JSON path as it
 * propagates. It has no stack trace, because one is thrown for each variant that does not match.
 */
public final class FormatException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final String what;
  private final String path;

  public FormatException(String what) {
    this(what, "");
  }

  private FormatException(String what, String path) {
    super(null, null, false, false);
    this.what = what;
    this.path = path;
  }

  /** Returns a copy with the field name prepended to the path. */
  public FormatException inMember(String name) {
    return in(name);
  }

  /** Returns a copy with the array index prepended to the path. */
  public FormatException inElement(int index) {
    return in("[" + index + "]");
  }

  private FormatException in(String step) {
    var joined = path.isEmpty() || path.startsWith("[") ? step + path : step + "." + path;
    return new FormatException(what, joined);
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
