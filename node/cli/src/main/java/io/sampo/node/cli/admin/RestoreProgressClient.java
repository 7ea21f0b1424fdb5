package io.sampo.node.cli.admin;

import io.sampo.cluster.api.backup.RestoresApi.Status;
import io.sampo.node.cli.failure.InterruptibleWait;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Shows the progress of restores and forks. */
public record RestoreProgressClient(RestClient client) {
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  public List<Status> list() {
    return List.of(client.get("/restores", Status[].class));
  }

  /**
   * Sends a request that responds when its restore has ended, and reports the progress of the
   * restore that {@code isOwn} accepts.
   */
  public <T> T follow(Supplier<T> request, Predicate<Status> isOwn, Poller poller) {
    var response = new FutureTask<>(request::get);
    var thread = Thread.startVirtualThread(response);
    try {
      while (!InterruptibleWait.await(() -> thread.join(INTERVAL))) {
        report(isOwn, poller);
      }
      return InterruptibleWait.resultOf(response);
    } finally {
      response.cancel(true);
    }
  }

  private void report(Predicate<Status> isOwn, Poller poller) {
    try {
      list().stream()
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
}
