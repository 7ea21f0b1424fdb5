package io.sampo.node.cli.failure;

/** The exit codes of the commands, which scripts rely on. */
public enum CommandExitCode {
  OK(0, "Success."),
  FAILED(1, "The operation was rejected or failed."),
  USAGE(2, "An option, a variable or a file is invalid."),
  UNREACHABLE(3, "The server cannot be reached, or TLS failed."),
  DENIED(4, "The API key is missing, wrong or lacks the permission."),
  TIMEOUT(5, "A timeout expired. The operation may still be running."),
  NOT_CONFIRMED(6, "The operation was not confirmed. Nothing changed."),
  DEGRADED(7, "status: all data is served, but a peer or a replica is missing."),
  UNAVAILABLE(8, "status: a shard is not served, or the cluster has no leader."),
  DIFFERENT(9, "import: the target differs from the source."),
  GONE(10, "changes: the changes after the cursor can no longer be read."),
  INCOMPLETE(11, "embed: some points are left without the vector of their text.");

  private final int code;
  private final String meaning;

  CommandExitCode(int code, String meaning) {
    this.code = code;
    this.meaning = meaning;
  }

  public int code() {
    return code;
  }

  public String meaning() {
    return meaning;
  }
}
