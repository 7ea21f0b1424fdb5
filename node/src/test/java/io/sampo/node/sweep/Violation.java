package io.sampo.node.sweep;

import java.util.Collection;
import org.jspecify.annotations.Nullable;

/** An outcome that a user would not accept. */
class Violation extends RuntimeException {
  private static final long serialVersionUID = 1L;

  Violation(String message) {
    super(message);
  }

  @SuppressWarnings("AnnotateFormatMethod") // the annotation is not on the class path
  static void unless(boolean condition, String format, @Nullable Object... arguments) {
    if (!condition) {
      throw new Violation(format.formatted(arguments));
    }
  }

  /**
   * A failed request or start. It is acceptable only if it names damage that has no intact copy.
   */
  static final class Refusal extends Violation {
    private static final long serialVersionUID = 1L;

    Refusal(String message) {
      super(message);
    }

    boolean names(Collection<String> files) {
      return files.stream().anyMatch(String.valueOf(getMessage())::contains);
    }
  }
}
