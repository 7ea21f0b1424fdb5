package io.sampo.lifetime;

/** The server did something that its user would not expect. */
final class Violation extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final String kind;

  /**
   * Creates a violation.
   *
   * @param kind what happened, without names or numbers, so that equal faults have equal kinds
   */
  Violation(String kind, String details) {
    super(kind + ": " + details);
    this.kind = kind;
  }

  String kind() {
    return kind;
  }

  static void requireEqual(String kind, Object actual, Object expected) {
    if (!actual.equals(expected)) {
      throw new Violation(kind, "got " + actual + ", expected " + expected);
    }
  }
}
