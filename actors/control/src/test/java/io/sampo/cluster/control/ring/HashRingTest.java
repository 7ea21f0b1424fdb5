package io.sampo.cluster.control.ring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.sampo.storage.filter.PointIdShardingHash;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.ShardId;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class HashRingTest {
  @Test
  void ownersAreThoseOfQdrant() {
    assertThat(owners(2, 20))
        .containsExactly(0, 0, 1, 0, 0, 0, 1, 0, 0, 1, 1, 0, 0, 0, 0, 0, 0, 1, 1, 0);
    assertThat(owners(3, 20))
        .containsExactly(2, 2, 2, 2, 2, 0, 2, 2, 0, 1, 1, 2, 2, 0, 2, 2, 0, 1, 1, 0);
    assertThat(counts(4)).containsExactly(2322, 2983, 2323, 2372);
    var uuid = PointId.uuid(UUID.fromString("550e8400-e29b-41d4-a716-446655440000"));
    assertThat(ring(2).owner(uuid).value()).isEqualTo(1);
    assertThat(ring(3).owner(PointId.uuid(new UUID(0, 0))).value()).isEqualTo(2);
  }

  @Test
  void aNewShardTakesPointsFromOthersAndMovesNoneBetweenThem() {
    var before = ring(4);
    var after = ring(5);
    for (long id = 0; id < 10_000; id++) {
      var owner = after.owner(PointId.num(id));
      if (owner.value() != 4) {
        assertThat(owner).isEqualTo(before.owner(PointId.num(id)));
      }
    }
  }

  private static HashRing ring(int shards) {
    return new HashRing(IntStream.range(0, shards).mapToObj(ShardId::new).toList());
  }

  private static List<Integer> owners(int shards, int ids) {
    var ring = ring(shards);
    return LongStream.range(0, ids).mapToObj(id -> ring.owner(PointId.num(id)).value()).toList();
  }

  private static List<Integer> counts(int shards) {
    var counts = new Integer[shards];
    java.util.Arrays.fill(counts, 0);
    owners(shards, 10_000).forEach(owner -> counts[owner]++);
    return List.of(counts);
  }

  @Test
  void commonRangesHoldThePointsThatMoveBetweenTwoShards() {
    for (int shards = 1; shards < 6; shards++) {
      var before = ring(shards);
      var after = ring(shards + 1);
      var giver = new ShardId(0);
      for (var taker : List.of(giver, new ShardId(shards))) {
        var moving = PointIdShardingHash.both(before.owns(giver), after.owns(taker));
        for (long number = 0; number < 5_000; number++) {
          var id = PointId.num(number);
          assertThat(PointIdShardingHash.isIn(PointIdShardingHash.of(id), moving))
              .isEqualTo(before.owner(id).equals(giver) && after.owner(id).equals(taker));
        }
      }
    }
  }

  @Test
  void aShardsFractionIsItsShareOfTheIds() {
    var shards = IntStream.range(0, 5).mapToObj(ShardId::new).toList();
    var ring = new HashRing(shards);
    var counts = new int[shards.size()];
    IntStream.range(0, 100_000).forEach(id -> counts[ring.owner(PointId.num(id)).value()]++);

    for (var shard : shards) {
      assertThat(ring.fraction(shard)).isCloseTo(counts[shard.value()] / 1e5, within(0.004));
    }
    assertThat(new HashRing(List.of()).fraction(shards.getFirst())).isOne();
  }
}
