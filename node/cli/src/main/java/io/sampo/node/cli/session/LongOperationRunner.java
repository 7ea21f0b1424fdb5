package io.sampo.node.cli.session;

import io.sampo.cluster.api.backup.RestoresApi;
import io.sampo.node.cli.admin.AdminException;
import io.sampo.node.cli.admin.Poller;
import io.sampo.node.cli.admin.Progress;
import io.sampo.node.cli.admin.RestClient;
import io.sampo.node.cli.admin.RestoreProgressClient;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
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

  /** Returns a client for a request that responds only when the operation has ended. */
  public RestClient client(Session session) {
    return session.client().withTimeout(timeout);
  }

  /**
   * Runs the work and shows its progress.
   *
   * @param ifUnfinished the hint to print if the wait ends early because of a timeout, a lost
   *     connection or a signal
   */
  public <T> T await(Session session, String title, String ifUnfinished, Function<Poller, T> work) {
    return display(
        session,
        ifUnfinished,
        poller -> {
          session.progress().show(Progress.indeterminate(title));
          return work.apply(poller);
        });
  }

  /** Like {@link #await}, for work without a result. */
  public void run(Session session, String title, String ifUnfinished, Consumer<Poller> action) {
    await(
        session,
        title,
        ifUnfinished,
        poller -> {
          action.accept(poller);
          return true;
        });
  }

  /**
   * Sends a request that starts a restore, and shows the progress of the one that {@code isOwn}
   * accepts. A log gets no title, which would announce work that may then be rejected.
   */
  public <T> T follow(
      Session session,
      String title,
      String ifUnfinished,
      Predicate<RestoresApi.Status> isOwn,
      Supplier<T> request) {
    return display(
        session,
        ifUnfinished,
        poller -> {
          session.progress().showOnTerminal(Progress.indeterminate(title));
          return new RestoreProgressClient(session.client()).follow(request, isOwn, poller);
        });
  }

  private <T> T display(Session session, String ifUnfinished, Function<Poller, T> work) {
    var display = session.progress();
    display.restart();
    var onSignal =
        new Thread(() -> {
          display.close();
          session.note("Interrupted. " + ifUnfinished);
        });
    Runtime.getRuntime().addShutdownHook(onSignal);
    try {
      return work.apply(new Poller(session.ticker(), timeout, display::show));
    } catch (AdminException e) {
      throw e.toFailure(ifUnfinished);
    } finally {
      display.hide();
      Runtime.getRuntime().removeShutdownHook(onSignal);
    }
  }
}
