package io.sampo.node.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A client for the endpoints that show and abort restores, and for forks. */
public record RestoreProgressClient(RestClient client) {
  private static final long POLL_SECONDS = 1;

  /**
   * A restore that is running or has failed.
   *
   * @param name the backup or the forked collection; {@code null} for a snapshot
   */
  public record Restore(
      String collection,
      String source,
      @Nullable String name,
      String stage,
      int shardsDone,
      int shardsTotal,
      int collectionsDone,
      int collectionsTotal,
      boolean createsCollection,
      @Nullable String error) {

    public boolean hasFailed() {
      return stage.equals("failed");
    }

    Progress progress() {
      var turn =
          collectionsTotal == 1
              ? ""
              : " (%s of %s)".formatted(collectionsDone + 1, collectionsTotal);
      var doing = stage.equals("installing") ? "copying" : stage; // they alternate for each shard
      return new Progress(
          shardsDone,
          shardsTotal,
          "'%s'%s: %s, %s of %s %s%s"
              .formatted(
                  collection,
                  turn,
                  doing,
                  shardsDone,
                  shardsTotal,
                  stage.equals("replaying") ? "chunks" : "shards",
                  error == null ? "" : ". Retrying: " + error));
    }
  }

  /** A request that responds when its restore has ended. */
  @FunctionalInterface
  public interface Request {
    void send() throws AdminException, InterruptedException;
  }

  public List<Restore> list() throws AdminException, InterruptedException {
    return client.get("/restores").valueStream().map(RestoreProgressClient::restore).toList();
  }

  /** Creates a collection as a fork of another, and waits until it is filled. */
  public void fork(String source, String name, Duration timeout)
      throws AdminException, InterruptedException {
    client.put(
        "/collections/" + RestClient.segment(name),
        Map.of("metadata", Map.of("sampo_fork_of", source)),
        timeout);
  }

  /** Returns false if the collection has no running or failed restore. */
  public boolean abort(String collection) throws AdminException, InterruptedException {
    return client.delete("/collections/" + RestClient.segment(collection) + "/restore").asBoolean();
  }

  /** Sends the request once, and reports the progress of the restore that {@code isOwn} accepts. */
  public void follow(Request request, Predicate<Restore> isOwn, Poller poller)
      throws AdminException, InterruptedException {
    var response =
        new FutureTask<>(
            () -> {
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

  private void report(Predicate<Restore> isOwn, Poller poller) throws InterruptedException {
    try {
      list().stream()
          .filter(isOwn.and(restore -> !restore.hasFailed()))
          .findFirst()
          .ifPresent(restore -> poller.report(restore.progress()));
    } catch (AdminException _) {
      // Earlier releases show no progress, and the request itself reports any outage.
    }
  }

  private static Restore restore(JsonNode json) {
    return new Restore(
        json.path("collection").asText(),
        json.path("source").asText(),
        json.path("name").textValue(),
        json.path("stage").asText(),
        json.path("shards_done").asInt(),
        json.path("shards_total").asInt(),
        json.path("collections_done").asInt(),
        json.path("collections_total").asInt(),
        json.path("creates_collection").asBoolean(),
        json.path("error").textValue());
  }
}
