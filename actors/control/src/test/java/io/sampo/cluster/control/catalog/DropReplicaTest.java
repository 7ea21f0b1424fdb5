package io.sampo.cluster.control.catalog;

import static io.sampo.cluster.control.catalog.CatalogFixtures.COLLECTION_ID;
import static io.sampo.cluster.control.catalog.CatalogFixtures.after;
import static io.sampo.cluster.control.catalog.CatalogFixtures.entry;
import static io.sampo.cluster.control.catalog.CatalogFixtures.with;
import static io.sampo.shard.model.ReplicaState.ACTIVE;
import static io.sampo.shard.model.ReplicaState.DEAD;
import static io.sampo.shard.model.ReplicaState.INITIALIZING;
import static io.sampo.shard.model.ReplicaState.LISTENER;
import static io.sampo.shard.model.ReplicaState.PARTIAL;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.control.catalog.CatalogCommand.DropReplica;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ShardId;
import io.sampo.transfer.model.TransferMethod;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DropReplicaTest {
  @Test
  void aReplicaGoesAndTheOthersStayAsTheyAre() {
    var state = after(spread(Map.of(1L, ACTIVE, 2L, ACTIVE, 3L, DEAD)), drop(2));

    assertThat(entry(state).shards().get(0)).isEqualTo(Map.of(1L, ACTIVE, 3L, DEAD));
    assertThat(entry(state).transfers()).isEmpty();
    assertThat(entry(after(state, drop(3))).shards().get(0)).isEqualTo(Map.of(1L, ACTIVE));
  }

  @Test
  void theLastCompleteReplicaStays() {
    for (var other : List.of(DEAD, PARTIAL, INITIALIZING, LISTENER)) {
      assertThat(rejection(spread(Map.of(1L, ACTIVE, 2L, other)), drop(1)))
          .isEqualTo("Bad request: Shard 0 must have at least one active replica after removing 1");
    }
    assertThat(rejection(spread(Map.of(1L, INITIALIZING, 2L, INITIALIZING)), drop(1)))
        .contains("at least one active replica");
  }

  @Test
  void aMissingReplicaCannotBeDropped() {
    assertThat(rejection(spread(Map.of(1L, ACTIVE)), drop(2)))
        .isEqualTo("Bad request: Peer 2 has no replica of shard 0");
  }

  @Test
  void transfersOfTheReplicaEndWithIt() {
    var replicas = Map.of(1L, ACTIVE, 2L, ACTIVE, 3L, PARTIAL);
    for (boolean sync : new boolean[] {true, false}) {
      var transfer = new TransferEntry(7, 0, 1, 3, sync, TransferMethod.STREAM_RECORDS);
      var before = with(List.of(replicas), List.of(transfer));

      var target = entry(after(before, drop(3)));
      assertThat(target.transfers()).isEmpty();
      assertThat(target.shards().get(0)).isEqualTo(Map.of(1L, ACTIVE, 2L, ACTIVE));

      var source = entry(after(before, drop(1)));
      assertThat(source.transfers()).isEmpty();
      assertThat(source.shards().get(0))
          .isEqualTo(sync ? Map.of(2L, ACTIVE, 3L, DEAD) : Map.of(2L, ACTIVE));
    }
  }

  private static CatalogState spread(Map<Long, ReplicaState> replicas) {
    return with(List.of(replicas), List.of());
  }

  private static DropReplica drop(long peer) {
    return new DropReplica(COLLECTION_ID, new ShardId(0), new PeerId(peer));
  }

  private static String rejection(CatalogState state, CatalogCommand command) {
    return CatalogStateMachine.decide(state, command, Long.MAX_VALUE)
        .rejection()
        .map(Rejection::text)
        .orElseThrow();
  }
}
