package io.sampo.node.cli.session;

import io.sampo.node.cli.admin.AdminException;
import io.sampo.node.cli.admin.AdminException.Kind;
import io.sampo.node.cli.terminal.Terminal;

/** Ends a command with an error message, a hint about what to do next, and an exit code. */
public final class CommandFailure extends Exception {
  private static final long serialVersionUID = 1;

  private final CommandExitCode exit;
  private final String hint;

  public CommandFailure(CommandExitCode exit, String message, String hint) {
    super(message);
    this.exit = exit;
    this.hint = hint;
  }

  public static CommandFailure usage(String message, String hint) {
    return new CommandFailure(CommandExitCode.USAGE, message, hint);
  }

  public static CommandFailure failed(String message, String hint) {
    return new CommandFailure(CommandExitCode.FAILED, message, hint);
  }

  public static CommandFailure of(AdminException cause) {
    return new CommandFailure(exit(cause.kind()), cause.getMessage(), hint(cause.kind()));
  }

  /**
   * Converts an admin error to a command failure.
   *
   * @param ifUnfinished the hint to show if the operation may still be running on the server
   */
  public static CommandFailure of(AdminException cause, String ifUnfinished) {
    return switch (cause.kind()) {
      case UNREACHABLE, DISCONNECTED, REQUEST_TIMEOUT, OPERATION_TIMEOUT ->
          new CommandFailure(exit(cause.kind()), cause.getMessage(), ifUnfinished);
      case TLS,
          BAD_RESPONSE,
          DENIED,
          NOT_FOUND,
          REJECTED,
          GONE,
          UNAVAILABLE,
          THROTTLED,
          TOO_LARGE,
          ABORTED ->
          of(cause);
    };
  }

  public static CommandExitCode exit(Kind kind) {
    return switch (kind) {
      case UNREACHABLE, TLS, DISCONNECTED, BAD_RESPONSE -> CommandExitCode.UNREACHABLE;
      case DENIED -> CommandExitCode.DENIED;
      case GONE -> CommandExitCode.GONE;
      case REQUEST_TIMEOUT, OPERATION_TIMEOUT -> CommandExitCode.TIMEOUT;
      case NOT_FOUND, REJECTED, UNAVAILABLE, THROTTLED, TOO_LARGE, ABORTED ->
          CommandExitCode.FAILED;
    };
  }

  public static String hint(Kind kind) {
    return switch (kind) {
      case UNREACHABLE -> "Check that the server is running, or name another peer with --url.";
      case TLS ->
          "Check the scheme and host in --url. A private CA needs --ca-cert, and mutual TLS needs"
              + " --client-cert and --client-key.";
      case DISCONNECTED, BAD_RESPONSE ->
          "Check that --url names the REST port. TLS needs https://, and mutual TLS needs"
              + " --client-cert and --client-key.";
      case DENIED ->
          "Pass a key, or an unexpired token that allows this, with --api-key-file, SAMPO_API_KEY"
              + " or --api-key.";
      case REQUEST_TIMEOUT -> "Raise --request-timeout, or name another peer with --url.";
      case OPERATION_TIMEOUT -> "Raise --timeout.";
      case NOT_FOUND -> "'sampo status' lists collections, and 'sampo backup list' lists backups.";
      case REJECTED, UNAVAILABLE ->
          "'sampo status' shows the peers, running operations and problems.";
      case GONE -> "Discard the copy and the cursor file, and run the command again with --scan.";
      case THROTTLED -> "Wait until the server is less busy, or raise its rate limits.";
      case TOO_LARGE -> "Check the server's heap, and the size limits of the server and any proxy.";
      case ABORTED -> "The server's log has the details. Run the command again to resume.";
    };
  }

  /** Prints this failure to standard error, and returns its exit code. */
  public CommandExitCode report(Terminal terminal) {
    terminal.note("error: " + getMessage());
    terminal.note("hint: " + hint);
    return exit;
  }
}
