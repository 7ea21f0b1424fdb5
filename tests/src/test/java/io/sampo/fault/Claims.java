package io.sampo.fault;

import io.sampo.fault.ConsistencyViolation.Kind;
import io.sampo.harness.Dice;
import io.sampo.harness.Request;
import io.sampo.harness.Response;
import io.sampo.harness.Waits;
import io.sampo.harness.Workers;
import io.sampo.peers.LocalCluster;
import io.sampo.peers.Peer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * Clients on all peers that compete for jobs by compare-and-set, in a collection without settings.
 * Each claim also sets a key of its own, so that a loser's effect shows whatever its timestamp.
 */
final class Claims {
  private static final int JOBS = 3_000;
  private static final int CLIENTS_PER_PEER = 2;

  /** A new job is offered this often, and the clients choose among the last {@link #OPEN} ones. */
  private static final Duration PERIOD = Duration.ofMillis(100);

  private static final int OPEN = 40;
  private static final Duration LIMIT = Duration.ofSeconds(8);

  private final LocalCluster cluster;
  private final ReplicatedCollection jobs;
  private final Queue<Claim> claims = new ConcurrentLinkedQueue<>();

  /** A claim and its HTTP status, as in {@link Response}. */
  record Claim(long job, long number, int status, int peer) {
    Map<String, Long> payload() {
      return Map.of("n", number, "by" + number, number);
    }
  }

  Claims(LocalCluster cluster, int copies) {
    this.cluster = cluster;
    jobs = ReplicatedCollection.createUnset(cluster, copies);
    var ids = LongStream.range(0, JOBS).boxed().collect(Collectors.toSet());
    var offer = jobs.request(RecordedWrite.Kind.UPSERT, ids, 0);
    cluster.awaitOk("jobs", () -> cluster.peer(0).send(offer));
  }

  void start(Workers workers, Dice seeds) {
    long startNanos = System.nanoTime();
    for (var peer : cluster.peers()) {
      for (int i = 0; i < CLIENTS_PER_PEER; i++) {
        var dice = seeds.fork();
        workers.repeat(
            PERIOD,
            _ -> {
              long job = (Waits.since(startNanos).dividedBy(PERIOD) + dice.below(OPEN)) % JOBS;
              claims.add(claim(peer, job, dice.between(1, Integer.MAX_VALUE - 1)));
            });
      }
    }
  }

  private Claim claim(Peer peer, long job, long number) {
    var body =
        """
        {"payload": {"n": %2$d, "by%2$d": %2$d},
         "filter": {"must": [{"has_id": [%1$d]}, {"key": "n", "match": {"value": 0}}]}}
        """
            .formatted(job, number);
    var path = "/collections/%s/points/payload?wait=true&timeout=2".formatted(jobs.name());
    var response = peer.within(LIMIT).send(Request.of("POST", path, body).requiringChange());
    return new Claim(job, number, response.status(), peer.number());
  }

  int won() {
    return (int) claims.stream().filter(claim -> claim.status() == 200).count();
  }

  /** Compares the claims with the settled jobs, and deletes those. */
  List<ConsistencyViolation> check() {
    jobs.awaitRecovery();
    var found = cluster.await("the jobs", () -> jobs.scroll(cluster.peer(0)));
    var wrong = new ArrayList<ConsistencyViolation>();
    claims.stream()
        .collect(Collectors.groupingBy(Claim::job))
        .forEach((job, ofJob) -> {
          var payload = Optional.ofNullable(found.get(job)).map(ExpectedPoint::payload);
          if (payload.filter(last -> isExplained(last, ofJob)).isEmpty()) {
            wrong.add(
                ConsistencyViolation.of(
                    payload.isEmpty() ? Kind.LOST : Kind.SECOND_WINNER,
                    "job %d is %s after %s".formatted(job, payload, ofJob)));
          }
        });
    jobs.drop();
    return wrong;
  }

  /** Without a winner, one claim whose result is unknown may have taken the job. */
  static boolean isExplained(Map<String, Long> payload, List<Claim> claims) {
    var winners = claims.stream().filter(claim -> claim.status() == 200).toList();
    if (!winners.isEmpty()) {
      return winners.size() == 1 && payload.equals(winners.getFirst().payload());
    }
    return payload.equals(Map.of("n", 0L))
        ? claims.stream().noneMatch(claim -> claim.status() == 409)
        : claims.stream()
            .anyMatch(claim -> claim.status() != 409 && payload.equals(claim.payload()));
  }
}
