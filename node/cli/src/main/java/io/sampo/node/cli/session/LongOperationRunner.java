package io.sampo.node.cli.session;

import io.sampo.cluster.api.backup.RestoresApi.Status;
import io.sampo.node.cli.admin.AdminException;
import io.sampo.node.cli.admin.Poller;
import io.sampo.node.cli.admin.Progress;
import io.sampo.node.cli.admin.RestClient;
import io.sampo.node.cli.failure.InterruptibleWait;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/**
 * Waits for a long-running operation and shows its progress. Also defines the {@code --timeout}
 * option.
 */
public final class LongOperationRunner {
  private static final Duration INTERVAL = Duration.ofSeconds(1);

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
   * Sends a request that responds when its restore has ended, and shows the progress of the one
   * that {@code isOwn} accepts. A log gets no title, which would announce work that may then be
   * rejected.
   */
  public <T> T follow(
      Session session,
      String title,
      String ifUnfinished,
      Predicate<Status> isOwn,
      Supplier<T> request) {
    return display(
        session,
        ifUnfinished,
        poller -> {
          session.progress().showOnTerminal(Progress.indeterminate(title));
          var response = new FutureTask<>(request::get);
          var thread = Thread.startVirtualThread(response);
          try {
            while (!InterruptibleWait.await(() -> thread.join(INTERVAL))) {
              report(session.client(), isOwn, poller);
            }
            return InterruptibleWait.resultOf(response);
          } finally {
            response.cancel(true);
          }
        });
  }

  private static void report(RestClient client, Predicate<Status> isOwn, Poller poller) {
    try {
      Stream.of(client.get("/restores", Status[].class))
          .filter(isOwn.and(restore -> !restore.stage().equals("failed")))
          .findFirst()
          .ifPresent(restore -> poller.report(progress(restore)));
    } catch (AdminException _) {
      // The request itself reports any outage.
    }
  }

  private static Progress progress(Status restore) {
    var turn =
        restore.collectionsTotal() == 1
            ? ""
            : " (%s of %s)".formatted(restore.collectionsDone() + 1, restore.collectionsTotal());
    var stage = restore.stage();
    return new Progress(
        restore.shardsDone(),
        restore.shardsTotal(),
        "'%s'%s: %s, %s of %s %s%s"
            .formatted(
                restore.collection(),
                turn,
                stage.equals("installing") ? "copying" : stage, // they alternate for each shard
                restore.shardsDone(),
                restore.shardsTotal(),
                stage.equals("replaying") ? "chunks" : "shards",
                restore.error() == null ? "" : ". Retrying: " + restore.error()));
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
