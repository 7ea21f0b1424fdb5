package io.sampo.cluster.control.catalog;

import static io.sampo.cluster.control.catalog.CatalogFixtures.COLLECTION_ID;
import static io.sampo.cluster.control.catalog.CatalogFixtures.after;
import static io.sampo.cluster.control.catalog.CatalogFixtures.entry;
import static io.sampo.cluster.control.catalog.CatalogFixtures.with;
import static io.sampo.shard.model.ReplicaState.ACTIVE;
import static io.sampo.shard.model.ReplicaState.DEAD;
import static io.sampo.shard.model.ReplicaState.PARTIAL;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.control.catalog.CatalogCommand.AbortResharding;
import io.sampo.cluster.control.catalog.CatalogCommand.AdvanceResharding;
import io.sampo.cluster.control.catalog.CatalogCommand.EndResharding;
import io.sampo.cluster.control.catalog.CatalogCommand.StartResharding;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.schema.ShardingMethod;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ReshardingRulesTest {
  private static final UUID NAME = new UUID(5, 6);

  private static CatalogState two() {
    return with(List.of(Map.of(1L, ACTIVE), Map.of(2L, ACTIVE)), List.of());
  }

  private static StartResharding start(boolean up, @Nullable ShardKey key) {
    return CatalogFixtures.reshard(
        COLLECTION_ID, NAME, up, key, List.of(new PeerId(2), new PeerId(1)));
  }

  private static ReshardingEntry running(CatalogState state) {
    return Objects.requireNonNull(entry(state).resharding());
  }

  private static AdvanceResharding advance(CatalogState state, ReshardingStage next) {
    var now = running(state);
    return new AdvanceResharding(COLLECTION_ID, now.number(), now.since(), next);
  }

  private static String rejection(CatalogState state, CatalogCommand command) {
    return CatalogStateMachine.decide(state, command, Long.MAX_VALUE)
        .rejection()
        .orElseThrow()
        .text();
  }

  /** Runs a resharding and returns the catalog state at each stage. */
  private static Map<ReshardingStage, CatalogState> stages(boolean up) {
    var all = new EnumMap<ReshardingStage, CatalogState>(ReshardingStage.class);
    var state = CatalogFixtures.opened(after(two(), start(up, null)));
    all.put(ReshardingStage.MIGRATING_POINTS, state);
    if (!up) {
      all.put(
          ReshardingStage.ABORTING, after(state, new AbortResharding(COLLECTION_ID, 0, "test")));
    }
    for (var next :
        List.of(
            ReshardingStage.HANDING_OVER,
            ReshardingStage.READ_HASH_RING_COMMITTED,
            ReshardingStage.WRITE_HASH_RING_COMMITTED)) {
      state = after(state, advance(state, next));
      all.put(next, state);
    }
    return all;
  }

  @Test
  void aShardIsAddedWithReplicasThatAreFilledFirst() {
    var now = entry(after(two(), start(true, null)));

    assertThat(now.shards().get(2)).isEqualTo(Map.of(1L, PARTIAL, 2L, PARTIAL));
    assertThat(now.config().params().shardNumber()).isEqualTo(3);
    assertThat(now.resharding())
        .isEqualTo(
            new ReshardingEntry(
                2, NAME, 2, 2, null, true, ReshardingStage.MIGRATING_POINTS, 2, null));
    assertThat(now.ring()).isZero();
  }

  @Test
  void eachStageLeadsToThoseOfTheTableAlone() {
    var table =
        Map.of(
            ReshardingStage.MIGRATING_POINTS, Set.of(ReshardingStage.HANDING_OVER),
            ReshardingStage.HANDING_OVER,
                Set.of(ReshardingStage.MIGRATING_POINTS, ReshardingStage.READ_HASH_RING_COMMITTED),
            ReshardingStage.READ_HASH_RING_COMMITTED,
                Set.of(ReshardingStage.WRITE_HASH_RING_COMMITTED),
            ReshardingStage.WRITE_HASH_RING_COMMITTED, Set.<ReshardingStage>of(),
            ReshardingStage.ABORTING, Set.<ReshardingStage>of());
    var states = stages(false);
    assertThat(states.keySet()).containsExactly(ReshardingStage.values());
    states.forEach((stage, state) -> {
      for (var next : ReshardingStage.values()) {
        var reached = after(state, advance(state, next));
        boolean follows = Objects.requireNonNull(table.get(stage)).contains(next);
        assertThat(running(reached).stage())
            .as("%s after %s", next, stage)
            .isEqualTo(follows ? next : stage);
      }
    });
  }

  @Test
  void commandsFromAnEarlierStageHaveNoEffect() {
    var first = CatalogFixtures.opened(after(two(), start(true, null)));
    var handing = after(first, advance(first, ReshardingStage.HANDING_OVER));
    var late = advance(handing, ReshardingStage.READ_HASH_RING_COMMITTED);
    var back = after(handing, advance(handing, ReshardingStage.MIGRATING_POINTS));
    var again = after(back, advance(back, ReshardingStage.HANDING_OVER));

    assertThat(running(after(again, late)).stage()).isEqualTo(ReshardingStage.HANDING_OVER);
  }

  @Test
  void theEndLeavesTheShardsThatAreWanted() {
    for (boolean up : new boolean[] {true, false}) {
      var last = stages(up).get(ReshardingStage.WRITE_HASH_RING_COMMITTED);
      var state = Objects.requireNonNull(last);
      long number = running(state).number();
      var ended = entry(after(state, new EndResharding(COLLECTION_ID, number, Map.of())));
      assertThat(ended.resharding()).isNull();
      assertThat(ended.shards().keySet())
          .containsExactlyElementsOf(up ? List.of(0, 1, 2) : List.of(0));
      assertThat(ended.config().params().shardNumber()).isEqualTo(up ? 3 : 1);
      assertThat(ended.ring()).isEqualTo(number);
    }
  }

  @Test
  void abortIsAllowedUntilReadsUseTheNewShards() {
    for (boolean up : new boolean[] {true, false}) {
      stages(up)
          .forEach((stage, state) -> {
            var abort = new AbortResharding(COLLECTION_ID, 0, "test");
            if (stage.readsUseNewRing()) {
              assertThat(rejection(state, abort))
                  .isEqualTo(
                      "Bad request: can't abort resharding 2/%d/None, because read hash ring has been committed already, resharding must be completed"
                          .formatted(up ? 2 : 1));
              return;
            }
            var now = after(state, abort);
            if (!up) { // the copied points must be deleted first
              assertThat(running(now).stage()).isEqualTo(ReshardingStage.ABORTING);
              now = after(now, new EndResharding(COLLECTION_ID, running(now).number(), Map.of()));
            }
            assertThat(entry(now).shards()).isEqualTo(entry(two()).shards());
            assertThat(entry(now).resharding()).isNull();
            assertThat(entry(now).ring()).isZero();
          });
    }
  }

  @Test
  void whatCannotBeginIsRejectedWithItsReason() {
    var running = after(two(), start(false, null));
    assertThat(rejection(running, start(true, null)))
        .isEqualTo(
            "Bad request: resharding ReshardState { uuid: %s, peer_id: 2, shard_id: 1, shard_key: None, direction: Down, stage: MigratingPoints } is already in progress for collection c"
                .formatted(NAME));
    assertThat(rejection(with(List.of(Map.of(1L, ACTIVE)), List.of()), start(false, null)))
        .isEqualTo("Bad request: cannot remove shard 0 by resharding down, it is the last shard");
    assertThat(rejection(with(List.of(Map.of(1L, DEAD)), List.of()), start(true, null)))
        .isEqualTo("Bad request: Shard 0 has no active replica");
    assertThat(rejection(two(), new AbortResharding(COLLECTION_ID, 0, "test")))
        .isEqualTo("Bad request: resharding is not in progress for collection c");
  }

  @Test
  void aShardKeyIsNamedWhereThereAreSome() {
    var key = ShardKeyFixtures.key(ShardKeyFixtures.A, ACTIVE, List.of(List.of(1), List.of(2)));
    var keyed = ShardKeyFixtures.after(ShardingMethod.CUSTOM, List.of(key));

    assertThat(text(ReshardingRules.validateStart(keyed, 9, null)))
        .isEqualTo("Bad request: must specify shard key on collection with custom sharding");
    assertThat(text(ReshardingRules.validateStart(keyed, 9, ShardKeyFixtures.SEVEN)))
        .isEqualTo("Bad request: sharding key 7 does not exist for collection c");
    assertThat(ReshardingRules.validateStart(keyed, 9, ShardKeyFixtures.A)).isEmpty();
    assertThat(text(ReshardingRules.validateStart(entry(two()), 9, ShardKeyFixtures.A)))
        .isEqualTo("Bad request: cannot specify shard key on collection with auto sharding");
  }

  private static String text(Optional<io.sampo.storage.model.Rejection> rejection) {
    return rejection.orElseThrow().text();
  }

  @Test
  void aShardOfAKeyNeverGetsTheNumberOfOneThatWent() {
    var key = ShardKeyFixtures.key(ShardKeyFixtures.A, ACTIVE, List.of(List.of(1)));
    var state =
        ShardKeyFixtures.evolve(
            ShardKeyFixtures.evolve(
                CatalogState.EMPTY, ShardKeyFixtures.collection("c", ShardingMethod.CUSTOM)),
            key);
    var life = entry(state).uuid();
    var numbers = new ArrayList<Integer>();
    for (int round = 0; round < 3; round++) {
      state =
          after(
              state,
              CatalogFixtures.reshard(
                  life, NAME, true, ShardKeyFixtures.A, List.of(new PeerId(1))));
      numbers.add(running(state).shard());
      assertThat(entry(state).key(ShardKeyFixtures.A).orElseThrow().shards())
          .containsExactly(1, running(state).shard());
      state = after(state, new AbortResharding(life, 0, "test"));
      assertThat(entry(state).key(ShardKeyFixtures.A).orElseThrow().shards()).containsExactly(1);
    }
    assertThat(numbers).containsExactly(2, 3, 4);
  }

  @Test
  void severalNewShardsSurviveARestartAndAreDroppedByAnAbort() {
    var state = after(two(), CatalogFixtures.resize(2, 5));
    var stored =
        CatalogCodec.read(
            CatalogCodec.write(entry(state), CollectionEntry.class), CollectionEntry.class);

    assertThat(running(state).shards()).extracting(ShardId::value).containsExactly(2, 3, 4);
    assertThat(stored.resharding()).isEqualTo(running(state));
    assertThat(entry(after(state, new AbortResharding(COLLECTION_ID, 0, "test"))).shards())
        .containsOnlyKeys(0, 1);
  }

  @Test
  void aPlanForAnOutdatedShardCountIsRejected() {
    assertThat(rejection(two(), CatalogFixtures.resize(3, 6))).contains("another resharding");
  }
}
