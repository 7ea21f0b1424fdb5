package io.sampo.fault;

import io.sampo.harness.Json;
import io.sampo.peers.LocalCluster;
import io.sampo.peers.Peer;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** Restores random moments of a round from its collection's archive, as reads for the history. */
final class RoundMoments {
  private static final int MOMENTS = 25;

  private final LocalCluster cluster;
  private final ReplicatedCollection collection;
  private final Random random;
  private final WallClock clock = new WallClock();

  private record Range(long fromMillis, long toMillis) {}

  RoundMoments(ReplicatedCollection collection, long seed) {
    this.cluster = collection.cluster();
    this.collection = collection;
    this.random = new Random(seed * 52_361L);
  }

  /** Waits for the first base, so that the whole round can be restored. */
  void begin() {
    cluster.awaitTrue("a base backup", () -> !ranges().isEmpty());
    clock.compare();
  }

  /**
   * Adds the points of each moment to the history, and returns the number of moments.
   *
   * @param isTimed false if clocks were skewed, so that a moment may be any time of the round
   * @param mayLoseHistory whether a peer has left with its WAL, which permits a gap
   */
  int restore(History history, List<Long> points, boolean isTimed, boolean mayLoseHistory) {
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
      var found = read(millis, points);
      long begin = isTimed ? clock.earliestNanos(millis) : Long.MIN_VALUE;
      long end = isTimed ? clock.latestNanos(millis) : System.nanoTime();
      history.add(points, found, begin, end, false, "moment " + Instant.ofEpochMilli(millis));
    }
    return moments.length;
  }

  private Map<Long, ExpectedPoint> read(long millis, List<Long> points) {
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
}
