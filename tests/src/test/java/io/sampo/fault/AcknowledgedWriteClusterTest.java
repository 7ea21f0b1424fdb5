package io.sampo.fault;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.fault.RecordedWrite.Kind;
import io.sampo.peers.Clusters;
import io.sampo.peers.LocalCluster;
import io.sampo.peers.Peer;
import io.sampo.peers.RequestOutcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests that the points end up as the responses to concurrent, failed and retried writes said. */
@Tag("long")
@Timeout(600)
class AcknowledgedWriteClusterTest {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final int LEADER_CHANGES = 4;
  private static final String DEFAULT = "{}";
  private static final String LINEARIZABLE = "{\"sampo_consistency\": \"linearizable\"}";
  private static final Set<Long> POINTS =
      LongStream.rangeClosed(1, 12).boxed().collect(Collectors.toUnmodifiableSet());

  @RegisterExtension final Clusters clusters = new Clusters();

  @Test
  void concurrentEditsOfNestedKeysAreAllKept() {
    var cluster = clusters.shared();
    for (var collection : bothConsistencies(cluster, 1, 3, 2)) {
      write(collection, cluster.peer(0), new PointWrite(Kind.UPSERT, POINTS, 1, 0));

      for (long point : POINTS) {
        var path =
            "/collections/%s/points/payload?wait=true&ordering=%s"
                .formatted(collection.name(), ordering(point));
        Function<Peer, PointRequest> edit =
            peer ->
                new PointRequest(
                    "POST",
                    path,
                    Map.of(),
                    "{\"payload\": {\"f%d\": 1}, \"key\": \"nested\", \"points\": [%d]}"
                        .formatted(peer.number(), point));
        assertThat(race(cluster, edit)).containsExactly(200, 200, 200);
      }

      collection.awaitEqual();
      for (long point : POINTS) {
        assertThat(
                result(collection.retrieve(cluster.peer(0), point))
                    .at("/0/payload/nested")
                    .fieldNames())
            .toIterable()
            .containsExactlyInAnyOrder("f0", "f1", "f2");
      }
    }
  }

  @Test
  void aClaimThroughThreePeersHasOneWinner() {
    var cluster = clusters.shared();
    for (var collection : bothConsistencies(cluster, 1, 3, 2)) {
      long unclaimed = 100;

      for (long point : POINTS) {
        for (var kind : List.of(Kind.INSERT, Kind.SET_N_IF, Kind.UPSERT_IF)) {
          var statuses =
              race(
                  cluster,
                  peer ->
                      new PointWrite(kind, Set.of(point), peer.number() + 1, unclaimed)
                          .request(collection.name(), "wait=true&ordering=" + ordering(point))
                          .requiringChange());

          assertThat(statuses).as("%s", kind).containsExactlyInAnyOrder(200, 409, 409);
          for (var peer : cluster.peers()) {
            assertThat(collection.number(peer, point)).contains(statuses.indexOf(200) + 1L);
          }
          write(
              collection,
              cluster.peer(0),
              new PointWrite(Kind.UPSERT, Set.of(point), unclaimed, 0));
        }
      }
    }
  }

  @Test
  void claimsHaveOneWinnerWhileTheLeadersReplicaIsDroppedAndAdded() {
    var cluster = clusters.shared();
    var leader = highest(cluster);
    var other = otherThan(cluster, List.of(leader));
    for (var collection : bothConsistencies(cluster, 1, 3, 2)) {
      var changes =
          CompletableFuture.runAsync(
              () -> {
                for (int i = 0; i < LEADER_CHANGES; i++) {
                  result(ShardCommands.drop(collection, other, leader));
                  result(
                      ShardCommands.transfer(collection, other, "replicate_shard", other, leader));
                  collection.awaitActive();
                }
              },
              Thread::startVirtualThread);
      var claims = new ArrayList<List<Integer>>();
      while (!changes.isDone()) {
        long point = claims.size();
        claims.add(race(cluster, peer -> claim(collection, peer, point, ordering(point))));
      }
      changes.join();

      awaitRecovery(collection);
      assertThat(claims).anyMatch(statuses -> statuses.contains(200));
      for (int point = 0; point < claims.size(); point++) {
        assertAtMostOneWinner(collection, point, claims.get(point));
      }
    }
  }

  @Test
  void strongClaimsHaveOneWinnerInAPartition() {
    var cluster = clusters.sharedCuttable();
    var leader = highest(cluster);
    for (var collection : bothConsistencies(cluster, 1, 3, 1)) {
      sendUntilOk(cluster, leader, claim(collection, leader, 0, "strong")); // elects it
      cluster.network().isolate(leader.number());
      write(
          collection,
          otherThan(cluster, List.of(leader)),
          new PointWrite(Kind.DELETE, Set.of(0L), 0, 0));

      // The isolated leader rejects its first writes anyway, until it has given up on the others.
      var claims =
          LongStream.rangeClosed(1, 3)
              .mapToObj(point -> race(cluster, peer -> claim(collection, peer, point, "strong")))
              .toList();

      cluster.network().heal();
      awaitRecovery(collection);
      for (int i = 0; i < claims.size(); i++) {
        assertAtMostOneWinner(collection, i + 1, claims.get(i));
      }
    }
  }

  @Test
  void byDefaultAMinorityServesStaleReadsAndGrantsASecondClaim() {
    var cluster = clusters.sharedCuttable();
    var collection = ReplicatedCollection.create(cluster, 1, 3, 1, DEFAULT);
    var isolated = cluster.peer(0);
    var connected = cluster.peer(1);
    cluster.network().isolate(isolated.number());
    for (var peer : List.of(connected, isolated)) {
      write(collection, peer, new PointWrite(Kind.DELETE, Set.of(0L), 0, 0));
    }

    sendUntilOk(cluster, connected, claim(collection, connected, 1, "weak"));
    assertThat(read(collection, isolated)).isEmpty();
    sendUntilOk(cluster, isolated, claim(collection, isolated, 1, "weak"));

    cluster.network().heal();
    awaitRecovery(collection);
    assertThat(collection.number(connected, 1)).contains(isolated.number() + 1L);
  }

  @Test
  void aFailedDeleteDoesNotRunWhenItsLeaderResumes() {
    var cluster = clusters.shared();
    for (var collection : bothConsistencies(cluster, 1, 3, 2)) {
      var leader = highest(cluster);
      var client = otherThan(cluster, List.of(leader));
      var options = "wait=true&ordering=medium";
      var upsert = new PointWrite(Kind.UPSERT, POINTS, 1, 0).request(collection.name(), options);
      var delete = new PointWrite(Kind.DELETE_IF, POINTS, 0, 1).request(collection.name(), options);
      sendUntilOk(cluster, client, upsert);

      leader.pause();
      sendUntilOk(cluster, client, delete);
      sendUntilOk(cluster, client, upsert);
      leader.resume();

      awaitRecovery(collection);
      for (var peer : cluster.peers()) {
        assertThat(read(collection, peer).keySet()).isEqualTo(POINTS);
      }
    }
  }

  @Test
  void anInternalRetryDoesNotReviveADeletedPoint() {
    var cluster = clusters.sharedCuttable();
    for (var collection : bothConsistencies(cluster, 1, 2, 1)) {
      var holders = collection.holders();
      var entry = otherThan(cluster, holders);
      write(collection, entry, new PointWrite(Kind.DELETE, POINTS, 0, 0)); // opens the connections
      var upsert =
          new PointWrite(Kind.UPSERT, POINTS, 1, 0).request(collection.name(), "wait=true");

      // The leader runs the write, but its response is so late that the entry peer tries the other.
      holders.forEach(holder ->
          cluster.network().delay(holder.number(), entry.number(), Duration.ofSeconds(3)));
      var pending = inBackground(() -> upsert.send(entry.process().url(), LIMIT));
      cluster.awaitTrue(
          "upserted points",
          LIMIT,
          () -> !read(collection, holders.getFirst()).isEmpty() || pending.isDone());
      write(collection, holders.getFirst(), new PointWrite(Kind.DELETE, POINTS, 0, 0));
      pending.join();
      cluster.network().heal();

      awaitRecovery(collection);
      assertThat(read(collection, entry)).isEmpty();
    }
  }

  @Test
  void anIdempotencyKeySurvivesTheKillOfItsLeader() {
    var cluster = clusters.shared();
    var collections = bothConsistencies(cluster, 3, 3, 1);
    var leader = highest(cluster);
    var requests = collections.stream().map(one -> writeWithKeysThenDelete(one, leader)).toList();

    leader.kill();

    for (int i = 0; i < collections.size(); i++) {
      assertRepetitionHasNoEffect(
          collections.get(i), cluster.running().getFirst(), requests.get(i));
    }
  }

  @Test
  void anIdempotencyKeySurvivesAMove() {
    var cluster = clusters.shared();
    for (var collection : bothConsistencies(cluster, 1, 1, 1)) {
      var source = collection.holders().getFirst();
      var target = otherThan(cluster, List.of(source));
      var requests = writeWithKeysThenDelete(collection, source);

      result(ShardCommands.transfer(collection, source, "move_shard", source, target));
      cluster.awaitTrue("moved shard", LIMIT, () -> collection.holders().equals(List.of(target)));
      collection.awaitActive();

      assertRepetitionHasNoEffect(
          collection, otherThan(cluster, List.of(source, target)), requests);
    }
  }

  @Test
  void anIdempotencyKeySurvivesAResharding() {
    var cluster = clusters.shared();
    for (var collection : bothConsistencies(cluster, 2, 2, 1)) {
      var requests = writeWithKeysThenDelete(collection, cluster.peer(0));

      for (int shards : List.of(3, 1)) {
        var command = "{\"start_resharding\": {\"shard_number\": %d}}".formatted(shards);
        result(
            cluster
                .peer(0)
                .send(
                    "POST",
                    "/collections/" + collection.name() + "/cluster",
                    Optional.of(command),
                    LIMIT));
        new ReplicatedCollection(cluster, collection.name(), shards, collection.copies())
            .awaitActive();

        assertRepetitionHasNoEffect(collection, cluster.peer(1), requests);
      }
    }
  }

  @Test
  void tooFewInSyncReplicasRejectAWriteWithoutEffect() {
    var cluster = clusters.shared();
    var collection = ReplicatedCollection.create(cluster, 1, 2, 1, "{\"sampo_min_in_sync\": 2}");
    var survivor = collection.holders().getFirst();
    var victim = collection.holders().getLast();
    var probe =
        new PointWrite(Kind.DELETE, Set.of(99L), 0, 0).request(collection.name(), "wait=true");
    victim.kill();

    for (var peer : cluster.running()) {
      // Until a peer notices the kill, a write through it fails only after it may have been logged.
      cluster.awaitTrue(
          "a rejection by " + peer,
          LIMIT,
          () -> {
            var response = probe.send(peer.process().url(), LIMIT);
            assertThat(response.isOk()).isFalse();
            return response.toString().contains("has fewer than sampo_min_in_sync");
          });
      for (var options : List.of("wait=true", "wait=false")) {
        var upsert = new PointWrite(Kind.UPSERT, POINTS, 1, 0).request(collection.name(), options);
        assertThat(status(upsert.send(peer.process().url(), LIMIT))).isEqualTo(503);
      }
    }

    victim.start(LIMIT);
    awaitRecovery(collection);
    sendUntilOk(cluster, survivor, probe);
    assertThat(read(collection, survivor)).isEmpty();
  }

  @Test
  void aMinorityRejectsLinearizableReadsAndWritesWhileTheMajorityServes() {
    var cluster = clusters.sharedCuttable();
    var collection = ReplicatedCollection.create(cluster, 1, 3, 1, LINEARIZABLE);
    var readPath = "/collections/%s/points/1?timeout=2".formatted(collection.name());
    var stray =
        new PointWrite(Kind.UPSERT, Set.of(2L), 1, 0)
            .request(collection.name(), "wait=false&timeout=2");

    for (var isolated : cluster.peers()) { // one of them leads the shard
      long value = isolated.number() + 1L;
      cluster.network().isolate(isolated.number());
      write(
          collection,
          otherThan(cluster, List.of(isolated)),
          new PointWrite(Kind.UPSERT, Set.of(1L), value, 0));

      assertThat(status(isolated.get(readPath))).isGreaterThanOrEqualTo(500);
      assertThat(status(stray.send(isolated.process().url(), LIMIT))).isGreaterThanOrEqualTo(500);

      cluster.network().heal();
      awaitRecovery(collection);
      assertThat(read(collection, isolated))
          .containsEntry(1L, new ExpectedPoint(value, Map.of("n", value)));
    }
  }

  private static List<ReplicatedCollection> bothConsistencies(
      LocalCluster cluster, int shards, int copies, int factor) {
    return List.of(
        ReplicatedCollection.create(cluster, shards, copies, factor, DEFAULT),
        ReplicatedCollection.create(cluster, shards, copies, factor, LINEARIZABLE));
  }

  /** Returns a request that inserts the point with the peer's number plus one, or gets 409. */
  private static PointRequest claim(
      ReplicatedCollection collection, Peer peer, long point, String ordering) {
    return new PointWrite(Kind.INSERT, Set.of(point), peer.number() + 1, 0)
        .request(collection.name(), "wait=true&timeout=2&ordering=" + ordering)
        .requiringChange();
  }

  /** Alternates between the orderings. */
  private static String ordering(long point) {
    return List.of("weak", "medium", "strong").get((int) (point % 3));
  }

  /** If all claims failed, one of them may still have taken effect. */
  private static void assertAtMostOneWinner(
      ReplicatedCollection collection, long point, List<Integer> statuses) {
    var what = "%s, point %d, %s".formatted(collection.name(), point, statuses);
    assertThat(Collections.frequency(statuses, 200)).as(what).isLessThan(2);
    if (statuses.contains(200)) {
      assertThat(collection.number(collection.cluster().peer(0), point))
          .as(what)
          .contains(statuses.indexOf(200) + 1L);
    }
  }

  /** Returns the peer that leads the ordered writes of a new shard, if it has a replica. */
  private static Peer highest(LocalCluster cluster) {
    return Collections.max(cluster.peers(), Comparator.comparingLong(ShardCommands::id));
  }

  /**
   * Returns requests that succeeded. If they ran again, the upsert would revive the points and the
   * claim would get 409.
   */
  private static List<PointRequest> writeWithKeysThenDelete(
      ReplicatedCollection collection, Peer peer) {
    var requests =
        List.of(
            new PointWrite(Kind.UPSERT, POINTS, 1, 0)
                .request(collection.name(), "wait=true")
                .withKey("upsert"),
            new PointWrite(Kind.SET_N_IF, Set.of(1L), 2, 1)
                .request(collection.name(), "wait=true")
                .requiringChange()
                .withKey("claim"));
    requests.forEach(request -> sendUntilOk(collection.cluster(), peer, request));
    write(collection, peer, new PointWrite(Kind.DELETE, POINTS, 0, 0));
    return requests;
  }

  private static void assertRepetitionHasNoEffect(
      ReplicatedCollection collection, Peer peer, List<PointRequest> requests) {
    for (var request : requests) {
      sendUntilOk(collection.cluster(), peer, request);
      assertThat(read(collection, peer))
          .as("%s after %s", collection.name(), request.headers())
          .isEmpty();
    }
  }

  /**
   * Sends a request to each peer at the same time, and returns the statuses in the peers' order.
   */
  private static List<Integer> race(LocalCluster cluster, Function<Peer, PointRequest> request) {
    var responses =
        cluster.peers().stream()
            .map(peer -> inBackground(() -> request.apply(peer).send(peer.process().url(), LIMIT)))
            .toList();
    return responses.stream().map(response -> status(response.join())).toList();
  }

  private static <T> CompletableFuture<T> inBackground(Supplier<T> work) {
    return CompletableFuture.supplyAsync(work, Thread::startVirtualThread);
  }

  private static void write(ReplicatedCollection collection, Peer peer, PointWrite write) {
    sendUntilOk(collection.cluster(), peer, write.request(collection.name(), "wait=true"));
  }

  /** Repeats a request after a server error, as clients do. */
  private static void sendUntilOk(LocalCluster cluster, Peer peer, PointRequest request) {
    result(
        cluster.await(
            "response to " + request,
            LIMIT,
            () ->
                Optional.of(request.send(peer.process().url(), LIMIT))
                    .filter(response -> status(response) < 500)));
  }

  private static Map<Long, ExpectedPoint> read(ReplicatedCollection collection, Peer peer) {
    return collection
        .cluster()
        .await(
            "points",
            LIMIT,
            () -> PointReads.of(peer.process().url(), collection.name(), POINTS, LIMIT));
  }

  private static void awaitRecovery(ReplicatedCollection collection) {
    collection.cluster().awaitAgreement(LIMIT);
    collection.awaitActive();
    collection.awaitEqual();
  }

  private static Peer otherThan(LocalCluster cluster, List<Peer> peers) {
    return cluster.peers().stream().filter(peer -> !peers.contains(peer)).findFirst().orElseThrow();
  }

  private static int status(RequestOutcome outcome) {
    if (outcome instanceof RequestOutcome.Responded given) {
      return given.status();
    }
    throw new AssertionError("no response: " + outcome);
  }

  private static JsonNode result(RequestOutcome outcome) {
    assertThat(status(outcome)).as("%s", outcome).isEqualTo(200);
    return ((RequestOutcome.Responded) outcome).result();
  }
}
