package io.sampo.node.cli.importer;

import io.sampo.node.cli.admin.AdminException.Kind;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Thrown when an import cannot start or continue. The message is shown to the operator. */
public final class ImportException extends Exception {
  private static final long serialVersionUID = 1;

  /** Identifies the source or the target of an import. */
  public enum Side {
    SOURCE,
    TARGET
  }

  private final Side side;
  private final Kind kind;
  private final @Nullable String hint;

  ImportException(Side side, Kind kind, String message, @Nullable String hint) {
    super(message);
    this.side = side;
    this.kind = kind;
    this.hint = hint;
  }

  static ImportException rejected(Side side, String message, String hint) {
    return new ImportException(side, Kind.REJECTED, message, hint);
  }

  static ImportException tooLarge(String message) {
    return rejected(
        Side.SOURCE,
        message,
        "Raise the heap, as with SAMPO_CLI_OPTS=-Xmx2g, and run the command again.");
  }

  public Side side() {
    return side;
  }

  public Kind kind() {
    return kind;
  }

  /**
   * Returns specific advice for the operator, or empty if the default advice for this kind of error
   * applies.
   */
  public Optional<String> hint() {
    return Optional.ofNullable(hint);
  }

  @Override
  public String getMessage() {
    return String.valueOf(super.getMessage());
  }
}
