package io.sampo.node.startup;

/** The exit codes of the server process. Process supervisors and scripts depend on these values. */
public enum ExitCode {
  /** A graceful stop. */
  STOPPED(0),
  /** Startup failed because of the configuration, the data or a port in use. */
  FAILED(1),
  /** The command line is invalid. */
  USAGE(2),
  /** The cluster rejected this peer, or consensus could not start. */
  CONSENSUS(101),
  /** A snapshot given on the command line could not be recovered. */
  SNAPSHOT(101);

  private final int number;

  ExitCode(int number) {
    this.number = number;
  }

  public int number() {
    return number;
  }
}
