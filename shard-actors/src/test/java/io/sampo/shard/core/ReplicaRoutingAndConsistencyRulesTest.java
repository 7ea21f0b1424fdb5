package io.sampo.shard.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.shard.model.Fitness;
import io.sampo.shard.model.ReplicaSet;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.model.ShardLeader;
import io.sampo.shard.model.WriteOptions.Ordering;
import io.sampo.shard.model.WriteOutcome;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.UpdateResult;
import io.sampo.storage.model.UpdateResult.Status;
import io.sampo.storage.schema.CollectionSettings;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ReplicaRoutingAndConsistencyRulesTest {
  private static final PeerId ONE = new PeerId(1);
  private static final PeerId TWO = new PeerId(2);
  private static final PeerId THREE = new PeerId(3);
  private static final Rejection BROKEN = new Rejection.Internal("broken");

  @ParameterizedTest
  @EnumSource(ReplicaState.class)
  void newOperationsGoToEnabledReplicasThatAcceptWrites(ReplicaState state) {
    assertThat(ReplicaRoutingAndConsistencyRules.targets(set(1, ReplicaState.ACTIVE, state)))
        .isEqualTo(state.getsWrites() ? List.of(TWO) : List.of());
    assertThat(
            ReplicaRoutingAndConsistencyRules.targets(
                without(TWO, set(1, ReplicaState.ACTIVE, state))))
        .isEmpty();
  }

  @Test
  void aWeakWritePrefersTheLocalReplicaThenLiveOnes() {
    var set = set(1, ReplicaState.ACTIVE, ReplicaState.ACTIVE, ReplicaState.ACTIVE);
    assertThat(ReplicaRoutingAndConsistencyRules.leaders(set, Ordering.WEAK, only(ONE, THREE)))
        .containsExactly(ONE, THREE, TWO);
    var dead = set(1, ReplicaState.DEAD, ReplicaState.ACTIVE, ReplicaState.PARTIAL);
    assertThat(ReplicaRoutingAndConsistencyRules.leaders(dead, Ordering.WEAK, only(THREE)))
        .containsExactly(TWO);
  }

  @Test
  void anOrderedWriteHasOneLeaderForAll() {
    var set = set(1, ReplicaState.ACTIVE, ReplicaState.ACTIVE, ReplicaState.DEAD);
    assertThat(ReplicaRoutingAndConsistencyRules.leaders(set, Ordering.MEDIUM, _ -> Fitness.UNFIT))
        .containsExactly(TWO, ONE);
    assertThat(ReplicaRoutingAndConsistencyRules.leaders(set, Ordering.STRONG, _ -> Fitness.UNFIT))
        .containsExactly(THREE);
  }

  @Test
  void orderedWritesStayWithTheElectedLeaderWhileItIsAlive() {
    var set = elected(ONE, CollectionSettings.DEFAULTS);
    assertThat(ReplicaRoutingAndConsistencyRules.leaders(set, Ordering.MEDIUM, _ -> Fitness.FIT))
        .containsExactly(ONE, THREE, TWO);
    assertThat(ReplicaRoutingAndConsistencyRules.leaders(set, Ordering.MEDIUM, only(TWO)))
        .startsWith(TWO);
  }

  @Test
  void strongWritesFailOverOnlyInALinearizableShard() {
    var linearizable = new CollectionSettings(Map.of("sampo_consistency", "linearizable"));
    assertThat(
            ReplicaRoutingAndConsistencyRules.leaders(
                elected(THREE, linearizable), Ordering.STRONG, only(TWO)))
        .startsWith(TWO);
    assertThat(
            ReplicaRoutingAndConsistencyRules.leaders(
                elected(THREE, CollectionSettings.DEFAULTS), Ordering.STRONG, only(TWO)))
        .containsExactly(THREE);
  }

  @ParameterizedTest
  @EnumSource(Ordering.class)
  void aSickPeerLeadsOnlyAfterTheHealthyOnes(Ordering ordering) {
    for (var sick : List.of(ONE, THREE)) {
      var order =
          ReplicaRoutingAndConsistencyRules.leaders(
              elected(sick, CollectionSettings.DEFAULTS),
              ordering,
              peer -> peer.equals(sick) ? Fitness.LAST_RESORT : Fitness.FIT);

      assertThat(order.getFirst()).isNotEqualTo(sick);
    }
  }

  private static Function<PeerId, Fitness> only(PeerId... fit) {
    return peer -> List.of(fit).contains(peer) ? Fitness.FIT : Fitness.UNFIT;
  }

  @Test
  void minInSyncCountsOnlyReplicasThatAreInSync() {
    var states = set(1, ReplicaState.ACTIVE, ReplicaState.ACTIVE, ReplicaState.PARTIAL).states();
    var set =
        new ReplicaSet(
            ONE,
            states,
            Set.of(),
            1,
            ShardLeader.NONE,
            new CollectionSettings(Map.of("sampo_min_in_sync", 2)),
            Set.of());
    var own = done(ONE, 1, Status.COMPLETED);

    assertThat(ReplicaRoutingAndConsistencyRules.hasMinInSync(set, _ -> true)).isTrue();
    assertThat(ReplicaRoutingAndConsistencyRules.hasMinInSync(set, peer -> !peer.equals(TWO)))
        .isFalse();
    assertThat(
            ReplicaRoutingAndConsistencyRules.reachedMinInSync(
                set, List.of(own, done(TWO, 1, Status.COMPLETED))))
        .isTrue();
    assertThat(
            ReplicaRoutingAndConsistencyRules.reachedMinInSync(
                set, List.of(own, failed(TWO), done(THREE, 1, Status.COMPLETED))))
        .isFalse();
  }

  private static ReplicaSet elected(PeerId leader, CollectionSettings settings) {
    var set = set(1, ReplicaState.ACTIVE, ReplicaState.ACTIVE, ReplicaState.ACTIVE);
    return new ReplicaSet(
        set.self(), set.states(), Set.of(), 1, new ShardLeader(leader, 5), settings, Set.of());
  }

  @Test
  void readsAskThisPeerFirstAndTheSilentLast() {
    var set = set(1, ReplicaState.ACTIVE, ReplicaState.ACTIVE, ReplicaState.ACTIVE);
    assertThat(
            ReplicaRoutingAndConsistencyRules.readers(
                set, List.of(TWO, THREE, ONE), only(ONE, THREE), true))
        .containsExactly(ONE, THREE, TWO);
    var fewer = without(THREE, set);
    assertThat(
            ReplicaRoutingAndConsistencyRules.readers(
                fewer, List.of(THREE, TWO, ONE), _ -> Fitness.FIT, true))
        .containsExactly(ONE, TWO);
    assertThat(
            ReplicaRoutingAndConsistencyRules.readers(
                set, List.of(TWO, THREE, ONE), only(ONE, THREE), false))
        .containsExactly(THREE, ONE, TWO);
  }

  @Test
  void theLastGoodReplicaIsNeverDisabled() {
    var set = set(1, ReplicaState.ACTIVE, ReplicaState.PARTIAL, ReplicaState.ACTIVE);
    assertThat(ReplicaRoutingAndConsistencyRules.mayDisable(set, ONE)).isTrue();
    assertThat(ReplicaRoutingAndConsistencyRules.mayDisable(without(THREE, set), ONE)).isFalse();
    assertThat(ReplicaRoutingAndConsistencyRules.mayDisable(without(THREE, set), TWO)).isTrue();
  }

  @Test
  void aWriteThatAllTookIsAnsweredByTheHighestPeerAtTheWorstLevel() {
    var verdict =
        ReplicaRoutingAndConsistencyRules.judge(
            set(1, ReplicaState.ACTIVE, ReplicaState.ACTIVE),
            List.of(done(ONE, 7, Status.WAIT_TIMEOUT), done(TWO, 9, Status.COMPLETED)));
    assertThat(verdict.result()).isEqualTo(new UpdateResult(9L, Status.WAIT_TIMEOUT));
    assertThat(verdict.deactivate()).isEmpty();
  }

  @Test
  void aReplicaThatMissedAWriteIsDeactivatedBeforeTheAcknowledgement() {
    var verdict =
        ReplicaRoutingAndConsistencyRules.judge(
            set(1, ReplicaState.ACTIVE, ReplicaState.ACTIVE),
            List.of(done(ONE, 7, Status.COMPLETED), failed(TWO)));
    assertThat(verdict.result()).isNotNull();
    assertThat(verdict.failed()).containsExactly(TWO);
  }

  @Test
  void tooFewSuccessesAreTheFailuresErrorAndStillDeactivate() {
    var verdict =
        ReplicaRoutingAndConsistencyRules.judge(
            set(2, ReplicaState.ACTIVE, ReplicaState.ACTIVE),
            List.of(done(ONE, 7, Status.COMPLETED), failed(TWO)));
    assertThat(verdict.rejection()).contains(BROKEN);
    assertThat(verdict.failed()).containsExactly(TWO);
  }

  @Test
  void aReplicaThatWasDeadBeforeIsNoFailure() {
    var verdict =
        ReplicaRoutingAndConsistencyRules.judge(
            set(2, ReplicaState.ACTIVE, ReplicaState.DEAD),
            List.of(done(ONE, 7, Status.COMPLETED)));
    assertThat(verdict.result()).isNotNull();
  }

  @Test
  void aFactorOfTwoIsNotReachedByWhoOnlyHasStoppedToUseTheOther() {
    var both = set(2, ReplicaState.ACTIVE, ReplicaState.ACTIVE);
    var alone = List.<WriteOutcome>of(done(ONE, 7, Status.COMPLETED));
    assertThat(ReplicaRoutingAndConsistencyRules.canReachFactor(both)).isTrue();
    assertThat(ReplicaRoutingAndConsistencyRules.canReachFactor(without(TWO, both))).isFalse();
    assertThat(ReplicaRoutingAndConsistencyRules.reachedFactor(without(TWO, both), alone))
        .isFalse();

    var committed = set(2, ReplicaState.ACTIVE, ReplicaState.DEAD);
    assertThat(ReplicaRoutingAndConsistencyRules.canReachFactor(committed)).isTrue();
    assertThat(ReplicaRoutingAndConsistencyRules.reachedFactor(committed, alone)).isTrue();
  }

  @Test
  void aFactorOfOneIsReachedByWhoeverIsLeft() {
    var left = without(TWO, set(1, ReplicaState.ACTIVE, ReplicaState.ACTIVE));
    assertThat(ReplicaRoutingAndConsistencyRules.canReachFactor(left)).isTrue();
    assertThat(
            ReplicaRoutingAndConsistencyRules.reachedFactor(
                left, List.of(done(ONE, 7, Status.COMPLETED))))
        .isTrue();
  }

  @Test
  void aLeaderThatIsNoneDeactivatesNobody() {
    var verdict =
        ReplicaRoutingAndConsistencyRules.judge(
            set(1, ReplicaState.ACTIVE, ReplicaState.ACTIVE, ReplicaState.ACTIVE),
            List.of(
                done(ONE, 7, Status.COMPLETED),
                failed(TWO),
                new WriteOutcome.Outdated(THREE, new Rejection.ShardUnavailable("no"))));
    assertThat(verdict.rejection()).contains(new Rejection.ShardUnavailable("no"));
    assertThat(verdict.deactivate()).isEmpty();
  }

  @Test
  void whatTheDataForbidIsTheResponseOfTheLeader() {
    var rejected = new WriteOutcome.Rejected(ONE, Rejection.NotFound.point(PointId.num(5)));
    var verdict =
        ReplicaRoutingAndConsistencyRules.judge(
            set(1, ReplicaState.ACTIVE, ReplicaState.ACTIVE),
            List.of(rejected, done(TWO, 3, Status.COMPLETED)));
    assertThat(verdict.rejection()).contains(rejected.rejection());
    assertThat(verdict.deactivate()).isEmpty();
  }

  @Test
  void aReplicaThatBecameActiveWithoutTheWriteIsDetected() {
    var outcomes = List.<WriteOutcome>of(done(ONE, 1, Status.COMPLETED), failed(TWO));
    assertThat(
            ReplicaRoutingAndConsistencyRules.missingWrite(
                set(1, ReplicaState.ACTIVE, ReplicaState.DEAD, ReplicaState.ACTIVE), outcomes))
        .containsExactly(THREE);
  }

  @Test
  void aListenerIsAwaitedOnlyIfTheWriteFactorNeedsIt() {
    var enough = set(2, ReplicaState.ACTIVE, ReplicaState.ACTIVE, ReplicaState.LISTENER);
    var tooFew = set(2, ReplicaState.ACTIVE, ReplicaState.LISTENER, ReplicaState.LISTENER);

    assertThat(ReplicaRoutingAndConsistencyRules.isAwaited(enough, TWO)).isTrue();
    assertThat(ReplicaRoutingAndConsistencyRules.isAwaited(enough, THREE)).isFalse();
    assertThat(ReplicaRoutingAndConsistencyRules.isAwaited(tooFew, TWO)).isTrue();
    assertThat(ReplicaRoutingAndConsistencyRules.isAwaited(tooFew, THREE)).isFalse();
  }

  @Test
  void aListenerThatTheWriteFactorNeedsIsMarkedDeadIfItFails() {
    var verdict =
        ReplicaRoutingAndConsistencyRules.judge(
            set(2, ReplicaState.ACTIVE, ReplicaState.LISTENER),
            List.of(done(ONE, 1, Status.COMPLETED), failed(TWO)));

    assertThat(verdict.rejection()).contains(BROKEN);
    assertThat(verdict.deactivate()).extracting(WriteOutcome::peer).containsExactly(TWO);
  }

  @ParameterizedTest
  @EnumSource(names = {"LISTENER", "DEAD", "PARTIAL"})
  void aStoppedListenerFailsNoStrongWriteAndIsInNoQuorum(ReplicaState state) {
    var states = set(1, ReplicaState.ACTIVE, ReplicaState.ACTIVE, state).states();
    var set =
        new ReplicaSet(
            ONE, states, Set.of(), 1, ShardLeader.NONE, CollectionSettings.DEFAULTS, Set.of(THREE));

    assertThat(set.regular()).containsExactly(ONE, TWO);
    assertThat(ReplicaRoutingAndConsistencyRules.leaders(set, Ordering.STRONG, only(ONE, TWO)))
        .containsExactly(TWO);
  }

  private static WriteOutcome done(PeerId peer, long operation, Status status) {
    return new WriteOutcome.Done(peer, new UpdateResult(operation, status));
  }

  private static WriteOutcome failed(PeerId peer) {
    return new WriteOutcome.Failed(peer, BROKEN);
  }

  /** Returns a replica set of peers 1, 2, … in the given states, as seen by peer 1. */
  private static ReplicaSet set(int writeFactor, ReplicaState... states) {
    var byPeer = new TreeMap<PeerId, ReplicaState>(ReplicaSet.BY_ID);
    for (int i = 0; i < states.length; i++) {
      byPeer.put(new PeerId(i + 1), states[i]);
    }
    return new ReplicaSet(
        ONE,
        byPeer,
        Set.of(),
        writeFactor,
        ShardLeader.NONE,
        CollectionSettings.DEFAULTS,
        Set.of());
  }

  private static ReplicaSet without(PeerId disabled, ReplicaSet set) {
    return new ReplicaSet(
        set.self(),
        set.states(),
        Set.of(disabled),
        set.writeFactor(),
        ShardLeader.NONE,
        CollectionSettings.DEFAULTS,
        Set.of());
  }
}
