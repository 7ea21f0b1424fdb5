package io.sampo.fault;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.peers.LocalCluster;
import io.sampo.peers.Peer;
import io.sampo.peers.RequestOutcome;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** The scheduled backups of a round, in a store that all peers share. */
final class RoundBackups {
  private static final Duration LIMIT = HistoryRound.HANG_LIMIT;
  private static final Duration INTERVAL = Duration.ofSeconds(10);

  /** Covers the rounding of times to milliseconds. */
  private static final long ROUNDING_NANOS = Duration.ofMillis(2).toNanos();

  /** A backup is a read of all points between two values of {@code System.nanoTime}. */
  record Taken(String name, long begin, long end) {}

  private final ReplicatedCollection collection;
  private final LocalCluster cluster;

  /** Bounds of the monotonic clock minus the wall clock, with which peers stamp backups. */
  private final LongSummaryStatistics clockOffset = new LongSummaryStatistics();

  RoundBackups(ReplicatedCollection collection) {
    this.collection = collection;
    this.cluster = collection.cluster();
  }

  void schedule() {
    compareClocks();
    setInterval(INTERVAL);
  }

  /** Keeps the number of backups independent of how long the cluster takes to recover. */
  void suspend() {
    setInterval(Duration.ofDays(365));
  }

  private void setInterval(Duration interval) {
    var body =
        "{\"collections\": [\"%s\"], \"interval_sec\": %d, \"keep_last\": 1000}"
            .formatted(collection.name(), interval.toSeconds());
    cluster.awaitTrue(
        "a schedule",
        LIMIT,
        () ->
            cluster.peers().getLast().send("PUT", schedulePath(), Optional.of(body), LIMIT).isOk());
  }

  /** Deletes the schedule once it has made a backup, and returns all of its backups. */
  List<Taken> finish() {
    var first = cluster.await("a scheduled backup", LIMIT, () -> list().stream().findFirst());
    send(cluster.peer(0), "DELETE", schedulePath());
    for (var peer : cluster.peers()) {
      cluster.awaitTrue(
          "the end of the schedule",
          LIMIT,
          () ->
              !require(send(peer, "GET", "/backups/schedules"))
                  .findValuesAsText("name")
                  .contains(collection.name()));
      // This also waits for a backup that the peer is still creating.
      require(send(peer, "POST", path(first) + "/verify"));
    }
    compareClocks();
    return list();
  }

  /** Restores a backup over the collection or, if the number of shards differs, in its place. */
  void restore(Taken backup, Peer asked) {
    var response = send(asked, "POST", path(backup) + "/restore");
    if (response.text().contains("shards, and the collection has")) {
      require(send(asked, "DELETE", "/collections/" + collection.name()));
      response = send(asked, "POST", path(backup) + "/restore");
    }
    require(response);
  }

  void delete(Taken backup) {
    require(send(cluster.peer(0), "DELETE", path(backup)));
  }

  private List<Taken> list() {
    return require(send(cluster.peer(0), "GET", "/backups"))
        .valueStream()
        .filter(backup -> backup.path("schedule").asText().equals(collection.name()))
        .map(backup ->
            new Taken(
                backup.path("name").asText(),
                nanos(backup.path("started_at")) + clockOffset.getMin() - ROUNDING_NANOS,
                nanos(backup.path("captured_at")) + clockOffset.getMax() + ROUNDING_NANOS))
        .toList();
  }

  private void compareClocks() {
    long before = System.nanoTime();
    long wall = TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis());
    clockOffset.accept(before - wall);
    clockOffset.accept(System.nanoTime() - wall);
  }

  private static long nanos(JsonNode time) {
    return TimeUnit.MILLISECONDS.toNanos(Instant.parse(time.asText()).toEpochMilli());
  }

  /** Repeats a request after a timeout or a server error, which a busy machine can cause. */
  private RequestOutcome.Responded send(Peer peer, String method, String path) {
    var reported = new AtomicBoolean();
    return cluster.await(
        "response to " + method + " " + path,
        LIMIT,
        () -> {
          var outcome = peer.send(method, path, Optional.empty(), LIMIT);
          if (outcome instanceof RequestOutcome.Responded given
              && given.status() < 500
              && given.status() != 408) {
            return Optional.of(given);
          }
          if (!reported.getAndSet(true)) {
            System.out.printf("repeating %s %s after %s%n", method, path, outcome);
          }
          return Optional.empty();
        });
  }

  private static JsonNode require(RequestOutcome.Responded response) {
    if (!response.isOk()) {
      throw new AssertionError(response);
    }
    return response.result();
  }

  private String schedulePath() {
    return "/backups/schedules/" + collection.name();
  }

  private static String path(Taken backup) {
    return "/backups/" + backup.name();
  }
}
