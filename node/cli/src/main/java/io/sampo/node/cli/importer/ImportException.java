package io.sampo.node.cli.importer;

import io.sampo.node.cli.admin.AdminException.Kind;
import io.sampo.node.cli.failure.CommandFailure;
import io.sampo.node.cli.failure.ConnectionOptionNames;

/** A failed request to the source or the target of an import, or a failed read of its files. */
public final class ImportException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /** The source or the target of an import. */
  public enum Side {
    SOURCE("Source: "),
    TARGET("Target: ");

    private final String prefix;

    Side(String prefix) {
      this.prefix = prefix;
    }

    /** Returns the failure of an import that this side does not allow. */
    CommandFailure rejects(String message, String hint) {
      return CommandFailure.failed(prefix + message, hint);
    }
  }

  private final Side side;
  private final Kind kind;

  ImportException(Side side, Kind kind, String message) {
    super(message);
    this.side = side;
    this.kind = kind;
  }

  static CommandFailure tooLarge(String message) {
    return Side.SOURCE.rejects(
        message, "Raise the heap, as with SAMPO_CLI_OPTS=-Xmx2g, and run the command again.");
  }

  Kind kind() {
    return kind;
  }

  /** Converts this to the failure of a command, whose hint may end with how to resume. */
  public CommandFailure toFailure(String ifUnfinished) {
    var names = side == Side.SOURCE ? ConnectionOptionNames.SOURCE : ConnectionOptionNames.SERVER;
    var usual = names.in(kind.hint());
    var hint =
        switch (kind) {
          case TLS, BAD_RESPONSE, DENIED -> usual;
          case UNREACHABLE,
              DISCONNECTED,
              REQUEST_TIMEOUT,
              OPERATION_TIMEOUT,
              THROTTLED,
              TOO_LARGE ->
              usual + " " + ifUnfinished;
          case NOT_FOUND, REJECTED, GONE, UNAVAILABLE, ABORTED ->
              "Fix this on that server, or name only the other collections. " + ifUnfinished;
        };
    return new CommandFailure(kind.exit(), side.prefix + getMessage(), hint);
  }
}
