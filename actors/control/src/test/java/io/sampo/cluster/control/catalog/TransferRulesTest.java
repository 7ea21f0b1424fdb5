package io.sampo.cluster.control.catalog;

import static io.sampo.cluster.control.catalog.CatalogFixtures.COLLECTION_ID;
import static io.sampo.cluster.control.catalog.CatalogFixtures.after;
import static io.sampo.cluster.control.catalog.CatalogFixtures.entry;
import static io.sampo.cluster.control.catalog.CatalogFixtures.with;
import static io.sampo.shard.model.ReplicaState.ACTIVE;
import static io.sampo.shard.model.ReplicaState.DEAD;
import static io.sampo.shard.model.ReplicaState.PARTIAL;
import static io.sampo.shard.model.ReplicaState.RECOVERY;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.control.catalog.CatalogCommand.AbortTransfer;
import io.sampo.cluster.control.catalog.CatalogCommand.DeclareDead;
import io.sampo.cluster.control.catalog.CatalogCommand.FinishTransfer;
import io.sampo.cluster.control.catalog.CatalogCommand.OpenTransfer;
import io.sampo.cluster.control.catalog.CatalogCommand.ReplaceTransfer;
import io.sampo.cluster.control.catalog.CatalogCommand.StartTransfer;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ShardId;
import io.sampo.transfer.model.TransferMethod;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests user-requested transfers of shard 0, which has replicas on peers 1 and 2. */
class TransferRulesTest {
  private static final CatalogState TWO =
      with(List.of(Map.of(1L, ACTIVE, 2L, ACTIVE), Map.of(1L, ACTIVE)), List.of());

  @Test
  void theTargetIsMadeInTheStateOfTheMethod() {
    assertThat(replicas(after(TWO, copy(1, 3))))
        .isEqualTo(Map.of(1L, ACTIVE, 2L, ACTIVE, 3L, PARTIAL));
    var byLog = start(0, 1, 3, true, TransferMethod.WAL_DELTA);
    assertThat(replicas(after(TWO, byLog))).containsEntry(3L, RECOVERY);
  }

  @Test
  void theLastSourceIsTheOnlyCompleteOneOrWhoMayBecomeIt() {
    assertThat(isLastSource(ACTIVE, PARTIAL)).isTrue();
    assertThat(isLastSource(PARTIAL, ACTIVE)).isFalse();
    assertThat(isLastSource(ACTIVE, ACTIVE)).isFalse();
    assertThat(isLastSource(ReplicaState.INITIALIZING, DEAD)).isTrue();
    assertThat(isLastSource(ReplicaState.LISTENER, DEAD)).isTrue();
    assertThat(isLastSource(DEAD, DEAD)).isFalse();
  }

  private static boolean isLastSource(ReplicaState own, ReplicaState other) {
    var entry = entry(with(List.of(Map.of(1L, own, 2L, other)), List.of()));
    return TransferRules.isLastSource(entry, new ShardId(0), new PeerId(1));
  }

  @Test
  void aCopyLeavesItsSourceAndAMoveDoesNot() {
    var copied = after(TWO, copy(1, 3));
    assertThat(replicas(after(copied, new FinishTransfer(COLLECTION_ID, copied.index()))))
        .isEqualTo(Map.of(1L, ACTIVE, 2L, ACTIVE, 3L, ACTIVE));
    var moved = after(TWO, move(1, 3));
    assertThat(replicas(after(moved, new FinishTransfer(COLLECTION_ID, moved.index()))))
        .isEqualTo(Map.of(2L, ACTIVE, 3L, ACTIVE));
  }

  @Test
  void aCopyThatIsGivenUpIsDeadAndAMoveLeavesNothing() {
    var copied = after(TWO, copy(1, 3));
    assertThat(replicas(after(copied, new AbortTransfer(COLLECTION_ID, copied.index(), "why"))))
        .isEqualTo(Map.of(1L, ACTIVE, 2L, ACTIVE, 3L, DEAD));
    var moved = after(TWO, move(1, 3));
    assertThat(replicas(after(moved, new AbortTransfer(COLLECTION_ID, moved.index(), "why"))))
        .isEqualTo(Map.of(1L, ACTIVE, 2L, ACTIVE));
  }

  @Test
  void aMoveToAnInSyncReplicaOnlyDropsItsSource() {
    var state = after(TWO, move(1, 2));

    assertThat(replicas(state)).isEqualTo(Map.of(2L, ACTIVE));
    assertThat(entry(state).transfers()).isEmpty();
  }

  @Test
  void anInSyncReplicaIsNotEmptiedForACopy() {
    assertThat(entry(after(TWO, copy(1, 2))).transfers())
        .extracting(TransferEntry::method)
        .containsExactly(TransferMethod.SNAPSHOT);
  }

  @Test
  void theTargetIsDeadOnceTheSourceIsRemovedByForce() {
    var state = after(after(TWO, move(1, 3)), new CatalogCommand.RemovePeer(new PeerId(1), true));

    assertThat(replicas(state)).isEqualTo(Map.of(2L, ACTIVE, 3L, DEAD));
  }

  @Test
  void anAbortedMoveLeavesAReplicaThatExistedBefore() {
    var stale = Map.of(1L, ACTIVE, 2L, DEAD);
    var begun = after(with(List.of(stale), List.of()), move(1, 2));
    var restarted =
        after(begun, new ReplaceTransfer(COLLECTION_ID, begun.index(), TransferMethod.SNAPSHOT));
    var failed =
        new DeclareDead(COLLECTION_ID, new ShardId(0), new PeerId(2), PARTIAL, new PeerId(1));

    assertThat(replicas(after(begun, failed))).isEqualTo(stale);
    for (var state : List.of(begun, restarted)) {
      assertThat(replicas(after(state, new AbortTransfer(COLLECTION_ID, state.index(), "why"))))
          .isEqualTo(stale);
    }
  }

  @Test
  void pointsForAnotherShardChangeThatOneAlone() {
    var copy =
        new CatalogCommand.CopyPoints(
            COLLECTION_ID, new ShardId(0), new PeerId(1), new ShardId(1), new PeerId(1), "f");
    var begun = after(TWO, copy);
    assertThat(replicas(begun)).isEqualTo(Map.of(1L, ACTIVE, 2L, ACTIVE));
    assertThat(target(begun)).isEqualTo(Map.of(1L, PARTIAL));
    assertThat(target(after(begun, new FinishTransfer(COLLECTION_ID, begun.index()))))
        .isEqualTo(Map.of(1L, ACTIVE));
    assertThat(target(after(begun, new AbortTransfer(COLLECTION_ID, begun.index(), "why"))))
        .isEqualTo(Map.of(1L, PARTIAL));
    assertThat(rejection(begun, copy))
        .isEqualTo("Bad request: Shard 0 is already involved in transfer 1 -> 1");
  }

  private static Map<Long, ReplicaState> target(CatalogState state) {
    return entry(state).shards().getOrDefault(1, Map.of());
  }

  @Test
  void anotherMethodBeginsAnewBetweenTheSamePeers() {
    var begun = after(TWO, move(1, 3));
    var state =
        after(begun, new ReplaceTransfer(COLLECTION_ID, begun.index(), TransferMethod.WAL_DELTA));
    assertThat(entry(state).transfers())
        .containsExactly(
            new TransferEntry(state.index(), 0, 1, 3, false, TransferMethod.WAL_DELTA));
    assertThat(replicas(state)).containsEntry(3L, RECOVERY);
    assertThat(replicas(after(state, new OpenTransfer(COLLECTION_ID, state.index()))))
        .containsEntry(3L, PARTIAL);
  }

  @Test
  void aReplicaHasPartInOneTransferAtATime() {
    var busy = after(TWO, copy(1, 3));
    for (var command : List.of(copy(1, 3), copy(1, 4), copy(2, 3))) {
      assertThat(rejection(busy, command))
          .isEqualTo("Bad request: Shard 0 is already involved in transfer 1 -> 3");
    }
    var both = after(after(busy, copy(2, 4)), start(1, 1, 3, true, TransferMethod.STREAM_RECORDS));
    assertThat(entry(both).transfers()).hasSize(3);
  }

  @Test
  void onlyACompleteReplicaIsASource() {
    assertThat(rejection(TWO, copy(3, 1)))
        .isEqualTo("Bad request: Shard 0 is not active on peer 3");
    assertThat(rejection(after(TWO, copy(1, 3)), copy(3, 2)))
        .isEqualTo("Bad request: Shard 0 is not active on peer 3");
    assertThat(rejection(TWO, copy(1, 1))).contains("cannot be transferred to its own peer");
  }

  @Test
  void theLastCompleteReplicaCannotBeDeclaredDeadWhileItIsMoved() {
    var begun = after(TWO, start(1, 1, 3, false, TransferMethod.STREAM_RECORDS));
    assertThat(
            rejection(
                begun,
                new DeclareDead(
                    COLLECTION_ID, new ShardId(1), new PeerId(1), ACTIVE, new PeerId(1))))
        .contains("Cannot deactivate the last active replica 1 of shard 1");
  }

  @Test
  void aMoveEndsWhereItsSourceIsDeclaredDead() {
    var begun = after(TWO, move(1, 3));
    var state =
        after(
            begun,
            new DeclareDead(COLLECTION_ID, new ShardId(0), new PeerId(1), ACTIVE, new PeerId(2)));
    assertThat(entry(state).transfers()).isEmpty();
    assertThat(replicas(state)).isEqualTo(Map.of(1L, DEAD, 2L, ACTIVE));
  }

  @Test
  void theTargetOfAMoveIsGoneWhenItIsDeclaredDeadAndThatOfACopyIsNot() {
    var dead =
        new DeclareDead(COLLECTION_ID, new ShardId(0), new PeerId(3), PARTIAL, new PeerId(1));
    assertThat(replicas(after(after(TWO, move(1, 3)), dead)))
        .isEqualTo(Map.of(1L, ACTIVE, 2L, ACTIVE));
    assertThat(replicas(after(after(TWO, copy(1, 3)), dead)))
        .isEqualTo(Map.of(1L, ACTIVE, 2L, ACTIVE, 3L, DEAD));
  }

  private static Map<Long, ReplicaState> replicas(CatalogState state) {
    return entry(state).shards().getOrDefault(0, Map.of());
  }

  private static StartTransfer copy(long from, long to) {
    return start(0, from, to, true, TransferMethod.STREAM_RECORDS);
  }

  private static StartTransfer move(long from, long to) {
    return start(0, from, to, false, TransferMethod.STREAM_RECORDS);
  }

  private static StartTransfer start(
      int shard, long from, long to, boolean sync, TransferMethod method) {
    return new StartTransfer(
        COLLECTION_ID, new ShardId(shard), new PeerId(from), new PeerId(to), sync, method);
  }

  private static String rejection(CatalogState state, CatalogCommand command) {
    return CatalogStateMachine.decide(state, command, Long.MAX_VALUE)
        .rejection()
        .map(Rejection::text)
        .orElseThrow();
  }
}
