package io.sampo.cluster.control.catalog;

import static io.sampo.cluster.control.catalog.CatalogFixtures.COLLECTION_ID;
import static io.sampo.cluster.control.catalog.CatalogFixtures.after;
import static io.sampo.cluster.control.catalog.CatalogFixtures.entry;
import static io.sampo.cluster.control.catalog.CatalogFixtures.with;
import static io.sampo.shard.model.ReplicaState.ACTIVE;
import static io.sampo.shard.model.ReplicaState.DEAD;
import static io.sampo.shard.model.ReplicaState.INITIALIZING;
import static io.sampo.shard.model.ReplicaState.PARTIAL;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ShardId;
import io.sampo.transfer.model.TransferMethod;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ReviveShardTest {
  private static CatalogCommand revive(long peer) {
    return new CatalogCommand.ReviveShard(
        COLLECTION_ID,
        new ShardId(0),
        new PeerId(peer),
        new CatalogCommand.ReviveShard.Renewal.Recreate(List.of()));
  }

  @Test
  void theLaterOfTwoPeersRecreatingALostShardWins() {
    var state = after(after(with(List.of(Map.of(1L, DEAD)), List.of()), revive(2)), revive(3));
    assertThat(entry(state).shards().get(0)).isEqualTo(Map.of(1L, DEAD, 2L, DEAD, 3L, PARTIAL));
  }

  @Test
  void aMoveFromADamagedReplicaEnds() {
    var move = new TransferEntry(7, 0, 1, 2, false, TransferMethod.STREAM_RECORDS);
    var now =
        entry(after(with(List.of(Map.of(1L, ACTIVE, 2L, PARTIAL)), List.of(move)), revive(1)));
    assertThat(now.transfers()).isEmpty();
    assertThat(now.shards().get(0)).isEqualTo(Map.of(1L, PARTIAL));
  }

  @Test
  void aShardThatAnotherPeerHasIsNotLost() {
    for (var other : List.of(ACTIVE, INITIALIZING)) {
      var decision =
          CatalogStateMachine.decide(with(List.of(Map.of(1L, other)), List.of()), revive(2), 1);
      assertThat(decision.rejection())
          .map(Rejection::text)
          .contains("Bad request: Shard 0 is not lost: another peer has it");
    }
  }
}
