package io.sampo.cluster.control.catalog;

import static io.sampo.cluster.control.catalog.CatalogFixtures.committed;
import static io.sampo.cluster.control.catalog.CatalogFixtures.entry;
import static io.sampo.cluster.control.catalog.ShardKeyFixtures.evolve;
import static io.sampo.shard.model.ReplicaState.ACTIVE;
import static io.sampo.shard.model.ReplicaState.DEAD;
import static io.sampo.shard.model.ReplicaState.PARTIAL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.control.catalog.CatalogCommand.DeleteCollection;
import io.sampo.cluster.control.catalog.CatalogCommand.DropShardKey;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.schema.ShardingMethod;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class UndoRulesTest {
  private static final UUID NEW = new UUID(9, 9);
  private static final DeleteCollection DELETE = new DeleteCollection("c", 1_000);
  private static final ShardKey TENANT = new ShardKey.Num(1);

  private static CatalogState restoring(CatalogState state, UUID into, Long... peers) {
    long id = KeptDeletion.in(state).getFirst().id();
    return evolve(
        state,
        new CatalogCommand.RestoreDeleted(
            id, "c", into, List.of(peers), new UUID(8, 8), new PeerId(1)));
  }

  private static CatalogState advanced(CatalogState state, RestoreStage stage) {
    var restore = entry(state).runningRestore().orElseThrow();
    return evolve(
        state,
        new CatalogCommand.AdvanceRestore(
            entry(state).uuid(), restore.since(), restore.step().at(stage, 0), null));
  }

  private static CatalogState restored(CatalogState state) {
    return advanced(restoring(committed(state, DELETE), NEW, 1L, 2L), RestoreStage.FINISHED);
  }

  @Test
  void onlyTheNewestDeletionsAreKept() {
    var state = CatalogState.EMPTY;
    for (int time = 1; time <= 100; time++) {
      state = evolve(state, ShardKeyFixtures.collection("c", ShardingMethod.AUTO));
      state = evolve(state, new DeleteCollection("c", time));
    }

    assertThat(KeptDeletion.in(state)).hasSize(UndoRules.MAX_KEPT);
    assertThat(KeptDeletion.in(state).getFirst().deletedMillis()).isEqualTo(100);
    var ids = KeptDeletion.in(state).stream().map(KeptDeletion::id).toList();
    assertThat(evolve(state, new CatalogCommand.PurgeDeleted(ids)).keys()).isEmpty();
  }

  @Test
  void aLargeDefinitionStaysOutOfTheLog() {
    var state = ShardKeyFixtures.withTenants(2_000);

    var decision = CatalogStateMachine.decide(state, DELETE, Long.MAX_VALUE);

    assertThat(CatalogCodec.write(decision.change(NEW), CatalogChange.class))
        .hasSizeLessThan(1_000);
    assertThat(entry(restored(state)).shards()).isEqualTo(entry(state).shards());
  }

  @Test
  void onlyTheReplicasThatWereInSyncOnRemainingPeersCount() {
    var replicas = Map.of(1L, ACTIVE, 2L, DEAD, 3L, ACTIVE);
    var deleted = committed(CatalogFixtures.with(List.of(replicas), List.of()), DELETE);

    assertThat(entry(restoring(deleted, NEW, 1L, 2L)).replicas(new ShardId(0)))
        .isEqualTo(Map.of(1L, PARTIAL, 2L, DEAD));
    assertThatThrownBy(() -> restoring(deleted, NEW, 2L)).hasMessageContaining("No peer");
  }

  @Test
  void aKeyThatAwaitsItsPointsStaysPartial() {
    var state = evolve(ShardKeyFixtures.withTenants(1), ShardKeyFixtures.tenant(2, PARTIAL));
    var keyRestored =
        advanced(
            restoring(
                committed(state, new DropShardKey("c", TENANT, 1)), entry(state).uuid(), 1L, 2L),
            RestoreStage.FINISHED);

    assertThat(entry(restored(state)).shards()).isEqualTo(entry(state).shards());
    assertThat(entry(keyRestored).shards()).isEqualTo(entry(state).shards());
  }

  @Test
  void anAbortDropsOnlyTheKeyAndLeavesItRestorable() {
    var dropped = committed(ShardKeyFixtures.withTenants(2), new DropShardKey("c", TENANT, 1));
    var uuid = entry(dropped).uuid();
    var running = restoring(dropped, uuid, 1L, 2L);
    assertThat(RestoreRules.unfilled(entry(running), TENANT)).isPresent();
    assertThat(RestoreRules.unfilled(entry(running), new ShardKey.Num(2))).isEmpty();

    var aborted =
        advanced(evolve(running, new CatalogCommand.AbortRestore(uuid)), RestoreStage.DISCARDING);

    assertThat(entry(aborted).keys()).isEqualTo(entry(dropped).keys());
    assertThat(RestoreRules.unfinished(entry(aborted))).isEmpty();
    assertThat(KeptDeletion.in(aborted)).isEqualTo(KeptDeletion.in(dropped));
    assertThat(entry(restored(running)).keys()).isEqualTo(entry(dropped).keys());
  }

  @Test
  void aReshardingIsTakenUpOnlyToDeleteMisplacedPoints() {
    var growing =
        CatalogFixtures.opened(
            committed(CatalogFixtures.withShards(2), CatalogFixtures.resize(2, 4, true)));
    var shrinking = committed(CatalogFixtures.withShards(2), CatalogFixtures.resize(2, 1, true));

    assertThat(entry(restored(growing)).shards()).hasSize(2);
    assertThat(entry(restored(growing)).resharding()).isNull();
    assertThat(entry(restored(shrinking)).shards()).hasSize(2);
    assertThat(entry(restored(shrinking)).resharding())
        .extracting(ReshardingEntry::stage)
        .isEqualTo(ReshardingStage.ABORTING);
  }
}
