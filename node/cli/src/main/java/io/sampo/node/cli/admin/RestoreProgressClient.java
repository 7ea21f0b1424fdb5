package io.sampo.node.cli.admin;

import io.sampo.cluster.api.backup.RestoresApi.Status;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;

/** A client for the endpoints that show and abort restores, and for forks. */
public record RestoreProgressClient(RestClient client) {
  private static final long POLL_SECONDS = 1;

  /** A request that responds when its restore has ended. */
  @FunctionalInterface
  public interface Request {
    void send() throws AdminException, InterruptedException;
  }

  public List<Status> list() throws AdminException, InterruptedException {
    return List.of(client.get("/restores", Status[].class));
  }

  /** Creates a collection as a fork of another, and waits until it is filled. */
  public void fork(String source, String name, Duration timeout)
      throws AdminException, InterruptedException {
    client.put(
        RestClient.collectionPath(name),
        Map.of("metadata", Map.of("sampo_fork_of", source)),
        timeout);
  }

  /** Returns false if the collection has no running or failed restore. */
  public boolean abort(String collection) throws AdminException, InterruptedException {
    return client.delete(RestClient.collectionPath(collection) + "/restore").asBoolean();
  }

  /** Sends the request once, and reports the progress of the restore that {@code isOwn} accepts. */
  public void follow(Request request, Predicate<Status> isOwn, Poller poller)
      throws AdminException, InterruptedException {
    var response =
        new FutureTask<>(() -> {
          request.send();
          return true;
        });
    Thread.startVirtualThread(response);
    try {
      while (true) {
        try {
          response.get(POLL_SECONDS, TimeUnit.SECONDS);
          return;
        } catch (TimeoutException _) {
          report(isOwn, poller);
        }
      }
    } catch (ExecutionException e) {
      if (e.getCause() instanceof AdminException failure) {
        throw failure;
      }
      throw new IllegalStateException(e.getCause());
    } finally {
      response.cancel(true);
    }
  }

  private void report(Predicate<Status> isOwn, Poller poller) throws InterruptedException {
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
