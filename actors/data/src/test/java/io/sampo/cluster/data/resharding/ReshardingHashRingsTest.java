package io.sampo.cluster.data.resharding;

import static io.sampo.cluster.control.catalog.CatalogFixtures.COLLECTION_ID;
import static io.sampo.shard.model.ReplicaState.ACTIVE;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.control.catalog.CatalogCommand.AdvanceResharding;
import io.sampo.cluster.control.catalog.CatalogFixtures;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.ReshardingStage;
import io.sampo.cluster.control.ring.HashRing;
import io.sampo.storage.filter.PointIdShardingHash;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.ShardId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReshardingHashRingsTest {
  private static final List<ShardId> TWO = shards(2);
  private static final List<ShardId> THREE = shards(3);

  private static List<ShardId> shards(int number) {
    return IntStream.range(0, number).mapToObj(ShardId::new).toList();
  }

  private static ReshardingHashRings of(CatalogState state) {
    return ReshardingHashRings.of(CatalogFixtures.entry(state)).orElseThrow();
  }

  /** Runs a resharding and returns its hash rings at each stage. */
  private static List<ReshardingHashRings> stages(boolean up) {
    var replicas = Map.of(1L, ACTIVE);
    var state =
        CatalogFixtures.after(
            CatalogFixtures.with(
                up ? List.of(replicas, replicas) : List.of(replicas, replicas, replicas),
                List.of()),
            CatalogFixtures.reshard(
                COLLECTION_ID, new UUID(1, 2), up, null, List.of(new PeerId(1))));
    state = CatalogFixtures.opened(state);
    var all = new ArrayList<ReshardingHashRings>();
    all.add(of(state));
    for (var next :
        List.of(
            ReshardingStage.HANDING_OVER,
            ReshardingStage.READ_HASH_RING_COMMITTED,
            ReshardingStage.WRITE_HASH_RING_COMMITTED)) {
      var change = of(state).change();
      state =
          CatalogFixtures.after(
              state, new AdvanceResharding(COLLECTION_ID, change.number(), change.since(), next));
      all.add(of(state));
    }
    return all;
  }

  @Test
  void readsGoOverBeforeWritesAndOthersPointsAreHiddenWhereTheyLie() {
    assertThat(stages(true).stream().map(ReshardingHashRings::readers))
        .containsExactly(TWO, TWO, THREE, THREE);
    assertThat(stages(true).stream().map(ReshardingHashRings::writers))
        .containsExactly(TWO, TWO, TWO, THREE);
    assertThat(stages(true).stream().map(ReshardingHashRings::hidesPoints))
        .containsExactly(false, false, true, true);
    assertThat(stages(false).stream().map(ReshardingHashRings::readers))
        .containsExactly(THREE, THREE, TWO, TWO);
    assertThat(stages(false).stream().map(ReshardingHashRings::writers))
        .containsExactly(THREE, THREE, THREE, TWO);
    assertThat(stages(false).stream().map(ReshardingHashRings::hidesPoints))
        .containsExactly(true, true, false, false);
  }

  @Test
  void pointsMoveBetweenTheChangedShardAndOthersOnly() {
    var old = new HashRing(TWO);
    var anew = new HashRing(THREE);
    var up = stages(true).getFirst();
    var down = stages(false).getFirst();
    int moved = 0;
    for (long id = 0; id < 5000; id++) {
      var point = PointId.num(id);
      boolean moves = anew.owner(point).value() == 2;
      assertThat(up.moves(point)).isEqualTo(moves).isEqualTo(down.moves(point));
      assertThat(up.next(point)).isEqualTo(anew.owner(point));
      assertThat(down.next(point)).isEqualTo(old.owner(point));
      moved += moves ? 1 : 0;
    }
    assertThat(moved).isBetween(1000, 2500);
  }

  @Test
  void rangesOfHashesSayWhatTheRingSays() {
    var random = new SplittableRandom(7);
    for (int number = 1; number < 9; number++) {
      var ring = new HashRing(shards(number));
      for (int i = 0; i < 500; i++) {
        var point =
            random.nextBoolean()
                ? PointId.num(random.nextLong())
                : new PointId.Uuid(random.nextLong(), random.nextLong());
        for (var shard : shards(number)) {
          assertThat(PointIdShardingHash.isIn(PointIdShardingHash.of(point), ring.owns(shard)))
              .isEqualTo(ring.owner(point).equals(shard));
        }
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"1, 7", "4, 8", "8, 4", "9, 1"})
  void aPointMovesStraightFromASourceToItsFinalShard(int from, int to) {
    var rings =
        of(
            CatalogFixtures.after(
                CatalogFixtures.withShards(from), CatalogFixtures.resize(from, to)));
    var before = new HashRing(IntStream.range(0, from).mapToObj(ShardId::new).toList());
    var after = new HashRing(IntStream.range(0, to).mapToObj(ShardId::new).toList());
    for (int number = 0; number < 200; number++) {
      var id = PointId.num(number);
      assertThat(rings.next(id)).isEqualTo(after.owner(id));
      assertThat(
              rings.sourceShards().contains(before.owner(id))
                  && rings.targetShards().contains(after.owner(id)))
          .isEqualTo(rings.moves(id));
    }
  }
}
