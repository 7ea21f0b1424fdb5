package io.sampo.fault;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.harness.Json;
import io.sampo.harness.Request;
import io.sampo.harness.Response;
import io.sampo.peers.LocalCluster;
import io.sampo.peers.Peer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/**
 * The scheduled backups and the archive of a round, in a store that all peers share. A restored
 * backup or moment is a read for the history.
 */
final class RoundBackups {
  private static final Duration INTERVAL = Duration.ofSeconds(10);
  private static final int MOMENTS = 25;

  /** A backup is a read of all points between two values of {@code System.nanoTime}. */
  record Taken(String name, long begin, long end) {}

  private final ReplicatedCollection collection;
  private final LocalCluster cluster;
  private final Random random;
  private final WallClock clock = new WallClock();

  RoundBackups(ReplicatedCollection collection, long seed) {
    this.random = new Random(seed * 52_361L);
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

  private record Range(long fromMillis, long toMillis) {}

  /** Waits for the first base, so that the whole round can be restored. */
  void awaitBase() {
    cluster.awaitTrue("a base backup", () -> !ranges().isEmpty());
    clock.compare();
  }

  /**
   * Adds the points of each moment to the history, and returns the number of moments.
   *
   * @param isTimed false if clocks were skewed, so that a moment may be any time of the round
   * @param mayLoseHistory whether a peer has left with its WAL, which permits a gap
   */
  int restoreMoments(History history, List<Long> points, boolean isTimed, boolean mayLoseHistory) {
    clock.compare();
    long lastWrite = history.writes().stream().mapToLong(RecordedWrite::begin).max().orElseThrow();
    long endMillis = clock.earliestMillis(lastWrite);
    var ranges =
        cluster.await(
            "an archive of the whole round",
            this::ranges,
            all -> all.stream().anyMatch(range -> range.toMillis() > endMillis));
    if (ranges.size() > 1) {
      var gaps = "the archive has gaps: " + anyPeer().get("/archives");
      if (isTimed && !mayLoseHistory) {
        throw new AssertionError(gaps);
      }
      System.out.println(gaps);
    }
    var moments =
        random
            .longs(Math.min(ranges.getFirst().fromMillis(), endMillis), endMillis + 1)
            .limit(1000L * MOMENTS)
            .filter(millis ->
                ranges.stream()
                    .anyMatch(range -> range.fromMillis() <= millis && millis <= range.toMillis()))
            .limit(MOMENTS)
            .toArray();
    for (long millis : moments) {
      var found = restoreMoment(millis, points);
      long begin = isTimed ? clock.earliestNanos(millis) : Long.MIN_VALUE;
      long end = isTimed ? clock.latestNanos(millis) : System.nanoTime();
      history.add(points, found, begin, end, false, "moment " + Instant.ofEpochMilli(millis));
    }
    return moments.length;
  }

  private Map<Long, ExpectedPoint> restoreMoment(long millis, List<Long> points) {
    var copy = new ReplicatedCollection(cluster, collection.name() + "-moment", 0, 0);
    var body = Json.object("collection", collection.name(), "at", millis, "as", copy.name());
    anyPeer().call("POST", "/restores", body.toString());
    var found = copy.awaitPoints(anyPeer(), points);
    anyPeer().delete(copy.path() + "?timeout=60").require(200);
    return found;
  }

  private List<Range> ranges() {
    return anyPeer().get("/archives").ifOk().stream()
        .flatMap(all -> Json.where(all, "collection", collection.name()))
        .flatMap(archive -> archive.path("ranges").valueStream())
        .map(range ->
            new Range(WallClock.millis(range.path("from")), WallClock.millis(range.path("to"))))
        .toList();
  }

  private Peer anyPeer() {
    return cluster.peer(random.nextInt(cluster.peers().size()));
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

  /** Translates the times with which peers stamp writes and backups to those of a history. */
  private static final class WallClock {
    /** Covers the rounding of times to milliseconds. */
    private static final long ROUNDING_NANOS = Duration.ofMillis(2).toNanos();

    /** Bounds of the monotonic clock minus the wall clock. */
    private final LongSummaryStatistics offset = new LongSummaryStatistics();

    /**
     * Compares the two clocks, which must happen before and after the times that are translated.
     */
    void compare() {
      long before = System.nanoTime();
      long wall = TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis());
      offset.accept(before - wall);
      offset.accept(System.nanoTime() - wall);
    }

    long earliestNanos(long millis) {
      return TimeUnit.MILLISECONDS.toNanos(millis) + offset.getMin() - ROUNDING_NANOS;
    }

    long latestNanos(long millis) {
      return TimeUnit.MILLISECONDS.toNanos(millis) + offset.getMax() + ROUNDING_NANOS;
    }

    long earliestMillis(long nanos) {
      return TimeUnit.NANOSECONDS.toMillis(nanos - offset.getMax());
    }

    static long millis(JsonNode time) {
      return Instant.parse(time.asText()).toEpochMilli();
    }
  }
}
