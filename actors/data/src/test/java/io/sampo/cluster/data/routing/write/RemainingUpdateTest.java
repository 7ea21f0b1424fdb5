package io.sampo.cluster.data.routing.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.control.ring.HashRing;
import io.sampo.shard.model.Receipt;
import io.sampo.shard.model.RequestId;
import io.sampo.shard.model.RingSlice;
import io.sampo.shard.model.WriteEffect;
import io.sampo.shard.model.WriteId;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointSelector;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.UpdateResult;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RemainingUpdateTest {
  private static final List<ShardId> TWO = List.of(new ShardId(0), new ShardId(1));
  private static final List<ShardId> ONE = List.of(new ShardId(0));
  private static final List<PointId> IDS =
      LongStream.range(0, 50).<PointId>mapToObj(PointId::num).toList();
  private static final UpdateRequest DELETE =
      new UpdateRequest.Delete(new PointSelector.Ids(IDS), null);
  private static final RequestId KEY = new RequestId(1, 2, 0, 3L);

  @Test
  void skipsThePointsThatRanBeforeTheShardsWereMerged() {
    var left =
        RemainingUpdate.of(
            DELETE,
            part(KEY, 0, ONE),
            List.of(new Receipt(part(KEY, 1, TWO), WriteEffect.NONE, 0)));

    assertThat(UpdateSelections.ids(left.part())).contains(ownedBy(0));
  }

  @Test
  void reportsTheFirstCountOnceAfterAShardWasSplit() {
    var first = new Receipt(part(KEY, 0, ONE), new WriteEffect(7L, ownedBy(1).getFirst(), null), 0);
    var nothing = new UpdateResult(1L, UpdateResult.Status.COMPLETED, 0L);

    var parts =
        Stream.of(0, 1)
            .map(shard -> RemainingUpdate.of(DELETE, part(KEY, shard, TWO), List.of(first, first)))
            .toList();

    assertThat(parts)
        .extracting(left -> UpdateSelections.ids(left.part()))
        .containsOnly(Optional.of(List.of()));
    assertThat(parts)
        .extracting(left -> left.complete(nothing, true).changed())
        .containsExactly(0L, 7L);
  }

  @Test
  void rejectsAKeyThatAnotherUpdateUsedBeforeAResharding() {
    var other = new Receipt(part(new RequestId(1, 2, 0, 4L), 0, ONE), WriteEffect.NONE, 0);

    assertThatThrownBy(() -> RemainingUpdate.of(DELETE, part(KEY, 0, TWO), List.of(other)))
        .hasMessageContaining("already used");
  }

  private static WriteId part(RequestId request, int shard, List<ShardId> ring) {
    return new WriteId(request, List.of(RingSlice.of(new ShardId(shard), ring)), 0);
  }

  private static List<PointId> ownedBy(int shard) {
    var ring = new HashRing(TWO);
    return IDS.stream().filter(id -> ring.owner(id).value() == shard).toList();
  }
}
