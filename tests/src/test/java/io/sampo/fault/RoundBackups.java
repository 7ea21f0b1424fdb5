package io.sampo.fault;

import io.sampo.harness.Json;
import io.sampo.harness.Request;
import io.sampo.harness.Response;
import io.sampo.peers.LocalCluster;
import io.sampo.peers.Peer;
import java.time.Duration;
import java.util.List;

/** The scheduled backups of a round, in a store that all peers share. */
final class RoundBackups {
  private static final Duration INTERVAL = Duration.ofSeconds(10);

  /** A backup is a read of all points between two values of {@code System.nanoTime}. */
  record Taken(String name, long begin, long end) {}

  private final ReplicatedCollection collection;
  private final LocalCluster cluster;
  private final WallClock clock = new WallClock();

  RoundBackups(ReplicatedCollection collection) {
    this.collection = collection;
    this.cluster = collection.cluster();
  }

  void schedule() {
    clock.compare();
    setInterval(INTERVAL);
  }

  /** Keeps the number of backups independent of how long the cluster takes to recover. */
  void suspend() {
    setInterval(Duration.ofDays(365));
  }

  private void setInterval(Duration interval) {
    var body =
        "{'collections': ['%s'], 'interval_sec': %d, 'keep_last': 1000}"
            .formatted(collection.name(), interval.toSeconds());
    cluster.awaitOk("a schedule", () -> cluster.peers().getLast().put(schedulePath(), body));
  }

  /** Deletes the schedule once it has made a backup, and returns all of its backups. */
  List<Taken> finish() {
    var first = cluster.await("a scheduled backup", () -> list().stream().findFirst());
    send(cluster.peer(0), "DELETE", schedulePath());
    for (var peer : cluster.peers()) {
      cluster.awaitTrue(
          "the end of the schedule",
          () ->
              !send(peer, "GET", "/backups/schedules")
                  .result()
                  .findValuesAsText("name")
                  .contains(collection.name()));
      // This also waits for a backup that the peer is still creating.
      send(peer, "POST", path(first) + "/verify").require(200);
    }
    clock.compare();
    return list();
  }

  /** Restores a backup over the collection or, if the number of shards differs, in its place. */
  void restore(Taken backup, Peer asked) {
    var response = send(asked, "POST", path(backup) + "/restore");
    if (response.text().contains("shards, and the collection has")) {
      send(asked, "DELETE", collection.path()).require(200);
      response = send(asked, "POST", path(backup) + "/restore");
    }
    response.require(200);
  }

  void delete(Taken backup) {
    send(cluster.peer(0), "DELETE", path(backup)).require(200);
  }

  private List<Taken> list() {
    var all = send(cluster.peer(0), "GET", "/backups").result();
    return Json.where(all, "schedule", collection.name())
        .map(backup ->
            new Taken(
                backup.path("name").asText(),
                clock.earliestNanos(WallClock.millis(backup.path("started_at"))),
                clock.latestNanos(WallClock.millis(backup.path("captured_at")))))
        .toList();
  }

  private Response send(Peer peer, String method, String path) {
    return cluster.insist(peer, Request.of(method, path, ""));
  }

  private String schedulePath() {
    return "/backups/schedules/" + collection.name();
  }

  private static String path(Taken backup) {
    return "/backups/" + backup.name();
  }
}
