package io.sampo.fault;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.peers.LocalCluster;
import io.sampo.peers.Peer;
import io.sampo.peers.RequestOutcome;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/** Restores random moments of a round from its collection's archive, as reads for the history. */
final class RoundMoments {
  private static final int MOMENTS = 25;
  private static final Duration LIMIT = HistoryRound.HANG_LIMIT;
  private static final Duration READ_LIMIT = Duration.ofSeconds(10);

  /** Covers the rounding of times to milliseconds. */
  private static final long ROUNDING_NANOS = Duration.ofMillis(2).toNanos();

  private final LocalCluster cluster;
  private final String collection;
  private final Random random;

  /** Bounds of the monotonic clock minus the wall clock, with which peers stamp writes. */
  private final LongSummaryStatistics clockOffset = new LongSummaryStatistics();

  private record Range(long fromMillis, long toMillis) {}

  RoundMoments(ReplicatedCollection collection, long seed) {
    this.cluster = collection.cluster();
    this.collection = collection.name();
    this.random = new Random(seed * 52_361L);
  }

  /** Waits for the first base, so that the whole round can be restored. */
  void begin() {
    cluster.awaitTrue("a base backup", LIMIT, () -> !ranges().isEmpty());
    compareClocks();
  }

  /**
   * Adds the points of each moment to the history, and returns the number of moments.
   *
   * @param isTimed false if clocks were skewed, so that a moment may be any time of the round
   * @param mayLoseHistory whether a peer has left with its WAL, which permits a gap
   */
  int restore(History history, List<Long> points, boolean isTimed, boolean mayLoseHistory) {
    compareClocks();
    long lastWrite = history.writes().stream().mapToLong(RecordedWrite::begin).max().orElseThrow();
    long endMillis = TimeUnit.NANOSECONDS.toMillis(lastWrite - clockOffset.getMax());
    var ranges =
        cluster.await(
            "an archive of the whole round",
            LIMIT,
            () ->
                Optional.of(ranges())
                    .filter(all -> all.stream().anyMatch(range -> range.toMillis() > endMillis)));
    if (ranges.size() > 1) {
      var gaps = "the archive has gaps: " + request("GET", "/archives", "");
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
      var found = read(millis, points);
      long nanos = TimeUnit.MILLISECONDS.toNanos(millis);
      for (long point : points) {
        history.add(
            new RecordedRead(
                point,
                Optional.ofNullable(found.get(point)),
                isTimed ? nanos + clockOffset.getMin() - ROUNDING_NANOS : Long.MIN_VALUE,
                isTimed ? nanos + clockOffset.getMax() + ROUNDING_NANOS : System.nanoTime(),
                false,
                "moment " + Instant.ofEpochMilli(millis)));
      }
    }
    return moments.length;
  }

  private Map<Long, ExpectedPoint> read(long millis, List<Long> points) {
    var name = collection + "-moment";
    var body =
        "{\"collection\": \"%s\", \"at\": %d, \"as\": \"%s\"}".formatted(collection, millis, name);
    require(request("POST", "/restores", body));
    var found =
        cluster.await(
            "restored points",
            LIMIT,
            () -> PointReads.of(anyPeer().process().url(), name, points, READ_LIMIT));
    require(request("DELETE", "/collections/" + name + "?timeout=60", ""));
    return found;
  }

  private List<Range> ranges() {
    if (!(request("GET", "/archives", "") instanceof RequestOutcome.Responded given)) {
      return List.of();
    }
    return given
        .result()
        .valueStream()
        .filter(archive -> archive.path("collection").asText().equals(collection))
        .flatMap(archive -> archive.path("ranges").valueStream())
        .map(range -> new Range(millis(range.path("from")), millis(range.path("to"))))
        .toList();
  }

  private static long millis(JsonNode time) {
    return Instant.parse(time.asText()).toEpochMilli();
  }

  private void compareClocks() {
    long before = System.nanoTime();
    long wall = TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis());
    clockOffset.accept(before - wall);
    clockOffset.accept(System.nanoTime() - wall);
  }

  private Peer anyPeer() {
    return cluster.peer(random.nextInt(cluster.peers().size()));
  }

  private RequestOutcome request(String method, String path, String body) {
    return anyPeer().send(method, path, Optional.of(body).filter(text -> !text.isEmpty()), LIMIT);
  }

  private static void require(RequestOutcome response) {
    if (!response.isOk()) {
      throw new AssertionError(response);
    }
  }
}
