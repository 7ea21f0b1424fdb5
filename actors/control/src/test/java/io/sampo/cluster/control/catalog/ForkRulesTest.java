package io.sampo.cluster.control.catalog;

import static io.sampo.cluster.control.catalog.CatalogFixtures.COLLECTION_ID;
import static io.sampo.cluster.control.catalog.CatalogFixtures.after;
import static io.sampo.shard.model.ReplicaState.ACTIVE;
import static io.sampo.shard.model.ReplicaState.DEAD;
import static io.sampo.shard.model.ReplicaState.PARTIAL;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import io.sampo.transfer.model.TransferMethod;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class ForkRulesTest {
  private static final UUID FORK_ID = new UUID(8, 8);
  private static final ShardId SHARD = new ShardId(0);
  private static final CatalogCommand START =
      new CatalogCommand.StartFork(
          "b", FORK_ID, COLLECTION_ID, null, 5, new UUID(7, 7), new PeerId(1));
  private static final CatalogState SOURCE =
      CatalogFixtures.with(
          List.of(Map.of(1L, ACTIVE, 2L, ACTIVE, 3L, DEAD, 4L, ReplicaState.RECOVERY)),
          List.of(new TransferEntry(1, 0, 1, 4, false, TransferMethod.SNAPSHOT)));

  @Test
  void replicasFollowThoseOfTheSourceAndServeOnlyAtTheEnd() {
    var forking = after(SOURCE, START);

    assertThat(fork(forking).shards().get(0)).isEqualTo(Map.of(1L, PARTIAL, 2L, PARTIAL, 3L, DEAD));
    assertThat(fork(advanced(forking, RestoreStage.FINISHED, Map.of())).shards().get(0))
        .isEqualTo(Map.of(1L, ACTIVE, 2L, ACTIVE, 3L, DEAD));
  }

  @Test
  void aReplicaThatFailedStaysDeadAndItsFilesAreOutdated() {
    var fork =
        fork(
            advanced(
                after(SOURCE, START),
                RestoreStage.FINISHED,
                Map.of(SHARD, List.of(new PeerId(2)))));

    assertThat(fork.shards().get(0)).isEqualTo(Map.of(1L, ACTIVE, 2L, DEAD, 3L, DEAD));
    assertThat(fork.epochsOf(SHARD).minIncarnation(new PeerId(1))).isZero();
    assertThat(fork.epochsOf(SHARD).minIncarnation(new PeerId(2))).isPositive();
  }

  @Test
  void anUnfilledShardKeyStaysPartialAndTakesNoPartInTheCopying() {
    var source = after(ShardKeyFixtures.withTenants(1), ShardKeyFixtures.tenant(2, PARTIAL));
    var start =
        new CatalogCommand.StartFork(
            "b",
            FORK_ID,
            CatalogFixtures.entry(source).uuid(),
            null,
            5,
            new UUID(7, 7),
            new PeerId(1));
    var forking = after(source, start);

    assertThat(fork(forking).runningRestore().orElseThrow().step().total()).isOne();
    assertThat(fork(forking).shards()).hasSize(1);
    assertThat(fork(advanced(forking, RestoreStage.FINISHED, Map.of())).shards().values())
        .containsExactly(Map.of(1L, ACTIVE, 2L, ACTIVE), Map.of(1L, PARTIAL, 2L, PARTIAL));
  }

  @Test
  void aForkThatFailsIsDeleted() {
    var failed = advanced(after(SOURCE, START), RestoreStage.FAILED, Map.of());

    assertThat(advanced(failed, RestoreStage.DISCARDING, Map.of()).collections())
        .containsOnlyKeys("c");
  }

  @Test
  void anIncompleteOrChangingSourceIsRejected() {
    var forkOfFork =
        new CatalogCommand.StartFork(
            "d", new UUID(9, 9), FORK_ID, null, 5, new UUID(6, 6), new PeerId(1));

    assertThat(error(after(SOURCE, START), forkOfFork)).contains("b is being filled as a fork");
    assertThat(error(after(CatalogFixtures.withShards(1), CatalogFixtures.resize(1, 2)), START))
        .contains("changes just now");
    assertThat(error(CatalogFixtures.with(List.of(Map.of(1L, DEAD)), List.of()), START))
        .contains("no active replica");
  }

  private static CollectionEntry fork(CatalogState state) {
    return state.resolve("b").orElseThrow();
  }

  private static CatalogState advanced(
      CatalogState state, RestoreStage stage, Map<ShardId, List<PeerId>> failed) {
    var restore = fork(state).runningRestore().orElseThrow();
    return after(
        state,
        new CatalogCommand.AdvanceRestore(
            FORK_ID, restore.since(), restore.step().at(stage, 1), null, failed, null));
  }

  private static String error(CatalogState state, CatalogCommand command) {
    return CatalogStateMachine.decide(state, command, Long.MAX_VALUE)
        .rejection()
        .orElseThrow()
        .text();
  }
}
