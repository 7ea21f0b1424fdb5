package io.sampo.node.cli.session;

import io.sampo.node.cli.admin.AdminException;
import io.sampo.node.cli.admin.Poller;
import io.sampo.node.cli.admin.Progress;
import io.sampo.node.cli.rows.DataException;
import io.sampo.node.cli.terminal.ProgressDisplay;
import java.time.Duration;
import picocli.CommandLine.Option;

/**
 * Waits for a long-running operation and shows its progress. Also defines the {@code --timeout}
 * option.
 */
public final class LongOperationRunner {
  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      description = "How long to wait, such as 10m. Default: 24h")
  private Duration timeout = Duration.ofDays(1);

  @FunctionalInterface
  public interface Work<T> {
    T run(Poller poller) throws CommandFailure, AdminException, DataException, InterruptedException;
  }

  @FunctionalInterface
  public interface InteractiveWork<T> {
    T run(Poller poller, ProgressDisplay display)
        throws CommandFailure, AdminException, DataException, InterruptedException;
  }

  @FunctionalInterface
  public interface Action {
    void run(Poller poller) throws CommandFailure, AdminException, InterruptedException;
  }

  public Duration timeout() {
    return timeout;
  }

  /**
   * Runs the work and shows its progress.
   *
   * @param ifUnfinished the hint to print if the wait ends early because of a timeout, a lost
   *     connection or a signal
   */
  public <T> T await(Session session, String title, String ifUnfinished, Work<T> work)
      throws CommandFailure, InterruptedException {
    return awaitWithDisplay(session, title, ifUnfinished, (poller, _) -> work.run(poller));
  }

  /**
   * Like {@link #await}, but gives the work access to the progress bar, so that it can hide the bar
   * while prompting the user.
   */
  public <T> T awaitWithDisplay(
      Session session, String title, String ifUnfinished, InteractiveWork<T> work)
      throws CommandFailure, InterruptedException {
    return display(
        session,
        ifUnfinished,
        (poller, display) -> {
          display.show(Progress.indeterminate(title));
          return work.run(poller, display);
        });
  }

  /**
   * Like {@link #run}, for a request whose progress the server reports once it has accepted it. A
   * log gets no title, which would announce work that may then be rejected.
   */
  public void follow(Session session, String title, String ifUnfinished, Action action)
      throws CommandFailure, InterruptedException {
    display(
        session,
        ifUnfinished,
        (poller, display) -> {
          display.showOnTerminal(Progress.indeterminate(title));
          action.run(poller);
          return true;
        });
  }

  private <T> T display(Session session, String ifUnfinished, InteractiveWork<T> work)
      throws CommandFailure, InterruptedException {
    var display = new ProgressDisplay(session.terminal(), session.ticker());
    var onSignal =
        new Thread(() -> {
          display.close();
          session.terminal().note("Interrupted. " + ifUnfinished);
        });
    Runtime.getRuntime().addShutdownHook(onSignal);
    try (display) {
      return work.run(new Poller(session.ticker(), timeout, display::show), display);
    } catch (AdminException e) {
      throw CommandFailure.of(e, ifUnfinished);
    } catch (DataException e) {
      throw CommandFailure.usage(e.getMessage(), e.hint());
    } finally {
      Runtime.getRuntime().removeShutdownHook(onSignal);
    }
  }

  /** Like {@link #await}, for work without a result. */
  public void run(Session session, String title, String ifUnfinished, Action action)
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
