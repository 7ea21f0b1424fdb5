package io.sampo.node;

import io.sampo.node.logging.Logging;
import io.sampo.node.startup.ExitCode;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends the process. SIGTERM, SIGINT and SIGHUP cause a graceful stop with exit code 0, instead of
 * the JVM's default of 128 plus the signal number. A fatal error such as out-of-memory halts the
 * process at once: the WAL is durable, and a restart is better than a half-working server.
 */
final class Shutdown {
  private static final Logger LOG = LoggerFactory.getLogger(Shutdown.class);

  private final Object lock = new Object();
  private @Nullable Node node;
  private boolean ending;
  private volatile ExitCode code = ExitCode.STOPPED;

  private Shutdown() {}

  /**
   * Installs the shutdown hook and the uncaught exception handler. Code that ends the process must
   * call {@link #exit}.
   */
  static Shutdown onSignal() {
    var shutdown = new Shutdown();
    Thread.setDefaultUncaughtExceptionHandler(Shutdown::uncaught);
    Runtime.getRuntime().addShutdownHook(new Thread(shutdown::end, "shutdown"));
    return shutdown;
  }

  /** Registers the node to stop at shutdown. If a signal has already arrived, stops it now. */
  void stops(Node started) {
    synchronized (lock) {
      if (!ending) {
        node = started;
        started.onUnexpectedTermination(() -> exit(ExitCode.FAILED));
        started.onSuperseded(() -> exit(ExitCode.CONSENSUS));
        return;
      }
    }
    started.stop();
  }

  /** Stops the node, so that another can start. Returns false if the process is ending instead. */
  boolean stopForRestart() {
    synchronized (lock) {
      if (ending || node == null) {
        return false;
      }
      node.stop();
      node = null;
      return true;
    }
  }

  /** Ends the process with this code. */
  void exit(ExitCode exitCode) {
    code = exitCode;
    System.exit(exitCode.number());
  }

  private static void uncaught(Thread thread, Throwable failure) {
    if (!endsProcess(failure)) {
      LOG.error("Uncaught exception in thread {}", thread.getName(), failure);
      return;
    }
    try {
      LOG.error(
          "Exiting after a fatal error in thread {}: {}. Acknowledged writes are safe in the WAL",
          thread.getName(),
          failure.toString());
      Logging.stop();
    } finally {
      Runtime.getRuntime().halt(ExitCode.FAILED.number());
    }
  }

  /**
   * Returns true for fatal errors that must terminate the process, such as running out of memory.
   */
  private static boolean endsProcess(Throwable failure) {
    return failure instanceof Error
        && !(failure instanceof StackOverflowError
            || failure instanceof InternalError
            || failure instanceof AssertionError);
  }

  private void end() {
    @Nullable Node last;
    synchronized (lock) {
      ending = true;
      last = node;
    }
    if (last != null) {
      last.stop();
    }
    Logging.stop();
    Runtime.getRuntime().halt(code.number());
  }
}
