package io.sampo.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.fault.RecordedWrite.Kind;
import io.sampo.harness.Json;
import io.sampo.harness.Request;
import io.sampo.harness.Response;
import io.sampo.harness.Waits;
import io.sampo.peers.Clusters;
import io.sampo.peers.Peer;
import io.sampo.peers.SharedClusterTestBase;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that the points end up as the responses to concurrent, failed and retried writes said. */
@Tag("long")
class AcknowledgedWriteClusterTest extends SharedClusterTestBase {
  private static final int LEADER_CHANGES = 4;
  private static final String DEFAULT = "{}";
  private static final String LINEARIZABLE = "{'sampo_consistency': 'linearizable'}";
  private static final Set<Long> POINTS =
      LongStream.rangeClosed(1, 12).boxed().collect(Collectors.toUnmodifiableSet());

  @Test
  void concurrentEditsOfNestedKeysAreAllKept() {
    for (var collection : bothConsistencies(1, 3, 2)) {
      write(collection, cluster.peer(0), POINTS, 1);
      for (long point : POINTS) {
        var path = collection.path() + "/points/payload?wait=true&ordering=" + ordering(point);
        var statuses =
            race(peer ->
                Request.of(
                    "POST",
                    path,
                    "{'payload': {'f%d': 1}, 'key': 'nested', 'points': [%d]}"
                        .formatted(peer.number(), point)));
        assertThat(statuses).containsExactly(200, 200, 200);
      }

      collection.awaitEqual();
      for (long point : POINTS) {
        var nested = collection.retrieve(cluster.peer(0), point).result().at("/0/payload/nested");
        assertThat(Json.names(nested)).containsExactlyInAnyOrder("f0", "f1", "f2");
      }
    }
  }

  @Test
  void aClaimThroughThreePeersHasOneWinner() {
    for (var collection : bothConsistencies(1, 3, 2)) {
      long unclaimed = 100;

      for (long point : POINTS) {
        for (var kind : List.of(Kind.INSERT, Kind.SET_N_IF, Kind.UPSERT_IF)) {
          var statuses =
              race(peer ->
                  new PointWrite(kind, Set.of(point), peer.number() + 1, unclaimed)
                      .request(collection.name(), "wait=true&ordering=" + ordering(point))
                      .requiringChange());

          assertThat(statuses).as("%s", kind).containsExactlyInAnyOrder(200, 409, 409);
          for (var peer : cluster.peers()) {
            assertThat(collection.number(peer, point)).contains(statuses.indexOf(200) + 1L);
          }
          write(collection, cluster.peer(0), Set.of(point), unclaimed);
        }
      }
    }
  }

  @Test
  void claimsHaveOneWinnerWhileTheLeadersReplicaIsDroppedAndAdded() {
    for (var collection : bothConsistencies(1, 3, 2)) {
      var leader = collection.firstLeader();
      var other = cluster.others(leader).getFirst();
      var changes =
          Waits.run(() -> {
            for (int i = 0; i < LEADER_CHANGES; i++) {
              collection.dropReplica(other, leader).require(200);
              collection.transfer(other, "replicate_shard", other, leader).require(200);
              collection.awaitActive();
            }
          });
      var claims = new ArrayList<List<Integer>>();
      while (!changes.isDone()) {
        long point = claims.size();
        claims.add(race(peer -> claim(collection, peer, point, ordering(point))));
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
    Clusters.requireLoopbackNetwork();
    for (var collection : bothConsistencies(1, 3, 1)) {
      var leader = collection.firstLeader();
      sendUntilOk(leader, claim(collection, leader, 0, "strong")); // elects it
      cluster.network().isolate(leader.number());
      delete(collection, cluster.others(leader).getFirst(), Set.of(0L));

      // The isolated leader rejects its first writes anyway, until it has given up on the others.
      var claims =
          LongStream.rangeClosed(1, 3)
              .mapToObj(point -> race(peer -> claim(collection, peer, point, "strong")))
              .toList();

      cluster.network().heal();
      awaitRecovery(collection);
      for (int i = 0; i < claims.size(); i++) {
        assertAtMostOneWinner(collection, i + 1, claims.get(i));
      }
    }
  }

  @Test
  void aFailedDeleteDoesNotRunWhenItsLeaderResumes() {
    for (var collection : bothConsistencies(1, 3, 2)) {
      var leader = collection.firstLeader();
      var client = cluster.others(leader).getFirst();
      var options = "wait=true&ordering=medium";
      var upsert = new PointWrite(Kind.UPSERT, POINTS, 1, 0).request(collection.name(), options);
      var delete = new PointWrite(Kind.DELETE_IF, POINTS, 0, 1).request(collection.name(), options);
      sendUntilOk(client, upsert);

      leader.pause();
      sendUntilOk(client, delete);
      sendUntilOk(client, upsert);
      leader.resume();

      awaitRecovery(collection);
      for (var peer : cluster.peers()) {
        assertThat(collection.awaitPoints(peer, POINTS).keySet()).isEqualTo(POINTS);
      }
    }
  }

  @Test
  void anInternalRetryDoesNotReviveADeletedPoint() {
    Clusters.requireLoopbackNetwork();
    for (var collection : bothConsistencies(1, 2, 1)) {
      var holders = collection.holders();
      var entry = cluster.others(holders.getFirst(), holders.getLast()).getFirst();
      delete(collection, entry, POINTS); // opens the connections
      var upsert = collection.request(Kind.UPSERT, POINTS, 1);

      // The leader runs the write, but its response is so late that the entry peer tries the other.
      holders.forEach(holder ->
          cluster.network().delay(holder.number(), entry.number(), Duration.ofSeconds(3)));
      var pending = Waits.start(() -> entry.send(upsert));
      cluster.awaitTrue(
          "upserted points",
          () -> !collection.awaitPoints(holders.getFirst(), POINTS).isEmpty() || pending.isDone());
      delete(collection, holders.getFirst(), POINTS);
      pending.join();
      cluster.network().heal();

      awaitRecovery(collection);
      assertThat(collection.awaitPoints(entry, POINTS)).isEmpty();
    }
  }

  @Test
  void anIdempotencyKeySurvivesTheKillOfItsLeader() {
    var collections = bothConsistencies(3, 3, 1);
    var leader = collections.getFirst().firstLeader();
    var requests = collections.stream().map(one -> writeWithKeysThenDelete(one, leader)).toList();

    leader.kill();

    for (int i = 0; i < collections.size(); i++) {
      assertRepetitionHasNoEffect(
          collections.get(i), cluster.running().getFirst(), requests.get(i));
    }
  }

  @Test
  void anIdempotencyKeySurvivesAMove() {
    for (var collection : bothConsistencies(1, 1, 1)) {
      var source = collection.holders().getFirst();
      var target = cluster.others(source).getFirst();
      var requests = writeWithKeysThenDelete(collection, source);

      collection.transfer(source, "move_shard", source, target).require(200);
      cluster.awaitTrue("moved shard", () -> collection.holders().equals(List.of(target)));
      collection.awaitActive();

      assertRepetitionHasNoEffect(collection, cluster.others(source, target).getFirst(), requests);
    }
  }

  @Test
  void anIdempotencyKeySurvivesAResharding() {
    for (var collection : bothConsistencies(2, 2, 1)) {
      var requests = writeWithKeysThenDelete(collection, cluster.peer(0));

      for (int shards : List.of(3, 1)) {
        var target = "{'shard_number': %d}".formatted(shards);
        collection.command(cluster.peer(0), "start_resharding", target).require(200);
        collection.with(shards, collection.copies()).awaitActive();

        assertRepetitionHasNoEffect(collection, cluster.peer(1), requests);
      }
    }
  }

  @Test
  void tooFewInSyncReplicasRejectAWriteWithoutEffect() {
    var collection = ReplicatedCollection.create(cluster, 1, 2, 1, "{'sampo_min_in_sync': 2}");
    var survivor = collection.holders().getFirst();
    var victim = collection.holders().getLast();
    var probe = collection.request(Kind.DELETE, Set.of(99L), 0);
    victim.kill();

    for (var peer : cluster.running()) {
      // Until a peer notices the kill, a write through it fails only after it may have been logged.
      cluster.awaitTrue(
          "a rejection by " + peer,
          () -> {
            var response = peer.send(probe);
            assertThat(response.isOk()).isFalse();
            return response.toString().contains("has fewer than sampo_min_in_sync");
          });
      for (var options : List.of("wait=true", "wait=false")) {
        var upsert = new PointWrite(Kind.UPSERT, POINTS, 1, 0).request(collection.name(), options);
        assertThat(peer.send(upsert).status()).isEqualTo(503);
      }
    }

    victim.start();
    awaitRecovery(collection);
    sendUntilOk(survivor, probe);
    assertThat(collection.awaitPoints(survivor, POINTS)).isEmpty();
  }

  @Test
  void aMinorityRejectsLinearizableReadsAndWritesWhileTheMajorityServes() {
    Clusters.requireLoopbackNetwork();
    var collection = ReplicatedCollection.create(cluster, 1, 3, 1, LINEARIZABLE);
    var readPath = "/collections/%s/points/1?timeout=2".formatted(collection.name());
    var stray =
        new PointWrite(Kind.UPSERT, Set.of(2L), 1, 0)
            .request(collection.name(), "wait=false&timeout=2");

    for (var isolated : cluster.peers()) { // one of them leads the shard
      long value = isolated.number() + 1L;
      cluster.network().isolate(isolated.number());
      write(collection, cluster.others(isolated).getFirst(), Set.of(1L), value);

      assertThat(isolated.get(readPath).status()).isGreaterThanOrEqualTo(500);
      assertThat(isolated.send(stray).status()).isGreaterThanOrEqualTo(500);

      cluster.network().heal();
      awaitRecovery(collection);
      assertThat(collection.awaitPoints(isolated, POINTS))
          .containsEntry(1L, new ExpectedPoint(value, Map.of("n", value)));
    }
  }

  private List<ReplicatedCollection> bothConsistencies(int shards, int copies, int factor) {
    return List.of(
        ReplicatedCollection.create(cluster, shards, copies, factor, DEFAULT),
        ReplicatedCollection.create(cluster, shards, copies, factor, LINEARIZABLE));
  }

  /** Returns a request that inserts the point with the peer's number plus one, or gets 409. */
  private static Request claim(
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
  private void assertAtMostOneWinner(
      ReplicatedCollection collection, long point, List<Integer> statuses) {
    var what = "%s, point %d, %s".formatted(collection.name(), point, statuses);
    assertThat(Collections.frequency(statuses, 200)).as(what).isLessThan(2);
    if (statuses.contains(200)) {
      assertThat(collection.number(cluster.peer(0), point))
          .as(what)
          .contains(statuses.indexOf(200) + 1L);
    }
  }

  /**
   * Returns requests that succeeded. If they ran again, the upsert would revive the points and the
   * claim would get 409.
   */
  private List<Request> writeWithKeysThenDelete(ReplicatedCollection collection, Peer peer) {
    var requests =
        List.of(
            collection.request(Kind.UPSERT, POINTS, 1).withKey("upsert"),
            new PointWrite(Kind.SET_N_IF, Set.of(1L), 2, 1)
                .request(collection.name(), "wait=true")
                .requiringChange()
                .withKey("claim"));
    requests.forEach(request -> sendUntilOk(peer, request));
    delete(collection, peer, POINTS);
    return requests;
  }

  private void assertRepetitionHasNoEffect(
      ReplicatedCollection collection, Peer peer, List<Request> requests) {
    for (var request : requests) {
      sendUntilOk(peer, request);
      assertThat(collection.awaitPoints(peer, POINTS))
          .as("%s after %s", collection.name(), request.headers())
          .isEmpty();
    }
  }

  /**
   * Sends a request to each peer at the same time, and returns the statuses in the peers' order.
   */
  private List<Integer> race(Function<Peer, Request> request) {
    var responses =
        cluster.peers().stream()
            .map(peer -> Waits.start(() -> peer.send(request.apply(peer))))
            .toList();
    return responses.stream().map(response -> response.join().requireArrival().status()).toList();
  }

  private void write(ReplicatedCollection collection, Peer peer, Set<Long> points, long value) {
    sendUntilOk(peer, collection.request(Kind.UPSERT, points, value));
  }

  private void delete(ReplicatedCollection collection, Peer peer, Set<Long> points) {
    sendUntilOk(peer, collection.request(Kind.DELETE, points, 0));
  }

  /** Repeats a request after a server error, as clients do. */
  private void sendUntilOk(Peer peer, Request request) {
    Supplier<Response> attempt = () -> peer.send(request).requireArrival();
    cluster.await("response to " + request, attempt, one -> one.status() < 500).require(200);
  }

  private void awaitRecovery(ReplicatedCollection collection) {
    cluster.awaitAgreement();
    collection.awaitRecovery();
  }
}
