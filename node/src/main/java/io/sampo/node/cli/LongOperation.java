package io.sampo.node.cli;

import io.sampo.node.admin.AdminException;
import io.sampo.node.admin.Poller;
import io.sampo.node.admin.Progress;
import java.time.Duration;
import picocli.CommandLine.Option;

/** The {@code --timeout} option, and the wait for an operation that runs on the server. */
final class LongOperation {
  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      description = "How long to wait, such as 10m. Default: 24h")
  private Duration timeout = Duration.ofDays(1);

  @FunctionalInterface
  interface Work<T> {
    T run(Poller poller) throws CommandFailure, AdminException, InterruptedException;
  }

  @FunctionalInterface
  interface InteractiveWork<T> {
    T run(Poller poller, ProgressDisplay display)
        throws CommandFailure, AdminException, InterruptedException;
  }

  @FunctionalInterface
  interface Action {
    void run(Poller poller) throws CommandFailure, AdminException, InterruptedException;
  }

  Duration timeout() {
    return timeout;
  }

  /**
   * Runs the work and shows its progress.
   *
   * @param ifUnfinished the hint after a timeout, a lost connection or a signal
   */
  <T> T await(Session session, String title, String ifUnfinished, Work<T> work)
      throws CommandFailure, InterruptedException {
    return awaitWithDisplay(session, title, ifUnfinished, (poller, _) -> work.run(poller));
  }

  /** Like {@link #await}, for work that hides the progress bar to ask a question. */
  <T> T awaitWithDisplay(
      Session session, String title, String ifUnfinished, InteractiveWork<T> work)
      throws CommandFailure, InterruptedException {
    var display = new ProgressDisplay(session.terminal(), session.ticker());
    var onSignal =
        new Thread(
            () -> {
              display.close();
              session.terminal().note("Interrupted. " + ifUnfinished);
            });
    Runtime.getRuntime().addShutdownHook(onSignal);
    try (display) {
      display.show(Progress.indeterminate(title));
      return work.run(new Poller(session.ticker(), timeout, display::show), display);
    } catch (AdminException e) {
      throw CommandFailure.of(e, ifUnfinished);
    } finally {
      Runtime.getRuntime().removeShutdownHook(onSignal);
    }
  }

  /** Like {@link #await}, for work without a result. */
  void run(Session session, String title, String ifUnfinished, Action action)
      throws CommandFailure, InterruptedException {
    await(
        session,
        title,
        ifUnfinished,
        poller -> {
          action.run(poller);
          return true;
        });
  }
}
