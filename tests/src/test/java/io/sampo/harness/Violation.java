package io.sampo.harness;

import com.google.common.base.Throwables;
import com.google.errorprone.annotations.FormatMethod;

/** The server did something that its user would not expect. */
public final class Violation extends IllegalStateException {
  private static final long serialVersionUID = 1;

  private final String kind;

  /**
   * Creates a violation.
   *
   * @param kind what happened, without names or numbers, so that equal faults have equal kinds
   */
  public Violation(Object kind, String details) {
    super(kind + ": " + details);
    this.kind = kind.toString();
  }

  /** Returns a violation as it is, and any other failure as a fault of the test, with its trace. */
  public static Violation of(Throwable failure) {
    return failure instanceof Violation violation
        ? violation
        : new Violation("the test broke", Throwables.getStackTraceAsString(failure));
  }

  /** Fails unless a condition holds. The details are formatted only then. */
  @FormatMethod
  public static void require(boolean holds, Object kind, String format, Object... details) {
    if (!holds) {
      throw new Violation(kind, format.formatted(details));
    }
  }

  public static void requireEqual(String kind, Object actual, Object expected) {
    require(actual.equals(expected), kind, "got %s, expected %s", actual, expected);
  }

  public String kind() {
    return kind;
  }
}
