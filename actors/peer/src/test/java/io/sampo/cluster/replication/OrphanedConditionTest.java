package io.sampo.cluster.replication;

import static io.sampo.cluster.replication.ReplicationSimulation.SHARD;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.api.points.UpdateFixtures;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointSelector;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.UpdateRequest.UpdateMode;
import io.sampo.storage.payload.Payloads;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A leader logs Ann's claim just after it was cut off, and Bob then wins on the majority. The
 * leader's clock is ahead, so that Ann's claim would win by its timestamp.
 */
class OrphanedConditionTest {
  private static final long SECOND = 1_000_000_000;
  private static final int KEPT_IN_LOG = 20;
  private static final PointId JOB = PointId.num(1);
  private static final PointSelector OPEN_JOB =
      new PointSelector.Matching(
          Filter.must(
              new Condition.HasId(Set.of(JOB)),
              Condition.Field.match("owner", new Condition.Match.Int(0))));

  static Stream<UpdateRequest> annsClaims() {
    return Stream.of(
        claim(Map.of("owner", 1L, "ann", true)),
        new UpdateRequest.Delete(OPEN_JOB, null),
        upsert(JOB, 1, UpdateMode.UPDATE_ONLY),
        upsert(PointId.num(2), 1, UpdateMode.INSERT_ONLY));
  }

  @ParameterizedTest
  @MethodSource("annsClaims")
  void aLoserChangesNothing(UpdateRequest ann) {
    assertThat(finalPayloads(ann, 0, Set.of())).containsExactly(Map.of("owner", 2L));
    assertThat(finalPayloads(ann, 0, Set.of(SafetyMechanism.FENCING)))
        .isNotEqualTo(List.of(Map.of("owner", 2L)));
  }

  @ParameterizedTest
  @MethodSource("annsClaims")
  void aLoserChangesNothingAfterItsWalHasDroppedTheClaim(UpdateRequest ann) {
    assertThat(finalPayloads(ann, 2 * KEPT_IN_LOG, Set.of())).containsExactly(Map.of("owner", 2L));
  }

  private static List<Map<String, Object>> finalPayloads(
      UpdateRequest ann, int laterWrites, Set<SafetyMechanism> lacking) {
    var cluster = new SimulatedCluster(new SplittableRandom(1), 3, KEPT_IN_LOG, 1, lacking, null);
    var leader = cluster.peers().getLast();
    var other = cluster.peers().getFirst();
    ReplicationSimulation.begin(cluster, 3, 1);
    assertThat(send(cluster, leader, upsert(JOB, 0, UpdateMode.INSERT_ONLY))).isCompleted();

    cluster.isolate(leader);
    leader.shiftClock(60_000);
    var annsResponse = start(leader, ann);
    cluster.pass(SECOND / 100);
    for (int i = 0; i < laterWrites; i++) {
      var _ =
          start(
              leader,
              new UpdateRequest.Delete(new PointSelector.Ids(List.of(PointId.num(100 + i))), null));
    }
    cluster.pass(10 * SECOND);
    assertThat(annsResponse).isCompletedExceptionally();
    leader.shiftClock(-60_000);
    assertThat(send(cluster, other, claim(Map.of("owner", 2L)))).isCompleted();
    cluster.network().heal();

    var healing = new ConvergenceCheck(cluster);
    healing.await();
    return healing.points(SHARD).matching(Filter.ALL).stream()
        .<Map<String, Object>>map(point -> Payloads.decode(point.payload()))
        .toList();
  }

  private static CompletableFuture<?> send(
      SimulatedCluster cluster, SimulatedPeer peer, UpdateRequest request) {
    var response = start(peer, request);
    cluster.pass(10 * SECOND);
    return response;
  }

  private static CompletableFuture<?> start(SimulatedPeer peer, UpdateRequest request) {
    return CompletableFuture.supplyAsync(
            () -> peer.life().write(request, UpdateFixtures.WAIT), peer.process())
        .thenCompose(result -> result);
  }

  private static UpdateRequest claim(Map<String, Object> payload) {
    return new UpdateRequest.SetPayload(Payloads.encode(payload), OPEN_JOB, null, null);
  }

  private static UpdateRequest upsert(PointId id, long owner, UpdateMode mode) {
    var point = new Point(id, Map.of(), Payloads.encode(Map.of("owner", owner)));
    return new UpdateRequest.Upsert(List.of(point), mode, null, null);
  }
}
